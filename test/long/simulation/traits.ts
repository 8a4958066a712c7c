/** What a seed adds to a cluster whose events are decided. No trait changes those events. */
import { mi } from '../../../demo/cluster/units.ts';
import { startPod } from './controllers.ts';
import type { Random } from './random.ts';
import {
  type Cluster,
  capacityAt,
  podsOf,
  podsUsageAt,
  priorities,
  thresholdBytes,
  type Workload,
} from './truth.ts';

export function addTraits(cluster: Cluster, random: Random): void {
  if (random.chance(0.3)) addBestEffortPod(cluster, random);
  const hasPriorities = random.chance(0.6);
  const hasPolicies = random.chance(0.5);
  if (hasPolicies) cluster.leastRequestBytes = mi(random.pick([256, 768, 1024]));
  for (const workload of cluster.workloads) {
    if (hasPriorities) workload.priorityClass = random.pick(['', '', ...Object.keys(priorities)]);
    workload.hasCpuLimit = random.chance(0.7);
    workload.hasOperator = hasPolicies && workload.kind === 'Deployment' && random.chance(0.3);
  }
  if (random.chance(0.5)) crowdNodes(cluster);
}

function addBestEffortPod(cluster: Cluster, random: Random): void {
  const node = cluster.nodes
    .slice(0, 2)
    .find(({ untilMs, reboots }) => untilMs === Infinity && reboots.length === 0);
  if (node === undefined) return;
  const needBytes = mi(random.between(50, 400));
  const app = {
    id: 'app',
    name: 'app',
    role: 'main',
    needBytes,
    requestBytes: 0,
    limitBytes: undefined,
  } as const;
  const revisions = [{ number: 0, containers: [app] }];
  const workload: Workload = { name: 'tool', kind: 'Deployment', revisions, pods: [], changesMs: [] };
  cluster.workloads.push(workload);
  startPod({ cluster: { ...cluster, nodes: [node] }, random, atMs: node.fromMs }, workload, 0);
}

/** While a container grows steadily, its node has so little left that only the kill prevents an eviction. */
function crowdNodes(cluster: Cluster): void {
  const pods = podsOf(cluster);
  for (const { node, containers } of pods) {
    for (const { fromMs, untilMs, fromBytes } of containers.flatMap(({ bursts }) => bursts)) {
      if (fromBytes === undefined) continue;
      const bytes =
        capacityAt(node, untilMs) - thresholdBytes - mi(150) - podsUsageAt(pods, node, untilMs - 1);
      node.systemLoads.push({ fromMs, untilMs, bytes });
    }
  }
}
