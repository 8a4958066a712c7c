/** Runs the plugin with nothing but a kubeconfig, as users with fewer and fewer permissions. */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { lookalikes, stores } from '../../../base/kubernetes/chart-services.ts';
import { queryInstant } from '../../../support/prometheus.ts';
import { startVictoriaMetricsWith } from '../../../support/victoriametrics.ts';
import { startControlPlane } from '../control-plane.ts';
import type { KubernetesApi } from '../kubernetes-api.ts';
import { type ClusterNode, nodeAddress, startNode } from '../node.ts';
import { prometheusUrl, startMonitoring } from '../observers.ts';
import { installedVersions } from '../parts/parts.ts';
import { installPlugin } from '../plugin.ts';
import { manifest } from '../pods.ts';
import { until } from '../processes.ts';
import { writeProofSection } from '../proof-sections.ts';
import type { Suite } from '../suite.ts';
import { createPublisher } from './discovery/services.ts';

const address = nodeAddress('n1', 0);
const pod = { name: 'db', use: 100, request: 50 };
const resources = ['nodes', 'pods', 'priorityclasses', 'services', 'services/proxy', 'nodes/proxy'];
const ownRank = /monitoring\/db +1234 +\w+ +1\d\dMi/;
const usesStack = /using Prometheus at the Service monitoring\/stack-prometheus:9090/;
const withoutHistory = /this answer has no growth or history/;

export const suite: Suite = {
  async run({ root, image }) {
    const api = await startControlPlane(root, { hasScheduler: false, hasControllers: false });
    const node = await startWorkload(root, image, api);
    const plugin = installPlugin(root, join(root, 'kubeconfig'));
    const { publish, received } = createPublisher(api, pod.name, address.ip);
    const rows: string[] = [];
    async function check(
      situation: string,
      result: string,
      command: string,
      ...expected: RegExp[]
    ): Promise<void> {
      const output = await plugin.run('evictrank', ...command.split(' '));
      process.stdout.write(`$ kubectl evictrank ${command}\n${output}\n`);
      for (const pattern of expected) assert.match(output, pattern);
      rows.push(`| ${situation} | ${result} |`);
    }

    async function checkBare(situation: string, result: string, ...expected: RegExp[]): Promise<string> {
      const output = await plugin.runOnTerminal('evictrank');
      process.stdout.write(`$ kubectl evictrank\n${output}\n`);
      for (const pattern of [/Ratio, group and rank: kubectl evictrank pods/, ...expected])
        assert.match(output.replaceAll(/\s+/g, ' '), pattern);
      rows.push(`| \`kubectl evictrank\` alone on a terminal, ${situation} | ${result} |`);
      return output;
    }

    for (const one of [...lookalikes, stores.community]) await publish(one);
    await checkBare('without a usable Prometheus', 'Answers from the kubelet, and says so', withoutHistory);
    await publish(stores.stack, prometheusUrl);
    assert.doesNotMatch(
      await checkBare('with one', 'Adds its history to the answer of the kubelet', usesStack),
      withoutHistory,
    );
    await check(
      `\`review\`, next to ${lookalikes.length} exporters, agents and similar Services, and a Prometheus without pods`,
      'Answers, and names the Service',
      'review --output=wide',
      usesStack,
      /monitoring.*db/,
      /skipped monitoring\/prometheus-server:80: .*no endpoints/,
    );
    await check(
      '`node --basis peak`',
      "Has the cluster's priority and threshold",
      'node n1 --basis=peak',
      ownRank,
      /threshold 321Mi\b/,
    );
    await check(
      '`nodes/proxy` is denied',
      "Shows the server's reason, and ranks from Prometheus",
      `node n1 --verbose --as=${await userWithout('nodes/proxy', api)}`,
      ownRank,
      /cannot get resource "nodes\/proxy"/,
      usesStack,
    );
    await check(
      '`services/proxy` is denied',
      'Fails, and names the permission',
      `review --as=${await userWithout('services/proxy', api)}`,
      /permission to get services\/proxy in the namespace monitoring/,
      /found no usable/,
    );
    const blind = `review --as=${await userWithout('services', api)}`;
    await check(
      'Reading Services is denied',
      'Fails, and suggests `--prometheus.service`',
      blind,
      /cannot list resource "services"/,
      /name one with --prometheus.service/,
    );
    await check(
      'The same with `--prometheus.service`',
      'Answers',
      `${blind} --output=wide --prometheus.service=monitoring/stack-prometheus:9090`,
      /monitoring.*db/,
    );

    const fleet = await startFleetStore();
    try {
      await publish(stores.single, fleet.url);
      const named = 'node n1 --verbose --prometheus.service=monitoring/vm-server';
      await check(
        'A VictoriaMetrics has two clusters with equal names, and no UIDs',
        'Selects this cluster',
        named,
        ownRank,
        /using VictoriaMetrics .* only series with cluster="own"/,
      );
      await check(
        'The same with a selector for the other cluster',
        'Refuses the data',
        `${named} --prometheus.selector=cluster="other"`,
        /do not match the pods of this cluster/,
      );
    } finally {
      await fleet.stop();
    }
    node.stop();
    await check(
      'The kubelet is stopped',
      'Reports the kubelet',
      'nodes --prometheus.service=none',
      /n1: the kubelet (?:could not be read|gave no answer)/,
    );

    assert.deepEqual([...new Set(received.map(({ method }) => method))], ['GET']);
    assert.ok(received.every(({ headers }) => headers.authorization === undefined));
    writeProofSection(
      'discovery',
      `## Finding the Prometheus

\`npm run test:cluster -- discovery\` runs \`kubectl evictrank\` with only a kubeconfig, on one node of Kubernetes ${installedVersions().Kubernetes} with RBAC.
The Services have the labels and ports of common charts, which are not installed. A real Prometheus and VictoriaMetrics run behind them.
All ${received.length} requests that reached them were GET, and none had an Authorization header.

| Situation | Result |
|---|---|
${rows.join('\n')}`,
    );
  },
};

async function startWorkload(root: string, image: string, api: KubernetesApi): Promise<ClusterNode> {
  const kubelet = { evictionHard: { 'memory.available': '321Mi' } };
  const setup = { name: 'n1', pods: [pod], kubelet, kubeletFlags: ['--housekeeping-interval=10s'] };
  const [node] = await Promise.all([
    startNode(setup, address, { root, image, api }),
    startMonitoring(root, { kubeconfig: join(root, 'kubeconfig'), nodes: [address], intervalMs: 15_000 }),
    api.create('/api/v1/namespaces', { metadata: { name: 'monitoring' } }),
    api.create('/apis/scheduling.k8s.io/v1/priorityclasses', {
      metadata: { name: 'usual' },
      value: 1234,
      globalDefault: true,
    }),
  ]);
  await api.create('/api/v1/namespaces/monitoring/pods', manifest(pod, 'monitoring', node));
  const measured = `container_memory_working_set_bytes{pod="db",container="",image=""} > ${pod.use} * 2^20 and on (pod) kube_pod_status_phase{phase="Running"} == 1`;
  await until(
    'the usage of the pod',
    300,
    async () => (await queryInstant(prometheusUrl, measured, Date.now() - 30_000))[0],
  );
  return node;
}

async function userWithout(resource: string, api: KubernetesApi): Promise<string> {
  const name = `no-${resource.replace('/', '-')}`;
  const group = '/apis/rbac.authorization.k8s.io/v1';
  const rule = {
    apiGroups: ['*'],
    verbs: ['get', 'list'],
    resources: resources.filter((one) => one !== resource),
  };
  await api.create(`${group}/clusterroles`, { metadata: { name }, rules: [rule] });
  await api.create(`${group}/clusterrolebindings`, {
    metadata: { name },
    roleRef: { kind: 'ClusterRole', name },
    subjects: [{ kind: 'User', name }],
  });
  return name;
}

/** The current series, and those of a twin whose pods started earlier and use three times the memory. */
async function startFleetStore(): ReturnType<typeof startVictoriaMetricsWith> {
  const nowMs = Date.now();
  const samples = await queryInstant(prometheusUrl, '{__name__=~"kube_.*|.*memory.*"}', nowMs);
  const timesMs = [-2, -1, 0, 1, 2, 3].map((minutes) => nowMs + minutes * 60_000);
  return startVictoriaMetricsWith(
    samples.flatMap(({ labels: { uid: _dropped, ...labels }, value }) => {
      const factor = labels.__name__?.includes('working_set') ? 3 : 1;
      const other = labels.__name__ === 'kube_pod_start_time' ? value - 60 : factor * value;
      return Object.entries({ own: value, other }).map(([cluster, one]) => ({
        labels: { ...labels, cluster },
        timesMs,
        values: timesMs.map(() => one),
      }));
    }),
  );
}
