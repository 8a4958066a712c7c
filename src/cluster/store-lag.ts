/** What follows from the time of the store's newest samples. */
import { formatDuration } from '../foundation/time.ts';
import type { NewestSamples } from '../inputs/store-time.ts';
import type { Pod } from './pod.ts';
import { type InputProblem, problem } from './problem.ts';

/** A scrape interval of two minutes, and a minute to deliver the samples. */
export const toleratedLagMs = 180_000;
/** A sample stays current for five minutes, and those of other targets are up to a scrape interval older than the newest. */
export const longestLookBackMs = 225_000;

export interface StoreLag {
  /** The clock of the refresh. */
  readonly nowMs: number;
  /** For each cluster, the time until which both exporters have samples. Empty = unknown. */
  readonly newestMs: NewestSamples;
}

/** The clock, unless the store is so far behind that it would answer with no pods. */
export function evaluationTime(nowMs: number, state: NewestSamples): number {
  return state.size === 0 ? nowMs : Math.min(nowMs, Math.max(...state.values()) + longestLookBackMs);
}

export function storeLagOf(nowMs: number, state: NewestSamples, usage: NewestSamples): StoreLag {
  const both = [...state].map(
    ([cluster, ms]) => [cluster, Math.min(nowMs, ms, usage.get(cluster) ?? ms)] as const,
  );
  return { nowMs, newestMs: new Map(both) };
}

/** The time until which all clusters have samples; undefined = unknown. */
export function sampledUntilMs({ newestMs }: StoreLag): number | undefined {
  return newestMs.size === 0 ? undefined : Math.min(...newestMs.values());
}

/** Of the cluster that is furthest behind; undefined = unknown. */
export function lagSeconds(lag: StoreLag): number | undefined {
  const untilMs = sampledUntilMs(lag);
  return untilMs === undefined ? undefined : (lag.nowMs - untilMs) / 1000;
}

/** Whether a kill or a peak of the last minutes may be missing. An unknown lag may be any. */
export function isLagging({ nowMs, newestMs }: StoreLag, cluster = ''): boolean {
  return nowMs - (newestMs.get(cluster) ?? -Infinity) > toleratedLagMs;
}

export function lagProblems(lag: StoreLag): InputProblem[] {
  const lowersNothing = 'no request or limit is lowered';
  if (lag.newestMs.size === 0) {
    const message = `the time of the store's newest samples could not be read, so ${lowersNothing}`;
    const remedy = 'check the log of the backend; the query is repeated at each refresh';
    return [problem('store_lags', { subject: 'store', message, remedy })];
  }
  return [...lag.newestMs]
    .filter(([cluster]) => isLagging(lag, cluster))
    .map(([cluster, ms]) =>
      problem('store_lags', {
        subject: 'store',
        cluster: cluster || undefined,
        message: `the newest samples${cluster && ` of cluster ${cluster}`} are ${formatDuration(Math.round((lag.nowMs - ms) / 1000) * 1000)} old, so answers are as old, and ${lowersNothing}`,
        remedy: 'check the queue of remote write (prometheus_remote_storage_samples_pending) and the scrapes',
      }),
    );
}

/** Enough that one of them has a fresh sample, and few enough for a cheap query. */
const mostWitnesses = 8;

/** The names of some pods from all over the list, measured ones if there are any. Their series stand for the store's. */
export function witnessPods(pods: readonly Pod[]): string[] {
  const measured = pods.filter(({ usageBytes }) => usageBytes !== undefined);
  const chosen = measured.length > 0 ? measured : pods.filter(({ isRunning }) => isRunning);
  const step = Math.ceil(chosen.length / mostWitnesses);
  return [...new Set(chosen.filter((_, i) => i % step === 0).map(({ name }) => name))];
}
