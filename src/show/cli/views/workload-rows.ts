/** Which workloads get a row in the terminal's table of `pods`. */

import { sortBy } from '../../../base/foundation/sort.ts';
import { workloadText } from '../../../rank/cluster/workloads/workload.ts';
import type { RankedPod } from '../../../rank/ranking/ranked-node.ts';
import {
  highestPod,
  highestRatioFirst,
  isNeverEvicted,
  type KnownPeaks,
  standingsOf,
  type WorkloadStanding,
} from '../../../rank/ranking/workload-standings.ts';
import type { ReadPeaks } from '../../../sources/workloads/peaks.ts';

export interface LoadedPeaks extends ReadPeaks {
  /** True if only the workloads with the highest current usage were read. */
  readonly isPartial: boolean;
}

export interface RowChoice {
  /** True if a filter has chosen the pods, so that the workloads that are never evicted follow the others. */
  readonly isFiltered?: boolean | undefined;
  /** True if only some workloads were read, so that the others get no row. */
  readonly isPartial?: boolean | undefined;
}

export interface WorkloadRows {
  readonly shown: readonly WorkloadStanding[];
  readonly hidden: readonly WorkloadStanding[];
}

/** A shortened table has a row for each workload that exceeded its request, within these bounds. */
const minRows = 10;
const maxRows = 40;
const maxRowsWithoutRequest = 3;

const usageNow = ({ now }: RankedPod): number | undefined => now.usageBytes;

export function isAtRisk({ ratio = 0, group }: WorkloadStanding): boolean {
  return ratio > 1 || group === 'exceeds_request' || group === 'no_stats';
}

function shortened(rows: readonly WorkloadStanding[]): readonly WorkloadStanding[] {
  if (rows.length <= maxRows) return rows;
  const kept = rows.filter((row, i) => i < minRows || isAtRisk(row));
  // Many jobs must not push out a workload that is over its request now.
  const laterJobs = new Set(kept.filter(({ pods }) => pods.length === 0).slice(minRows));
  return kept.filter((row) => !laterJobs.has(row)).slice(0, maxRows);
}

/** @param known undefined = the ratios are those of current usage. */
export function workloadRows(
  pods: readonly RankedPod[],
  known: KnownPeaks | undefined,
  { isFiltered, isPartial }: RowChoice = {},
): WorkloadRows {
  const all = highestRatioFirst(standingsOf(pods, known ?? { peaks: [], peakOfPod: usageNow }));
  const read = new Set(known?.peaks.map(({ workload }) => workloadText(workload)));
  const isRead = ({ workload }: WorkloadStanding): boolean =>
    known === undefined || !isPartial || read.has(workloadText(workload));
  const evictable = all.filter((row) => !isNeverEvicted(row));
  const rated = evictable.filter((row) => row.requestBytes !== 0 && isRead(row));
  const largestWithoutRequest = sortBy(
    evictable.filter(({ requestBytes }) => requestBytes === 0),
    (row) => highestPod(row.pods, usageNow)?.now.usageBytes,
    { isDescending: true },
  );
  const kept = shortened(rated);
  const neverEvicted = isFiltered ? all.filter((row) => isNeverEvicted(row) && isRead(row)) : [];
  const shown = new Set([
    ...kept,
    ...largestWithoutRequest.slice(0, maxRowsWithoutRequest),
    ...neverEvicted.slice(0, Math.max(0, maxRows - kept.length)),
  ]);
  return { shown: [...shown], hidden: all.filter((row) => !shown.has(row)) };
}
