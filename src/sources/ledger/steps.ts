/** What the reader has to do for the extras. The intervals are in inputs/refresh/schedule.ts. */

import { clusterOf, joinKey } from '../../cluster/keys.ts';
import { existenceLookup } from '../../cluster/lasting-owners.ts';
import { asHeavyWork } from '../../foundation/heavy-work.ts';
import { askAreKillsExported, askMemoryAutoscalers } from '../../inputs/ledger/sizing-inputs.ts';
import { type HourRange, hourAt } from '../../inputs/queries/hours.ts';
import type { TaskName, Timer } from '../../inputs/refresh/schedule.ts';
import { collectLastingOwners } from '../../inputs/workloads/owner-inputs.ts';
import { forget } from '../../ledger/forget.ts';
import { hoursIn, rangesOf } from '../../ledger/hour-states.ts';
import { earlierHours, windowAt } from '../../ledger/ledger.ts';
import { readPastNodes } from '../nodes/lives.ts';
import { checkEmptyHours, checkHours, emptyTotals, takeTurn } from './check-hours.ts';
import { checkClusterGaps } from './cluster-gaps.ts';
import { readChangedPods, readKilledPods } from './read-changed-pods.ts';
import { markRead, readUsageHours } from './read-hours.ts';
import { examineKills, readKillHours, readNewKills, unexaminedKills } from './read-kills.ts';
import { readLeaks } from './read-leaks.ts';
import { readEarlierSpecs, readMissingOwners } from './read-usage.ts';
import {
  completeHours,
  type LedgerReading,
  openHours,
  overlapMs,
  type ReadTarget,
  usageQuestion,
} from './reading.ts';
import { hasUnreadCluster, uncheckedClusters } from './returned-clusters.ts';
import { leastHours } from './selection.ts';

export interface LedgerTask {
  /** What its queries are about, for the message if they fail. */
  readonly what: string;
  /** The effect of a failure. Omitted = no request or limit is lowered. */
  readonly cost?: string;
  /** True if the task draws conclusions from all hours, and so waits while hours are still being read. */
  readonly followsHours?: true;
  /** True if it doesn't wait until the core has its peaks, because alerts depend on it. */
  isUrgent?(reading: LedgerReading, target: ReadTarget): boolean;
  /** True if its steps only follow the present, which never ends in a large cluster. Omitted = if it is due at every refresh. */
  isRoutine?(reading: LedgerReading, target: ReadTarget): boolean;
  /** The steps that are due, in order. Always call `timer.isDue`, so that the timer notices if the clock was set back. */
  steps(reading: LedgerReading, target: ReadTarget, timer: Timer): Step[];
}

/** @throws PrometheusError */
export type Step = () => Promise<void>;

/** Each examined kill costs several queries, and newer kills must not wait for them. */
const killsAtOnce = 50;
/** Late samples are mostly those of the last hours. */
const recentHours = 3;

/** Of two tasks that have waited equally long, the one that is listed first runs first. */
export const ledgerTasks = {
  kills: {
    what: 'OOM kills',
    isUrgent: () => true,
    steps(reading, target, timer) {
      const [hours] = dueRanges(reading, target, 'kills', true);
      const isDue = timer.isDue(
        target.evaluatedAtMs,
        reading.backlog.rereads.kills.has(openHours(reading, target).last),
      );
      return isDue && hours !== undefined ? [killStep(reading, target, hours)] : [];
    },
  },
  usage: {
    what: 'peaks',
    cost: 'Peaks may be missing until it succeeds.',
    steps(reading, target, timer) {
      const { ledger } = reading;
      const { evaluatedAtMs: timeMs } = target;
      // Decide from the ledger's cursor, not the timer: the timer counts from the last step, which may have read older hours.
      const hasClosed = !ledger.cursors.usage.hours.has(completeHours(reading, target).last);
      const isOpenDue =
        timeMs > ledger.cursors.usage.untilMs &&
        (hasClosed || hasUnreadCluster(reading) || isUsageOld(reading, timeMs));
      const ranges = dueRanges(reading, target, 'usage', isOpenDue);
      return timer.isDue(timeMs, true)
        ? ranges.map((hours) => () => readUsageHours(reading, target, hours))
        : [];
    },
  },
  usageDetails: {
    what: 'the peaks of containers and restarts',
    followsHours: true,
    steps(reading, target, timer) {
      const { ledger } = reading;
      const partial = hoursIn(windowAt(ledger, target.evaluatedAtMs)).filter((hour) =>
        ledger.partialHours.has(hour),
      );
      if (!timer.isDue(target.evaluatedAtMs, partial.length > 0)) return [];
      return rangesOf(partial, target.selection.hoursAtOnce).map(
        (hours) => () => readUsageHours(reading, target, hours, { needsDetails: true }),
      );
    },
  },
  changedPods: {
    what: 'the latest peaks and limits',
    isUrgent: isBeforeFirstUsage,
    steps(reading, target, timer) {
      const { evaluatedAtMs: timeMs } = target;
      const hasKilledPods = reading.backlog.killedPods.size > 0;
      const isDue = timer.isDue(timeMs, hasKilledPods);
      if (isBeforeFirstUsage(reading))
        return isDue && hasKilledPods ? [() => readKilledPods(reading, target)] : [];
      const isCovered = timeMs === reading.ledger.cursors.usage.untilMs || isUsageOld(reading, timeMs);
      return isDue && !isCovered ? [() => readChangedPods(reading, target)] : [];
    },
  },
  killCauses: {
    what: 'the causes of OOM kills',
    cost: 'Their limits are taken for the cause.',
    isRoutine: ({ ledger }, target) =>
      unexaminedKills(ledger, target).every(({ atMs }) => atMs > target.sampledUntilMs - overlapMs),
    steps(reading, target, timer) {
      const { evaluatedAtMs: timeMs, sampledUntilMs } = target;
      const kills = unexaminedKills(reading.ledger, target).slice(0, killsAtOnce);
      const isDue = timer.isDue(timeMs, true) && kills.length > 0;
      return isDue ? [() => examineKills({ ...reading, timeMs }, kills, sampledUntilMs)] : [];
    },
  },
  olderKills: {
    what: 'OOM kills',
    steps(reading, target, timer) {
      const running = hourAt(target.evaluatedAtMs);
      const ranges = dueRanges(reading, target, 'kills', true).filter(({ last }) => last < running);
      return timer.isDue(target.evaluatedAtMs, true)
        ? ranges.map((hours) => killStep(reading, target, hours))
        : [];
    },
  },
  lastingOwners: {
    what: 'workloads without pods',
    cost: 'They may have no ratio.',
    steps: (reading, { evaluatedAtMs: timeMs }, timer) =>
      timer.isDue(timeMs) && reading.subject === 'all' ? [() => readLastingOwners(reading, timeMs)] : [],
  },
  settings: {
    what: 'autoscalers on memory and termination reasons',
    steps: (reading, { evaluatedAtMs: timeMs }, timer) =>
      timer.isDue(timeMs) ? [() => readSettings(reading, timeMs)] : [],
  },
  nodeLives: {
    what: 'earlier nodes',
    followsHours: true,
    cost: 'Only the current nodes may count.',
    steps: (reading, target, timer) =>
      afterHours(reading, target, timer, 'nodeLives', async () => {
        const question = { ...reading, timeMs: target.evaluatedAtMs, week: reading.ledger.nodeWeek };
        const nodes = new Set(target.pods.map(({ node }) => node)).size;
        reading.facts.pastNodesOf = await readPastNodes(question, nodes);
      }),
  },
  leaks: {
    what: 'leaks',
    followsHours: true,
    steps: (reading, target, timer) =>
      afterHours(reading, target, timer, 'leaks', async () => {
        const { ledger, facts } = reading;
        const { last } = completeHours(reading, target);
        const hours = { first: last - ledger.rows.hoursKept + 2, last };
        facts.leaks = await readLeaks(ledger, { ...reading, timeMs: target.evaluatedAtMs, hours });
      }),
  },
  revisions: {
    what: 'earlier revisions',
    followsHours: true,
    cost: 'A release from before the window may count although it was rolled back.',
    steps: (reading, target, timer) =>
      timer.isDue(target.evaluatedAtMs) ? [() => readRevisions(reading, target)] : [],
  },
  checkEmpty: {
    what: 'hours without samples',
    steps: (reading, target, timer) =>
      timer.isDue(target.evaluatedAtMs) &&
      canCheck(reading, target) &&
      emptyTotals(reading, target).length > 0
        ? [() => checkEmptyHours(reading, target)]
        : [],
  },
  checkRecent: {
    what: 'the check of the last hours',
    steps(reading, target, timer) {
      const { backlog } = reading;
      const { first, last } = completeHours(reading, target);
      const returned = uncheckedClusters(reading);
      const hasCaughtUp = returned.length > 0 || (backlog.hasLagged && !target.isLagging);
      if (!timer.isDue(target.evaluatedAtMs, hasCaughtUp) || !canCheck(reading, target)) return [];
      return [
        async () => {
          await checkHours(reading, target, { first: Math.max(first, last - recentHours + 1), last });
          await checkClusterGaps(reading, target);
          backlog.hasLagged = target.isLagging;
          for (const cluster of returned) backlog.returned.delete(cluster);
        },
      ];
    },
  },
  checkWindow: {
    what: 'the check of the history',
    steps(reading, target, timer) {
      const { unchecked, doubted } = reading.backlog;
      const complete = completeHours(reading, target);
      const left = hoursIn(complete).filter((hour) => unchecked.has(hour) || doubted.has(hour));
      if (!timer.isDue(target.evaluatedAtMs, left.length > 0) || !canCheck(reading, target)) return [];
      if (left.length > 0)
        return rangesOf(left, target.selection.hoursAtOnce).map(
          (hours) => () => checkHours(reading, target, hours),
        );
      return [
        async () => {
          await readMissingOwners({ ...reading, timeMs: target.evaluatedAtMs, hours: complete });
          takeTurn(reading, target);
        },
      ];
    },
  },
} as const satisfies Partial<Record<TaskName, LedgerTask>>;

function isBeforeFirstUsage({ ledger, isKept }: LedgerReading): boolean {
  return isKept && ledger.cursors.usage.untilMs === 0;
}

function isUsageOld({ ledger, backlog, usageIntervalMs }: LedgerReading, timeMs: number): boolean {
  // After a restart, it is unknown which pods have changed since the window file was written.
  if (backlog.sampledUntilMs.changedPods === undefined) return true;
  return timeMs - ledger.cursors.usage.untilMs >= usageIntervalMs;
}

/** The newest hours are a step of their own, so that a large cluster shows its latest kills before a whole day is read. */
const firstHours = 2;

/** The hours to read, newest first, in ranges that one step can read. */
function dueRanges(
  reading: LedgerReading,
  target: ReadTarget,
  what: 'usage' | 'kills',
  isOpenDue: boolean,
): HourRange[] {
  const { hoursAtOnce } = target.selection;
  const open = isOpenDue ? hoursIn(openHours(reading, target)) : [];
  const hours = [...unreadHours(reading, target, what), ...open];
  if (!reading.isKept || hours.length <= hoursAtOnce) return rangesOf(hours, hoursAtOnce);
  const isLatest = (hour: number): boolean => hour > hourAt(target.evaluatedAtMs) - firstHours;
  return [
    ...rangesOf(hours.filter(isLatest)),
    ...rangesOf(
      hours.filter((hour) => !isLatest(hour)),
      hoursAtOnce,
    ),
  ];
}

function unreadHours(reading: LedgerReading, target: ReadTarget, what: 'usage' | 'kills'): number[] {
  const [read, again] = [reading.ledger.cursors[what].hours, reading.backlog.rereads[what]];
  return hoursIn(completeHours(reading, target)).filter((hour) => !read.has(hour) || again.has(hour));
}

function isRead(reading: LedgerReading, target: ReadTarget, what: 'usage' | 'kills'): boolean {
  return unreadHours(reading, target, what).length === 0;
}

function canCheck(reading: LedgerReading, target: ReadTarget): boolean {
  return (
    reading.isKept &&
    reading.ledger.partialHours.size === 0 &&
    isRead(reading, target, 'usage') &&
    isRead(reading, target, 'kills')
  );
}

function killStep(reading: LedgerReading, target: ReadTarget, hours: HourRange): Step {
  const { backlog, change } = reading;
  const readUntilMs = backlog.sampledUntilMs.kills;
  const isOnlyNew =
    hours.first > completeHours(reading, target).last &&
    !hoursIn(hours).some((hour) => backlog.rereads.kills.has(hour));
  return async () => {
    if (isOnlyNew && readUntilMs !== undefined) await readNewKills(reading, target, readUntilMs);
    else await readKillHours(reading, target, hours);
    await change(() => void markRead(reading, target, { what: 'kills', hours }));
  };
}

/** A step that is due whenever complete hours have changed. `read` gets the oldest changed hour. */
function afterHours(
  reading: LedgerReading,
  target: ReadTarget,
  timer: Timer,
  task: keyof LedgerReading['backlog']['changedSince'],
  read: (firstHour: number) => Promise<void>,
): Step[] {
  const { changedSince } = reading.backlog;
  const first = changedSince[task];
  if (!timer.isDue(target.evaluatedAtMs, first !== undefined)) return [];
  return [
    async () => {
      await read(first ?? 0);
      delete changedSince[task];
    },
  ];
}

async function readLastingOwners(reading: LedgerReading, timeMs: number): Promise<void> {
  reading.facts.stillExists = existenceLookup(await collectLastingOwners({ ...reading, timeMs }));
}

async function readSettings(reading: LedgerReading, timeMs: number): Promise<void> {
  const { scope, windowMs, facts } = reading;
  const keys = scope.labels.ksm;
  const [targets, areKillsExported] = await Promise.all([
    askMemoryAutoscalers({ ...reading, timeMs }),
    askAreKillsExported({ ...reading, timeMs }, windowMs),
  ]);
  facts.areKillsExported = areKillsExported;
  facts.autoscaled = new Set(
    targets.map((sample) => {
      const { [keys.namespace]: namespace, scaletargetref_kind, scaletargetref_name } = sample.labels;
      return joinKey(clusterOf(sample, keys), namespace, scaletargetref_kind, scaletargetref_name);
    }),
  );
}

async function readRevisions(reading: LedgerReading, target: ReadTarget): Promise<void> {
  const { ledger, subject, isKept, change } = reading;
  if (subject === 'running') return;
  const { first } = windowAt(ledger, target.evaluatedAtMs);
  const question = usageQuestion(reading, target, { first: first - earlierHours, last: first - 1 });
  for (const part of target.selection.partsFor(leastHours)) {
    if (!part.isOnlyPeaks) await asHeavyWork(() => readEarlierSpecs(question, part));
  }
  // Only the templates of these pods are needed.
  if (isKept) await change(() => forget(ledger, question.timeMs, question.running));
}
