/** Installs, upgrades and tests the Helm chart and deploy/kubernetes.yaml. */

import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, statSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { chart, objectsOf } from '../../../deploy/helm.ts';
import { obtainProgram } from '../../../support/test-programs.ts';
import { obtain } from '../../../support/tool-cache.ts';
import { createNamespace, startControlPlane } from '../control-plane.ts';
import type { KubernetesApi } from '../kubernetes-api.ts';
import { type ClusterNode, nodeAddress, startNode } from '../node.ts';
import { startMonitoring } from '../observers.ts';
import { installedVersions } from '../parts/parts.ts';
import { manifest } from '../pods.ts';
import { until } from '../processes.ts';
import { writeProofSection } from '../proof-sections.ts';
import { type PodRow, priorityClasses } from '../scenarios.ts';
import type { Machine, Suite } from '../suite.ts';
import { enforcedScraping, startScraping, untilLabelsRestored } from './chart/enforced-labels.ts';
import { assembleImage, imageValues } from './chart/image.ts';
import { obtainNetworkPlugins, serviceIp, startPodNetwork } from './chart/network.ts';
import { addressOf, command, helm, testedOrder, untilOrder, untilRolledOut } from './chart/release.ts';

interface Cluster {
  readonly root: string;
  readonly api: KubernetesApi;
  readonly node: ClusterNode;
}

const releasedCommit = '6e83b94';
/** As OpenShift assigns them: the image has no such user, and the primary group is 0. */
const assignedId = 1_000_680_000;

const shop: readonly PodRow[] = [
  { name: 'pod-level', use: 70, request: 20, podRequests: { memory: '100Mi' } },
  { name: 'over', use: 40, request: 20 },
  // It would be first if the pod couldn't read the PriorityClasses.
  { name: 'important', use: 100, request: 20, priority: 'high' },
];
const latePod: PodRow = { name: 'late', use: 30, request: 20, podRequests: { memory: '200Mi' } };
/** kube-state-metrics has no pod-level requests. */
const orderBySeries = ['pod-level', 'over', 'important'];
const orderBySpecs = ['over', 'important', 'pod-level'];

const values = {
  image: imageValues,
  prometheus: { url: `http://${serviceIp}:9090` },
  config: { 'refresh.interval': '5s' },
};

export const suite: Suite = {
  async prepare() {
    return {
      PATH: [process.env.PATH, dirname(await obtainProgram('helm'))].join(delimiter),
      NETWORK_PLUGINS: await obtainNetworkPlugins(),
      RELEASED_CHART: join(await obtain(`chart-${releasedCommit}`, extractRelease), chart),
    };
  },
  async run(machine) {
    const cluster = await startCluster(machine);
    await Promise.all([upgradeWithOldValues(cluster), applyPlainManifest(cluster)]);
    await upgradeWithNewValues(cluster);
    await helm(['uninstall', 'evictrank']);
    const saved = await until('the window file', 60, async () =>
      statSync(join(cluster.root, 'volume/window')),
    );
    assert.equal(saved.uid, assignedId);
    await installAfresh(cluster);
    writeProofSection('chart', proof(/v[\d.]+/.exec(await helm(['version']))?.[0] ?? 'unknown'));
  },
};

/** Needs a clone with its history. The chart links to the other two folders. */
async function extractRelease(folder: string): Promise<void> {
  const archive = join(folder, 'release.tar');
  await command('git', ['archive', `--output=${archive}`, releasedCommit, chart, 'alerts', 'dashboards']);
  await command('tar', ['--extract', '--file', archive, '--directory', folder]);
}

async function startCluster({ root, image: hogImage }: Machine): Promise<Cluster> {
  const image = assembleImage(root, hogImage);
  const api = await startControlPlane(root);
  const address = nodeAddress('n1', 0);
  const setup = {
    name: 'n1',
    pods: [...shop, latePod],
    mib: 3500,
    kubeletFlags: ['--housekeeping-interval=5s', '--resolv-conf='],
    podNetwork: startPodNetwork(process.env.NETWORK_PLUGINS ?? ''),
  };
  const monitor = await helm(
    ['template', 'evictrank', chart, `--kube-version=${installedVersions().Kubernetes}`],
    {
      ...values,
      dashboards: { enabled: false },
      serviceMonitor: { enabled: true, restoreLabels: true },
    },
  );
  const scraping = enforcedScraping(root, objectsOf(monitor));
  const [node] = await Promise.all([
    startNode(setup, address, { root, image, api }),
    createNamespace('shop', api),
    createNamespace('monitoring', api),
    startMonitoring(root, { kubeconfig: join(root, 'kubeconfig'), nodes: [address], ...scraping }),
  ]);
  await api.patch('/api/v1/namespaces/monitoring', {
    metadata: { labels: { 'pod-security.kubernetes.io/enforce': 'restricted' } },
  });
  await api.create('/apis/scheduling.k8s.io/v1/priorityclasses', {
    metadata: { name: 'high' },
    value: priorityClasses.high,
  });
  for (const row of shop) await api.create('/api/v1/namespaces/shop/pods', manifest(row, 'shop', node));
  await assert.rejects(
    api.create('/api/v1/namespaces/monitoring/pods', manifest(latePod, 'monitoring', node)),
    /violates PodSecurity/,
  );
  return { root, api, node };
}

async function upgradeWithOldValues({ api }: Cluster): Promise<void> {
  await helm(['install', 'evictrank', process.env.RELEASED_CHART ?? ''], values);
  const before = await untilRolledOut(api);
  await untilOrder(before, orderBySeries);
  await helm(['upgrade', 'evictrank', chart, '--reset-then-reuse-values']);
  const after = await untilRolledOut(api);
  assert.deepEqual(after.spec.securityContext, before.spec.securityContext);
  assert.deepEqual(after.spec.nodeSelector, { 'kubernetes.io/os': 'linux' });
  await untilOrder(after, orderBySeries);
  assert.deepEqual(await testedOrder(), orderBySeries);
}

async function applyPlainManifest({ api }: Cluster): Promise<void> {
  const text = readFileSync('deploy/kubernetes.yaml', 'utf8')
    .replace(/image: .*/, `image: ${imageValues.repository}:${imageValues.tag}`)
    .replace(/prometheus\.url: .*/, `prometheus.url: ${values.prometheus.url}\n    refresh.interval: 5s`);
  await command('kubectl', ['apply', '--filename=-'], text);
  await untilOrder(await untilRolledOut(api, 'evictrank'), orderBySeries);
  await command('kubectl', ['delete', '--wait=false', '--filename=-'], text);
}

async function upgradeWithNewValues(cluster: Cluster): Promise<void> {
  const { root, api, node } = cluster;
  await createVolume(cluster);
  await helm(['rollback', 'evictrank', '1']);
  const securityContext = { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } };
  await helm(['upgrade', 'evictrank', chart], {
    ...values,
    assignedUser: true,
    podSecurityContext: { runAsUser: assignedId, fsGroup: assignedId },
    podSpecs: { read: true },
    window: { persistence: { enabled: true } },
    extraContainers: [{ name: 'sidecar', image: 'docker.io/library/hog:1', securityContext }],
  });
  const pod = await untilRolledOut(api);
  startScraping(root, addressOf(pod));
  await untilOrder(pod, orderBySpecs);
  assert.deepEqual(await testedOrder(), orderBySpecs);
  // Only the watch can report the request of this pod.
  await api.create('/api/v1/namespaces/shop/pods', manifest(latePod, 'shop', node));
  await untilOrder(pod, [...orderBySpecs, latePod.name]);
  await untilLabelsRestored();
  await api.remove(`/api/v1/namespaces/shop/pods/${latePod.name}`);
  await helm(['upgrade', 'evictrank', chart, '--reuse-values']);
  const { spec } = await api.get<{ spec: { strategy: object } }>(
    '/apis/apps/v1/namespaces/monitoring/deployments/evictrank',
  );
  assert.deepEqual(spec.strategy, { type: 'Recreate' });
}

/** Root owns it, so the pod can write to it only through `fsGroup`. */
async function createVolume({ root, api }: Cluster): Promise<void> {
  const path = join(root, 'volume');
  mkdirSync(path, { mode: 0o700 });
  const anyNode = { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'Exists' }] };
  await api.create('/api/v1/persistentvolumes', {
    metadata: { name: 'window' },
    spec: {
      capacity: { storage: '1Gi' },
      accessModes: ['ReadWriteOnce'],
      local: { path },
      nodeAffinity: { required: { nodeSelectorTerms: [anyNode] } },
    },
  });
}

async function installAfresh({ api }: Cluster): Promise<void> {
  await helm(['install', 'evictrank', chart], values);
  await untilOrder(await untilRolledOut(api), orderBySeries);
}

function proof(helmVersion: string): string {
  return `## The chart

\`npm run test:cluster -- chart\` runs evictrank on one node of Kubernetes ${installedVersions().Kubernetes}, with Helm ${helmVersion}, in namespaces that enforce the
\`restricted\` Pod Security level. After each step, the pod must become ready and serve the expected order of ${shop.length} pods. That order depends on a
PriorityClass, which the pod reads with its service account.

| Step | Also checked |
|---|---|
| \`helm install\` of this chart, and of the chart of commit ${releasedCommit} | |
| Upgrade from that chart with \`--reset-then-reuse-values\` | The security context is unchanged. \`helm test\` prints the order. |
| Upgrade from that chart to user ${assignedId}, a volume and an extra container | \`helm test\` ends and prints the order. That user writes the window file. |
| \`podSpecs.read\` | A pod-level request corrects the order, also for a pod that is created later. |
| \`serviceMonitor.restoreLabels\` | A scrape job that overwrites \`namespace\` and \`pod\` yields the same series as one with \`honor_labels\`. |
| \`kubectl apply\` of \`deploy/kubernetes.yaml\` | |

The suite prefers the Helm in PATH. All steps use one image, assembled from the current build and the machine's Node.js in the layout of the Dockerfile.
Not tested here: \`docker build\` and its base image, traffic through the Service, network policies, the Prometheus operator, and OpenShift.`;
}
