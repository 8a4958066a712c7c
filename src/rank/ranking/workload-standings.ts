/**
 * The rows of the first table: each workload's ratio, with the class, group and rank of its pods. The rows come from the
 * pods, so they also exist while the sizes of workloads are unknown.
 */

import { groupBy } from '../../base/foundation/maps.ts';
import { sortBy } from '../../base/foundation/sort.ts';
import type { ComparatorGroup } from '../../base/kubelet/rank.ts';
import { joinKey } from '../cluster/keys.ts';
import type { Pod, WorkloadKey } from '../cluster/pod.ts';
import { ownerTextLookup, workloadText } from '../cluster/workload.ts';
import { allWorkloads, type RankedPod, type Snapshot, type WorkloadSummary } from './snapshot.ts';

export interface WorkloadStanding {
  readonly workload: WorkloadKey;
  readonly replicas: number;
  readonly requestBytes: number | undefined;
  /** The peak divided by today's request, or undefined without either. */
  readonly ratio: number | undefined;
  /** True if the peak of replaced pods is unknown, so that the ratio is a lower bound. */
  readonly isOfRunningPods: boolean;
  /** The class of the pod with the largest request. */
  readonly qosClass: Pod['qosClass'];
  readonly group: ComparatorGroup | undefined;
  readonly rank: number | undefined;
}

/** A workload has the first of these groups that any of its pods has. A pod without a group may be over its request. */
const groupOrder = ['exceeds_request', 'no_stats', undefined, 'within_request', 'protected'] as const;

/** The part of a workload's summary that its row needs. A command reads only this. */
export type WorkloadPeak = Pick<
  WorkloadSummary,
  'workload' | 'family' | 'requestBytes' | 'peakBytes' | 'hourly'
>;

export function workloadStandings(snapshot: Snapshot): readonly WorkloadStanding[] {
  const pods = snapshot.nodes.flatMap((node) => node.pods);
  return standingsOf(pods, allWorkloads(snapshot), snapshot.scaledToZero);
}

/**
 * A family takes the place of its runs. Static pods have no workload, and are left out.
 * @param idle these get a row even without pods.
 */
export function standingsOf(
  all: readonly RankedPod[],
  peaks: readonly WorkloadPeak[],
  idle: readonly WorkloadPeak[] = [],
): readonly WorkloadStanding[] {
  const summaries = new Map(peaks.map((one) => [workloadText(one.workload), one]));
  const ownerOf = ownerTextLookup();
  const pods = all.filter(({ pod }) => !pod.isStatic);
  const podsOf = groupBy(pods, ({ pod }) => {
    const owner = ownerOf(pod);
    const family = summaries.get(owner)?.family;
    return family && summaries.has(workloadText(family)) ? workloadText(family) : owner;
  });
  const idleKeys = idle.map(({ workload }) => workloadText(workload));
  return [...new Set([...podsOf.keys(), ...idleKeys])].map((key) =>
    standingOf(podsOf.get(key) ?? [], summaries.get(key)),
  );
}

/** The first pod with the highest known amount, or else the first pod. Each refresh asks for this, so it doesn't sort. */
function highestOf(
  pods: readonly RankedPod[],
  amountOf: (pod: RankedPod) => number | undefined,
): RankedPod | undefined {
  let [best] = pods;
  for (const pod of pods) if ((amountOf(pod) ?? -Infinity) > (amountOf(best ?? pod) ?? -Infinity)) best = pod;
  return best;
}

function standingOf(pods: readonly RankedPod[], summary: WorkloadPeak | undefined): WorkloadStanding {
  const largest = highestOf(pods, ({ pod }) => pod.requestBytes)?.pod;
  const { cluster, namespace = '', workload } = largest ?? {};
  const requestBytes = summary?.requestBytes ?? largest?.requestBytes;
  const peakBytes = summary?.peakBytes ?? highestOf(pods, ({ peak }) => peak.usageBytes)?.peak.usageBytes;
  return {
    workload: summary?.workload ?? ({ cluster, namespace, ...workload } as WorkloadKey),
    replicas: pods.length,
    requestBytes,
    ratio: peakBytes !== undefined && requestBytes ? peakBytes / requestBytes : undefined,
    isOfRunningPods: summary?.peakBytes === undefined,
    qosClass: largest?.qosClass,
    group: groupOrder.find((group) => pods.some(({ now }) => now.group === group)),
    rank: highestOf(pods, ({ now }) => now.rank && -now.rank)?.now.rank,
  };
}

/** Equal ratios are sorted by namespace and name. Workloads without a ratio come last, the earliest rank first. */
export function highestRatioFirst(standings: readonly WorkloadStanding[]): readonly WorkloadStanding[] {
  const byName = sortBy(standings, ({ workload }) => joinKey(workload.namespace, workload.name));
  const byRank = sortBy(byName, ({ ratio, rank }) => (ratio === undefined ? rank : 0));
  return sortBy(byRank, ({ ratio }) => ratio, { isDescending: true });
}

/** Whether a workload's ratio is worth showing next to that of one of its pods. */
export function isClearlyHigher(workloadRatio: number, podRatio: number): boolean {
  return workloadRatio >= Math.max(1.2 * podRatio, podRatio + 0.1);
}
