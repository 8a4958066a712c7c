/** Totals by namespace, or by the value of a team label. */

import { sortBy } from '../../base/foundation/sort.ts';
import { type Tally, tallyOf, tallyText } from '../../base/foundation/tally.ts';
import { compareText } from '../../base/foundation/text.ts';
import type { PlanTotals } from '../../plan/review/plan-totals.ts';
import type { WorkloadReview } from '../../plan/review/review.ts';
import { type Totals, totalsOf, withPlan } from '../../plan/review/totals.ts';
import { amountsOf } from '../../plan/review/workload-amounts.ts';
import { fullName } from '../../rank/cluster/names/names.ts';
import type { WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import {
  boundSign,
  mostFreedFirst,
  type TeamRow,
  teamColumns,
  teamTitle,
} from '../answers/pools/team-table.ts';
import type { TextColumn } from '../answers/text-column.ts';
import { totalsFields } from '../answers/workloads/plan.ts';
import { isFleetReport } from './fleet-total.ts';
import { costOf, moneyText, type Price } from './price.ts';
import type { Report } from './report.ts';
import { freedByPlan, pricedWorkloads, priceOfRequests, savedBytes } from './savings.ts';
import { plannedTotals } from './scope.ts';
import { killTally, mayMissEvictions, ownEvictions, ownKills, workloadOf } from './window-events.ts';

/** All costs are per month. */
interface Costs {
  readonly requested: number | null;
  readonly freed: number | null;
  readonly added: number | null;
  /** The part of `freed` that can empty nodes. */
  readonly saved: number | null;
}

interface PlannedAmounts extends ReturnType<typeof totalsFields> {
  readonly costs: Costs | null;
}

const withSeparate = (totals: Totals, plan: PlanTotals | undefined): Totals =>
  withPlan(totals, plan?.separate ?? plan);

/** The plan in JSON. Null without a plan. */
export function plannedAmounts(report: Report, workloads?: readonly WorkloadReview[]): PlannedAmounts | null {
  const { price } = report;
  const plan = plannedTotals(report, workloads);
  if (plan === undefined) return null;
  return {
    ...totalsFields(plan),
    costs: price === undefined ? null : costsOf(workloads, price, report, withSeparate),
  };
}

interface GroupTotals extends TeamRow {
  readonly evictions: Tally;
  readonly oomKills: Tally;
  readonly costs: Costs | null;
  /** What its patches do. The fields above are those of all recommendations. Null without a plan. */
  readonly plan: PlannedAmounts | null;
}

/** @param planned chooses the amounts of the plan. Without it, they are those of all recommendations. */
export function costsOf(
  workloads: readonly WorkloadReview[] | undefined,
  price: Price,
  report: Report,
  planned?: typeof withSeparate,
): Costs {
  const { matching = report.workloads } = report;
  const sumOf = (some: readonly WorkloadReview[]): Totals => {
    const totals = totalsOf(some.map(amountsOf));
    return planned?.(totals, plannedTotals(report, some)) ?? totals;
  };
  const { requestedBytes, freedBytes, addedBytes } = sumOf(workloads ?? matching);
  const priced = sumOf(pricedWorkloads(report, workloads));
  const clusterBytes = planned ? freedByPlan(report) : report.cluster.freedBytes;
  const cost = (bytes: number | null): number | null => (bytes === null ? null : costOf(bytes, price));
  return {
    requested: cost(requestedBytes),
    freed: cost(freedBytes),
    added: cost(addedBytes && (priced.addedBytes ?? 0)),
    saved: cost(freedBytes && savedBytes(priced.freedBytes ?? 0, clusterBytes, report)),
  };
}

/**
 * @param mostRows if there are more groups, the last row has the sum of the rest.
 * @param isForTable is true for the amounts and costs of the patches, which also decide the order.
 */
export function groupTotals(report: Report, mostRows = Infinity, isForTable = false): readonly GroupTotals[] {
  const { teamOf, price, workloads, matching = workloads } = report;
  const groupOf = (workload: WorkloadKey): string =>
    teamOf ? (teamOf(workload) ?? '') : fullName({ cluster: workload.cluster, name: workload.namespace });
  const members = Map.groupBy(matching, ({ workload }) => groupOf(workload));
  const evicted = Map.groupBy(ownEvictions(report), (one) => groupOf(workloadOf(one)));
  const killed = Map.groupBy(ownKills(report), ({ workload }) => groupOf(workload));
  const rowOf = (name: string, groups: readonly string[]): GroupTotals => {
    const reviews: readonly WorkloadReview[] = groups.flatMap((group) => members.get(group) ?? []);
    const totals = totalsOf(reviews.map(amountsOf));
    const evictions = groups.reduce((sum, group) => sum + (evicted.get(group)?.length ?? 0), 0);
    const plan = plannedAmounts(report, reviews);
    return {
      name: name || null,
      ...(isForTable ? withPlan(totals, plannedTotals(report, reviews)) : totals),
      allWorkloads: reviews.length,
      evictions: tallyOf(evictions, mayMissEvictions(report)),
      oomKills: killTally(
        groups.flatMap((group) => killed.get(group) ?? []),
        reviews,
      ),
      costs: price === undefined ? null : costsOf(reviews, price, report, isForTable ? withPlan : undefined),
      plan,
    };
  };
  const names = [...new Set([...members.keys(), ...evicted.keys(), ...killed.keys()])].sort(compareText);
  const all = names.map((name) => rowOf(name, [name]));
  const rows = isForTable
    ? mostFreedFirst(all)
    : sortBy(all, ({ requestedBytes }) => requestedBytes, { isDescending: true });
  if (rows.length <= mostRows) return rows;
  const rest = rows.slice(mostRows - 1).map(({ name }) => name ?? '');
  return [...rows.slice(0, mostRows - 1), rowOf(`(${rest.length} others)`, rest)];
}

interface GroupTable {
  readonly title: string;
  readonly columns: readonly TextColumn<GroupTotals>[];
  readonly rows: readonly GroupTotals[];
}

/** Undefined for a single group, whose totals are those of the report. */
export function groupTable(report: Report, mostRows?: number): GroupTable | undefined {
  const { teamOf, price } = report;
  const hasTeams = teamOf !== undefined;
  const rows = groupTotals(report, mostRows, true);
  if (rows.length < 2) return undefined;
  const number = (
    title: string,
    text: TextColumn<GroupTotals>['text'],
    dropOrder?: number,
  ): TextColumn<GroupTotals> => ({
    title,
    text,
    align: 'right',
    ...(dropOrder !== undefined && { dropOrder }),
  });
  const columns: TextColumn<GroupTotals>[] = [
    ...teamColumns(hasTeams),
    number('Evictions', ({ evictions }) => tallyText(evictions), 4),
    number('OOM kills', ({ oomKills }) => tallyText(oomKills), 3),
  ];
  if (price !== undefined) {
    columns.push(
      number(
        'A month',
        (row) =>
          row.costs?.requested == null ? '?' : boundSign(row) + moneyText(row.costs.requested, price),
        2,
      ),
    );
    // A fleet's saving is that of its nodes, and a second total would contradict it.
    if (!isFleetReport(report) || priceOfRequests(report) !== undefined)
      columns.push(number('Change', ({ costs }) => costChangeText(costs, price)));
  }
  return { title: teamTitle(hasTeams), columns, rows };
}

function costChangeText(costs: Costs | null, price: Price): string {
  if (costs?.added == null || costs.saved === null) return '?';
  const change = costs.added - costs.saved;
  return `${change > 0 ? '+' : ''}${moneyText(change, price)}`;
}
