/** The only code that advances the ledger. It runs next to the refresh, which ranks with whatever has been read. */

import pLimit from 'p-limit';
import { pastNodesLookup } from '../../cluster/node-supply.ts';
import { type InputProblem, problem } from '../../cluster/problem.ts';
import { workloadText } from '../../cluster/workload.ts';
import { describeError } from '../../foundation/errors.ts';
import { type Logger, silentLogger } from '../../foundation/logger.ts';
import { finishInTurns } from '../../foundation/steps.ts';
import { describeKills, type ScrapedKill } from '../../history/kills.ts';
import type { Backend } from '../../inputs/ask-in-parts.ts';
import { hourMs } from '../../inputs/hours.ts';
import { discardAfter } from '../../ledger/forget.ts';
import { type Cursor, createLedger, lastCompleteHour, windowAt } from '../../ledger/ledger.ts';
import { hoursOfPod, type RunningPod } from '../../ledger/pod-peaks.ts';
import { PrometheusError } from '../../prometheus/failures.ts';
import { forHistory } from '../../prometheus/history-client.ts';
import type { History } from '../../sizing/history.ts';
import { readLedger } from '../../sizing/workload-history.ts';
import type { LedgerFile } from './saved-ledger.ts';
import type { Subject } from './selection.ts';
import {
  dueSteps,
  type Goal,
  goalOf,
  type LedgerRefresh,
  type Reading,
  type StepKind,
  stepKinds,
} from './steps.ts';

export interface ReaderSettings extends Backend {
  /** Rounded up to whole hours. */
  readonly windowMs: number;
  readonly subject?: Subject;
  /** How often the usage of the running hour is read; omitted = at every refresh. */
  readonly followMs?: number;
  /** How far reading may be behind a refresh before it counts as late. */
  readonly slackMs?: number;
  readonly file?: LedgerFile | undefined;
  readonly onProgress?: ((done: number, total: number) => void) | undefined;
  readonly logger?: Logger;
}

export interface PodHour {
  readonly endsAtMs: number;
  /** Highest working set; undefined = no data, or not read yet. */
  readonly peakBytes: number | undefined;
}

export interface LedgerReader {
  /**
   * Reads what is missing at the time of a refresh, newest first. A later call changes the goal of the work that is under way.
   * Resolves when nothing is left. A failed query becomes a problem, and is retried by a later call.
   */
  advance(refresh: LedgerRefresh): Promise<void>;
  /** The ledger doesn't change until the task ends. */
  read<Result>(timeMs: number, task: (history: History) => Result | Promise<Result>): Promise<Result>;
  /** The hours of one pod within its lifetime. The newest one is still incomplete. */
  podHours(pod: RunningPod): readonly PodHour[] | undefined;
  /** Newest first. Undefined if they are not known. */
  killsSince(afterMs: number): readonly ScrapedKill[] | undefined;
  /** A failure is logged, not thrown. */
  save(): Promise<void>;
}

interface Failure {
  readonly error: PrometheusError;
  readonly count: number;
  readonly atMs: number;
}

/** The first retry is at the next refresh. Each further one waits longer, up to ten minutes. */
function retryAtMs(failure: Failure | undefined): number {
  return failure === undefined ? 0 : failure.atMs + 1 + Math.min(10, 2 ** (failure.count - 1) - 1) * 60_000;
}

/** Of the first reading. Causes, leaks and revisions follow, and no amount is shown without them. */
const shareOfHours = 0.8;

export function createLedgerReader(settings: ReaderSettings): LedgerReader {
  const {
    scope,
    windowMs,
    subject = 'all',
    followMs = 0,
    file,
    onProgress,
    logger = silentLogger,
  } = settings;
  const alone = pLimit(1);
  let reading: Reading = {
    client: forHistory(settings.client),
    scope,
    windowMs,
    subject,
    followMs,
    facts: { readAt: {} },
    ledger: createLedger(windowMs),
    change: (steps) =>
      alone(() => {
        const started = steps();
        return started && finishInTurns(started);
      }),
  };
  const failures = new Map<StepKind, Failure>();
  let goal: Goal | undefined;
  let underWay: Goal | undefined;
  let work = Promise.resolve();
  let isLoaded = false;
  let hasFinishedOnce = false;
  let latestMs = 0;

  // Before the first refresh, the file has more than the memory.
  const save = (): Promise<void> =>
    alone(() => (isLoaded ? file?.save(reading.ledger, latestMs) : undefined));

  async function prepare({ evaluatedAtMs }: Goal): Promise<void> {
    const saved = isLoaded ? undefined : await file?.load(evaluatedAtMs);
    if (saved !== undefined) reading = { ...reading, ledger: saved };
    isLoaded = true;
    if (evaluatedAtMs < latestMs) failures.clear();
    latestMs = evaluatedAtMs;
    const { ledger, change } = reading;
    if (Object.values(ledger.cursors).some(({ untilMs }) => untilMs > evaluatedAtMs))
      await change(() => discardAfter(ledger, evaluatedAtMs));
  }

  /** @returns false if none is left. */
  async function takeStep(current: Goal, done: number): Promise<boolean> {
    const atMs = current.evaluatedAtMs;
    await prepare(current);
    const steps = dueSteps(reading, current).filter(({ kind }) => atMs >= retryAtMs(failures.get(kind)));
    const [step] = steps;
    onProgress?.(done, done + steps.length);
    if (step === undefined) {
      hasFinishedOnce = true;
      if (file?.isDue(reading.ledger, atMs)) await save();
      return false;
    }
    try {
      await step.run();
      failures.delete(step.kind);
      logger.debug({ step: step.kind, stepsLeft: steps.length - 1 }, 'history read');
    } catch (error) {
      if (!(error instanceof PrometheusError)) throw error;
      logger.warn({ kind: error.kind }, describeError(error));
      failures.set(step.kind, { error, atMs, count: (failures.get(step.kind)?.count ?? 0) + 1 });
    }
    return true;
  }

  async function workOff(): Promise<void> {
    try {
      for (let done = 0; goal !== undefined; done++) {
        const current = goal;
        underWay = current;
        // The pods of a refresh must not outlive it.
        if (!(await takeStep(current, done)) && goal === current) goal = undefined;
      }
    } finally {
      underWay = undefined;
    }
  }

  function historyAt(timeMs: number): History {
    const { ledger, facts } = reading;
    const { usage, kills } = ledger.cursors;
    const window = windowAt(ledger, timeMs);
    const complete = lastCompleteHour(timeMs - (settings.slackMs ?? 0));
    const hours = Array.from(
      { length: Math.max(0, complete - window.first + 1) },
      (_, i) => window.first + i,
    );
    const isBehind = (cursor: Cursor, allowedMs: number): boolean =>
      timeMs - cursor.untilMs > allowedMs + (settings.slackMs ?? 0) ||
      hours.some((hour) => !cursor.hours.has(hour));
    const uncovered = hours.filter((hour) => !usage.hours.has(hour) && !ledger.summaryHours.has(hour));
    const covered = hours.length === 0 ? Number(usage.untilMs > 0) : 1 - uncovered.length / hours.length;
    const hasFailed = (['usage', 'kills', 'settings', 'leaks'] as const).some((kind) => failures.has(kind));
    return {
      ...readLedger(ledger, {
        window,
        areKillsKnown: facts.areKillsExported === true && !isBehind(kills, 0),
        isLate:
          hasFailed || isBehind(usage, followMs) || isBehind(kills, 0) || !facts.autoscaled || !facts.leaks,
        leaks: facts.leaks ?? new Map(),
        hasMemoryAutoscaler: (workload) => facts.autoscaled?.has(workloadText(workload)),
      }),
      pastNodesOf: pastNodesLookup(facts.nodes?.values() ?? []),
      coverageRatio: hasFinishedOnce ? covered : covered * shareOfHours,
      problems: [
        ...[...failures].map(([kind, { error }]) => failureProblem(kind, error)),
        ...droppedProblems(facts.droppedAtMs, window.first * hourMs),
        ...(file?.problemsAt(timeMs) ?? []),
      ],
    };
  }

  return {
    advance(refresh) {
      goal = goalOf(refresh, subject);
      if (underWay === undefined) work = workOff();
      else underWay.pods = refresh.pods;
      return work;
    },
    read: (timeMs, task) => alone(() => task(historyAt(timeMs))),
    killsSince: (afterMs) =>
      failures.has('kills') || !hasFinishedOnce ? undefined : describeKills(reading.ledger, afterMs),
    podHours(pod) {
      const window = windowAt(reading.ledger, latestMs);
      return hoursOfPod(reading.ledger, pod, window)?.map((bytes, i) => ({
        endsAtMs: (window.first + i) * hourMs,
        peakBytes: Number.isNaN(bytes) ? undefined : bytes,
      }));
    },
    save,
  };
}

function failureProblem(kind: StepKind, error: PrometheusError): InputProblem {
  const remedy = error.remedy ?? 'see the error of the backend; the query is retried within ten minutes';
  if (kind === 'usage') {
    const message = `${error.message}. ${stepKinds.usage.cost}`;
    return problem('window_query_failed', { subject: 'pod_peak', message, remedy });
  }
  const message = `The query for ${stepKinds[kind].what} failed: ${error.message}. ${stepKinds[kind].cost}`;
  return problem('input_failed', { subject: 'workloads', message, remedy });
}

/** History is read once, so an invalid peak is reported until its hour leaves the window. */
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
