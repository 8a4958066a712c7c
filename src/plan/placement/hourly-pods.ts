/**
 * Which pods a pool had in one hour, if they vary. The table of `counted-pods.ts` has the most pods of each workload in the hour, but not whether
 * they ran together. So a pod counts for sure only if the hours around had it too. The others count as far as the pool's sums
 * leave room for them, and those that a change makes larger come first.
 */

import { sortBy } from '../../base/foundation/sort.ts';
import { growthIn, type PodRow } from '../../explain/sizing/counted-pods.ts';
import type { Changes, ModelPod } from '../rehearsal/model.ts';

/** A workload whose number of pods in the pool differs from hour to hour. */
export interface VaryingWorkload extends PodRow {
  readonly key: string;
  readonly peakBytes: number;
  readonly isJob: boolean;
  /** Its pods on the pool's nodes now. */
  readonly pods: readonly ModelPod[];
}

/** How much more than today the pool had in one hour. Amounts are negative if it had less. */
export interface PoolHour {
  /** Undefined for the present. */
  readonly hour: number | undefined;
  /** This amount leaves out brief rises, as in a rollout. */
  readonly lastingBytes: number;
  /** The highest sums. That of pods is Infinity if the samples could have missed a run. */
  readonly mostBytes: number;
  readonly mostPods: number;
}

export interface HourlyPods {
  /** The number of pods of each workload, in their order. */
  readonly counts: readonly number[];
  /** The requests that no counted pod explains. */
  readonly restBytes: number;
  /** All these requests after the changes. */
  readonly changedBytes: number;
}

/**
 * Whether a cut of the workload frees memory in the past. The next review can see that only in new pods of a service, because a
 * job's last run may be a trial.
 */
export const countsCut = ({ isJob, pods }: VaryingWorkload): boolean => !isJob && pods.length > 0;

/** Sums are stored in 32 bits, so they may lack this share of a pod. */
const roundingPods = 0.05;

export function hourlyPods(
  all: readonly VaryingWorkload[],
  changes: Changes,
): (hour: PoolHour) => HourlyPods {
  const workloads = all.map((workload, place) => {
    const change = changes.get(workload.key);
    const counts = change && (change.isRaise || countsCut(workload));
    return { ...workload, place, addedBytes: counts ? change.requestBytes - workload.requestBytes : 0 };
  });
  const bySize = sortBy(workloads, ({ requestBytes }) => -requestBytes);
  const inOrder = sortBy(bySize, ({ addedBytes }) => -addedBytes);
  // A cut frees nothing in the hours before its pods existed, because the next review finds the same sums for them.
  const uncut = workloads.filter(({ addedBytes, gainedSince }) => gainedSince && addedBytes >= 0);
  const largestJob = bySize.find((one) => !countsCut(one) && (one.gainedSince?.(-Infinity) ?? 0) >= 0);
  return ({ hour, lastingBytes, mostBytes, mostPods }) => {
    const counts = workloads.map(({ pods }) => pods.length);
    let [moreBytes, leftBytes, leftPods] = [0, mostBytes, mostPods];
    function setCount({ place, requestBytes }: (typeof workloads)[number], pods: number): void {
      const added = pods - (counts[place] as number);
      counts[place] = pods;
      moreBytes += added * requestBytes;
      leftBytes -= added * requestBytes;
      leftPods -= added;
    }
    if (hour !== undefined) {
      for (const workload of workloads)
        setCount(workload, Math.min(workload.pods.length, workload.surePodsIn(hour)));
      for (const workload of inOrder) {
        const { requestBytes, addedBytes, place } = workload;
        // The sums may still have an earlier request of a workload that is raised again.
        const byMemory =
          addedBytes > 0 || requestBytes === 0
            ? Infinity
            : Math.floor(leftBytes / requestBytes + roundingPods);
        const most = (counts[place] as number) + Math.max(0, Math.min(leftPods, byMemory));
        setCount(workload, Math.min(most, workload.podsIn(hour)));
      }
      const growth = growthIn(uncut, hour);
      for (const [i, workload] of uncut.entries())
        setCount(workload, Math.max(0, (counts[workload.place] as number) + (growth[i] as number)));
    }
    // The largest job gets a pod even if the sums never showed it, unless the hour is full with other pods.
    if (largestJob && counts[largestJob.place] === 0) {
      const isFull = workloads.some(({ pods, place }) => (counts[place] as number) > pods.length);
      if (!isFull || largestJob.requestBytes <= lastingBytes - moreBytes) setCount(largestJob, 1);
    }
    const restBytes = Math.max(0, lastingBytes - moreBytes);
    const addedBytes = workloads.reduce(
      (sum, one) => sum + one.addedBytes * (counts[one.place] as number),
      0,
    );
    return { counts, restBytes, changedBytes: moreBytes + restBytes + addedBytes };
  };
}
