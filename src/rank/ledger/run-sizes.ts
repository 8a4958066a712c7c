/**
 * Groups runs that share a name by size, because small and large tasks that alternate must each be judged by their own request. A
 * request that replaced another counts as the same size, so that a raise ends the alert and keeps the history.
 */
import { sortBy } from '../../base/foundation/sort.ts';

export interface SizedRun {
  readonly requestBytes: number | undefined;
  readonly peakBytes: number;
  readonly firstHour: number;
}

interface RunSize<Run> {
  readonly runs: readonly Run[];
  /** The request of its newest runs. */
  readonly requestBytes: number;
}

interface Period<Run> extends RunSize<Run> {
  readonly firstStart: number;
  readonly lastStart: number;
  readonly peakBytes: number;
}

/** Returns the smallest size first. A run with an unknown request counts only if there is a single size. */
export function sizesOfRuns<Run extends SizedRun>(runs: readonly Run[]): readonly RunSize<Run>[] {
  const known = runs.filter(({ requestBytes }) => requestBytes !== undefined);
  const byRequest = Map.groupBy(
    sortBy(known, ({ firstHour }) => firstHour),
    ({ requestBytes }) => String(requestBytes),
  );
  const sizes = new Set<Period<Run>>();
  for (const next of [...byRequest.values()].map(periodOf)) {
    const [replaced] = sortBy(
      [...sizes].filter((earlier) => mayReplace(next, earlier)),
      ({ peakBytes }) => Math.abs(Math.log(peakBytes / next.peakBytes)),
    );
    if (replaced !== undefined) sizes.delete(replaced);
    sizes.add({ ...next, runs: replaced?.runs.concat(next.runs) ?? next.runs });
  }
  const sorted = sortBy([...sizes], ({ requestBytes }) => requestBytes);
  return sorted.length > 1 ? sorted : [{ runs, requestBytes: sorted[0]?.requestBytes ?? 0 }];
}

function periodOf<Run extends SizedRun>(runs: readonly Run[]): Period<Run> {
  return {
    runs,
    requestBytes: runs[0]?.requestBytes ?? 0,
    firstStart: runs[0]?.firstHour ?? 0,
    lastStart: runs.at(-1)?.firstHour ?? 0,
    peakBytes: runs.reduce((most, { peakBytes }) => Math.max(most, peakBytes || 0), 1),
  };
}

/** One large run at the start of the window is more likely a rare size than a request that was lowered. */
function mayReplace<Run>(next: Period<Run>, earlier: Period<Run>): boolean {
  return (
    earlier.lastStart <= next.firstStart &&
    (earlier.runs.length > 1 || next.requestBytes > earlier.requestBytes)
  );
}
