import { decisionIn } from '../../../explain/decisions/decide.ts';
import { planHeadline, planTotalsOf } from '../../../plan/review/plan-totals.ts';
import { savingRowsOf } from '../../../plan/review/saving-table.ts';
import { isRunOfFamily } from '../../../rank/ranking/workload-size.ts';
import { fleetSummary } from '../../answers/pools/fleet-summary.ts';
import { capacityRows } from '../../answers/pools/pool-rows.ts';
import { poolList } from '../../answers/pools/pools.ts';
import { clusterParameter } from '../../answers/schema.ts';
import { rowIn, savingFields, totalsFields } from '../../answers/workloads/plan.ts';
import { operation, snapshotOf } from './operation.ts';

export const listPools = operation({
  id: 'listPools',
  method: 'get',
  path: '/api/v1/pools',
  summary: 'Memory and spare nodes of each pool and cluster',
  query: clusterParameter,
  answer: poolList,
  isOfSnapshotAlone: true,
  answerTo({ cluster }, deps) {
    const snapshot = snapshotOf(deps);
    const { evaluatedAtMs, windowSeconds, capacity, plan, unchecked } = snapshot;
    const chosen = capacity?.filter((one) => cluster === undefined || one.cluster === cluster);
    const inCluster = snapshot.workloads.filter(
      (one) => !isRunOfFamily(one) && one.workload.cluster === (cluster ?? one.workload.cluster),
    );
    const rows = inCluster.map(({ workload }) => rowIn(snapshot, workload, cluster));
    const totals = planTotalsOf(rows);
    return {
      evaluatedAt: new Date(evaluatedAtMs).toISOString(),
      windowSeconds,
      capacity: chosen && capacityRows(chosen, windowSeconds, { unchecked }),
      ...(chosen && chosen.length > 1 && { summary: fleetSummary(chosen) }),
      plan: plan && {
        ...totalsFields(totals),
        workloads: rows.length,
        savings: savingFields(savingRowsOf(rows)),
        decisions: inCluster.filter((summary) => decisionIn(snapshot, summary)).length,
        headline: planHeadline(totals, rows.length),
      },
    };
  },
});
