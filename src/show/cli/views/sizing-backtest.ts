/** The part of `backtest` about recommended requests. */

import { readableBytes } from '../../../base/foundation/byte-text.ts';
import { formatMoment } from '../../../base/foundation/time.ts';
import { count, sentences } from '../../../base/foundation/words.ts';
import { nameOf } from '../../../plan/review/review.ts';
import type { TrialTotals, TriedWorkload } from '../../../plan/review/sizing-trial.ts';
import type { SizingBacktest, TestedSizing } from '../../../sources/review/sizing-backtest.ts';
import { clusterField } from '../../answers/schema.ts';
import { type Column, mebibytes, table, wrap } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';

const maxRows = 10;

export function sizingLines(result: SizingBacktest, layout: Layout): string[] {
  if ('notTested' in result)
    return wrap(`Recommended requests were not tested: ${result.notTested}.`, layout);
  const { recommended, actual, highConfidence, workloads } = result;
  const totals: readonly TotalsRow[] = [
    { title: 'actual at that time', ...actual },
    { title: 'recommended', ...recommended },
    ...(highConfidence.requestsBytes === 0
      ? []
      : [{ title: 'recommended, high confidence', ...highConfidence }]),
  ];
  const exceeded = workloads.filter((one) => one.recommended.outcome === 'exceeded');
  return [
    ...wrap(summaryOf(result).join(' '), layout),
    '',
    ...table(totalColumns, totals, layout),
    ...(exceeded.length === 0 ? [] : ['', ...table(workloadColumns, exceeded.slice(0, maxRows), layout)]),
    ...sentences(
      exceeded.length > maxRows && `${exceeded.length - maxRows} more are listed by --output json.`,
    ),
  ];
}

function summaryOf(result: TestedSizing): string[] {
  const { sizedAtMs, earlierHours, laterHours, recommended, actual, notCompared, workloads } = result;
  return sentences(
    `Requests were recommended from the ${lengthText(earlierHours)} before ${formatMoment(sizedAtMs)}.`,
    `In the ${lengthText(laterHours)} since, ${recommended.within} of ${count(workloads.length, 'workload')} stayed within them, and ${actual.within} within their actual requests.`,
    recommended.unknown + actual.unknown > 0 &&
      'The result is unknown if usage data is missing or a pod was OOM-killed.',
    notCompared > 0 &&
      `Left out: ${count(notCompared, 'workload')} without a recommendation or a known request.`,
  );
}

function lengthText(hours: number): string {
  return hours < 48 ? count(Math.round(hours), 'hour') : count(Math.round(hours / 24), 'day');
}

interface TotalsRow extends TrialTotals {
  readonly title: string;
}

const totalColumns: readonly Column<TotalsRow>[] = [
  { title: 'REQUESTS', text: ({ title }) => title },
  { title: 'WITHIN', align: 'right', text: ({ within }) => String(within) },
  { title: 'EXCEEDED', align: 'right', text: ({ exceeded }) => String(exceeded) },
  { title: 'UNKNOWN', align: 'right', text: ({ unknown }) => String(unknown) },
  { title: 'MEMORY', align: 'right', text: ({ requestsBytes }) => readableBytes(requestsBytes) },
];

const workloadColumns: readonly Column<TriedWorkload>[] = [
  { title: 'OVER ITS RECOMMENDATION', isName: true, text: nameOf },
  { title: 'REQUEST', align: 'right', dropOrder: 3, text: ({ actual }) => mebibytes(actual.requestBytes) },
  { title: 'PEAK BEFORE', align: 'right', dropOrder: 2, text: (one) => mebibytes(one.earlierPeakBytes) },
  { title: 'RECOMMENDED', align: 'right', text: ({ recommended }) => mebibytes(recommended.requestBytes) },
  { title: 'PEAK AFTER', align: 'right', text: (one) => mebibytes(one.laterPeakBytes) },
  { title: 'CONFIDENCE', dropOrder: 1, text: ({ confidence }) => confidence },
];

/** For JSON and YAML. Workloads are named as in `review`. */
export function sizingDocument(result: SizingBacktest): object {
  if ('notTested' in result) return result;
  const { sizedAtMs, workloads, ...totals } = result;
  return {
    notTested: null,
    sizedAt: new Date(sizedAtMs).toISOString(),
    ...totals,
    workloads: workloads.map(({ workload: { cluster, namespace, kind, name }, ...tried }) => ({
      ...clusterField(cluster),
      namespace,
      workloadKind: kind,
      workload: name,
      ...tried,
    })),
  };
}
