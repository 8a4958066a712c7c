/** What the ledger says at one time, with how far it can be trusted. */
import { pastNodesLookup } from '../../cluster/node-supply.ts';
import { type InputProblem, problem } from '../../cluster/problem.ts';
import { isLagging, type StoreLag } from '../../cluster/store-lag.ts';
import { workloadText } from '../../cluster/workload.ts';
import { formatMoment } from '../../foundation/time.ts';
import { describeKills, type ScrapedKill } from '../../history/kills.ts';
import { hourMs } from '../../inputs/queries/hours.ts';
import { gapHours, hoursIn, rangesOf } from '../../ledger/hour-states.ts';
import { type Cursor, lastCompleteHour, windowAt } from '../../ledger/ledger.ts';
import type { PrometheusError } from '../../prometheus/failures.ts';
import type { History } from '../../sizing/history.ts';
import { readLedger } from '../../sizing/workload-history.ts';
import type { LedgerReading } from './reading.ts';
import { type LedgerTaskName, taskOf } from './steps.ts';

export interface ReaderState {
  readonly timeMs: number;
  /** The time of the store's newest samples. */
  readonly sampledUntilMs: number;
  readonly lag: StoreLag | undefined;
  /** How far reading may be behind a refresh before it counts as late. */
  readonly slackMs: number;
  readonly failures: ReadonlyMap<LedgerTaskName, PrometheusError>;
  readonly hasFinishedOnce: boolean;
}

/**
 * The coverage reported when the first read has all hours. The rest is for kill causes, leaks and revisions, without which no
 * amount is shown.
 */
const shareOfHours = 0.8;

export interface LedgerHistory extends History {
  /** The OOM kills of the pods that were read, newest first. */
  killsSince?(afterMs: number): readonly ScrapedKill[];
}

export function historyAt(reading: LedgerReading, state: ReaderState): LedgerHistory {
  const { ledger, facts, backlog } = reading;
  const { timeMs, lag, slackMs, failures } = state;
  const { usage, kills } = ledger.cursors;
  const window = windowAt(ledger, timeMs);
  const complete = { first: window.first, last: lastCompleteHour(state.sampledUntilMs - slackMs) };
  const hours = hoursIn(complete);
  const isBehind = (cursor: Cursor, intervalMs: number): boolean =>
    timeMs - cursor.untilMs > intervalMs + slackMs || hours.some((hour) => !cursor.hours.has(hour));
  const isLate =
    [...failures.keys()].some((name) => name === 'usage' || taskOf(name).cost === undefined) ||
    isBehind(usage, reading.usageIntervalMs) ||
    isBehind(kills, 0) ||
    hours.some((hour) => backlog.doubted.has(hour)) ||
    !facts.autoscaled ||
    !facts.leaks;
  const unread = hours.filter((hour) => !usage.hours.has(hour) && !ledger.summaryHours.has(hour));
  const gaps = gapHours(ledger, complete);
  const readRatio = hours.length === 0 ? Number(usage.untilMs > 0) : 1 - unread.length / hours.length;
  const gapRatio = gaps.length / Math.max(1, hours.length);
  const share = state.hasFinishedOnce ? 1 : shareOfHours;
  return {
    ...readLedger(ledger, {
      window,
      areKillsKnown: facts.areKillsExported === true && !isBehind(kills, 0),
      isLate: (cluster) => isLate || (lag !== undefined && isLagging(lag, cluster)),
      hasUsageOfNow: usage.untilMs === timeMs,
      leaks: facts.leaks ?? new Map(),
      hasMemoryAutoscaler: (workload) => facts.autoscaled?.has(workloadText(workload)),
    }),
    killsSince: (afterMs) => describeKills(ledger, afterMs),
    pastNodesOf: pastNodesLookup(facts.nodes?.values() ?? []),
    coverageRatio: (readRatio - gapRatio) * share,
    gapRatio: gapRatio * share,
    problems: [
      ...[...failures].map(([name, error]) => failureProblem(name, error)),
      ...gapProblems(gaps),
      ...droppedProblems(facts.droppedAtMs, window.first * hourMs),
    ].filter((one, i, all) => all.findIndex(({ message }) => message === one.message) === i),
  };
}

function failureProblem(name: LedgerTaskName, error: PrometheusError): InputProblem {
  const { what, cost = 'Until it succeeds, no request or limit is lowered.' } = taskOf(name);
  const remedy = error.remedy ?? 'see the error of the backend; the query is retried within ten minutes';
  if (name === 'usage') {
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
      remedy:
        'if the store should have them, check that it has loaded all blocks; they are read once they appear',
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
