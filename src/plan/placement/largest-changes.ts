/** The changes of the plan that matter most to a pool. */

import { sortBy } from '../../base/foundation/sort.ts';
import { compareText } from '../../base/foundation/text.ts';
import type { LargestChanges, PoolChange } from '../../rank/cluster/pools/pool-figures.ts';
import { ownerTextLookup } from '../../rank/cluster/workloads/workload.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';

/** Only the pods on these nodes count, because a workload can span pools. */
export function largestChanges(nodes: readonly RankedNode[], plan: Snapshot['plan']): LargestChanges {
  if (plan === undefined) return {};
  const keyOf = ownerTextLookup();
  const changes = new Map<string, PoolChange>();
  for (const { pods } of nodes) {
    for (const { pod } of pods) {
      const key = keyOf(pod);
      const entry = plan.get(key);
      if (!entry?.changeBytes || entry.requestBytes === undefined || pod.requestBytes === undefined) continue;
      const changeBytes = (changes.get(key)?.changeBytes ?? 0) + entry.requestBytes - pod.requestBytes;
      changes.set(key, { namespace: pod.namespace, workload: pod.workload.name, changeBytes });
    }
  }
  const byName = [...changes].sort(([a], [b]) => compareText(a, b)).map(([, change]) => change);
  const bySize = sortBy(byName, ({ changeBytes }) => -Math.abs(changeBytes));
  return {
    largestDecrease: bySize.find(({ changeBytes }) => changeBytes < 0),
    largestIncrease: bySize.find(({ changeBytes }) => changeBytes > 0),
  };
}
