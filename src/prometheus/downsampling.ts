import { parseDurationMs } from '../foundation/time.ts';
import type { QueryParameters } from './query-request.ts';

const resolutionMs = 300_000;
const stringLiteral = /"(?:[^"\\]|\\.)*"/g;
const highestOfSelector = /^(?:max|group) by \([^()]*\) \(max_over_time\([\w:]+(?:\{[^{}]*\})?\[(\w+)\]\)\)$/;

/**
 * Whether Thanos can answer a query from its five-minute data, which it often keeps longer than raw samples. That data has
 * the maximum of each period, which `max_over_time` of a plain selector reads (`aggrsFromFunc` in `pkg/query/querier.go`).
 * Most other queries would get averages, and a range that splits a period would get the maximum of other minutes.
 */
export function isExactWhenDownsampled({ query = '', time, start, step = '0' }: QueryParameters): boolean {
  const [, range = ''] = highestOfSelector.exec(query.replace(stringLiteral, '""')) ?? [];
  const rangeMs = parseDurationMs(range);
  if (rangeMs === undefined) return false;
  return [rangeMs, Number(time ?? start) * 1000, Number(step) * 1000].every((ms) => ms % resolutionMs === 0);
}
