/** Files of releases up to 0.15.0 have the priority 0 for each class whose value was unknown, and the ranks that follow from it. */

import type { Pod } from '../../rank/cluster/pods/pod.ts';
import { countPriorities } from '../../rank/ranking/build-snapshot.ts';
import { countPods, rankOnBothBases } from '../../rank/ranking/rank-node.ts';
import type { RankedNode, RankedPod } from '../../rank/ranking/ranked-node.ts';
import { withSignalRows } from '../../rank/ranking/signal-rows.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';

export function withoutAssumedPriorities(snapshot: Snapshot): Snapshot {
  const unknown = snapshot.problems.filter(({ kind }) => kind === 'priority_class_unmapped');
  const isAssumed = ({ priority, priorityClass }: Pick<Pod, 'priority' | 'priorityClass'>): boolean =>
    priority === 0 && unknown.some(({ subject }) => subject === priorityClass);
  if (!snapshot.priorities.some(isAssumed)) return snapshot;
  const nodes = snapshot.nodes.map((node) => {
    if (!node.pods.some(({ pod }) => isAssumed(pod))) return node;
    const changed = node.pods.map((one) =>
      isAssumed(one.pod) ? { ...one, pod: { ...one.pod, priority: undefined } } : one,
    );
    const pods = node.complete ? rankAgain(changed, node) : changed;
    return withSignalRows({ ...node, pods, podCounts: countPods(pods) });
  });
  return { ...snapshot, nodes, priorities: countPriorities(nodes) };
}

function rankAgain(pods: readonly RankedPod[], node: RankedNode): readonly RankedPod[] {
  const peaks = pods.map(({ peak, timeOverRequestRatio, observedHours = 0 }) =>
    peak.usageBytes === undefined
      ? undefined
      : {
          peakBytes: peak.usageBytes,
          requestRatio: peak.usageRequestRatio,
          timeOverRequestRatio,
          observedHours,
        },
  );
  return rankOnBothBases(
    pods.map(({ pod }) => pod),
    pods.some(({ peak }) => peak.group !== undefined) ? peaks : undefined,
    node.thresholdBytes === 0 ? { nodeBytes: undefined, podsBytes: undefined } : node.headroom,
    node.minimumReclaims?.['memory.available'],
  );
}
