/** Which workloads exist even without pods, such as a CronJob between runs or a Deployment that is scaled to zero. */
import { type LastingOwners, selfListedKinds } from '../../inputs/workloads/owner-inputs.ts';
import { clusterOf, joinKey } from '../names/keys.ts';
import { hasRole } from '../names/role.ts';
import type { WorkloadKey } from '../pods/pod.ts';
import { workloadKeyText } from './workload.ts';

export type ExistenceLookup = (workload: WorkloadKey) => boolean;

/**
 * Returns a test of whether a workload still exists. If a cluster lacks the series of a kind, its workloads are assumed to exist.
 */
export function existenceLookup({ keys, owners }: LastingOwners): ExistenceLookup {
  const [existing, listedKinds] = [new Set<string>(), new Set<string>()];
  for (const sample of owners) {
    const { owner_kind, owner_name, [keys.namespace]: namespace } = sample.labels;
    existing.add(joinKey(clusterOf(sample, keys), namespace, owner_kind, owner_name));
    listedKinds.add(joinKey(clusterOf(sample, keys), owner_kind));
  }
  return (workload) =>
    existing.has(workloadKeyText(workload)) ||
    (Object.hasOwn(selfListedKinds, workload.kind) &&
      !hasRole(workload.name) &&
      !listedKinds.has(joinKey(workload.cluster, workload.kind)));
}
