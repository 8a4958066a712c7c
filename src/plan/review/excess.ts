/** Whether a workload's excess over its request matters, and who can fix it. */

import { mebibyte } from '../../base/foundation/byte-units.ts';
import { sortBy } from '../../base/foundation/sort.ts';
import { isCriticalPod } from '../../base/kubelet/critical.ts';
import { earliest, isBound, isRankOpen } from '../../base/kubelet/place.ts';
import type { Target } from '../../explain/commands/spelling.ts';
import type { PlanEntry } from '../../explain/sizing/plan-entry.ts';
import { peaksOverRequest } from '../../explain/sizing/time-over.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import { providerLookup } from '../../rank/cluster/workloads/amount-setters.ts';
import { possibleFamilyOf } from '../../rank/cluster/workloads/run-family.ts';
import { isOptedOut, teamOf } from '../../rank/cluster/workloads/teams.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import { isEvictionOff } from '../../rank/ranking/memory-eviction.ts';
import type { RankedNode, RankedPod } from '../../rank/ranking/ranked-node.ts';
import { tightAmount } from '../../rank/ranking/signal-state.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import { isRunOfFamily, type WorkloadSummary } from '../../rank/ranking/workload-size.ts';

/** The default thresholds of EvictrankWorkloadOverRequest. */
export const overRequestThresholds = { ratio: 1.1, share: 0.2, timeOver: 0.25 } as const;

/**
 * A high priority fires the alert only if the workload's peak is above this amount. Storage and network add-ons give a high
 * priority and no request to many helpers that use a few MiB.
 */
export const smallPeakBytes: number = 64 * mebibyte;

/** The default thresholds of EvictrankWorkloadFarBelowRequest. */
export const belowRequestThresholds = {
  ratio: 0.5,
  unused: 1024 * mebibyte,
  unusedPerPod: 64 * mebibyte,
  coverage: 0.98,
} as const;

/** The ranks that count as first in line. */
export const firstPlaces = ['first', 'second', 'third'] as const;

export interface WorkloadWithPods {
  readonly summary: WorkloadSummary;
  readonly pods: readonly RankedPod[];
}

export interface JudgedWorkload extends WorkloadWithPods {
  /** Its entry in the plan is set only if it peaked over its request. */
  readonly entry?: PlanEntry | undefined;
  /** Set with the entry, for the command in its note. */
  readonly target?: Target;
  /** Why it gets no alert about its ratio. */
  exemption?: 'provider' | 'label' | 'sibling' | undefined;
  /**
   * True if one of its pods is among the first to be evicted, by current or by peak usage, on a node that may have come near an
   * eviction in the window.
   */
  isExposed?: boolean;
  /** Its rank and the node's headroom. Of the nodes on which it is now among the first to be evicted, this is the tightest. */
  readonly place?: { readonly rank: number; readonly headroomBytes: number } | undefined;
}

/** A family is judged with the pods of its runs. */
export function judgeExcesses(snapshot: Snapshot, all: readonly WorkloadWithPods[]): JudgedWorkload[] {
  const runsOf = Map.groupBy(all, ({ summary: { family } }) => (family ? workloadKeyText(family) : ''));
  const workloads = all.map((one) => {
    const runs = one.pods.length === 0 && runsOf.get(workloadKeyText(one.summary.workload));
    return runs ? { ...one, pods: runs.flatMap(({ pods }) => pods) } : one;
  });
  const providerOf = providerLookup(snapshot.nodes.map(({ node }) => node));
  const nodes = new Map(snapshot.nodes.map((one) => [joinKey(one.node.cluster, one.node.name), one]));
  const judged = workloads.map(({ summary, pods }): JudgedWorkload => {
    const { workload, exception } = summary;
    // kube-system needs no exemption, because the alerting rules already leave it out, unless users select it.
    if (workload.namespace !== 'kube-system' && providerOf(workload))
      return { summary, pods, exemption: 'provider' };
    if (isOptedOut(snapshot, workload)) return { summary, pods, exemption: 'label' };
    if (isRunOfFamily(summary)) return { summary, pods, exemption: 'sibling' };
    return peaksOverRequest(summary) && !exception?.isIgnored
      ? {
          summary,
          pods,
          entry: snapshot.plan?.get(workloadKeyText(workload)),
          target: snapshot,
          ...exposureOf(pods, nodes),
        }
      : { summary, pods };
  });
  joinSiblings(
    snapshot,
    judged.filter(({ isExposed }) => isExposed !== undefined),
  );
  return judged;
}

export function isNeverEvicted(pods: readonly RankedPod[]): boolean {
  return pods.length > 0 && pods.every(({ pod }) => isCriticalPod(pod));
}

const isAmongFirst = (rank = Infinity): boolean => rank <= firstPlaces.length;

function exposureOf(
  pods: readonly RankedPod[],
  nodes: ReadonlyMap<string, RankedNode>,
): Pick<JudgedWorkload, 'isExposed' | 'place'> {
  const first = pods.flatMap((ranked) => {
    const { pod, now, peak } = ranked;
    const node =
      [now, peak].some((place) => isAmongFirst(earliest(place.rank)) || isRankOpen(place)) &&
      nodes.get(joinKey(pod.cluster, pod.node));
    return node ? { node, ranked, rank: earliest(now.rank) } : [];
  });
  const places = sortBy(first, ({ rank }) => rank).flatMap(({ node, ranked, rank }) => {
    // An alert states the rank as a fact, so a rank that unknown priorities may change is left out.
    if (isBound(ranked.now.rank)) return [];
    const { headroom } = node.signals['memory.available'];
    return rank && isAmongFirst(rank) && headroom !== undefined && !isEvictionOff(node)
      ? { rank, headroomBytes: Math.max(0, headroom) }
      : [];
  });
  return {
    isExposed: first.some(({ node }) => mayHaveBeenTight(node)),
    place: sortBy(places, (one) => one.headroomBytes)[0],
  };
}

function mayHaveBeenTight({ days, signals }: RankedNode): boolean {
  const { size } = signals['memory.available'];
  if (days === undefined || size === undefined) return true;
  return days.daysAtThreshold > 0 || days.lowestHeadroomBytes < tightAmount(size);
}

/**
 * Long-lived owners whose names differ only in a generated suffix share one cause, so only the worst of them gets an alert. A
 * number doesn't count as generated here, because tenants such as `shop-1001` have their own settings.
 */
function joinSiblings(snapshot: Snapshot, over: readonly JudgedWorkload[]): void {
  const groups = Map.groupBy(over, ({ summary: { workload, family } }) => {
    const isAlone = workload.kind === 'Pod' || family !== undefined || /-\d{3,7}$/.test(workload.name);
    const shared = isAlone ? undefined : possibleFamilyOf(workload);
    return shared ? joinKey(workloadKeyText(shared), teamOf(snapshot, workload)) : '';
  });
  for (const [key, siblings] of groups) {
    if (key === '') continue;
    const [worst, ...others] = sortBy(sortBy(siblings, ratioOf, { isDescending: true }), urgencyOf, {
      isDescending: true,
    });
    if (worst !== undefined) worst.isExposed = siblings.some(({ isExposed }) => isExposed);
    for (const other of others) other.exemption = 'sibling';
  }
}

const ratioOf = ({ summary: { peakBytes = 0, requestBytes = 0 } }: WorkloadWithPods): number =>
  peakBytes / requestBytes;

function urgencyOf(one: WorkloadWithPods): number {
  const { ratio, share, timeOver } = overRequestThresholds;
  const { byTime, byHours } = one.summary.excess ?? {};
  const lasts = byTime === undefined ? (byHours?.ratio ?? 0) > timeOver : byTime.ratio > share;
  return lasts && ratioOf(one) > ratio
    ? 2
    : Number(one.pods.some(({ now }) => now.group === 'exceeds_request'));
}
