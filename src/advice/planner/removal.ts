/** Which pod to delete from a node that is short of memory. */
import { nearestThreshold } from '../../kubelet/headroom.ts';
import { tightBytes } from '../../ranking/signal-state.ts';
import type { RankedNode, RankedPod } from '../../ranking/snapshot.ts';
import { canSimulate } from '../simulate.ts';
import { evictedBy, tryRemoval } from './trial.ts';

export interface Removal {
  readonly ranked: RankedPod;
  readonly freedBytes: number;
  /** Other pods that are no longer evicted if usage grows by `tightBytes`. */
  readonly saved: readonly RankedPod[];
  /** Both right after the deletion. */
  readonly headroomBytes: number;
  readonly stillEvicted: number;
}

/** Pods that restart on the same node, or nowhere if they have no controller. */
const unmovableKinds: ReadonlySet<string> = new Set(['DaemonSet', 'Node', 'Pod']);

/** Finds the pod whose deletion saves the most others: a less important one, or one that would be evicted anyway. */
export function planRemoval(node: RankedNode): Removal | undefined {
  const nearest = nearestThreshold(node.headroom);
  if (!canSimulate(node) || nearest === undefined) return undefined;
  const growth = { extraPodUsageBytes: Math.max(tightBytes(node), node.growth?.expectedBytes ?? 0) };
  const atRisk = evictedBy(node, [growth]);
  const [best] = removablePods(node, atRisk)
    .map((ranked) => ({ ranked, ...tryRemoval(node, growth, ranked) }))
    .filter(({ freedBytes, evicted }) => freedBytes > 0 && evicted.size < atRisk.size)
    .sort(
      (a, b) =>
        a.evicted.size - b.evicted.size ||
        // The kubelet would evict this one anyway.
        (a.ranked.now.rank ?? 0) - (b.ranked.now.rank ?? 0) ||
        b.freedBytes - a.freedBytes,
    );
  if (best === undefined) return undefined;
  const { ranked, freedBytes, evicted } = best;
  return {
    ranked,
    freedBytes,
    saved: [...atRisk].filter((other) => other !== ranked && !evicted.has(other)),
    headroomBytes: nearest.bytes + freedBytes,
    stillEvicted: tryRemoval(node, { extraPodUsageBytes: 0 }, ranked).evicted.size,
  };
}

function removablePods({ pods }: RankedNode, atRisk: ReadonlySet<RankedPod>): readonly RankedPod[] {
  if (atRisk.size === 0) return [];
  const lowest = Math.min(...[...atRisk].map(({ pod }) => pod.priority));
  return pods.filter((ranked) => {
    const { pod, now } = ranked;
    const isHarmless = pod.priority < lowest || (pod.priority === lowest && atRisk.has(ranked));
    return isHarmless && now.rank !== undefined && !unmovableKinds.has(pod.workload.kind);
  });
}
