/** Runs whose names differ only in a generated suffix, such as CI runners, form a family, which is named without the suffix. */
import { familyNameOf, longestPrefix } from '../names/generated-name.ts';
import { ownerNameOf } from '../names/role.ts';
import type { Pod, WorkloadRef } from '../pods/pod.ts';

/** Returns the family that a workload of this kind and name could belong to. The ledger decides whether that family exists. */
export function possibleFamilyOf<Workload extends WorkloadRef>(workload: Workload): Workload | undefined {
  const name = familyNameOf(workload);
  return name === undefined ? undefined : { ...workload, name };
}

/** How the names of all pods of this one's workload or family start. Empty if it is not named after its workload. */
export function namePrefixOf({ name, workload }: Pick<Pod, 'name' | 'workload'>): string {
  const prefix = ownerNameOf((possibleFamilyOf(workload) ?? workload).name).slice(0, longestPrefix);
  return name.startsWith(prefix) ? prefix : '';
}
