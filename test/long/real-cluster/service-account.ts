import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const folder = '/run/secrets/kubernetes.io/serviceaccount';

/**
 * Creates a service account that may only list and watch pods, and puts its files where a pod has them. Returns the
 * environment of a pod. The files exist only in the mount namespace of machine.sh.
 */
export function mountPodReader(root: string): NodeJS.ProcessEnv {
  const create = (words: string): Buffer =>
    execFileSync('kubectl', [`--kubeconfig=${join(root, 'kubeconfig')}`, 'create', ...words.split(' ')]);
  create('serviceaccount pod-reader');
  create('clusterrole pod-reader --verb=list,watch --resource=pods');
  create('clusterrolebinding pod-reader --clusterrole=pod-reader --serviceaccount=default:pod-reader');
  execFileSync('mount', ['-t', 'tmpfs', 'tmpfs', '/run']);
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'token'), create('token pod-reader --duration=4h'));
  copyFileSync(join(root, 'certificates/apiserver.crt'), join(folder, 'ca.crt'));
  return { KUBERNETES_SERVICE_HOST: '127.0.0.1', KUBERNETES_SERVICE_PORT: '6443' };
}
