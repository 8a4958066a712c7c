/** The names and clusters under which earlier pods of a workload are searched, and the rows that keep the results. */

import { joinKey } from '../../rank/cluster/names/keys.ts';
import { usualEnd } from '../../rank/cluster/names/pod-names.ts';
import type { QueryScope } from '../../rank/inputs/queries/scope.ts';
import type { NamesInNamespace } from '../../rank/inputs/workloads/named-peaks.ts';
import type { Cursors, WorkloadPasts } from '../../rank/ledger/looked-back.ts';
import type { PastRow } from '../../rank/ledger/past-rows.ts';
import type { WorkloadSummary } from '../../rank/ranking/workload-size.ts';

export interface NamesInClusters extends NamesInNamespace {
  /** The workload's own cluster, or the other names that it may have had. Undefined stands for all series in the scope. */
  readonly clusters: readonly (string | undefined)[];
}

export interface Place extends NamesInClusters {
  readonly summary: WorkloadSummary;
  readonly scope: QueryScope;
  /** The last slot that counts. */
  readonly lastSlot: number;
  /** The last slot to search. It may be later, because searches that end together share their queries. */
  readonly searchedSlot: number;
  /** They are updated. Workloads with the same names share them. */
  readonly cursors: Cursors;
}

export interface KnownRows {
  /** What earlier questions have read. It is updated. */
  readonly known: WorkloadPasts;
  readonly slotsKept: number;
}

export function keyOf({ clusters, namespace, prefix, end }: NamesInClusters): string {
  return joinKey(JSON.stringify(clusters), namespace, prefix, end === usualEnd ? '' : end);
}

export function rowsOf(names: NamesInClusters, { rows }: WorkloadPasts): PastRow[] {
  return names.clusters.flatMap((cluster) => rows.get(keyOf({ ...names, clusters: [cluster] })) ?? []);
}

/** Returns the row for what was found in a cluster, which may be a new one, or undefined if that cluster wasn't sought. */
export function rowOf(
  names: NamesInClusters,
  found: string | undefined,
  { known }: KnownRows,
): PastRow | undefined {
  const cluster = names.clusters.includes(undefined) ? undefined : found;
  if (!names.clusters.includes(cluster)) return undefined;
  const key = keyOf({ ...names, clusters: [cluster] });
  return known.rows.getOrInsertComputed(key, () => ({ cluster, peaks: new Map(), templates: [] }));
}
