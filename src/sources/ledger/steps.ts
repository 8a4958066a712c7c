/** What the reader has to do for the extras. The intervals are in rank/inputs/refresh/schedule.ts. */

import { type HourRange, hourAt } from '../../base/foundation/time.ts';
import type { TaskName, Timer } from '../../rank/inputs/refresh/schedule.ts';
import { hoursIn, rangesOf } from '../../rank/ledger/hour-states.ts';
import { windowAt } from '../../rank/ledger/ledger.ts';
import { readPastNodes } from '../nodes/lives.ts';
import { checkTasks } from './check-steps.ts';
import type { LedgerTask, Step } from './lane.ts';
import { readChangedPods, readKilledPods } from './read-changed-pods.ts';
import { readFailedRuns } from './read-failed-runs.ts';
import { markRead, readUsageHours } from './read-hours.ts';
import { examineKills, readKillHours, readNewKills, unexaminedKills } from './read-kills.ts';
import { readLeaks } from './read-leaks.ts';
import { readLastingOwners, readSettings } from './read-side-facts.ts';
import { allOrFirstError } from './read-usage.ts';
import {
  completeHours,
  type LedgerReading,
  openHours,
  overlapMs,
  type ReadTarget,
  unreadHours,
} from './reading.ts';
import { hasUnreadCluster } from './returned-clusters.ts';
import { hasIdleWorkloads, maxPodsSideBySide } from './selection.ts';

/** Each examined kill costs several queries, and newer kills must not wait for them. */
const killsAtOnce = 50;

/** Of two tasks that have waited equally long, the one that is listed first runs first. */
export const ledgerTasks = {
  kills: {
    what: 'OOM kills',
    // They come before the hours, because the ledger forgets an ended pod unless it knows of its kill.
    group: () => 'kills',
    isUrgent: () => true,
    steps: newKillSteps,
    stepBetweenParts: (reading, target, timer) => newKillSteps(reading, target, timer)[0],
  },
  usage: {
    what: 'peaks',
    cost: 'Peaks may be missing until it succeeds.',
    group: () => 'hours',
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
        ? ranges.map((hours) => (runPart) => readUsageHours(reading, target, hours, { runPart }))
        : [];
    },
  },
  usageDetails: {
    what: 'the peaks of containers and restarts',
    followsHours: true,
    steps(reading, target, timer) {
      const { ledger } = reading;
      const partial = hoursIn(windowAt(ledger, target.evaluatedAtMs)).filter(
        (hour) => ledger.partialHours.has(hour) || ledger.uncountedHours.has(hour),
      );
      if (!timer.isDue(target.evaluatedAtMs, partial.length > 0)) return [];
      return rangesOf(partial, target.selection.hoursAtOnce).map(
        (hours) => (runPart) => readUsageHours(reading, target, hours, { runPart, needsDetails: true }),
      );
    },
  },
  changedPods: {
    what: 'the latest peaks and limits',
    isUrgent: isBeforeFirstUsage,
    stepBetweenParts: (reading, target, timer) =>
      timer.isDue(target.evaluatedAtMs, true) && reading.backlog.killedPods.size > 0
        ? () => readKilledPods(reading, target)
        : undefined,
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
    group: () => 'hours',
    isRoutine: ({ ledger }, target) =>
      unexaminedKills(ledger, target).every(({ atMs }) => atMs > target.sampledUntilMs - overlapMs),
    stepBetweenParts(reading, target, timer) {
      const { evaluatedAtMs: timeMs, sampledUntilMs } = target;
      const kills = unexaminedKills(reading.ledger, target).filter(
        ({ atMs }) => atMs > sampledUntilMs - overlapMs,
      );
      if (!timer.isDue(timeMs, true) || kills.length === 0) return undefined;
      return () => examineKills({ ...reading, timeMs }, kills.slice(0, killsAtOnce), sampledUntilMs);
    },
    steps(reading, target, timer) {
      const { evaluatedAtMs: timeMs, sampledUntilMs } = target;
      const kills = unexaminedKills(reading.ledger, target).slice(0, killsAtOnce);
      const isDue = timer.isDue(timeMs, true) && kills.length > 0;
      return isDue ? [() => examineKills({ ...reading, timeMs }, kills, sampledUntilMs)] : [];
    },
  },
  olderKills: {
    what: 'OOM kills',
    group: () => 'kills',
    steps(reading, target, timer) {
      const running = hourAt(target.evaluatedAtMs);
      const ranges = dueRanges(reading, target, 'kills', true).filter(({ last }) => last < running);
      if (!timer.isDue(target.evaluatedAtMs, true)) return [];
      const steps = ranges.map((hours) => killStep(reading, target, hours));
      return reading.isLongLived || target.pods.length > maxPodsSideBySide ? steps : sideBySide(steps);
    },
  },
  lastingOwners: {
    what: 'workloads without pods',
    cost: 'They may have no ratio.',
    group: () => 'hours',
    steps: (reading, { evaluatedAtMs: timeMs }, timer) =>
      timer.isDue(timeMs) && hasIdleWorkloads(reading.subject)
        ? [() => readLastingOwners(reading, timeMs)]
        : [],
  },
  settings: {
    what: 'autoscalers on memory and the series that are collected',
    group: () => 'hours',
    steps: (reading, { evaluatedAtMs: timeMs }, timer) =>
      timer.isDue(timeMs, hasUnseenCluster(reading, timeMs)) ? [() => readSettings(reading, timeMs)] : [],
  },
  failedRuns: {
    what: 'failed runs',
    followsHours: true,
    steps: (reading, target, timer) =>
      timer.isDue(target.evaluatedAtMs) ? [() => readFailedRuns(reading, target)] : [],
  },
  nodeLives: {
    what: 'earlier nodes',
    followsHours: true,
    cost: 'Only the current nodes may count.',
    // A review reads the same hours for its pools meanwhile.
    group: ({ subject }) => (subject === 'all' ? undefined : 'hours'),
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
  ...checkTasks,
} as const satisfies Partial<Record<TaskName, LedgerTask>>;

/** A cluster is new, or its series were missing for a while. It gets no cut until its facts are read. */
function hasUnseenCluster({ backlog, facts: { collected } }: LedgerReading, timeMs: number): boolean {
  if (collected === undefined || collected.atMs === timeMs) return false;
  return [...(backlog.clusters ?? [])].some((cluster) => !collected.clusters.has(cluster));
}

function newKillSteps(reading: LedgerReading, target: ReadTarget, timer: Timer): Step[] {
  const [hours] = dueRanges(reading, target, 'kills', true);
  const isDue = timer.isDue(
    target.evaluatedAtMs,
    reading.backlog.rereads.kills.has(openHours(reading, target).last),
  );
  return isDue && hours !== undefined ? [killStep(reading, target, hours)] : [];
}

function isBeforeFirstUsage({ ledger, isLongLived }: LedgerReading): boolean {
  return isLongLived && ledger.cursors.usage.untilMs === 0;
}

function isUsageOld({ ledger, backlog, usageIntervalMs }: LedgerReading, timeMs: number): boolean {
  // After a restart, or after the core has read the open hours whole, it is unknown which pods have changed.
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
  if (!reading.isLongLived || hours.length <= hoursAtOnce) return rangesOf(hours, hoursAtOnce);
  const isLatest = (hour: number): boolean => hour > hourAt(target.evaluatedAtMs) - firstHours;
  return [
    ...rangesOf(hours.filter(isLatest)),
    ...rangesOf(
      hours.filter((hour) => !isLatest(hour)),
      hoursAtOnce,
    ),
  ];
}

/** A command runs this many searches for kills at once, because each is a long chain of small queries and the user is waiting. */
const searchesAtOnce = 4;

function sideBySide(steps: readonly Step[]): Step[] {
  return Array.from({ length: Math.ceil(steps.length / searchesAtOnce) }, (_, i) => async (runPart) => {
    await allOrFirstError(
      steps.slice(i * searchesAtOnce, (i + 1) * searchesAtOnce).map((step) => step(runPart)),
    );
  });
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
