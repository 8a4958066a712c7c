/** What the steps of the ledger's reader share. */
import type { Pod } from '../../cluster/pod.ts';
import type { StoreLag } from '../../cluster/store-lag.ts';
import type { Backend } from '../../inputs/ask-in-parts.ts';
import type { HourRange } from '../../inputs/hours.ts';
import { podUsageSources, type UsageSource } from '../../inputs/usage-sources.ts';
import { lastCompleteHour, windowAt } from '../../ledger/ledger.ts';
import { keyOfPod } from '../../ledger/pod-peaks.ts';
import type { LeakTrend } from '../../sizing/leaks.ts';
import type { NodeLives } from './read-nodes.ts';
import type { LedgerAccess, UsageQuestion } from './read-usage.ts';
import type { Selection, Subject } from './selection.ts';

export interface LedgerRefresh {
  readonly evaluatedAtMs: number;
  readonly pods: readonly Pod[];
  /** The usage source of this refresh; undefined = none. */
  readonly usageMetric: string | undefined;
  /** Omitted for a past time, of which the store has all samples. */
  readonly lag?: StoreLag | undefined;
}

/** The refresh that the reader works toward, and what follows from it. */
export interface ReadTarget extends LedgerRefresh {
  /** Replaced by those of a later refresh, so that a long step doesn't keep both in memory. */
  pods: LedgerRefresh['pods'];
  readonly selection: Selection;
  /** The time of the store's newest samples. They complete an hour, and not the clock. */
  readonly sampledUntilMs: number;
  readonly isLagging: boolean;
  /** The keys of `pods`, once a step has needed them. */
  running?: ReadonlySet<string>;
}

/** What is read next to the ledger, and is not saved with it. Undefined = not yet. */
export interface SideFacts {
  /** By `workloadText`. */
  autoscaled?: ReadonlySet<string>;
  areKillsExported?: boolean;
  /** By the key of a pod. */
  leaks?: ReadonlyMap<string, LeakTrend>;
  nodes?: NodeLives;
  /** The newest peak that was dropped because it is invalid. */
  droppedAtMs?: number;
}

/** What is left to do, in addition to the hours that the ledger's cursors lack. */
export interface Backlog {
  /** Hours in which the store has more than the ledger. */
  readonly rereads: Readonly<Record<'usage' | 'kills', Set<number>>>;
  /** Hours that the running check of the window has not reached. */
  readonly unchecked: Set<number>;
  /** Hours that don't count until a check finds them equal, with the number of checks that found them different. */
  readonly doubted: Map<number, number>;
  /** The oldest hour that was read since leaks, and since earlier nodes, were read. */
  readonly changedSince: Partial<Record<'leaks' | 'nodeLives', number>>;
  /** The time of the store's newest samples when new kills, and when changed pods, were last read. */
  readonly sampledUntilMs: Partial<Record<'kills' | 'changedPods', number>>;
  /** The names of the pods that showed an OOM kill of any age at the last search for new kills. */
  killSuspects?: ReadonlySet<string>;
  /** The names of pods that were killed since their specs were read. They may be new, or have been resized. */
  readonly killedPods: Set<string>;
  /** By controller, the highest peak for which one of its pods was read since all pods were. */
  readonly followedPeaks: Map<string, number>;
  /** Whether the store has lagged since the last hours were checked. */
  hasLagged: boolean;
}

export function createBacklog(): Backlog {
  return {
    rereads: { usage: new Set(), kills: new Set() },
    unchecked: new Set(),
    doubted: new Map(),
    changedSince: {},
    sampledUntilMs: {},
    killedPods: new Set(),
    followedPeaks: new Map(),
    hasLagged: false,
  };
}

export interface LedgerReading extends Backend, LedgerAccess {
  readonly subject: Subject;
  readonly windowMs: number;
  /** True for the service. A command reads each hour once, so it has nothing to follow or to check. */
  readonly isKept: boolean;
  /** How often the open hours of all pods are read. */
  readonly usageIntervalMs: number;
  readonly facts: SideFacts;
  readonly backlog: Backlog;
}

/** Samples of one time can arrive this much later than the newest. Later than that, their pods drop out of the refresh. */
export const overlapMs = 5 * 60_000;

export function completeHours({ ledger }: LedgerReading, target: ReadTarget): HourRange {
  return {
    first: windowAt(ledger, target.evaluatedAtMs).first,
    last: lastCompleteHour(target.sampledUntilMs),
  };
}

/** The hours that may still get samples: the running one, and for some minutes the one before. */
export function openHours({ ledger }: LedgerReading, target: ReadTarget): HourRange {
  const { first, last } = windowAt(ledger, target.evaluatedAtMs);
  return { first: Math.max(first, lastCompleteHour(target.sampledUntilMs) + 1), last };
}

/** Without current usage, sources may still have history. */
export function usageSourceOf({ usageMetric }: Pick<LedgerRefresh, 'usageMetric'>): UsageSource {
  return podUsageSources.find(({ metric }) => metric === usageMetric) ?? podUsageSources[0];
}

export function usageQuestion(reading: LedgerReading, target: ReadTarget, hours: HourRange): UsageQuestion {
  const { facts } = reading;
  target.running ??= new Set(target.pods.map(keyOfPod));
  return {
    ...reading,
    timeMs: target.evaluatedAtMs,
    hours,
    usage: usageSourceOf(target),
    running: target.running,
    onDropped(atMs) {
      facts.droppedAtMs = Math.max(atMs, facts.droppedAtMs ?? 0);
    },
  };
}
