/** What an invariant sees of one cluster after a refresh, and by when the service must know a fact. */
import { hourMs, minuteMs } from '../../../demo/cluster/units.ts';
import type { TargetName } from './faults.ts';
import { catchUpMsOf, type Plan } from './plan.ts';
import type { CommandAnswers, ServiceAnswers } from './product.ts';
import type { Scrape } from './scrapes.ts';
import { type Pod, runningAt } from './truth.ts';
import type { View } from './views.ts';

export interface Refresh {
  readonly nowMs: number;
  readonly service: ServiceAnswers;
}

export interface Observation {
  readonly plan: Plan;
  readonly store: { scrapesOf(target: TargetName): readonly Scrape[] };
  /** The hanging queries without which the refresh didn't end. */
  readonly waitedFor: readonly string[];
  readonly nowMs: number;
  /** Undefined if the refresh failed. The service then reports that its answers are old. */
  readonly service: ServiceAnswers | undefined;
  readonly error: string | undefined;
  /** Only at the last refresh. */
  readonly commands: CommandAnswers | undefined;
  /** The refreshes that succeeded, including this one. */
  readonly refreshes: readonly Refresh[];
  /** The same for a replica that never restarts. */
  readonly ofReplica: readonly Refresh[];
  /** When a refresh of either failed. */
  readonly failuresMs: readonly number[];
  /** Only at some refreshes. */
  readonly views: Readonly<Record<string, View>> | undefined;
}

/** One statement that was checked: undefined if it is right, else what is wrong with it. */
export type Verdict = string | undefined;
export const unless = (isRight: boolean, wrong: string): Verdict => (isRight ? undefined : wrong);

/** Prometheus answers with samples up to this old, so an answer may describe any moment since. */
export const lookBackMs = 5 * minuteMs;

/** One scrape more than Prometheus looks back, because a sample shows the moment of its scrape. */
export function recentMoments({ nowMs }: Observation): number[] {
  const stepMs = 15_000;
  return Array.from({ length: (lookBackMs + minuteMs) / stepMs + 1 }, (_, i) => nowMs - i * stepMs);
}

export function lately(
  seen: Observation,
  pods: readonly Pod[],
  read: (pod: Pod, atMs: number) => number,
): number[] {
  return recentMoments(seen).flatMap((atMs) => runningAt(pods, atMs).map((pod) => read(pod, atMs)));
}

/** Samples that have arrived can't be read while queries fail, nor while the service is down. */
export function readableMs({ plan }: Observation, arrivalMs: number): number {
  const obstacles = [
    ...plan.faults.filter(({ answer, hidesPresent }) => answer ?? hidesPresent),
    ...plan.restarts,
  ];
  const catchUpMs = catchUpMsOf(plan.intervalMs);
  return obstacles
    .toSorted((a, b) => a.fromMs - b.fromMs)
    .reduce((atMs, one) => (one.fromMs < atMs + catchUpMs ? Math.max(atMs, one.untilMs) : atMs), arrivalMs);
}

/** True once the service has had time to read samples that arrived then. */
export const isDueToKnow = (seen: Observation, arrivalMs: number): boolean =>
  readableMs(seen, arrivalMs) + catchUpMsOf(seen.plan.intervalMs) <= seen.nowMs;

/** The window consists of whole hours, so its first hour may be left out. */
export const windowStartMs = ({ nowMs, plan }: Observation): number => nowMs - plan.windowMs + hourMs;

export type Invariants = Readonly<Record<string, (seen: Observation) => readonly Verdict[]>>;
