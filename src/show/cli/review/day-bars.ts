/** The days that a lower request covers, as a cell of a Markdown table. */

import { enumerate, sentences } from '../../../base/foundation/words.ts';
import { skippedPeakText } from '../../../explain/sizing/look-back-text.ts';
import { nameOf, type WorkloadReview } from '../../../plan/review/review.ts';
import { coveredPeakOf } from '../../../plan/review/workload-amounts.ts';
import { sparkline } from '../terminal/charts.ts';
import { dayChart } from '../views/days.ts';

export const daysTitle = 'Daily peaks';

/** Returns a bar for each day, and then for both requests on the same scale. It is empty without a lower request. */
export function dayBars(workload: WorkloadReview, cutBytes: number | undefined): string {
  const chart = dayChart(workload);
  if (chart === undefined || cutBytes === undefined) return '';
  const [before, after] = sparkline([workload.requestBytes ?? 0, cutBytes], {
    leastTop: coveredPeakOf(workload),
  });
  return `${chart.line}\u00a0${before}→${after}`;
}

/** Names the peaks that the bars leave out. */
export function skippedPeakLines(workloads: readonly WorkloadReview[]): readonly string[] {
  return workloads.flatMap((one) => sentences(skippedPeakText(one)).map((text) => `${nameOf(one)}: ${text}`));
}

/** Explains the bars of these workloads. Returns undefined if none has any. */
export function dayLegend(lowered: readonly WorkloadReview[]): string | undefined {
  const charts = lowered.flatMap((one) => dayChart(one) ?? []);
  const [first] = charts;
  if (first === undefined) return undefined;
  const marks = [...new Set(charts.flatMap(({ legend }) => legend))];
  return sentences(
    `The bars show the peaks of the last ${first.label}, and then the old → new request on the same scale.`,
    marks.length > 0 && `Marks: ${enumerate(marks)}.`,
  ).join(' ');
}
