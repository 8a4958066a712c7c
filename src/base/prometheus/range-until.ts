/**
 * Range queries that end at any time. Thanos Query Frontend rounds start and end down to the step by default
 * (`step_align.go`), and Mimir can. So only multiples of the step are requested, and the end is an instant query.
 */
import type { PrometheusClient, RangeQuery, Series } from './client.ts';

export type Steps = Pick<RangeQuery, 'startMs' | 'endMs' | 'stepMs'>;

function wholeSteps({ startMs, endMs, stepMs }: Steps): Steps {
  return {
    startMs: Math.ceil(startMs / stepMs) * stepMs,
    endMs: Math.floor(endMs / stepMs) * stepMs,
    stepMs,
  };
}

/** The times at which `rangeUntil` has points: the multiples of the step within the period, and its end. */
export function timesUntil(period: Steps): readonly number[] {
  const { startMs, stepMs } = wholeSteps(period);
  const length = Math.ceil((period.endMs - startMs) / stepMs);
  return [...Array.from({ length }, (_, i) => startMs + i * stepMs), period.endMs];
}

/** @throws PrometheusError */
export async function rangeUntil(client: PrometheusClient, range: RangeQuery): Promise<readonly Series[]> {
  const { id, query, endMs, signal } = range;
  const whole = wholeSteps(range);
  const [past, latest] = await Promise.all([
    whole.startMs > whole.endMs ? undefined : client.range({ ...range, ...whole }),
    whole.endMs === endMs ? undefined : client.instant({ id, query, timeMs: endMs, signal, isHistory: true }),
  ]);
  const lastPoints = latest?.rows.map(({ labels, value }) => ({ labels, timesMs: [endMs], values: [value] }));
  return joinSeries(past?.rows ?? [], lastPoints ?? []);
}

/** A frontend may write the labels of two answers in different orders. */
export const keyOfLabels = ({ labels }: Pick<Series, 'labels'>): string =>
  JSON.stringify(Object.entries(labels).sort());

/** Adds the newer points to each series. */
export function joinSeries(older: readonly Series[], newer: readonly Series[]): readonly Series[] {
  if (newer.length === 0) return older;
  const all = new Map(older.map((one) => [keyOfLabels(one), one]));
  for (const one of newer) {
    const { labels = one.labels, timesMs = [], values = [] } = all.get(keyOfLabels(one)) ?? {};
    all.set(keyOfLabels(one), {
      labels,
      timesMs: timesMs.concat(one.timesMs),
      values: values.concat(one.values),
    });
  }
  return [...all.values()];
}
