/**
 * When the service reads the inputs of ranks, the ledger and the slow parts of extras. The reference manual prints this schedule
 * together with the intervals of the extras.
 */

import { hourMs, minuteMs } from '../../../base/foundation/time.ts';

export interface ScheduledTask {
  /** What the task reads, as printed in the reference manual. */
  readonly reads: string;
  /** 0 = at every refresh; Infinity = once at the start, and then only when triggered. */
  readonly intervalMs: number;
  /** The task is also due after this many refreshes, which matters if the refresh interval is short. */
  readonly mostRefreshes?: number;
  /** What makes the task due before its interval is over, as printed in the reference manual. */
  readonly trigger?: string;
  /** Reads for ranks and alerts retry at the next refresh. Costly reads back off, so as not to add load to a struggling store. */
  readonly retry: 'next_refresh' | 'back_off';
}

export const schedule = {
  current: {
    reads: "Usage, memory requests and phases of pods; usage, size and conditions of nodes; the store's lag",
    intervalMs: 0,
    retry: 'next_refresh',
  },
  recentPeaks: { reads: 'New peaks and requests of pods', intervalMs: 0, retry: 'next_refresh' },
  podPeaks: {
    reads: 'Peaks and requests of pods in whole hours',
    intervalMs: Infinity,
    trigger: 'the store has samples after the end of an hour',
    retry: 'back_off',
  },
  checkPeaks: {
    reads:
      'The same again for young and empty hours, and for each other hour once a day; only while extras are off or failing',
    intervalMs: 15 * minuteMs,
    retry: 'back_off',
  },
  kills: { reads: 'New OOM kills', intervalMs: 0, retry: 'next_refresh' },
  changedPods: {
    reads: 'Peaks and limits of pods that are new, were resized or killed, or have a new peak',
    intervalMs: 0,
    retry: 'back_off',
  },
  evictions: {
    reads: 'Evictions of the last hour',
    intervalMs: 10 * minuteMs,
    trigger: 'a pod or a kubelet shows an eviction',
    retry: 'next_refresh',
  },
  resync: {
    reads: 'Workloads, sidecars, overhead and disk requests of pods; sources that had no series; the audit',
    intervalMs: 15 * minuteMs,
    mostRefreshes: 15,
    trigger: 'a pod is new, returns or is resized; the nodes change; the sources disagree about a pod',
    retry: 'next_refresh',
  },
  podList: {
    reads: 'Node, controller, priority class and QoS class of pods',
    intervalMs: hourMs,
    trigger: 'a pod is new, or loses its controller',
    retry: 'next_refresh',
  },
  estimates: {
    reads: "Shared memory of pods, and scores for the kernel's order",
    intervalMs: 5 * minuteMs,
    mostRefreshes: 5,
    retry: 'next_refresh',
  },
  limitGrowth: {
    reads: 'Which containers are near their limit or grow toward it',
    intervalMs: 5 * minuteMs,
    mostRefreshes: 5,
    trigger: 'there are 0.5% more pods',
    retry: 'next_refresh',
  },
  diskCycles: {
    reads: 'The week of disks that are filling up',
    intervalMs: hourMs,
    trigger: 'another disk is filling up',
    retry: 'back_off',
  },
  usage: {
    reads: 'Peaks and specs of all pods in the current hour',
    intervalMs: 15 * minuteMs,
    trigger: 'the store has samples after the end of an hour',
    retry: 'back_off',
  },
  olderKills: {
    reads: 'OOM kills of whole hours',
    intervalMs: Infinity,
    trigger: 'the store has samples after the end of an hour',
    retry: 'back_off',
  },
  killCauses: {
    reads: 'Causes of OOM kills',
    intervalMs: Infinity,
    trigger: 'a container is killed',
    retry: 'back_off',
  },
  checkEmpty: { reads: 'The check of hours without samples', intervalMs: 0, retry: 'back_off' },
  checkRecent: {
    reads: 'The check of the last three hours',
    intervalMs: 15 * minuteMs,
    trigger: 'the store has caught up',
    retry: 'back_off',
  },
  checkWindow: {
    reads: 'The check of older hours, in turns that reach each within a day',
    intervalMs: hourMs,
    trigger: 'another check finds a difference; a window file is loaded',
    retry: 'back_off',
  },
  settings: {
    reads: 'Autoscalers on memory, and which facts are collected',
    intervalMs: 15 * minuteMs,
    trigger: 'a cluster had no series at the last read',
    retry: 'back_off',
  },
  failedRuns: {
    reads: 'Runs that failed, if their reasons may not be exported',
    intervalMs: 15 * minuteMs,
    retry: 'back_off',
  },
  lastingOwners: {
    reads: 'Which workloads exist without pods',
    intervalMs: 15 * minuteMs,
    retry: 'back_off',
  },
  usageDetails: {
    reads: 'Peaks of containers and restarts, again',
    intervalMs: Infinity,
    trigger: 'their query failed',
    retry: 'back_off',
  },
  leaks: { reads: 'Leaks', intervalMs: Infinity, trigger: 'an hour was read', retry: 'back_off' },
  nodeLives: {
    reads: 'Earlier nodes',
    intervalMs: Infinity,
    trigger: 'an hour was read',
    retry: 'back_off',
  },
} as const satisfies Record<string, ScheduledTask>;

/** The interval of an extra. */
export function every(minutes: number, reads: string, trigger = ''): ScheduledTask {
  return { reads, intervalMs: minutes * minuteMs, trigger, retry: 'back_off' };
}

export type TaskName = keyof typeof schedule;

/** Decides when a task is due. It is given the evaluation times of refreshes, and never reads a clock itself. */
export interface Timer {
  /** A task is due on the first call, and after the clock was set back. A trigger doesn't shorten the wait after a failure. */
  isDue(timeMs: number, isTriggered?: boolean): boolean;
  succeeded(timeMs: number): void;
  failed(timeMs: number): void;
}

const longestBackOffMs = 10 * minuteMs;

export const createTimer = (name: TaskName): Timer => timerFor(schedule[name]);

export function timerFor({ intervalMs, mostRefreshes = Infinity, retry }: ScheduledTask): Timer {
  let ranAtMs: number | undefined;
  let askedAtMs: number | undefined;
  let refreshes = 0;
  let failures = 0;

  /** The first retry is at the next refresh. */
  const waitMs = (): number =>
    retry === 'back_off' ? Math.min(longestBackOffMs, (2 ** (failures - 1) - 1) * minuteMs) : 0;

  function ran(timeMs: number): void {
    [ranAtMs, askedAtMs, refreshes] = [timeMs, timeMs, 0];
  }

  return {
    isDue(timeMs, isTriggered = false) {
      if (timeMs < (askedAtMs ?? timeMs)) [ranAtMs, failures] = [undefined, 0];
      if (timeMs !== askedAtMs) refreshes++;
      askedAtMs = timeMs;
      if (ranAtMs === undefined) return true;
      if (failures > 0) return timeMs > ranAtMs + waitMs();
      return isTriggered || refreshes >= mostRefreshes || timeMs - ranAtMs >= Math.max(1, intervalMs);
    },
    succeeded(timeMs) {
      ran(timeMs);
      failures = 0;
    },
    failed(timeMs) {
      ran(timeMs);
      failures++;
    },
  };
}

/**
 * Runs a task, and records its success or failure in its timer. While it waits, it keeps no reference to `task`, so that what the
 * closure refers to can be freed.
 */
export function runTimed<Result>(timer: Timer, timeMs: number, task: () => Promise<Result>): Promise<Result> {
  return task().then(
    (result) => {
      timer.succeeded(timeMs);
      return result;
    },
    (error: unknown) => {
      timer.failed(timeMs);
      throw error;
    },
  );
}
