/** Which workloads get a row in the terminal's table of `pods`. */

import { groupBy } from '../../../base/foundation/maps.ts';
import { sortBy } from '../../../base/foundation/sort.ts';
import { ownerText, workloadText } from '../../../rank/cluster/workload.ts';
import type { RankedPod } from '../../../rank/ranking/snapshot.ts';
import {
  highestRatioFirst,
  standingsOf,
  type WorkloadPeak,
  type WorkloadStanding,
} from '../../../rank/ranking/workload-standings.ts';

export interface WorkloadRows {
  readonly shown: readonly WorkloadStanding[];
  readonly hidden: readonly WorkloadStanding[];
}

/** A shortened table has a row for each workload that exceeded its request, within these bounds. */
const minRows = 10;
const maxRows = 40;
const maxRowsWithoutRequest = 3;

/** Takes the highest current usage among the pods of each workload for its peak. */
function currentUsage(pods: readonly RankedPod[]): Map<string, WorkloadPeak> {
  const largestFirst = sortBy(pods, ({ now }) => now.usageBytes, { isDescending: true });
  return new Map(
    [...groupBy(largestFirst, ({ pod }) => ownerText(pod))].map(([key, own]) => {
      const [{ pod, now }] = own as [RankedPod];
      const workload = { cluster: pod.cluster, namespace: pod.namespace, ...pod.workload };
      return [key, { workload, requestBytes: undefined, peakBytes: now.usageBytes, hourly: undefined }];
    }),
  );
}

function isAtRisk({ ratio = 0, group }: WorkloadStanding): boolean {
  return ratio > 1 || group === 'exceeds_request' || group === 'no_stats';
}

/**
 * @param peaks undefined = the ratios are those of current usage.
 * @param isPartial true if only some workloads were read, so that the others get no row.
 */
export function workloadRows(
  pods: readonly RankedPod[],
  peaks: readonly WorkloadPeak[] | undefined,
  isPartial = false,
): WorkloadRows {
  const usage = currentUsage(pods);
  const all = highestRatioFirst(standingsOf(pods, peaks ?? [...usage.values()]));
  const rated = all.filter((row) => row.requestBytes !== 0 && !(isPartial && row.isOfRunningPods));
  const largestWithoutRequest = sortBy(
    all.filter(({ requestBytes }) => requestBytes === 0),
    ({ workload }) => usage.get(workloadText(workload))?.peakBytes,
    { isDescending: true },
  );
  const kept = rated.filter((row, i) => rated.length <= maxRows || i < minRows || isAtRisk(row));
  const shown = new Set([
    ...kept.slice(0, maxRows),
    ...largestWithoutRequest.slice(0, maxRowsWithoutRequest),
  ]);
  return { shown: [...shown], hidden: all.filter((row) => !shown.has(row)) };
}
