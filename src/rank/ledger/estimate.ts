/**
 * Estimates the hours of workloads from the peaks of pods alone, which cost far less than the ledger. Series of usage have no
 * owner, so a replaced pod counts for a workload if its name has the same form as that of a running pod.
 */

import { groupBy } from '../../base/foundation/maps.ts';
import { type HourRange, hourAt } from '../../base/foundation/time.ts';
import { joinKey } from '../cluster/keys.ts';
import type { Pod } from '../cluster/pod.ts';
import { lastingKinds, noWord } from '../cluster/role.ts';
import { namePrefixOf } from '../cluster/run-family.ts';
import { ownerText } from '../cluster/workload.ts';
import { higherHours, highest, listHours } from './hour-rows.ts';
import { keyOfPod } from './pod-peaks.ts';

/** The peak of each hour of the window under one name, oldest first; NaN = no data. */
export interface NamedHours extends Pick<Pod, 'cluster' | 'namespace' | 'name'> {
  readonly hours: number[];
}

interface Estimate {
  /** The highest peak in each hour, among all pods that may be the workload's. */
  readonly hours: readonly number[];
  readonly runningPeakBytes: number;
  /** True if a pod that may belong to another workload has changed the peak or the first hour. */
  readonly isUncertain: boolean;
}

const namespaceOf = ({ cluster, namespace }: Pod | NamedHours): string => joinKey(cluster, namespace);
const formOf = (name: string): string =>
  name.replaceAll(/[^-]+/g, (part) => (noWord.test(part) ? '*' : part));
const firstPlace = (hours: readonly number[]): number => hours.findIndex((bytes) => bytes >= 0);

/**
 * @param running all pods of the cluster.
 * @returns a function that takes the running pods of one workload.
 */
export function estimateLookup(
  read: ReadonlyMap<string, NamedHours>,
  running: readonly Pod[],
  window: HourRange,
): (pods: readonly Pod[]) => Estimate {
  const runningKeys = new Set(running.map(keyOfPod));
  const gone = groupBy(
    [...read.values()].filter((one) => !runningKeys.has(keyOfPod(one))),
    namespaceOf,
  );
  const byForm = groupBy(running, (pod) => joinKey(namespaceOf(pod), formOf(pod.name)));
  /** One running pod of each workload that has pods with such names. */
  const relativesOf = (one: NamedHours): Pod[] =>
    (byForm.get(joinKey(namespaceOf(one), formOf(one.name))) ?? []).filter((pod) =>
      one.name.startsWith(namePrefixOf(pod)),
    );
  const merged = (some: readonly NamedHours[]): number[] =>
    some.reduce((all, { hours }) => higherHours(all, hours), listHours(undefined, window));

  /** A StatefulSet reuses names, so the hours up to a pod's creation are those of its predecessors. */
  function ownPeak(pod: Pod): number {
    const first = pod.createdAtMs === undefined ? 0 : hourAt(pod.createdAtMs) + 1 - window.first;
    const hours = read.get(keyOfPod(pod))?.hours ?? [];
    return Math.max(pod.usageBytes ?? 0, highest(hours.slice(Math.max(0, first))));
  }

  return (pods) => {
    const [first] = pods as [Pod];
    const [sure, unsure] = [pods.flatMap((pod) => read.get(keyOfPod(pod)) ?? []), [] as NamedHours[]];
    const prefix = namePrefixOf(first);
    for (const one of gone.get(namespaceOf(first))?.filter(({ name }) => name.startsWith(prefix)) ?? []) {
      const owners = new Set(relativesOf(one).map(ownerText));
      if (owners.size > 0 && !owners.has(ownerText(first))) continue;
      (owners.size === 1 && lastingKinds.has(first.workload.kind) ? sure : unsure).push(one);
    }
    const [known, hours] = [merged(sure), merged([...sure, ...unsure])];
    return {
      hours,
      runningPeakBytes: highest(pods.map(ownPeak)),
      isUncertain: highest(hours) > highest(known) || firstPlace(hours) < firstPlace(known),
    };
  };
}
