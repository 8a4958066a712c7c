import type { LabelMap, SchedulingRules } from '../../base/kubernetes/scheduling-rules.ts';
import { lastingTaints, sizeOfNode } from '../../explain/sizing/node-bounds.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import { groupPods } from '../../rank/ranking/workload-pods.ts';
import type { WorkloadSummary } from '../../rank/ranking/workload-size.ts';
import { nodeObstacle } from './node-filters.ts';

interface KnownRules {
  /** By `workloadKeyText`. */
  readonly rules: ReadonlyMap<string, SchedulingRules | undefined>;
  readonly labelsOf: (node: string) => LabelMap | undefined;
}

/**
 * Gives each workload the room of the largest node that its selector, affinity and tolerations allow. Use it only for a
 * snapshot of one cluster without history, because it doesn't update recommendations that were based on other nodes.
 */
export function withEligibleRoom(snapshot: Snapshot, known: KnownRules): Snapshot {
  const podsOf = groupPods(snapshot.nodes);
  const largestFirst = snapshot.nodes
    .map((ranked) => ({
      name: ranked.node.name,
      roomBytes: sizeOfNode(ranked).roomBytes,
      // Cordons and the taints for node conditions are temporary, so they are left out.
      scheduling: { labels: known.labelsOf(ranked.node.name), taints: lastingTaints(ranked.node) },
    }))
    .sort((a, b) => b.roomBytes - a.roomBytes || 0);
  const workloads = snapshot.workloads.map((summary): WorkloadSummary => {
    const key = workloadKeyText(summary.workload);
    const rules = known.rules.get(key);
    const pod = podsOf.get(key)?.[0]?.pod;
    if (rules === undefined || summary.workload.kind === 'DaemonSet') return summary;
    const { roomBytes = Infinity } =
      largestFirst.find(
        ({ name, scheduling }) =>
          name === pod?.node || nodeObstacle(name, scheduling, { rules }) === undefined,
      ) ?? {};
    return { ...summary, nodeRoomBytes: roomBytes === Infinity ? undefined : roomBytes };
  });
  return Object.freeze({ ...snapshot, workloads: Object.freeze(workloads) });
}
