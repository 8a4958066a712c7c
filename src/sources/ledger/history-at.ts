/** What the ledger says at one time, with how far it can be trusted. */

import { formatMoment, type HourRange, hourMs } from '../../base/foundation/time.ts';
import { count } from '../../base/foundation/words.ts';
import { PrometheusError } from '../../base/prometheus/failures.ts';
import { describeKills, type ScrapedKill } from '../../explain/incidents/kills.ts';
import type { History } from '../../explain/sizing/history.ts';
import { readLedger } from '../../explain/sizing/workload-history.ts';
import { type InputProblem, problem } from '../../rank/cluster/problems/problem.ts';
import { isLagging, type StoreLag } from '../../rank/cluster/problems/store-lag.ts';
import { isUnchecked } from '../../rank/inputs/facts/catalogue.ts';
import { dataSecondsOf, shortHistory } from '../../rank/inputs/facts/history.ts';
import { type ExtraInfo, type ExtraState, noAnswerYet } from '../../rank/inputs/refresh/extras.ts';
import type { TaskName } from '../../rank/inputs/refresh/schedule.ts';
import { gapHours, hoursIn, rangesOf } from '../../rank/ledger/hour-states.ts';
import { type Cursor, type Ledger, lastCompleteHour, windowAt } from '../../rank/ledger/ledger.ts';
import type { Coverage, PodHistory } from '../../rank/ledger/pod-history.ts';
import { hoursOfPod, peakOfPod } from '../../rank/ledger/pod-peaks.ts';
import { coreTasks } from './core-steps.ts';
import type { LaneState, TaskFailure } from './lane.ts';
import type { LedgerReading } from './reading.ts';

export interface ReaderState {
  readonly timeMs: number;
  /** The time of the store's newest samples. */
  readonly sampledUntilMs: number;
  readonly lag: StoreLag | undefined;
  /** How far reading may be behind a refresh before it counts as late. */
  readonly slackMs: number;
  readonly core: LaneState;
  readonly extras: LaneState;
  readonly fileProblems: readonly InputProblem[];
}

/**
 * The coverage that is reported once the first read has all hours. The remaining share stands for kill causes and leaks,
 * which must also be read before an amount is recommended.
 */
const shareOfHours = 0.8;

export interface LedgerHistory extends History {
  /** The OOM kills of the pods that were read, newest first. */
  killsSince?(afterMs: number): readonly ScrapedKill[];
}

function dueHours({ ledger }: LedgerReading, { timeMs, sampledUntilMs, slackMs }: ReaderState): HourRange {
  return { first: windowAt(ledger, timeMs).first, last: lastCompleteHour(sampledUntilMs - slackMs) };
}

/** An hour counts as read if one of the cursors has it. */
function coverageBy(
  cursors: readonly Cursor[],
  ledger: Ledger,
  due: HourRange,
): Required<Pick<Coverage, 'coverageRatio' | 'gapRatio'>> {
  const hours = hoursIn(due);
  const isRead = (hour: number): boolean =>
    ledger.summaryHours.has(hour) || cursors.some((one) => one.hours.has(hour));
  if (hours.length === 0)
    return { coverageRatio: Number(cursors.some(({ untilMs }) => untilMs > 0)), gapRatio: 0 };
  const gapRatio = gapHours(ledger, due).filter(isRead).length / hours.length;
  return {
    coverageRatio: 1 - hours.filter((hour) => !isRead(hour)).length / hours.length - gapRatio,
    gapRatio,
  };
}

export function podHistoryAt(reading: LedgerReading, state: ReaderState): PodHistory {
  const { ledger, facts } = reading;
  const window = windowAt(ledger, state.timeMs);
  const due = dueHours(reading, state);
  return {
    ...coverageBy([ledger.cursors.peaks, ledger.cursors.usage], ledger, due),
    ofPod: (pod) => peakOfPod(ledger, pod, window),
    hoursOfPod: (pod) => hoursOfPod(ledger, pod, window),
    pastNodesOf: facts.pastNodesOf ?? (() => undefined),
    problems: [
      ...[...state.core.failures.values(), ...state.extras.failures.values()].map(failureProblem),
      ...gapProblems(gapHours(ledger, due)),
      ...droppedProblems(facts.droppedAtMs, window.first * hourMs),
      ...state.fileProblems,
    ].filter((one, i, all) => all.findIndex(({ message }) => message === one.message) === i),
  };
}

export function historyAt(reading: LedgerReading, state: ReaderState): LedgerHistory {
  const { ledger, facts, backlog } = reading;
  const { timeMs, lag, slackMs, core, extras } = state;
  const { collected } = facts;
  const { peaks, usage, kills } = ledger.cursors;
  const due = dueHours(reading, state);
  const hours = hoursIn(due);
  const isBehind = (cursor: Cursor, intervalMs: number): boolean =>
    timeMs - cursor.untilMs > intervalMs + slackMs || hours.some((hour) => !cursor.hours.has(hour));
  const isLate =
    [...extras.failures.values()].some(({ name, task }) => name === 'usage' || task.cost === undefined) ||
    core.failures.has('recentPeaks') ||
    timeMs - Math.max(peaks.untilMs, usage.untilMs) > slackMs ||
    isBehind(usage, reading.usageIntervalMs) ||
    isBehind(kills, 0) ||
    ledger.partialHours.size > 0 ||
    hours.some((hour) => backlog.doubted.has(hour)) ||
    !facts.scalingOf ||
    !facts.leaks;
  const { coverageRatio, gapRatio } = coverageBy([usage], ledger, due);
  const share = extras.caughtUpAtMs === undefined ? shareOfHours : 1;
  return {
    ...podHistoryAt(reading, state),
    ...readLedger(ledger, {
      window: windowAt(ledger, timeMs),
      areKillsKnown: collected !== undefined && !isBehind(kills, 0),
      lacksKills: (cluster = '', hasSidecar = false) =>
        !collected?.clusters.has(cluster) ||
        isUnchecked(collected.unchecked, 'oom_kills', cluster) ||
        (hasSidecar && isUnchecked(collected.unchecked, 'sidecar_kills', cluster)),
      isLate: (cluster) =>
        isLate || backlog.returned.has(cluster ?? '') || (lag !== undefined && isLagging(lag, cluster)),
      hasUsageOfNow: usage.untilMs === timeMs,
      stillExists: facts.stillExists,
      exceptionOf: reading.exceptionOf,
      leaks: facts.leaks ?? new Map(),
      hasMemoryAutoscaler: (workload) => facts.scalingOf?.(workload),
    }),
    killsSince: (afterMs) => describeKills(ledger, afterMs),
    coverageRatio: coverageRatio * share,
    gapRatio: gapRatio * share,
    ...uncheckedAt(reading, state),
  };
}

/** Adds the days of history to the facts that the series show. */
function uncheckedAt(
  reading: LedgerReading,
  state: ReaderState,
): Pick<Coverage, 'unchecked' | 'dataSeconds'> {
  const { ledger, subject, windowMs, facts } = reading;
  if (facts.collected === undefined) return {};
  const due = dueHours(reading, state);
  const isEmpty = (hour: number): boolean =>
    ledger.totals.get(hour)?.podPeaks === 0 && !ledger.summaryHours.has(hour);
  // Only the ledger of all pods shows which hours the store has. For a few pods, the store was asked.
  const sinceMs =
    subject === 'all'
      ? ((hoursIn(due).find((hour) => !isEmpty(hour)) ?? due.last + 1) - 1) * hourMs
      : (facts.collected.dataSinceMs ?? -Infinity);
  const dataSeconds = dataSecondsOf(state.timeMs - sinceMs, windowMs);
  const gaps = gapHours(ledger, due).length;
  const history = shortHistory(dataSeconds, windowMs);
  if (history.length === 0 && gaps > 0)
    history.push({
      fact: 'history',
      reason: `Prometheus has no samples for ${count(gaps, 'hour')}`,
      step: gapRemedy,
    });
  return { unchecked: [...history, ...facts.collected.unchecked], dataSeconds };
}

const gapRemedy =
  'if the store should have them, check that it has loaded all blocks; they are read once they appear';

const killTasks: readonly TaskName[] = ['kills', 'olderKills', 'killCauses'];

const ofLedger = { cost: 'No request or limit is lowered.', keptMinutes: 5, subject: 'workloads' };

export const ledgerExtras: readonly ExtraInfo[] = [
  { name: 'kills', what: 'OOM kills', ...ofLedger },
  { name: 'history', what: 'the history of workloads', ...ofLedger },
];

/** The states of the extras that the ledger reads. Their deadline for one step is `slackMs`. */
export function extraStatesAt(
  { ledger }: LedgerReading,
  { timeMs, slackMs, extras }: ReaderState,
): ExtraState[] {
  const { failures, seconds, step } = extras;
  return ledgerExtras.map((extra) => {
    const { name } = extra;
    const isOwn = (task: TaskName): boolean => killTasks.includes(task) === (name === 'kills');
    const cursor = name === 'kills' ? 'kills' : 'usage';
    const { untilMs } = ledger.cursors[cursor];
    const durationSeconds = seconds.get(cursor);
    const failure = [...failures.values()].find((one) => isOwn(one.name));
    if (failure !== undefined)
      return { ...extra, error: failure.error.message, isReported: true, durationSeconds };
    // Kills and history share a lane, so a step that hangs stops both. A step that is only slow lets kills run between its parts.
    const isCurrent = name === 'kills' && timeMs - untilMs <= slackMs;
    if (step !== undefined && timeMs - step.atMs > slackMs && !isCurrent)
      return { ...extra, error: noAnswerYet, isReported: !isOwn(step.name), durationSeconds };
    return {
      ...extra,
      error: undefined,
      durationSeconds,
      ageSeconds: untilMs === 0 ? undefined : (timeMs - untilMs) / 1000,
    };
  });
}

function failureProblem({ name, task, error }: TaskFailure): InputProblem {
  const { what, cost = 'Until it succeeds, no request or limit is lowered.' } = task;
  const remedy =
    (error instanceof PrometheusError && error.remedy) ||
    'see the error of the backend; the service retries the query within ten minutes';
  if (name === 'usage' || name === 'usageDetails' || name in coreTasks) {
    return problem('window_query_failed', {
      subject: 'pod_peak',
      message: `${error.message}. ${cost}`,
      remedy,
    });
  }
  const message = `The query for ${what} failed: ${error.message}. ${cost}`;
  return problem('input_failed', { subject: 'workloads', message, remedy });
}

function gapProblems(gaps: readonly number[]): InputProblem[] {
  const [newest] = rangesOf(gaps);
  if (newest === undefined) return [];
  const [from, until] = [newest.first - 1, newest.last].map((hour) => formatMoment(hour * hourMs));
  const hours = gaps.length === 1 ? '1 hour of the window has' : `${gaps.length} hours of the window have`;
  return [
    problem('window_gap', {
      subject: 'pod_peak',
      message: `${hours} no samples, last from ${from} to ${until}. Peaks and kills of that time are unknown`,
      remedy: gapRemedy,
    }),
  ];
}

/** An invalid peak is reported until its hour leaves the window. */
function droppedProblems(droppedAtMs = -Infinity, sinceMs: number): InputProblem[] {
  if (droppedAtMs < sinceMs) return [];
  return [
    problem('samples_dropped', {
      subject: 'pod_peak',
      message: `hourly peaks that are NaN, infinite or too large were dropped, last for the hour until ${new Date(droppedAtMs).toISOString()}. Peaks come from the other hours and may be too low`,
      remedy: 'find the exporter or rule that writes such values',
    }),
  ];
}
