/**
 * Class, group, rank and ratio, calculated from the truth without `src`. An answer may describe any recent moment, so amounts
 * are ranges. Most are a single value, because usage seldom changes.
 */
import { type Pod, priorities } from './truth.ts';

export type Range = readonly [least: number, most: number];

export const rangeOf = (values: readonly number[]): Range => [Math.min(...values), Math.max(...values)];

export interface Contender {
  readonly pod: Pod;
  readonly usage: Range;
  readonly request: Range;
  /** False if it has just started or ended, so that it may be unlisted, or have no usage. */
  readonly isSettled: boolean;
}

/** A resize can't change the class, so a pod that will be resized has no CPU limit. */
export function qosClassOf({ containers, workload }: Pod): string {
  if (containers.every(({ requestBytes }) => requestBytes === 0)) return 'BestEffort';
  const isFixed = containers.every((one) => one.requestBytes === one.limitBytes && one.resizes.length === 0);
  return isFixed && workload.hasCpuLimit ? 'Guaranteed' : 'Burstable';
}

const priorityOf = ({ workload }: Pod): number => priorities[workload.priorityClass ?? ''] ?? 0;

export const isCritical = (pod: Pod): boolean => priorityOf(pod) >= 2_000_000_000;

const excessOf = ({ usage, request }: Contender): Range => [usage[0] - request[1], usage[1] - request[0]];

export function groupsOf(one: Contender): string[] {
  if (isCritical(one.pod)) return ['protected'];
  return excessOf(one).map((bytes) => (bytes > 0 ? 'exceeds_request' : 'within_request'));
}

/** The order of kubernetes.io/docs/concepts/scheduling-eviction/node-pressure-eviction, "Pod selection". */
function isEvictedBefore(a: Pod, excessOfA: number, b: Pod, excessOfB: number): boolean {
  if (excessOfA > 0 !== excessOfB > 0) return excessOfA > 0;
  return priorityOf(a) === priorityOf(b) ? excessOfA > excessOfB : priorityOf(a) < priorityOf(b);
}

export function ranksOf(own: Contender, all: readonly Contender[]): Range {
  const rivals = all.filter(({ pod }) => pod !== own.pod && pod.node === own.pod.node && !isCritical(pod));
  const [least, most] = excessOf(own);
  const surely = rivals.filter(
    (one) => one.isSettled && isEvictedBefore(one.pod, excessOf(one)[0], own.pod, most),
  );
  const perhaps = rivals.filter(
    (one) => !one.isSettled || isEvictedBefore(one.pod, excessOf(one)[1], own.pod, least),
  );
  return [1 + surely.length, 1 + perhaps.length];
}
