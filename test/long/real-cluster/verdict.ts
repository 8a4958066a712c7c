import { missedBy } from './prediction.ts';
import { scenarios } from './scenarios.ts';
import type { Trial } from './trial.ts';

export interface Run {
  /** YYYY-MM-DD */
  readonly date: string;
  /** Program → version. */
  readonly versions: Readonly<Record<string, string>>;
  readonly trials: readonly Trial[];
}

/**
 * An eviction may be this far from its predicted distance, because memory use changes a little on its own, and the kubelet
 * measures it about once a second.
 */
export const toleranceMib = 16;

/** Differences between the evictions of a trial and their prediction. */
export function findFaults(trial: Trial): readonly string[] {
  const { evictions, missing } = trial;
  return [
    ...missing.map((pod) => `${pod} was not evicted`),
    ...evictions
      .filter(({ wasFirst }) => !wasFirst)
      .map(({ pod }) => `${pod} was evicted but not ranked first`),
    ...evictions
      .filter(({ wasFirstInService }) => wasFirstInService === false)
      .map(({ pod }) => `${pod} was evicted but not ranked first by the service`),
    ...measuredEvictions(trial)
      .filter(({ off }) => Math.abs(off) > toleranceMib)
      .map(({ pod, off }) => `${pod} was evicted ${off} MiB from its predicted distance`),
  ];
}

/** Evictions whose distance evictrank can predict, with the error in MiB. */
function measuredEvictions(trial: Trial): readonly { readonly pod: string; readonly off: number }[] {
  const scenario = scenarios.find(({ name }) => name === trial.scenario);
  if (scenario?.distancesDiffer !== undefined || scenario?.disruptions !== undefined) return [];
  // A pod's own growth changes its distance, and its eviction frees the memory that the test had used up.
  const growerAt = trial.evictions.findIndex(({ pod }) => pod === scenario?.growing);
  return trial.evictions
    .slice(0, growerAt < 0 ? undefined : growerAt)
    .filter(({ isDuringKill }) => !isDuringKill)
    .map(({ pod, actualMib, distance }) => ({ pod, off: missedBy(actualMib, distance) ?? Infinity }));
}

export interface Summary {
  readonly evictions: number;
  /** Number of evictions whose distance evictrank can predict. */
  readonly measured: number;
  /** Scenarios with other evictions. */
  readonly exceptions: readonly string[];
  readonly worstMib: number;
  readonly medianMib: number;
}

export function summaryOf({ trials }: Run): Summary {
  const evictions = trials.flatMap((trial) => trial.evictions);
  const errors = trials
    .flatMap((trial) => measuredEvictions(trial))
    .map(({ off }) => Math.abs(off))
    .toSorted((a, b) => a - b);
  return {
    evictions: evictions.length,
    measured: errors.length,
    exceptions: trials
      .filter((trial) => measuredEvictions(trial).length < trial.evictions.length)
      .map(({ scenario }) => scenario),
    worstMib: errors.at(-1) ?? 0,
    medianMib: errors[Math.floor(errors.length / 2)] ?? 0,
  };
}
