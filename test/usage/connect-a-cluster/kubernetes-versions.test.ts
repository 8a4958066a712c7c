import { afterAll, expect, test } from 'vitest';
import { parseList } from '../../../src/base/kubernetes/documents.ts';
import { parseManifests } from '../../../src/base/kubernetes/manifests.ts';
import { kinds } from '../../../src/base/kubernetes/objects.ts';
import { wantedWorkloads } from '../../../src/plan/placement/wanted-workloads.ts';
import { buildKubernetesCluster } from '../../../src/rank/cluster/kubernetes-cluster.ts';
import { nodeOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { mi } from '../../show/cli/placement-cluster.ts';
import { answeringRecorded, startRecordedApi } from '../../show/cli/recorded-api.ts';
import { startSession } from '../../show/cli/session.ts';

const session = startSession();
afterAll(session.end);

function podOn(kubeletVersion: string | undefined, spec: object) {
  const node = { metadata: { name: 'worker' }, status: { nodeInfo: { kubeletVersion } } };
  const pod = { metadata: { name: 'app' }, spec: { nodeName: 'worker', ...spec } };
  const lists = {
    nodes: [...parseList({ items: [node] }, kinds.nodes)],
    pods: [...parseList({ items: [pod] }, kinds.pods)],
  };
  const objects = { ...lists, summaries: [], jobs: [], events: [], priorityClasses: [], unusable: [] };
  const { cluster } = buildKubernetesCluster(objects, { priorityClasses: new Map(), evaluatedAtMs: 0 });
  return cluster.nodes[0]?.pods[0];
}

function wantedOn(kubeletVersion: string, spec: object, more: readonly object[] = []) {
  const text = JSON.stringify({ items: [{ kind: 'Pod', metadata: { name: 'app' }, spec }, ...more] });
  const snapshot = snapshotOf([nodeOf({ name: 'worker', kubeletVersion, pods: [] })]);
  return wantedWorkloads(parseManifests('app.json', text, 'default'), snapshot, new Map()).wanted[0];
}

test.each([
  ['v1.36.4', ['main']],
  ['v1.37.0', ['main', 'proxy']],
])('in %s, the storage limits of %j evict the pod', (version, names) => {
  const resources = { limits: { 'ephemeral-storage': '100Mi' } };
  const pod = podOn(version, {
    containers: [{ name: 'main', resources }],
    initContainers: [
      { name: 'setup', resources },
      { name: 'proxy', restartPolicy: 'Always', resources },
    ],
  });
  expect(pod?.diskAndPids?.limits?.filter(({ kind }) => kind === 'container')).toMatchObject(
    names.map((name) => ({ name, limitBytes: 100 * mi })),
  );
});

const onlyCpu = {
  resources: { requests: { cpu: '1' } },
  containers: [{ name: 'main', resources: { requests: { memory: '300Mi', 'ephemeral-storage': '20Mi' } } }],
};

test.each([
  ['v1.37.3', 0, 0],
  [undefined, 0, 0],
  ['v1.38.0-rc.0', 300, 20],
])(
  'in %s, a pod with a pod-level CPU request is ranked with %i MiB of memory and %i MiB of disk',
  (version, memory, disk) => {
    expect(podOn(version, onlyCpu)).toMatchObject({
      requestBytes: memory * mi,
      diskAndPids: { diskRequestBytes: disk * mi },
    });
  },
);

test.each([
  ['v1.36.4', 0],
  ['v1.37.0', 300],
])('in %s, a manifest with a pod-level CPU request gets a memory request of %i MiB', (version, memory) => {
  expect(wantedOn(version, onlyCpu)?.pod.requestBytes).toBe(memory * mi);
});

test.each([
  ['v1.36.4', 1024],
  ['v1.37.0', 200],
])('in %s, a pod-level limit and a LimitRange give a request of %i MiB', (version, memory) => {
  const spec = { resources: { limits: { memory: '1Gi' } }, containers: [{ name: 'main' }] };
  const range = {
    kind: 'LimitRange',
    spec: { limits: [{ type: 'Container', defaultRequest: { memory: '200Mi' } }] },
  };
  expect(wantedOn(version, spec, [range])?.pod.requestBytes).toBe(memory * mi);
});

test.each([
  ['v1.36.4', 'Burstable'],
  ['v1.37.0', 'Guaranteed'],
])('in %s, pod-level requests that equal the limits of the containers make a pod %s', (version, qosClass) => {
  const amounts = { cpu: '1', memory: '1Gi' };
  const spec = {
    resources: { requests: amounts },
    containers: [{ name: 'main', resources: { limits: amounts } }],
  };
  expect(wantedOn(version, spec)?.pod.qosClass).toBe(qosClass);
});

test.each([
  ['v1.38.2', false],
  ['v1.39.0', true],
])('check says that %s is newer than its rules: %s', async (kubeletVersion, isNewer) => {
  const answer = answeringRecorded((item) => ({
    ...item,
    status: { ...Reflect.get(item, 'status'), nodeInfo: { kubeletVersion } },
  }));
  const { kubeconfig } = await startRecordedApi(session, answer);
  const { stdout } = await session.run(
    'check',
    `--kubeconfig=${kubeconfig}`,
    '--prometheus.service=none',
    '-o',
    'json',
  );
  expect(stdout).toContain('"findings"');
  expect(/v1\.3\d\.\d on .* is newer than the rules/.test(stdout)).toBe(isNewer);
});
