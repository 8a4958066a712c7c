/** The first screen of a report and its closing notes. Both include the workloads that `--top` hides. */

import { compareText } from '../../base/foundation/text.ts';
import { count, enumerate, sentences } from '../../base/foundation/words.ts';
import { percent } from '../../plan/review/findings.ts';
import { boundsExceededByReview } from '../../plan/review/raises.ts';
import { type ClusterReview, nameOf, type WorkloadReview } from '../../plan/review/review.ts';
import { aboveLimitText, type Totals } from '../../plan/review/totals.ts';
import { limitToRaiseOf } from '../../plan/review/workload-amounts.ts';
import { uncheckedTexts } from '../../rank/inputs/facts/rows.ts';
import { raiseLimitsText } from './limit-flags.ts';
import { headlineOf } from './plan-section.ts';
import { costAside, moneyText, type Price } from './price.ts';
import type { Report, Section } from './report.ts';
import { bindingText, priceOfRequests } from './savings.ts';
import { reviewTotals, scopeText, shownTotals } from './scope.ts';
import { exceptionNotes, totalText } from './text.ts';
import { tradeOffLines } from './trade-off.ts';
import { trendLines } from './trend.ts';
import { uncheckedNote } from './unchecked.ts';
import { unsizedJobRemarks } from './unsized-jobs.ts';

interface ReviewHead {
  /** What the plan frees and adds. */
  readonly gain: string;
  /** What is requested now. */
  readonly state: readonly string[];
  /** Missing data that affects recommendations. */
  readonly gaps: readonly string[];
  readonly sections: readonly Section[];
}

export function reviewHead(report: Report): ReviewHead {
  const { gaps, price, tradeOff } = report;
  const scope = scopeText(report);
  const totals = reviewTotals(report);
  const sections = [
    { title: 'Above a quota or LimitRange', lines: boundsExceededByReview(report) },
    { title: 'Who is evicted in a shortage', lines: tradeOff ? tradeOffLines(tradeOff) : [] },
    trendSection(report),
  ];
  return {
    gain: headlineOf(report),
    state: sentences(
      requestedText(totals, price),
      // The pools say what fills their nodes. Otherwise it matters only for a price.
      ((scope === undefined && !report.capacity?.length) || priceOfRequests(report) !== undefined) &&
        bindingText(report),
      scope === undefined &&
        report.capacity === undefined &&
        'Spare nodes: unknown, because counting them needs a Prometheus.',
    ),
    gaps,
    sections: sections.filter(({ lines }) => lines.length > 0),
  };
}

export function trendSection({ trend, price }: Report): Section {
  return { title: `Since ${trend?.since.slice(0, 10)}`, lines: trend ? trendLines(trend, price) : [] };
}

function limitNotes(report: Report): readonly string[] {
  const { workloads, matching = workloads, source } = report;
  const aboveLimit = matching.filter((one) => limitToRaiseOf(one) !== undefined).length;
  const aboveContainerLimit = matching.filter(isAboveContainerLimit).map(nameOf).sort(compareText);
  return sentences(
    aboveLimit > 0 &&
      `${aboveLimitText(aboveLimit)}${source === 'snapshot' ? '' : ' For patches that do, use --patch --raise-limits.'}`,
    aboveContainerLimit.length > 0 &&
      `The recommended request needs a higher limit for a container of ${enumerate(aboveContainerLimit)}: use --patch --raise-limits.`,
  );
}

export function reviewNotes(report: Report): readonly string[] {
  const { cluster, filters, price, workloads, matching = workloads } = report;
  const shown = shownTotals(report, workloads);
  const [freed, added] = [totalText(shown.freedBytes ?? 0), totalText(shown.addedBytes ?? 0)];
  const low = matching.filter(({ confidence }) => confidence === 'low').length;
  return sentences(
    raiseLimitsText(report),
    ...limitNotes(report),
    ...unsizedJobRemarks(report),
    uncheckedNote(report, matching),
    workloads.length < matching.length &&
      `--top leaves out ${count(matching.length - workloads.length, 'workload')}. Those shown free ${freed} and add ${added}.`,
    low > 0 &&
      `${count(low, 'recommendation')} with low confidence, because the history is short: they may rise.`,
    filters === undefined && memoryText(cluster),
    price !== undefined &&
      `Money is ${moneyText(price.perGibMonth, price, 2)} a month for each GiB. The bill changes only when nodes are removed or added.`,
    ...exceptionNotes(matching, report),
    ...report.findingGaps,
    ...(report.failures ?? []),
    ...uncheckedTexts(report.evictions?.unchecked ?? []),
  );
}

/** The limit of the whole pod allows the recommendation, but that of one container doesn't. */
function isAboveContainerLimit(review: WorkloadReview): boolean {
  const { containers, recommendation, patchedRequestBytes = Infinity } = review;
  return (
    limitToRaiseOf(review) === undefined &&
    containers.some(({ isRaiseHeld }) => isRaiseHeld) &&
    patchedRequestBytes < (recommendation.requestBytes ?? 0)
  );
}

function requestedText({ workloads, pods, requestedBytes, unknownRequests }: Totals, price?: Price): string {
  const amount =
    requestedBytes === null
      ? 'an unknown amount'
      : `${unknownRequests > 0 ? 'at least ' : ''}${totalText(requestedBytes)}${costAside(requestedBytes, price)}`;
  return `Requested now: ${amount}, by ${count(workloads, 'workload')} with ${count(pods, 'pod')}.`;
}

function memoryText({
  memory: { allocatableBytes, podsBytes },
  nodes,
  measuredNodes,
}: ClusterReview): string | false {
  if (podsBytes === undefined || !allocatableBytes) return false;
  const where =
    measuredNodes === nodes ? '' : ` on the ${measuredNodes} of ${nodes} nodes with complete data`;
  return `Pods use ${totalText(podsBytes)} (${percent(podsBytes / allocatableBytes)}) of the ${totalText(allocatableBytes)} that is allocatable${where}.`;
}
