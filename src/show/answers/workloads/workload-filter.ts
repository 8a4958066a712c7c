/** The filter of the list of workloads. The page chooses its rows and totals with it, and the API its answer and the CSV. */
import { savingReasonIds, savingReasons } from '../../../plan/review/saving-table.ts';
import { kindMatcher, searchMatcher } from '../../../rank/cluster/names/workload-name.ts';
import type { WorkloadKey } from '../../../rank/cluster/pods/pod.ts';

export type WorkloadFilter = {
  readonly [Name in 'cluster' | 'namespace' | 'team' | 'kind' | 'search']?: string | null | undefined;
};

export function workloadFilter({
  cluster,
  namespace,
  team,
  kind,
  search,
}: WorkloadFilter): (workload: WorkloadKey, ownTeam: string | null | undefined) => boolean {
  const isKind = kindMatcher(kind ?? '');
  const isFound = searchMatcher(search ?? '');
  return (workload, ownTeam) =>
    (!cluster || workload.cluster === cluster) &&
    (!namespace || workload.namespace === namespace) &&
    (!team || ownTeam === team) &&
    (!kind || isKind(workload.kind)) &&
    isFound({ ...workload, workload });
}

/** The workloads with an open decision, and those of each row in the table of unused memory. */
export const subsets = ['decisions', ...savingReasonIds] as const;
export type Subset = (typeof subsets)[number];

export function subsetName(subset: Subset): string {
  return subset === 'decisions' ? 'open decisions' : `unused memory: ${savingReasons[subset].words}`;
}

interface SubsetFields {
  readonly decision?: object | undefined;
  readonly savingReason?: string | undefined;
  readonly plannedChangeBytes: number | null;
  readonly sharedChangeBytes?: number | undefined;
}

/** A workload whose patch frees only a part is in two rows of unused memory, and `savingReason` names the second. */
export function isInSubset(subset: Subset, row: SubsetFields): boolean {
  if (subset === 'decisions') return row.decision !== undefined;
  if (subset === 'ready') return (row.sharedChangeBytes ?? row.plannedChangeBytes ?? 0) < 0;
  return row.savingReason === subset;
}
