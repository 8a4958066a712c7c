/** The filter of the list of workloads. The page chooses its rows and totals with it, and the API its answer and the CSV. */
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
