/**
 * Reads all that a store has of a period, although it limits how old or how long a query may be. A store that refuses the days
 * beyond its retention then answers like one that has nothing for them.
 */
import { formatDuration, hourMs, minuteMs, parseDurationMs } from '../foundation/time.ts';
import type { Answer, InstantQuery, PrometheusClient, RangeQuery, Sample, Series } from './client.ts';
import { isTooLong, PrometheusError } from './failures.ts';
import { joinSeries, keyOfLabels } from './range-until.ts';

/** VictoriaMetrics reads five minutes more than a query needs, and its retention moves on meanwhile. */
const marginMs = 10 * minuteMs;
/** Some stores drop the fraction of a second. */
const roundingMs = 1000;
const nothing: Answer<never> = { rows: [], notices: [] };

const ranges = /(?<=\[)\d\w*(?=[:\]])/g;
const offsets = /(?<= offset )\d\w*/g;

function longestMs(query: string, durations: RegExp): number {
  return Math.max(0, ...(query.match(durations) ?? []).map((text) => parseDurationMs(text) ?? 0));
}

/** The longest range of a selector or subquery. */
export const longestRangeMs = (query: string): number => longestMs(query, ranges);

export function withinStoreLimits(client: PrometheusClient): PrometheusClient {
  return { instant: (query) => askInstant(client, query), range: (query) => askRange(client, query) };
}

/** The oldest time that the store lets a query read, if the error names its retention. */
function oldestAllowedMs(error: unknown): number | undefined {
  const retentionMs = error instanceof PrometheusError ? error.limit?.retentionMs : undefined;
  return retentionMs === undefined ? undefined : Date.now() - retentionMs + marginMs;
}

async function askInstant(client: PrometheusClient, given: InstantQuery): Promise<Answer<Sample>> {
  try {
    return await client.instant(given);
  } catch (error) {
    if (given.isList && isTooLong(error)) return askListInHalves(client, given, error);
    const oldestMs = oldestAllowedMs(error);
    if (oldestMs === undefined) throw error;
    if (given.timeMs <= oldestMs) return nothing;
    const keptMs = given.timeMs - oldestMs - longestMs(given.query, offsets);
    if (keptMs <= 0) throw error;
    const query = given.query.replace(ranges, (range) =>
      (parseDurationMs(range) ?? 0) > keptMs ? formatDuration(keptMs) : range,
    );
    return client.instant({ ...given, query });
  }
}

async function askListInHalves(
  client: PrometheusClient,
  given: InstantQuery,
  refusal: unknown,
): Promise<Answer<Sample>> {
  const halfMs = Math.ceil(longestRangeMs(given.query) / 2);
  if (halfMs < hourMs || new Set(given.query.match(ranges)).size > 1) throw refusal;
  const query = given.query.replace(ranges, formatDuration(halfMs));
  const older = await askInstant(client, { ...given, query, timeMs: given.timeMs - halfMs });
  const newer = await askInstant(client, { ...given, query });
  const rows = new Map(older.rows.concat(newer.rows).map((row) => [keyOfLabels(row), row]));
  return { ...newer, rows: [...rows.values()] };
}

async function askRange(client: PrometheusClient, range: RangeQuery): Promise<Answer<Series>> {
  const { query, startMs, endMs, stepMs } = range;
  try {
    return await askOwnSteps(client, range);
  } catch (error) {
    const steps = Math.floor((endMs - startMs) / stepMs) + 1;
    if (isTooLong(error) && steps > 1) {
      const middleMs = startMs + Math.floor(steps / 2) * stepMs;
      const older = await askRange(client, { ...range, endMs: middleMs - stepMs });
      return joinAnswers(older, await askRange(client, { ...range, startMs: middleMs }));
    }
    const reachMs = Math.max(stepMs, longestRangeMs(query)) + longestMs(query, offsets);
    const refused = Math.ceil(((oldestAllowedMs(error) ?? -Infinity) + reachMs - startMs) / stepMs);
    if (refused <= 0) throw error;
    return refused < steps ? askRange(client, { ...range, startMs: startMs + refused * stepMs }) : nothing;
  }
}

/**
 * Mimir and Cortex move a start that is before their retention, and all steps with it (their `limits.go`). The hours after
 * the last moved step would be lost. So this asks again, from the step before the first point, or else from the one after it.
 */
async function askOwnSteps(client: PrometheusClient, range: RangeQuery, tries = 3): Promise<Answer<Series>> {
  const { startMs, endMs, stepMs } = range;
  const answer = await client.range(range);
  const firstMs = answer.rows.reduce((least, { timesMs: [ms = least] }) => Math.min(least, ms), Infinity);
  const isOffSteps = (originMs: number): boolean =>
    (firstMs - originMs + roundingMs) % stepMs > 2 * roundingMs;
  // Other stores round all times to multiples of the step, which callers expect.
  const isMoved = firstMs > startMs && firstMs < endMs && isOffSteps(startMs) && isOffSteps(0);
  const nextMs = startMs + Math.max(1, Math.floor((firstMs - startMs) / stepMs)) * stepMs;
  return isMoved && nextMs <= endMs && tries > 1
    ? askOwnSteps(client, { ...range, startMs: nextMs }, tries - 1)
    : answer;
}

function joinAnswers(older: Answer<Series>, newer: Answer<Series>): Answer<Series> {
  return {
    rows: joinSeries(older.rows, newer.rows),
    notices: [...new Set([...older.notices, ...newer.notices])],
    clockAheadMs: newer.clockAheadMs,
    lastDroppedAtMs: newer.lastDroppedAtMs ?? older.lastDroppedAtMs,
  };
}
