/** Sums of the API's workloads, as the review makes them. */

import { type PlanTotals, planTotalsOf } from '../../../plan/review/plan-totals.ts';
import { totalsOf, withPlan } from '../../../plan/review/totals.ts';
import { fullName } from '../../../rank/cluster/names/names.ts';
import type { NewAmount, PlanRow } from '../../../rank/cluster/workloads/plan-row.ts';
import { mostFreedFirst, type TeamRow } from '../../answers/pools/team-table.ts';
import type { WorkloadRow } from '../../answers/workloads/workloads.ts';

/** Reads the plan's row from the fields of the API. */
export function planRowOf(row: WorkloadRow): PlanRow {
  const { status, busierCluster, sharedChangeBytes } = row;
  const amountOf = (requestBytes?: number | null, changeBytes?: number | null): NewAmount | undefined =>
    typeof requestBytes === 'number' ? { requestBytes, changeBytes: changeBytes ?? 0 } : undefined;
  const own = amountOf(row.plannedRequestBytes, row.plannedChangeBytes);
  const patch = sharedChangeBytes === undefined ? own : amountOf(row.sharedRequestBytes, sharedChangeBytes);
  return { status: status ?? undefined, own, patch, busierCluster };
}

export function planOfRows(rows: readonly WorkloadRow[]): PlanTotals {
  return planTotalsOf(rows.map(planRowOf));
}

export interface WorkloadGroup extends TeamRow {
  readonly members: readonly WorkloadRow[];
}

export function workloadGroups(rows: readonly WorkloadRow[], hasTeams: boolean): readonly WorkloadGroup[] {
  const groups = Map.groupBy(rows, ({ team, cluster, namespace }) =>
    hasTeams ? (team ?? '') : fullName({ cluster, name: namespace }),
  );
  return mostFreedFirst(
    [...groups].map(([name, members]) => ({
      name: name || null,
      members,
      allWorkloads: members.length,
      ...withPlan(totalsOf(members), planOfRows(members)),
    })),
  );
}
