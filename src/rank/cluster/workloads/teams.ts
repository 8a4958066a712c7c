/**
 * What owners say with labels: the team of a workload, and whether it gets the two alerts about its ratio.
 *
 * A removed label counts for up to two more hours, so that a gap in its series doesn't reroute an alert.
 */

import { sortBy } from '../../../base/foundation/sort.ts';
import { joinKey } from '../names/keys.ts';
import type { WorkloadKey } from '../pods/pod.ts';
import { workloadKeyText } from './workload.ts';

/** The values of one label. */
export interface LabelValues {
  /** The value that most pods of each workload have, keyed by `workloadKeyText`. */
  readonly workloads: ReadonlyMap<string, string>;
  /** The value of each namespace, keyed by cluster and namespace. */
  readonly namespaces: ReadonlyMap<string, string>;
}

/** A field is undefined if its label was not read. */
export interface OwnerLabels {
  readonly teams?: LabelValues | undefined;
  readonly optOuts?: LabelValues | undefined;
}

export const optOutLabel = { key: 'evictrank/ratio-alerts', value: 'disabled' } as const;

/** Returns the value that a workload's pods have, or else that of its namespace. */
function labelOf(values: LabelValues | undefined, workload: WorkloadKey): string | undefined {
  return (
    values?.workloads.get(workloadKeyText(workload)) ??
    values?.namespaces.get(joinKey(workload.cluster, workload.namespace))
  );
}

export function teamOf({ teams }: OwnerLabels, workload: WorkloadKey): string | undefined {
  return labelOf(teams, workload);
}

export function isOptedOut({ optOuts }: OwnerLabels, workload: WorkloadKey): boolean {
  return labelOf(optOuts, workload) === optOutLabel.value;
}

/** A tie goes to the first in the alphabet, so that replicas of the service agree. */
export function commonestValue(values: readonly string[]): string | undefined {
  return sortBy([...Map.groupBy(values.toSorted(), String)], ([, same]) => -same.length)[0]?.[0];
}
