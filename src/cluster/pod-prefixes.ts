/** Finds the pods of a workload by their names, because series of usage have no owner. */

import { groupBy } from '../foundation/maps.ts';
import { longestPrefix } from './generated-name.ts';
import { joinKey } from './keys.ts';
import type { WorkloadKey } from './pod.ts';
import { workloadText } from './workload.ts';

/** A pod belongs to the workload if its name starts with `own`, and with none of `others`. */
export interface PodPrefixes {
  readonly own: string;
  readonly others: readonly string[];
}

export function isPodOf({ own, others }: PodPrefixes, podName: string): boolean {
  return podName.startsWith(own) && !others.some((prefix) => podName.startsWith(prefix));
}

/** Undefined if the names of its running pods don't tell them from those of another workload. */
export type PrefixLookup = (workload: WorkloadKey, podNames: readonly string[]) => PodPrefixes | undefined;

export const prefixOf = ({ name }: WorkloadKey): string => name.replace(':', '-').slice(0, longestPrefix);
const namespaceOf = ({ cluster, namespace }: WorkloadKey): string => joinKey(cluster, namespace);

/** @param all includes the workloads that are gone. */
export function prefixLookup(all: readonly WorkloadKey[]): PrefixLookup {
  const byNamespace = groupBy(
    all.map((workload) => ({ workload, prefix: prefixOf(workload) })),
    ({ workload }) => namespaceOf(workload),
  );
  return (workload, podNames) => {
    const own = prefixOf(workload);
    const rivals = (byNamespace.get(namespaceOf(workload)) ?? []).filter(
      (one) => one.prefix.startsWith(own) && workloadText(one.workload) !== workloadText(workload),
    );
    const others = [...new Set(rivals.map(({ prefix }) => prefix))];
    return podNames.every((name) => isPodOf({ own, others }, name)) ? { own, others } : undefined;
  };
}
