/** The plan in a report: its headline, and the workloads that need more than a patch. */
import { sentences } from '../advice/wording.ts';
import { sortBy } from '../foundation/sort.ts';
import { entryOf } from '../review/plan.ts';
import { planHeadline } from '../review/plan-totals.ts';
import { nameOf } from '../review/review.ts';
import { planStatuses, planStatusIds } from '../sizing/plan-entry.ts';
import { costAside } from './price.ts';
import type { Report, Section } from './report.ts';
import { savingAside } from './savings.ts';
import { plannedTotals, reviewTotals, scopeText } from './scope.ts';

/** Undefined without a plan, and if no request can be recommended. */
export function headlineOf(report: Report): string | undefined {
  const [plan, { workloads, freedBytes }] = [plannedTotals(report), reviewTotals(report)];
  if (plan === undefined || workloads === 0 || freedBytes === null) return undefined;
  const scope = scopeText(report);
  return planHeadline(plan, workloads, {
    freed: savingAside(plan.freedBytes, report),
    added: costAside(plan.addedBytes, report.price),
    scope: scope === undefined ? '' : ` (${scope})`,
  });
}

export function notReadySection(report: Report): Section {
  const lines = sortBy(report.workloads, nameOf).map((one) => ({
    name: nameOf(one),
    entry: entryOf(one, report),
  }));
  return {
    title: 'More than a patch is needed',
    lines: planStatusIds
      .filter((status) => status !== 'ready')
      .flatMap((status) =>
        sentences(
          ...lines.map(
            ({ name, entry }) =>
              entry?.status === status && `${planStatuses[status]}: ${name}: ${entry.note}`,
          ),
        ),
      ),
  };
}
