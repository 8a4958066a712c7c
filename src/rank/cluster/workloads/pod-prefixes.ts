/** Finds the pods of a workload by their names, because series of usage have no owner. */

import { longestPrefix } from '../names/generated-name.ts';
import { joinKey } from '../names/keys.ts';
import { ownerNameOf } from '../names/role.ts';
import type { WorkloadKey } from '../pods/pod.ts';
import { workloadKeyText } from './workload.ts';

/** A pod belongs to the workload if its name starts with `own`, and with none of `others`. */
export interface PodPrefixes {
  readonly own: string;
  readonly others: readonly string[];
  /** A family (see run-family.ts) has too many runs to list in a query, so this function filters the pods of the answer. */
  readonly isOfRun?: (podName: string) => boolean;
}

export function isPodOf({ own, others, isOfRun }: PodPrefixes, podName: string): boolean {
  if (isOfRun !== undefined) return isOfRun(podName);
  return podName.startsWith(own) && !others.some((prefix) => podName.startsWith(prefix));
}

/** Returns undefined if the names of the workload's running pods don't tell them from those of another workload. */
type PrefixLookup = (workload: WorkloadKey, podNames: readonly string[]) => PodPrefixes | undefined;

export const prefixOf = ({ name }: WorkloadKey): string => name.replace(':', '-').slice(0, longestPrefix);
/** A role follows the generated suffix in the names of pods, so it is no part of their common prefix. */
export const prefixOfFamily = ({ name }: WorkloadKey): string => ownerNameOf(name).slice(0, longestPrefix);
const namespaceOf = ({ cluster, namespace }: WorkloadKey): string => joinKey(cluster, namespace);

/** @param all includes the workloads that are gone. */
export function prefixLookup(
  all: readonly WorkloadKey[],
  familyOf?: (workload: WorkloadKey) => WorkloadKey | undefined,
): PrefixLookup {
  const byNamespace = Map.groupBy(
    all.map((workload) => ({ workload, prefix: prefixOf(workload) })),
    ({ workload }) => namespaceOf(workload),
  );
  function ofFamily(family: WorkloadKey): PodPrefixes {
    const own = prefixOfFamily(family);
    const similar = (byNamespace.get(namespaceOf(family)) ?? []).filter(({ prefix }) =>
      prefix.startsWith(own),
    );
    const isMember = new Map(
      similar.map(({ prefix, workload }) => [prefix, familyOf?.(workload) === family]),
    );
    return { own, others: [], isOfRun: byLongestPrefix(isMember) };
  }
  return (workload, podNames) => {
    const family = familyOf?.(workload);
    if (family !== undefined) return ofFamily(family);
    const own = prefixOf(workload);
    const rivals = (byNamespace.get(namespaceOf(workload)) ?? []).filter(
      (one) => one.prefix.startsWith(own) && workloadKeyText(one.workload) !== workloadKeyText(workload),
    );
    const others = [...new Set(rivals.map(({ prefix }) => prefix))];
    return podNames.every((name) => isPodOf({ own, others }, name)) ? { own, others } : undefined;
  };
}

/** A pod belongs to the owner with the longest prefix of its name. */
function byLongestPrefix(isMember: ReadonlyMap<string, boolean>): (podName: string) => boolean {
  return (podName) => {
    let prefix = podName;
    while (prefix !== '' && !isMember.has(prefix)) prefix = prefix.slice(0, -1);
    return isMember.get(prefix) ?? false;
  };
}
