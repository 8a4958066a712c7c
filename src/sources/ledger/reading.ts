/** What the steps of the ledger's reader share. */

import type { HourRange } from '../../base/foundation/time.ts';
import type { ExceptionLookup } from '../../explain/sizing/exceptions.ts';
import type { LeakTrend } from '../../explain/sizing/leaks.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import type { PastNodesLookup } from '../../rank/cluster/pools/node-supply.ts';
import type { StoreLag } from '../../rank/cluster/problems/store-lag.ts';
import type { ExistenceLookup } from '../../rank/cluster/workloads/lasting-owners.ts';
import type { ScalingLookup } from '../../rank/cluster/workloads/memory-autoscalers.ts';
import type { Backend } from '../../rank/inputs/queries/ask-in-parts.ts';
import { podUsageSources, type UsageSource } from '../../rank/inputs/queries/usage-sources.ts';
import type { SeriesFacts } from '../../rank/inputs/signs/ask-facts.ts';
import { hoursIn } from '../../rank/ledger/hour-states.ts';
import { type CursorName, lastCompleteHour, windowAt } from '../../rank/ledger/ledger.ts';
import { type RunningKeys, runningKeys } from '../../rank/ledger/running-keys.ts';
import type { LedgerAccess, UsageQuestion } from './read-usage.ts';
import type { PodSelection, Selection } from './selection.ts';

export interface LedgerRefresh {
  readonly evaluatedAtMs: number;
  readonly pods: readonly Pod[];
  /** A command needs the peaks of only these pods; undefined = of its whole subject. */
  readonly shownPods?: readonly Pod[] | undefined;
  /** The usage source of this refresh; undefined = none. */
  readonly usageMetric: string | undefined;
  /** Omitted for a past time, of which the store has all samples. */
  readonly lag?: StoreLag | undefined;
}

/** The refresh that the reader works toward, and what follows from it. */
export interface ReadTarget extends LedgerRefresh {
  /** The pods of a later refresh replace these, so that a long step doesn't keep both lists in memory. */
  pods: LedgerRefresh['pods'];
  readonly selection: Selection;
  /** The time of the store's newest samples. This time, not the clock, decides whether an hour is complete. */
  readonly sampledUntilMs: number;
  readonly isLagging: boolean;
  /** The keys of `pods`, once a step has needed them. */
  running?: RunningKeys;
}

/** Facts that are read along with the ledger, but not saved with it. Undefined = not read yet. */
interface SideFacts {
  scalingOf?: ScalingLookup;
  stillExists?: ExistenceLookup;
  collected?: SeriesFacts;
  /** The leaking pods, by `podKey`. */
  leaks?: ReadonlyMap<string, LeakTrend>;
  pastNodesOf?: PastNodesLookup;
  /** The time of the newest peak that was dropped because it is invalid. */
  droppedAtMs?: number;
}

export interface HigherPeak {
  readonly name: string;
  readonly bytes: number;
  /** The peak that its template was last given; 0 for a new pod. */
  readBytes: number;
  /** The time of the refresh that found it. */
  readonly atMs: number;
}

/** What is left to do, in addition to the hours that the ledger's cursors lack. */
interface Backlog {
  /** Hours to read again, because the store has more samples for them than the ledger. */
  readonly rereads: Readonly<Record<CursorName, Set<number>>>;
  /** Hours that the running check of the window has not reached. */
  readonly unchecked: Set<number>;
  /** The newest hour of that check's next turn. */
  nextChecked?: number;
  lastTurnMs?: number;
  /** Hours that are not trusted until a check finds that they match the store, each with its number of failed checks. */
  readonly doubted: Map<number, number>;
  /** For each of these tasks, the oldest hour that has been read since the task last ran. */
  readonly changedSince: Partial<Record<'leaks' | 'nodeLives', number>>;
  /** The time of the store's newest samples when new peaks, new kills and changed pods were last read. */
  readonly sampledUntilMs: Partial<Record<'peaks' | 'kills' | 'changedPods', number>>;
  /** The names of the pods that showed an OOM kill of any age at the last search for new kills. */
  killSuspects?: ReadonlySet<string>;
  /** The names of pods that were killed since their specs were read. They may be new, or have been resized. */
  readonly killedPods: Set<string>;
  /** New peaks since the last read of all pods, by the key of the pod without the last part of its name. */
  readonly higherPeaks: Map<string, HigherPeak>;
  /** The names of pods whose request has changed, and when. kube-state-metrics may show that later than the scheduler. */
  readonly resizedPods: Map<string, number>;
  /** The last turn of the task `checkPeaks`. */
  checkedTurn?: number;
  /** Whether the store has lagged since the last hours were checked. */
  hasLagged: boolean;
  /** The clusters that had samples at the last refresh. */
  clusters?: ReadonlySet<string>;
  /** Clusters that are new or back, and not read yet, with the time at which they caught up; Infinity while they lag. */
  readonly returned: Map<string, number>;
}

export function createBacklog(): Backlog {
  return {
    rereads: { peaks: new Set(), usage: new Set(), kills: new Set() },
    unchecked: new Set(),
    doubted: new Map(),
    changedSince: {},
    sampledUntilMs: {},
    killedPods: new Set(),
    higherPeaks: new Map(),
    resizedPods: new Map(),
    hasLagged: false,
    returned: new Map(),
  };
}

/** What the core's tasks know about the progress of the extras' lane. */
interface ExtrasProgress {
  /** True if the extras' tasks have recently done all that was due, without a failure. */
  haveSettled(): boolean;
  isIdle(): boolean;
}

export interface LedgerReading extends Backend, LedgerAccess {
  readonly subject: PodSelection;
  readonly windowMs: number;
  /** True for the service. A command reads each hour once, so it needs neither updates nor checks. */
  readonly isLongLived: boolean;
  readonly isOnlyForRatios?: boolean | undefined;
  readonly exceptionOf?: ExceptionLookup;
  /** How often the open hours of all pods are read. */
  readonly usageIntervalMs: number;
  readonly facts: SideFacts;
  readonly backlog: Backlog;
  readonly extras: ExtrasProgress;
}

/**
 * Each read overlaps the previous one by this much, because samples can arrive late. A pod whose samples are later still is
 * missing from the refresh anyway.
 */
export const overlapMs = 5 * 60_000;

export function completeHours({ ledger }: LedgerReading, target: ReadTarget): HourRange {
  return {
    first: windowAt(ledger, target.evaluatedAtMs).first,
    last: lastCompleteHour(target.sampledUntilMs),
  };
}

export function unreadHours(reading: LedgerReading, target: ReadTarget, what: 'usage' | 'kills'): number[] {
  const [read, again] = [reading.ledger.cursors[what].hours, reading.backlog.rereads[what]];
  return hoursIn(completeHours(reading, target)).filter((hour) => !read.has(hour) || again.has(hour));
}

/** The hours that may still get samples: the running one, and for some minutes the one before. */
export function openHours({ ledger }: LedgerReading, target: ReadTarget): HourRange {
  const { first, last } = windowAt(ledger, target.evaluatedAtMs);
  return { first: Math.max(first, lastCompleteHour(target.sampledUntilMs) + 1), last };
}

/** The refresh's usage source, or else the preferred one, which may have history even without current samples. */
export function usageSourceOf({ usageMetric }: Pick<LedgerRefresh, 'usageMetric'>): UsageSource {
  return podUsageSources.find(({ metric }) => metric === usageMetric) ?? podUsageSources[0];
}

export function usageQuestion(reading: LedgerReading, target: ReadTarget, hours: HourRange): UsageQuestion {
  const { facts } = reading;
  target.running ??= runningKeys(target);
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
