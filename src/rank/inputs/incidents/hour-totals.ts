/** Small aggregates of each hour in the store. The ledger is checked against them. */
import { sumBy, withLabel } from '../../../base/prometheus/promql.ts';
import { listedPodsQuery } from '../ledger/spec-inputs.ts';
import { askHours, type HourlySeries, type HoursQuestion } from '../queries/hours.ts';
import { type Exporter, narrow, type QueryScope } from '../queries/scope.ts';
import type { UsageSource } from '../queries/usage-sources.ts';
import { containerPeakQuery } from '../queries/usage-sources.ts';
import { killReasonSeries } from './kill-queries.ts';

interface Total {
  readonly exporter: Exporter;
  /** The series to add up. */
  rows(scope: QueryScope, range: string, usage: UsageSource): string;
}

/** Each total can only grow when the store gets more samples. The first three are sums of the results that the ledger reads. */
const totals = {
  podPeaks: { exporter: 'cadvisor', rows: (scope, range, usage) => usage.peakQuery(scope, range) },
  containerPeaks: { exporter: 'cadvisor', rows: (scope, range) => containerPeakQuery(scope, range) },
  pods: { exporter: 'ksm', rows: (scope, range) => listedPodsQuery(scope, range) },
  /** The samples that show a kill. Few pods have any. */
  killSamples: {
    exporter: 'ksm',
    rows: (scope, range) =>
      killReasonSeries(scope)
        .map((selector, i) =>
          withLabel('series', String(i), sumBy([], `sum_over_time(${selector}[${range}])`)),
        )
        .join(' or '),
  },
} as const satisfies Record<string, Total>;

export type TotalName = keyof typeof totals;

/** Maps each hour to its total. An hour without samples is absent. */
export type HourlyTotal = Map<number, number>;

/** Adds the values of each hour to a total. */
export function addUp(total: HourlyTotal, rows: readonly HourlySeries[]): HourlyTotal {
  const first = rows.reduce((least, { hours }) => Math.min(least, hours[0] ?? Infinity), Infinity);
  // A list is much faster than the map, and the largest clusters have 75 million points.
  const sums: number[] = [];
  for (const { hours, values } of rows) {
    for (let i = 0; i < hours.length; i++) {
      const at = (hours[i] as number) - first;
      sums[at] = (sums[at] ?? 0) + (values[i] ?? 0);
    }
  }
  for (const [at, sum] of sums.entries())
    if (sum !== undefined) total.set(first + at, (total.get(first + at) ?? 0) + sum);
  return total;
}

export interface TotalQuestion extends HoursQuestion {
  readonly usage: UsageSource;
  /** Matchers for the label with the name of a pod, one function for each query. Together they select all pods. */
  readonly parts: readonly ((label: string) => readonly string[])[];
}

/** @throws PrometheusError */
export async function askTotal(name: TotalName, question: TotalQuestion): Promise<HourlyTotal> {
  const { scope, usage, parts } = question;
  const { exporter, rows }: Total = totals[name];
  const query = {
    id: 'history_check',
    exporter,
    // This is safe, because downsampled averages only make `killSamples` smaller, and only a larger total counts as a difference.
    allowsDownsampled: true,
    text: (narrowed: QueryScope, range: string): string => sumBy([], rows(narrowed, range, usage)),
  };
  const total: HourlyTotal = new Map();
  for (const pods of parts)
    addUp(
      total,
      await askHours(query, { ...question, scope: narrow(scope, pods(scope.labels[exporter].pod)) }),
    );
  return total;
}
