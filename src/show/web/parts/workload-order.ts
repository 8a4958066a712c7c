/** Sorts the API's workloads in the same order as the review. */

import { sortBy } from '../../../base/foundation/sort.ts';
import { isForMemory } from '../../../explain/incidents/evictions.ts';
import { mostUrgentFirst } from '../../../plan/review/change-order.ts';
import { joinKey } from '../../../rank/cluster/names/keys.ts';
import type { EvictionRow } from '../../answers/incidents/past.ts';
import type { WorkloadRow } from '../../answers/workloads/workloads.ts';

function advisedChangeBytes({
  killFixRequestBytes,
  requestBytes,
  replicas,
  plannedChangeBytes,
}: WorkloadRow): number {
  return killFixRequestBytes === null
    ? (plannedChangeBytes ?? 0)
    : replicas * (killFixRequestBytes - (requestBytes ?? 0));
}

/**
 * Changes are not grouped by status, because in a long table that would bury a decision below all patches. Workloads that
 * are never evicted come last.
 */
export function inReviewOrder(
  rows: readonly WorkloadRow[],
  evictions: readonly EvictionRow[],
): readonly WorkloadRow[] {
  const evicted = Map.groupBy(
    evictions.filter(({ signal, possibleSignals = [] }) =>
      isForMemory({ signal: signal ?? undefined, possibleSignals }),
    ),
    ({ cluster, namespace, workload }) => joinKey(cluster, namespace, workload.kind, workload.name),
  );
  const changes = rows.flatMap((row) => {
    if (row.status === null) return [];
    const key = joinKey(row.cluster, row.namespace, row.workloadKind, row.workload);
    return {
      row,
      patchBytes: row.plannedChangeBytes ?? 0,
      advisedBytes: advisedChangeBytes(row) || (row.changeBytes ?? 0),
      ends: (row.oomKills ?? 0) + (evicted.get(key)?.length ?? 0),
      timeOverRatio: row.excessTimeRatio ?? row.timeOverRequestRatio ?? 0,
      excessBytes: row.replicas * ((row.peakBytes ?? 0) - (row.requestBytes ?? 0)),
    };
  });
  const ordered = [
    ...mostUrgentFirst(changes).map(({ row }) => row),
    ...rows.filter(({ status }) => status === null),
  ];
  return sortBy(ordered, ({ isNeverEvicted }) => Number(isNeverEvicted));
}
