import { generateKeyPairSync } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type KubernetesApi, kubernetesApi } from './kubernetes-api.ts';
import { start, until } from './processes.ts';

const server = 'https://127.0.0.1:6443';
const token = 'admin';

export interface ControlPlaneOptions {
  /** Default: true. */
  readonly hasScheduler?: boolean;
  /** Default: true. */
  readonly hasControllers?: boolean;
  readonly apiServerFlags?: readonly string[];
}

/** Starts etcd, the API server, the scheduler and the controller manager from PATH, and writes the file `kubeconfig`. */
export async function startControlPlane(
  folder: string,
  { hasScheduler = true, hasControllers = true, apiServerFlags = [] }: ControlPlaneOptions = {},
): Promise<KubernetesApi> {
  const file = (name: string): string => join(folder, name);
  const log = (name: string): string => file(`${name}.log`);
  start(log('etcd'), 'etcd', [`--data-dir=${file('etcd')}`, '--log-level=warn', '--unsafe-no-fsync']);

  writeFileSync(file('tokens.csv'), `${token},admin,1,system:masters\n`);
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  writeFileSync(file('service-accounts.key'), privateKey.export({ type: 'pkcs1', format: 'pem' }));
  start(log('kube-apiserver'), 'kube-apiserver', [
    '--etcd-servers=http://127.0.0.1:2379',
    ...['--bind-address=127.0.0.1', '--advertise-address=127.0.0.1', '--endpoint-reconciler-type=none'],
    `--cert-dir=${file('certificates')}`,
    `--token-auth-file=${file('tokens.csv')}`,
    '--authorization-mode=RBAC',
    // The names of the nodes can't be resolved.
    '--kubelet-preferred-address-types=InternalIP',
    '--service-cluster-ip-range=10.96.0.0/24',
    `--service-account-key-file=${file('service-accounts.key')}`,
    `--service-account-signing-key-file=${file('service-accounts.key')}`,
    '--service-account-issuer=https://evictrank.test',
    // Both need the controller manager.
    ...(hasControllers ? [] : ['--disable-admission-plugins=ServiceAccount,TaintNodesByCondition']),
    ...apiServerFlags,
  ]);
  writeFileSync(file('kubeconfig'), JSON.stringify(kubeconfig));
  const api = await until('the API server', 600, async () => {
    const client = kubernetesApi({
      server,
      token,
      tls: { ca: readFileSync(file('certificates/apiserver.crt')) },
    });
    await client.get('/readyz');
    return client;
  });
  const common = [`--kubeconfig=${file('kubeconfig')}`, '--leader-elect=false', '--bind-address=127.0.0.1'];
  if (hasScheduler) {
    start(log('kube-scheduler'), 'kube-scheduler', [
      ...common,
      '--authorization-always-allow-paths=/metrics/resources',
    ]);
  }
  if (hasControllers) {
    start(log('kube-controller-manager'), 'kube-controller-manager', [
      ...common,
      '--secure-port=0',
      `--service-account-private-key-file=${file('service-accounts.key')}`,
      `--root-ca-file=${file('certificates/apiserver.crt')}`,
      `--flex-volume-plugin-dir=${file('volume-plugins')}`,
      // Nodes stay ready if their kubelet is slow, stopped, or does not exist.
      ...['--node-monitor-grace-period=2h', '--node-startup-grace-period=2h'],
    ]);
    await untilServiceAccount('default', api);
  }
  return api;
}

/** Creates a namespace, and waits until it accepts pods. Needs the controller manager. */
export async function createNamespace(name: string, api: KubernetesApi): Promise<void> {
  await api.create('/api/v1/namespaces', { metadata: { name } });
  await untilServiceAccount(name, api);
}

async function untilServiceAccount(namespace: string, api: KubernetesApi): Promise<void> {
  await until(`the service account of ${namespace}`, 300, () =>
    api.get(`/api/v1/namespaces/${namespace}/serviceaccounts/default`),
  );
}

const kubeconfig = {
  apiVersion: 'v1',
  kind: 'Config',
  clusters: [{ name: 'test', cluster: { server, 'insecure-skip-tls-verify': true } }],
  users: [{ name: 'admin', user: { token: token } }],
  contexts: [{ name: 'test', context: { cluster: 'test', user: 'admin' } }],
  'current-context': 'test',
};
