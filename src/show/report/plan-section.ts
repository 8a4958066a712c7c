/** The plan in a report: its headline, and the workloads that need more than a patch. */

import { readableBytes } from '../../base/foundation/byte-text.ts';
import { sortBy } from '../../base/foundation/sort.ts';
import { count, enumerate, sentences } from '../../base/foundation/words.ts';
import { busierNote, planStatuses, planStatusIds } from '../../explain/sizing/plan-entry.ts';
import { nameInFleet } from '../../plan/review/fleet-plan.ts';
import { entryOf } from '../../plan/review/plan.ts';
import { planHeadline } from '../../plan/review/plan-totals.ts';
import { nameOf, type WorkloadReview } from '../../plan/review/review.ts';
import { costAside } from './price.ts';
import type { Report, Section } from './report.ts';
import { pricedWorkloads, priceOfRequests, savingAside } from './savings.ts';
import { plannedTotals, reviewTotals, scopeText, shownTotals } from './scope.ts';

/** The first line of every view. It counts only the patches that need no further flag. */
export function headlineOf(report: Report): string {
  const [plan, { freedBytes, addedBytes }] = [plannedTotals(report), reviewTotals(report)];
  const workloads = (report.matching ?? report.workloads).length;
  const scope = scopeText(report);
  const aside = scope === undefined ? '' : ` (${scope})`;
  const all = count(workloads, 'workload') + aside;
  if (workloads === 0) return `No running workloads found${aside}.`;
  const hasStatus = Object.values(plan?.statuses ?? {}).some((number) => number > 0);
  if (freedBytes === null && !hasStatus) return `No request can be recommended for ${all}.`;
  const [freed, added] = [plan?.freedBytes ?? freedBytes ?? 0, plan?.addedBytes ?? addedBytes ?? 0];
  const price = priceOfRequests(report);
  const { addedBytes: pricedBytes } = shownTotals(report, pricedWorkloads(report));
  const asides = {
    freed: savingAside(report),
    added: pricedBytes ? costAside(pricedBytes, price) : '',
    scope: aside,
  };
  if (plan !== undefined) return planHeadline(plan, workloads, asides);
  const mismatches = sentences(
    freed > 0 && `${readableBytes(freed)} too much${asides.freed}`,
    added > 0 && `${readableBytes(added)} too little${asides.added}`,
  );
  return mismatches.length === 0
    ? `No change to make in ${all}.`
    : `${all} ${workloads === 1 ? 'requests' : 'request'} ${enumerate(mismatches)}. A snapshot does not show which changes are safe.`;
}

/** The workloads that need more than a patch, under the name of each status. */
export function notReadyGroups(report: Report, workloads = report.workloads): readonly Section[] {
  const sorted = sortBy(workloads, nameOf);
  return planStatusIds
    .filter((status) => status !== 'ready')
    .map((status) => ({
      title: planStatuses[status],
      lines: noteLines(
        sorted.filter((one) => entryOf(one, report)?.status === status),
        report,
      ),
    }))
    .filter(({ lines }) => lines.length > 0);
}

/** A workload that has the same note in several clusters gets one line. */
function noteLines(workloads: readonly WorkloadReview[], report: Report): readonly string[] {
  const noteOf = (one: WorkloadReview): string => {
    const entry = entryOf(one, report);
    return sentences(entry?.note, busierNote(entry)).join('; ');
  };
  const alike = Map.groupBy(workloads, (one) => `${nameInFleet(one)}: ${noteOf(one)}`);
  return [...alike.values()].flatMap(([first, ...others]) => {
    if (first === undefined) return [];
    const clusters = enumerate([first, ...others].map(({ workload }) => workload.cluster ?? ''));
    return `${others.length > 0 ? `${nameInFleet(first)} in ${clusters}` : nameOf(first)}: ${noteOf(first)}`;
  });
}

export function notReadySection(report: Report): Section {
  return {
    title: 'More than a patch is needed',
    lines: notReadyGroups(report).flatMap(({ title, lines }) => lines.map((line) => `${title}: ${line}`)),
  };
}
