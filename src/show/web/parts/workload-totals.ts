/** Sums of the API's workloads, as the review makes them. */

import { groupBy } from '../../../base/foundation/maps.ts';
import { planTotalsOf } from '../../../plan/review/plan-totals.ts';
import { type Totals, totalsOf, withPlan } from '../../../plan/review/totals.ts';
import { fullName } from '../../../rank/cluster/names/names.ts';
import { mostFreedFirst, type TeamRow } from '../../answers/pools/team-table.ts';
import type { WorkloadRow } from '../../answers/workloads/workloads.ts';

/** The freed and added memory is that of the patches. */
export function plannedTotalsOf(rows: readonly WorkloadRow[]): Totals {
  const entries = rows.flatMap(({ status, plannedRequestBytes, plannedChangeBytes }) =>
    status === null
      ? []
      : { status, requestBytes: plannedRequestBytes ?? undefined, changeBytes: plannedChangeBytes ?? 0 },
  );
  return withPlan(totalsOf(rows), planTotalsOf(entries));
}

export interface WorkloadGroup extends TeamRow {
  readonly members: readonly WorkloadRow[];
}

export function workloadGroups(rows: readonly WorkloadRow[], hasTeams: boolean): readonly WorkloadGroup[] {
  const groups = groupBy(rows, ({ team, cluster, namespace }) =>
    hasTeams ? (team ?? '') : fullName({ cluster, name: namespace }),
  );
  return mostFreedFirst(
    [...groups].map(([name, members]) => ({
      name: name || null,
      members,
      allWorkloads: members.length,
      ...plannedTotalsOf(members),
    })),
  );
}
