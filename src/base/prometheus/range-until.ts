/**
 * Range queries that end at any time. Thanos Query Frontend rounds start and end down to the step by default
 * (`step_align.go`), and Mimir can. So only multiples of the step are requested, and the end is an instant query.
 */
import type { PrometheusClient, RangeQuery, Sample, Series } from './client.ts';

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
  return withLatest(past?.rows ?? [], latest?.rows ?? [], endMs);
}

/** Adds the latest value to each series. */
function withLatest(past: readonly Series[], latest: readonly Sample[], timeMs: number): readonly Series[] {
  if (latest.length === 0) return past;
  // A frontend may write the labels of the two answers in different orders.
  const keyOf = ({ labels }: Pick<Sample, 'labels'>): string => JSON.stringify(Object.entries(labels).sort());
  const all = new Map(past.map((one) => [keyOf(one), one]));
  for (const sample of latest) {
    const { labels = sample.labels, timesMs = [], values = [] } = all.get(keyOf(sample)) ?? {};
    all.set(keyOf(sample), { labels, timesMs: [...timesMs, timeMs], values: [...values, sample.value] });
  }
  return [...all.values()];
}
