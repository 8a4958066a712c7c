/** The history of containers that may be growing into their limit. */

import { minuteMs } from '../../base/foundation/time.ts';
import type { Series } from '../../base/prometheus/client.ts';
import { rangeUntil } from '../../base/prometheus/range-until.ts';
import { containerRunsQuery } from '../../rank/inputs/containers/limit-queries.ts';
import { askByName, type Question } from '../../rank/inputs/queries/ask-in-parts.ts';
import {
  type ContainerGrowth,
  earliestSeconds,
  noiseRatio,
  secondsUntilLimit,
  timeScales,
} from '../../rank/ranking/limit-growth.ts';
import { containerKey } from './node-growth.ts';

/** The held memory of a container from one start to its end, oldest first. */
type Run = (readonly [atMs: number, bytes: number])[];
/** The runs of one container, by the cgroup id of each. */
export type Runs = ReadonlyMap<string | undefined, Run>;

const [fast, , slow] = timeScales;

/**
 * The runs of the containers of some pods, by `containerKey`.
 * @param sinceMs the earliest time for which growth will be computed; the question's time is the latest.
 * @param queryOf `podRunsQuery` reads whole pods instead.
 * @throws PrometheusError
 */
export async function readRuns(
  pods: readonly string[],
  { client, scope, timeMs }: Question,
  sinceMs = timeMs,
  queryOf = containerRunsQuery,
): Promise<ReadonlyMap<string, Runs>> {
  const read = ({
    lookBackMinutes,
    sampleMinutes,
  }: (typeof timeScales)[number]): Promise<readonly Series[]> =>
    askByName(pods, (some) =>
      rangeUntil(client, {
        id: 'near_limits',
        query: queryOf(scope, some),
        startMs: sinceMs - lookBackMinutes * minuteMs,
        endMs: timeMs,
        stepMs: sampleMinutes * minuteMs,
      }),
    );
  const runs = new Map<string, Map<string | undefined, Map<number, number>>>();
  for (const row of (await Promise.all([read(fast), read(slow)])).flat()) {
    const ofContainer = runs.getOrInsertComputed(containerKey(row, scope.labels.ksm), () => new Map());
    const run = ofContainer.getOrInsertComputed(row.labels.id, () => new Map<number, number>());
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

const startOf = (run: Run): number => run[0]?.[0] ?? 0;

function latestFirst(runs: Runs | undefined, atMs: number): readonly Run[] {
  return [...(runs?.values() ?? [])]
    .filter((one) => startOf(one) <= atMs)
    .sort((a, b) => startOf(b) - startOf(a));
}

/** Whether the latest run of a container held this much in the last hours, so that it has not jumped there just now. */
export function isUsualLevel(
  runs: Runs | undefined,
  atMs: number,
  usedBytes: number,
  limitBytes: number,
): boolean {
  const [run = []] = latestFirst(runs, atMs);
  const [fromMs, toMs] = [atMs - fast.lookBackMinutes * minuteMs, atMs - 3 * fast.stepMinutes * minuteMs];
  return run.some(
    ([ms, bytes]) => ms >= fromMs && ms <= toMs && bytes >= usedBytes - noiseRatio * limitBytes,
  );
}

/**
 * The growth of a container at a time; undefined unless it is growing toward the limit. Only the latest run counts, because the
 * series of a killed container stays current for some minutes.
 * @param unsureBytes additional memory that may or may not be held.
 */
export function growthAt(
  runs: Runs | undefined,
  atMs: number,
  limitBytes: number,
  unsureBytes = 0,
): ContainerGrowth | undefined {
  const [run, ...earlier] = latestFirst(runs, atMs);
  if (run === undefined) return undefined;
  const mostSecondsLeft = secondsUntilLimit((ago) => bytesAt(run, atMs - ago * minuteMs), limitBytes);
  if (mostSecondsLeft === undefined) return undefined;
  const usedBytes = bytesAt(run, atMs) ?? 0;
  const earlierPeaks = earlier.map((one) => one.reduce((most, [, bytes]) => Math.max(most, bytes), 0));
  const secondsLeft = earliestSeconds(mostSecondsLeft, limitBytes, { usedBytes, unsureBytes, earlierPeaks });
  return { usedBytes, limitBytes, secondsLeft, mostSecondsLeft, sinceMs: startOf(run) };
}

/** Splits a pod's samples into runs at each container start, as after a kill. The pod's cgroup itself outlives its containers. */
export function splitAtStarts(pod: Runs | undefined, containers: readonly (Runs | undefined)[]): Runs {
  const starts = containers.flatMap((runs) => [...(runs?.values() ?? [])].map(startOf));
  const points = [...(pod?.values() ?? [])].flat().sort(([a], [b]) => a - b);
  return Map.groupBy(points, ([atMs]) => String(starts.filter((startMs) => startMs <= atMs).length));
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
