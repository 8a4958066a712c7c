/** Compares the pools of `review` with kubectl and with the real scheduler, and follows its advice. */

import { deepStrictEqual } from 'node:assert';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseQuantity, quantityToNumber } from '../../../../src/base/foundation/quantity.ts';
import type { ClusterCapacity, PoolCapacity } from '../../../../src/rank/cluster/pools/pool-figures.ts';
import { startControlPlane } from '../control-plane.ts';
import type { KubernetesApi } from '../kubernetes-api.ts';
import { prometheusUrl, scrapeMs, startMonitoring } from '../observers.ts';
import { installPlugin, type Plugin } from '../plugin.ts';
import { until } from '../processes.ts';
import { writeProofSection } from '../proof-sections.ts';
import type { Suite } from '../suite.ts';
import { followGuide } from './pools/draining.ts';
import { followReviews } from './pools/following.ts';
import { isBound, podsPath } from './scheduler/binding.ts';

/** The pods of the tainted pool are too large for the workers. Its free memory is closed to theirs. */
const pools = [
  { name: 'worker-8Gi', size: 5, gibibytes: 8, podsPerNode: 2, request: '1800Mi', taints: [] },
  {
    name: 'batch-32Gi',
    size: 3,
    gibibytes: 32,
    podsPerNode: 2,
    request: '9Gi',
    taints: [{ key: 'dedicated', value: 'batch', effect: 'NoSchedule' }],
  },
] as const;
type Pool = (typeof pools)[number];

const usagePort = 8090;
const nodesOf = ({ name, size }: Pool): string[] =>
  Array.from({ length: size }, (_, i) => `${name.toLowerCase()}-${i}`);
const podsOn = (pool: Pool, node: string): string[] =>
  Array.from({ length: pool.podsPerNode }, (_, i) => `${node}-${i}`);

export const suite: Suite = {
  needsOnlyControlPlane: (args) => args.length > 0,
  async run({ root, args }) {
    if (!/^(advice( \d+){0,2}|drain)?$/.test(args.join(' ')))
      throw new Error('Usage: npm run test:cluster -- pools [advice [FIRST_SEED [LAST_SEED]] | drain]');
    const api = await startControlPlane(root, { hasControllers: false });
    if (args[0] !== 'advice') await followGuide(api, root);
    if (args[0] === 'drain') return;
    if (args.length === 0) await compareSpareNodes(api, root);
    await followReviews(api, root, args.slice(1).map(Number));
  },
};

async function compareSpareNodes(api: KubernetesApi, root: string): Promise<void> {
  const kubeconfig = join(root, 'kubeconfig');
  for (const pool of pools) await addNodes(api, pool, nodesOf(pool));
  createServer((_request, response) =>
    response.setHeader('content-type', 'text/plain; version=0.0.4').end(usageText()),
  )
    .listen(usagePort, '127.0.0.1')
    .unref();
  const moreJobs = [{ job_name: 'kubelet', static_configs: [{ targets: [`127.0.0.1:${usagePort}`] }] }];
  await startMonitoring(root, { kubeconfig, nodes: [], moreJobs });
  await delay(4 * scrapeMs);
  const plugin = installPlugin(root, kubeconfig);
  const reviewed = await until('the review', 120, () => reviewedPools(plugin));
  const rows: string[] = [];
  for (const pool of pools) {
    const { requestedBytes, spareNodes } = reviewed.find((one) => one.pool === pool.name) ?? {};
    const real = {
      requestedBytes: await describedRequests(plugin, pool),
      spareNodes: await loseUntilPending(api, pool),
    };
    deepStrictEqual({ requestedBytes, spareNodes }, real);
    rows.push(`| ${pool.name} | ${pool.size} | ${real.requestedBytes / 2 ** 20}Mi | ${spareNodes} |`);
  }
  writeProofSection(
    'pools',
    `## Pools

In \`npm run test:cluster -- pools\`, the requests of \`review\` equal those of \`kubectl describe node\`. The scheduler places all pods without the spare nodes,
but not with one node fewer. The second pool is tainted. kube-state-metrics is real; the nodes have no kubelets, so usage is synthetic.

| Pool | Nodes | Requested | Spare nodes |
|---|--:|--:|--:|
${rows.join('\n')}`,
  );
}

function podOf({ name: owner, request, taints }: Pool, name: string, nodeName?: string): object {
  const ownerReferences = [
    { apiVersion: 'apps/v1', kind: 'StatefulSet', name: owner.toLowerCase(), uid: owner, controller: true },
  ];
  const containers = [
    { name: 'app', image: 'example.org/app:1', resources: { requests: { cpu: '100m', memory: request } } },
  ];
  return { metadata: { name, ownerReferences }, spec: { nodeName, tolerations: taints, containers } };
}

async function addNodes(api: KubernetesApi, pool: Pool, names: readonly string[]): Promise<void> {
  const capacity = { cpu: '4', memory: `${pool.gibibytes}Gi`, pods: '110' };
  const allocatable = { ...capacity, memory: `${1024 * pool.gibibytes - 100}Mi` };
  const status = { capacity, allocatable, conditions: [{ type: 'Ready', status: 'True' }] };
  for (const name of names) {
    await api.create('/api/v1/nodes', { metadata: { name }, spec: { taints: pool.taints }, status });
    for (const pod of podsOn(pool, name)) {
      await api.create(podsPath, podOf(pool, pod, name));
      await api.patch(`${podsPath}/${pod}/status`, { status: { phase: 'Running' } });
    }
  }
}

/** Low enough that only requests decide. */
function usageText(): string {
  const linesOf = (pool: Pool, node: string): string[] => [
    `node_memory_working_set_bytes{node="${node}"} 5e8\n`,
    ...podsOn(pool, node).map(
      (pod) => `pod_memory_working_set_bytes{node="${node}",namespace="default",pod="${pod}"} 1e8\n`,
    ),
  ];
  return pools.flatMap((pool) => nodesOf(pool).flatMap((node) => linesOf(pool, node))).join('');
}

async function reviewedPools(plugin: Plugin): Promise<readonly PoolCapacity[]> {
  const answer = await plugin.run('evictrank', 'review', `--prometheus.url=${prometheusUrl}`, '-o', 'json');
  // Warnings follow the JSON.
  const json = /^\{(.*\}$|[\s\S]*?^\})/m.exec(answer)?.[0];
  if (json === undefined) throw new Error(answer);
  return (JSON.parse(json) as { capacity: ClusterCapacity[] }).capacity.flatMap((one) => one.pools);
}

async function describedRequests(plugin: Plugin, pool: Pool): Promise<number> {
  const text = await plugin.run('describe', 'node', ...nodesOf(pool));
  return [...text.matchAll(/^ +memory +(\S+) \(/gm)].reduce(
    (sum, [, amount = '']) => sum + quantityToNumber(parseQuantity(amount)),
    0,
  );
}

/** Removes ever more nodes at once, and restores them after each try. Returns the most that left no pod pending. */
async function loseUntilPending(api: KubernetesApi, pool: Pool): Promise<number> {
  for (let count = 1; count <= pool.size; count++) {
    const lost = nodesOf(pool).slice(0, count);
    const pods = lost.flatMap((node) => podsOn(pool, node));
    for (const node of lost) await api.remove(`/api/v1/nodes/${node}`);
    for (const pod of pods) await api.remove(`${podsPath}/${pod}`);
    // The scheduler learns of deletions through a watch.
    await delay(1000);
    for (const pod of pods) await api.create(podsPath, podOf(pool, pod));
    const bound = await Promise.all(pods.map((pod) => isBound(pod, api)));
    for (const pod of pods) await api.remove(`${podsPath}/${pod}`);
    await addNodes(api, pool, lost);
    if (bound.includes(false)) return count - 1;
  }
  return pool.size;
}
