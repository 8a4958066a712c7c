/** Sums of the API's workloads, as the review makes them. */

import { type PlanTotals, planTotalsOf } from '../../../plan/review/plan-totals.ts';
import { totalsOf, withPatches } from '../../../plan/review/totals.ts';
import { fullName } from '../../../rank/cluster/names/names.ts';
import { mostFreedFirst, type TeamRow } from '../../answers/pools/team-table.ts';
import type { WorkloadRow } from '../../answers/workloads/workloads.ts';

export function planOfRows(rows: readonly WorkloadRow[]): PlanTotals {
  return planTotalsOf(
    rows.map(({ status, plannedRequestBytes, plannedChangeBytes, sharedChangeBytes }) => ({
      entry:
        status === null
          ? undefined
          : { status, requestBytes: plannedRequestBytes ?? undefined, changeBytes: plannedChangeBytes ?? 0 },
      sharedChangeBytes,
    })),
  );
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
      ...withPatches(totalsOf(members), planOfRows(members)),
    })),
  );
}
