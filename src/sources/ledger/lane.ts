/**
 * A lane runs a set of the ledger's tasks, one step at a time. The task that has waited longest is next, so that a slow task
 * starves no other. A command in a small cluster runs the steps of one `group` together, because its user is waiting.
 */

import { describeError } from '../../base/foundation/errors.ts';
import { asHeavyWork } from '../../base/foundation/heavy-work.ts';
import type { Logger } from '../../base/foundation/logger.ts';
import { PrometheusError } from '../../base/prometheus/failures.ts';
import {
  createTimer,
  runTimed,
  schedule,
  type TaskName,
  type Timer,
} from '../../rank/inputs/refresh/schedule.ts';
import type { LedgerReading, ReadTarget } from './reading.ts';
import { maxPodsSideBySide } from './selection.ts';

export interface LedgerTask {
  /** What its queries are about, for the message if they fail. */
  readonly what: string;
  /** The effect of a failure. Omitted = no request or limit is lowered. */
  readonly cost?: string;
  /** True if the task draws conclusions from all hours, and so waits while hours are still being read. */
  readonly followsHours?: true;
  /** The tasks of one group don't need each other's results. Undefined if it runs alone. */
  group?(reading: LedgerReading): 'kills' | 'hours' | undefined;
  /** True if it doesn't wait until the core has its peaks, because alerts depend on it. */
  isUrgent?(reading: LedgerReading, target: ReadTarget): boolean;
  /**
   * True if its due steps only read the latest data. In a large cluster such work never ends, so it doesn't keep the lane from
   * counting as caught up. By default, a task is routine if it is due at every refresh.
   */
  isRoutine?(reading: LedgerReading, target: ReadTarget): boolean;
  /** The steps that are due, in order. Always call `timer.isDue`, so that the timer notices if the clock was set back. */
  steps(reading: LedgerReading, target: ReadTarget, timer: Timer): Step[];
  /** Returns the step that can't wait for the end of another task's long step. It is asked once for each new refresh. */
  stepBetweenParts?(reading: LedgerReading, target: ReadTarget, timer: Timer): Step | undefined;
}

/** Runs one part of a long step as heavy work. While the part waits, the lane runs each task's `stepBetweenParts`. */
export type RunPart = (part: () => Promise<void>) => Promise<void>;

/** @throws PrometheusError */
export type Step = (runPart: RunPart) => Promise<void>;

interface DueStep {
  readonly name: TaskName;
  readonly task: LedgerTask;
  readonly step: Step;
}

interface StepFacts {
  readonly atMs: number;
  readonly isLongLived: boolean;
  readonly stepsLeft?: number;
}

export interface LaneSettings {
  readonly tasks: Readonly<Partial<Record<TaskName, LedgerTask>>>;
  readonly logger: Logger;
  /** Called before each step. */
  prepare(target: ReadTarget): Promise<LedgerReading>;
  /** While it is true, only urgent steps run. */
  isHeldBack?(): boolean;
  readonly onProgress?: ((done: number, total: number) => void) | undefined;
}

export interface TaskFailure {
  readonly name: TaskName;
  readonly task: LedgerTask;
  readonly error: Error;
}

export interface LaneState {
  readonly failures: Map<TaskName, TaskFailure>;
  /** The duration of each task's last step. */
  readonly seconds: Map<TaskName, number>;
  /** The step under way, and the time of its refresh. */
  step?: { readonly name: TaskName; readonly atMs: number } | undefined;
  /** The time of the last refresh at which only routine steps were left. */
  caughtUpAtMs?: number;
}

export interface Lane {
  readonly state: LaneState;
  timerOf(name: TaskName): Timer;
  /** Resolves when no step is left. A later call changes the target of the work that is under way. */
  workToward(target: ReadTarget): Promise<void>;
}

/** The first step of each other task in the same group. */
function otherStepsOf(
  next: DueStep,
  due: readonly DueStep[],
  reading: LedgerReading,
  { pods }: ReadTarget,
): readonly DueStep[] {
  const group = next.task.group?.(reading);
  if (group === undefined || reading.isLongLived || pods.length > maxPodsSideBySide) return [];
  // Hours don't overtake kills, because ended pods are kept until both are read.
  if (group === 'hours' && due.some(({ task }) => task.group?.(reading) === 'kills')) return [];
  return due.filter(
    ({ name, task }, i) => name !== next.name && name !== due[i - 1]?.name && task.group?.(reading) === group,
  );
}

export function createLane({ tasks, logger, prepare, isHeldBack, onProgress }: LaneSettings): Lane {
  const state: LaneState = { failures: new Map(), seconds: new Map() };
  const timers = new Map<TaskName, Timer>();
  const timerOf = (name: TaskName): Timer => timers.getOrInsertComputed(name, () => createTimer(name));
  const listed = Object.entries(tasks) as [TaskName, LedgerTask][];
  const queue = new Map(listed);
  /** Dropped when no step is left, so that the pods of its refresh can be garbage-collected. */
  let wanted: { readonly target: ReadTarget } | undefined;
  let underWay: ReadTarget | undefined;
  let work = Promise.resolve();
  /** While a part waits for its start, this holds the steps that run before it. */
  let interlude: Promise<void> | undefined;
  /** The time of the latest refresh that the running step or an interlude has seen. */
  let servedAtMs = 0;

  /** Runs the next step that is due, with those of its group. Returns their number. */
  async function takeSteps(target: ReadTarget, done: number): Promise<number> {
    const atMs = target.evaluatedAtMs;
    const reading = await prepare(target);
    const due = [...queue].flatMap(([name, task]) =>
      task.steps(reading, target, timerOf(name)).map((step) => ({ name, task, step })),
    );
    // If a failed task may retry but has no step, another task has done its work. Clear the failure, because no retry ever will.
    for (const name of state.failures.keys())
      if (timerOf(name).isDue(atMs) && !due.some((step) => step.name === name)) state.failures.delete(name);
    onProgress?.(done, done + due.length);
    const isRoutine = ({ name, task }: DueStep): boolean =>
      state.seconds.has(name) && (task.isRoutine?.(reading, target) ?? schedule[name].intervalMs === 0);
    // Test this only until it holds for the refresh, because `isRoutine` may scan the whole ledger.
    if (state.caughtUpAtMs !== atMs && due.every(isRoutine)) state.caughtUpAtMs = atMs;
    const isReadingHours = due.some(({ name }) => name === 'usage');
    const next = due.find(({ task }) =>
      isHeldBack?.() ? task.isUrgent?.(reading, target) : !(isReadingHours && task.followsHours),
    );
    if (next === undefined) return 0;
    const steps = [next, ...otherStepsOf(next, due, reading, target)];
    for (const { name, task } of steps) {
      queue.delete(name);
      queue.set(name, task);
    }
    state.step = { name: next.name, atMs };
    servedAtMs = atMs;
    try {
      const facts = { atMs, isLongLived: reading.isLongLived, stepsLeft: due.length - steps.length };
      await Promise.all(steps.map((one) => runStep(one, facts)));
    } finally {
      state.step = undefined;
    }
    return steps.length;
  }

  async function runStep(
    { name, task, step }: DueStep,
    { atMs, isLongLived, stepsLeft }: StepFacts,
  ): Promise<void> {
    const startedMs = performance.now();
    try {
      await runTimed(timerOf(name), atMs, () => step(runPart));
      state.failures.delete(name);
      logger.debug({ step: name, stepsLeft }, 'history read');
    } catch (error) {
      // The service records any error and keeps running. A command rethrows all but failed queries, so that a bug is reported.
      if (!(error instanceof (isLongLived ? Error : PrometheusError))) throw error;
      logger.debug(
        { kind: error instanceof PrometheusError ? error.kind : error.name },
        describeError(error),
      );
      state.failures.set(name, { name, task, error });
    } finally {
      state.seconds.set(name, (performance.now() - startedMs) / 1000);
    }
  }

  function runPart(part: () => Promise<void>): Promise<void> {
    interlude = Promise.resolve();
    extendInterlude();
    return asHeavyWork(async () => {
      const earlierSteps = interlude;
      interlude = undefined;
      await earlierSteps;
      await part();
    });
  }

  function extendInterlude(): void {
    interlude = interlude?.then(serveLatestRefresh);
    // A failure is thrown when the part starts, and must not count as unhandled until then.
    interlude?.catch(() => undefined);
  }

  async function serveLatestRefresh(): Promise<void> {
    const target = wanted?.target;
    if (target === undefined || target.evaluatedAtMs <= servedAtMs) return;
    servedAtMs = target.evaluatedAtMs;
    const reading = await prepare(target);
    for (const [name, task] of listed) {
      const step = task.stepBetweenParts?.(reading, target, timerOf(name));
      if (step !== undefined)
        await runStep({ name, task, step }, { atMs: servedAtMs, isLongLived: reading.isLongLived });
    }
  }

  async function workOff(): Promise<void> {
    try {
      for (let done = 0; wanted !== undefined;) {
        const current = wanted;
        underWay = current.target;
        const taken = await takeSteps(underWay, done);
        done += taken;
        if (taken === 0 && wanted === current) wanted = undefined;
      }
    } finally {
      underWay = undefined;
    }
  }

  return {
    state,
    timerOf,
    workToward(target) {
      wanted = { target };
      if (underWay === undefined) work = workOff();
      else underWay.pods = target.pods;
      extendInterlude();
      return work;
    },
  };
}
