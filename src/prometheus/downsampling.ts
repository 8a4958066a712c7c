import { parseDurationMs } from '../foundation/time.ts';
import type { QueryParameters } from './query-request.ts';

const resolutionMs = 300_000;
const stringLiteral = /"(?:[^"\\]|\\.)*"/g;
const addedLabel = /^label_replace\((.*), "", "", "", ""\)$/;
const highestOfSelector = /^(?:max|group) by \([^()]*\) \(max_over_time\([\w:]+(?:\{[^{}]*\})?\[(\w+)\]\)\)$/;

/**
 * Whether Thanos can answer a query from its five-minute data, which it often keeps longer than raw samples. That data has
 * the maximum of each period, which `max_over_time` of a plain selector reads (`aggrsFromFunc` in `pkg/query/querier.go`).
 * Most other queries would get averages, and a range that splits a period would get the maximum of other minutes.
 */
export function isExactWhenDownsampled({ query = '', time, start, step = '0' }: QueryParameters): boolean {
  const parts = query.replace(stringLiteral, '""').split(' or ');
  const rangesMs = parts.map((part) => {
    const [, range = ''] = highestOfSelector.exec(part.replace(addedLabel, '$1')) ?? [];
    return parseDurationMs(range) ?? Number.NaN;
  });
  return [...rangesMs, Number(time ?? start) * 1000, Number(step) * 1000].every(
    (ms) => ms % resolutionMs === 0,
  );
}
