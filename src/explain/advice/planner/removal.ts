/** Which pod to delete from a node that runs short of any signal. */
import { isRankOpen, rankKey } from '../../../base/kubelet/place.ts';
import type { Pod } from '../../../rank/cluster/pods/pod.ts';
import type { PodInOrder, SignalRow } from '../../../rank/ranking/signal-row.ts';
import { tightAmount } from '../../../rank/ranking/signal-state.ts';
import { rivalsOf } from '../../../rank/ranking/uncertain-order.ts';
import { evictedAt } from '../threats/simulate-signal.ts';

export interface Removal {
  readonly place: PodInOrder;
  /** Other pods that are no longer evicted if usage grows by `tightAmount`. */
  readonly saved: readonly Pod[];
  /** The headroom right after the deletion. */
  readonly headroom: number;
  /** The number of pods that the kubelet still evicts right after the deletion. */
  readonly stillEvicted: number;
}

/** Deleting a pod of these kinds doesn't move it: it restarts on the same node, or not at all if it has no controller. */
const unmovableKinds: ReadonlySet<string> = new Set(['DaemonSet', 'Node', 'Pod']);

/** A pod that frees less than this share of the expected growth makes no difference. */
const notableShare = 0.01;

/** The growth that a node should survive after a deletion. */
export function plannedGrowth({ size = 0, growth }: SignalRow): number {
  return Math.max(tightAmount(size), growth?.expected ?? 0);
}

/** Finds the pod whose deletion saves the most others: a less important one, or one that would be evicted anyway. */
export function planRemoval(row: SignalRow): Removal | undefined {
  const { order, untilEviction, minimumReclaim } = row;
  if (order === undefined || untilEviction === undefined) return undefined;
  // If the threshold seems to be met but the node isn't evicting, the assumed threshold is wrong.
  if (untilEviction < 0 && row.state !== 'evicting') return undefined;
  const growth = plannedGrowth(row);
  const evictedWithout = (removed: PodInOrder, extra: number): readonly PodInOrder[] =>
    evictedAt(
      order.filter((place) => place !== removed),
      untilEviction + removed.freed - extra,
      minimumReclaim,
    );
  const atRisk = evictedAt(order, untilEviction - growth, minimumReclaim);
  // Without the priorities, it is unknown which pods a deletion saves.
  if (atRisk.some((place) => isRankOpen(place.now) || rivalsOf(order, place).length > 0)) return undefined;
  const notable = order.filter(({ freed }) => freed > notableShare * growth);
  const [best] = removable(notable, atRisk)
    .map((place) => ({ place, evicted: evictedWithout(place, growth) }))
    .filter(({ evicted }) => evicted.length < atRisk.length)
    .sort(
      (a, b) =>
        a.evicted.length - b.evicted.length ||
        // Prefer the pod that is earlier in the order, because the kubelet would evict it anyway.
        (rankKey(a.place.now) ?? 0) - (rankKey(b.place.now) ?? 0) ||
        b.place.freed - a.place.freed,
    );
  if (best === undefined) return undefined;
  const { place, evicted } = best;
  return {
    place,
    saved: atRisk.filter((other) => other !== place && !evicted.includes(other)).map(({ pod }) => pod),
    headroom: untilEviction + place.freed,
    stillEvicted: evictedWithout(place, 0).length,
  };
}

function removable(places: readonly PodInOrder[], atRisk: readonly PodInOrder[]): readonly PodInOrder[] {
  if (atRisk.length === 0) return [];
  // An unknown priority may be the lowest of all, or the highest.
  const lowest = Math.min(...atRisk.map(({ pod }) => pod.priority ?? Number.NEGATIVE_INFINITY));
  return places.filter((place) => {
    const { pod, now } = place;
    const { priority = Number.POSITIVE_INFINITY } = pod;
    const isHarmless = priority < lowest || (priority === lowest && atRisk.includes(place));
    return isHarmless && now.rank !== undefined && !unmovableKinds.has(pod.workload.kind);
  });
}
