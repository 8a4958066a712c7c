import { readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { requireTool } from '../../../demo/tools.ts';
import { priorityClassesOfKubectl } from '../../../src/base/kubernetes/kubectl-classes.ts';
import { createPriorityClassReader } from '../../../src/base/kubernetes/priority-classes.ts';
import { startRecordedApi } from '../../show/cli/recorded-api.ts';
import { startSession } from '../../show/cli/session.ts';
import { runProcess, startProcess } from '../../support/process.ts';
import { startWireBackend } from '../../support/wire-backend.ts';
import { smallCluster } from '../../support/wire-cluster.ts';
import { sendJson } from '../prometheus/wire-server.ts';

const session = startSession();
afterAll(session.end);

const groupVersion = 'scheduling.k8s.io/v1';
const version = { groupVersion, version: 'v1' };
const answers: Readonly<Record<string, object>> = {
  '/api': { kind: 'APIVersions', versions: [] },
  '/apis': { groups: [{ name: 'scheduling.k8s.io', versions: [version], preferredVersion: version }] },
  [`/apis/${groupVersion}`]: {
    groupVersion,
    resources: [{ name: 'priorityclasses', kind: 'PriorityClass', namespaced: false, verbs: ['list'] }],
  },
  [`/apis/${groupVersion}/priorityclasses`]: {
    apiVersion: groupVersion,
    kind: 'PriorityClassList',
    items: [{ metadata: { name: 'high' }, value: 1000 }],
  },
};

/** The environment of a user whose kubectl reaches a cluster with one class. */
async function startCluster(): Promise<Record<'PATH' | 'HOME' | 'KUBECONFIG', string>> {
  const { kubeconfig } = await startRecordedApi(session, (response, { path = '' }) =>
    sendJson(response, answers[path.replace(/\?.*/, '')] ?? {}),
  );
  return { PATH: dirname(requireTool('kubectl')), HOME: dirname(kubeconfig), KUBECONFIG: kubeconfig };
}

function setContext(kubeconfig: string, context: string): void {
  const content = JSON.parse(readFileSync(kubeconfig, 'utf8'));
  writeFileSync(kubeconfig, JSON.stringify({ ...content, 'current-context': context }));
}

it('stays with its first context', async () => {
  const environment = await startCluster();
  const read = createPriorityClassReader(priorityClassesOfKubectl(environment), new Map());
  await read();
  setContext(environment.KUBECONFIG, 'another');
  expect(await read()).toEqual({ values: new Map([['high', 1000]]), failure: undefined });
});

it("reads the cluster that a command's options name", async () => {
  const { KUBECONFIG: file, ...environment } = await startCluster();
  setContext(file, 'another');
  const backend = await startWireBackend(
    smallCluster((labels, query) =>
      query.includes('kube_pod_info') ? { ...labels, priority_class: 'high' } : labels,
    ),
  );
  const flags = [`--prometheus.url=${backend.url}`, `--kubeconfig=${file}`, '--context=recorded'];
  const { output } = await runProcess(['pods', '--output=json', ...flags], {
    ...environment,
    EVICTRANK_KUBERNETES_PRIORITY_CLASSES: 'true',
  });
  expect(output).toMatch(/"priority": ?1000/);
  expect(output).not.toContain('all data comes from');
});

it('says that kubectl is missing', async () => {
  const api = priorityClassesOfKubectl({ PATH: '/no/such/folder' });
  expect((await createPriorityClassReader(api, new Map())()).failure).toContain('kubectl is not in the PATH');
});

it('gives the service its priorities, which logs the problem until kubectl works', async () => {
  const environment = await startCluster();
  setContext(environment.KUBECONFIG, '');
  const backend = await startWireBackend(
    smallCluster((labels, query) =>
      query.includes('kube_pod_info') ? { ...labels, priority_class: 'high' } : labels,
    ),
  );
  const flags = [
    `--prometheus.url=${backend.url}`,
    '--web.listen-address=127.0.0.1:0',
    '--refresh.interval=5s',
  ];
  const service = startProcess(['serve', '--kubernetes.priority-classes', ...flags], environment);
  await service.outputWhen(/"warn".*priority_classes_unread.*kubectl config current-context failed/);
  setContext(environment.KUBECONFIG, 'recorded');
  const log = await service.outputWhen(/priority_classes_unread.*has ended/);
  expect(log).toMatch(/2 pods may have no rank/);
  expect(log).toContain('--priority-classes=high=VALUE');
  expect(log).not.toMatch(/"warn".*priority_class_unmapped/);
  const response = await fetch(`${/"url":"([^"]+?)\/?"/.exec(log)?.[1]}/api/v1/pods`);
  expect(await response.json()).toMatchObject({ pods: [{ priority: 1000 }, { priority: 1000 }] });
});
