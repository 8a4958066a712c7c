/** The history of containers that may be growing into their limit. */
import { valueAt } from '../foundation/maps.ts';
import { askByName, type Question } from '../inputs/ask-in-parts.ts';
import { containerRunsQuery } from '../inputs/limit-queries.ts';
import type { Series } from '../prometheus/client.ts';
import { rangeUntil } from '../prometheus/range-until.ts';
import { paces, secondsUntilLimit } from '../ranking/limit-growth.ts';
import { containerKey } from './node-growth.ts';

/** The held memory of a container from one start to its end, oldest first. */
type Run = (readonly [atMs: number, bytes: number])[];
/** By the cgroup of each start. */
export type Runs = ReadonlyMap<string | undefined, Run>;

const minuteMs = 60_000;
const [fast, , slow] = paces;

/**
 * The runs of the containers of some pods, by `containerKey`.
 * @param sinceMs the first time that is judged; the question has the last.
 * @throws PrometheusError
 */
export async function readRuns(
  pods: readonly string[],
  { client, scope, timeMs }: Question,
  sinceMs = timeMs,
): Promise<ReadonlyMap<string, Runs>> {
  const read = ({ lookBackMinutes, sampleMinutes }: (typeof paces)[number]): Promise<readonly Series[]> =>
    askByName(pods, (some) =>
      rangeUntil(client, {
        id: 'near_limits',
        query: containerRunsQuery(scope, some),
        startMs: sinceMs - lookBackMinutes * minuteMs,
        endMs: timeMs,
        stepMs: sampleMinutes * minuteMs,
      }),
    );
  const runs = new Map<string, Map<string | undefined, Map<number, number>>>();
  for (const row of (await Promise.all([read(fast), read(slow)])).flat()) {
    const ofContainer = valueAt(runs, containerKey(row, scope.labels.ksm), () => new Map());
    const run = valueAt(ofContainer, row.labels.id, () => new Map<number, number>());
    for (const [i, atMs] of row.timesMs.entries()) run.set(atMs, row.values[i] as number);
  }
  const inOrder = (run: ReadonlyMap<number, number>): Run => [...run].sort(([a], [b]) => a - b);
  return new Map(
    [...runs].map(([key, ofContainer]) => [
      key,
      new Map([...ofContainer].map(([id, run]) => [id, inOrder(run)])),
    ]),
  );
}

/** Of the latest run at that time, because the series of a killed container stays current for some minutes. */
export function secondsLeftAt(runs: Runs | undefined, atMs: number, limitBytes: number): number | undefined {
  const startOf = (run: Run): number => run[0]?.[0] ?? 0;
  const [run] = [...(runs?.values() ?? [])]
    .filter((one) => startOf(one) <= atMs)
    .sort((a, b) => startOf(b) - startOf(a));
  return run && secondsUntilLimit((minutesAgo) => bytesAt(run, atMs - minutesAgo * minuteMs), limitBytes);
}

/** Interpolated between two points; undefined outside the run. */
function bytesAt(run: Run, atMs: number): number | undefined {
  let [low, high] = [0, run.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((run[middle]?.[0] ?? 0) < atMs) low = middle + 1;
    else high = middle;
  }
  const [before, after] = [run[low - 1], run[low]];
  if (after?.[0] === atMs) return after[1];
  if (before === undefined || after === undefined) return undefined;
  return before[1] + ((after[1] - before[1]) * (atMs - before[0])) / (after[0] - before[0]);
}
