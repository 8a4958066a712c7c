/**
 * Runs the extras, which are all results that ratios and ranks don't need. Any of them can be slow or fail, and that must neither
 * delay a refresh nor remove the results of another.
 *
 * Each extra has a slot with its connections, its timer and its last result. A refresh calls `begin`, and then `run` for each
 * extra. An extra starts if it isn't running yet and is due: it has no result, its interval is over, or its trigger holds. A
 * costly extra also has a cooldown that grows with the cluster. That ends early if an extra that it needs fails or recovers. The
 * refresh waits about five seconds for all extras together. A slower run continues, and a later refresh uses its result. Heavy
 * extras of a large cluster start only after the refresh (base/foundation/heavy-work.ts), which therefore doesn't wait for them.
 * There, a heavy extra also lets the heavy ones that it needs go first.
 *
 * If a run fails or is late, the extra's state has the error, and its last result is used for `keptMinutes` more, or for two
 * refresh intervals if that is longer. After that it has no result.
 * Its timer decides when a failed run is retried (schedule.ts). A command has no deadline: it waits for each
 * extra, reports a failed query in the same way, and throws any other error.
 */

import { describeError } from '../../../base/foundation/errors.ts';
import { asHeavyWork, isHeavyWorkDeferred } from '../../../base/foundation/heavy-work.ts';
import type { Logger } from '../../../base/foundation/logger.ts';
import type { PrometheusClient } from '../../../base/prometheus/client.ts';
import { isCanceled, PrometheusError } from '../../../base/prometheus/failures.ts';
import type { Question } from '../queries/ask-in-parts.ts';
import { type Extra, type ExtraInfo, type ExtraState, noAnswerYet, type RunTools } from './extras.ts';
import { type Timer, timerFor } from './schedule.ts';

/** Resolves when a refresh has waited this long. */
export type Deadline = (waitMs: number) => Promise<void>;

interface ServiceSettings {
  isCoreOnly(): boolean;
  readonly refreshIntervalMs: number;
  readonly logger: Logger;
  readonly deadline: Deadline;
  createClient(): PrometheusClient;
}

export interface ExtraRunner {
  /** Begins a refresh of the service, for a cluster of about so many pods. */
  begin(nowMs: number, pods: number): void;
  /** Runs the extra if it is due. Resolves to its result, which may be that of an earlier refresh, or undefined. */
  run<Result, Context>(
    extra: Extra<Result, Context>,
    question: Question,
    context: Context,
  ): Promise<Result | undefined>;
  /** Returns what `run` has resolved to in this refresh. */
  resultOf<Result>(extra: Extra<Result, never>): Result | undefined;
  memoryOf<Memory>(extra: Extra<unknown, never, Memory>): Memory;
  /** Removes the result of an extra from this refresh, because using it failed. */
  discard(extra: ExtraInfo, error: unknown): void;
  /** Returns the state of each extra that this refresh has used so far. */
  states(): readonly ExtraState[];
  /**
   * Returns the unfinished runs that will bring a first result, or the first since the needs of their extra changed. The service
   * refreshes early when one of them ends.
   */
  firstRuns(): readonly Promise<void>[];
}

type Failure = Pick<ExtraState, 'error' | 'isReported'>;

interface Run {
  readonly atMs: number;
  /**
   * This text encodes whether the run was provisional, and which of its needs had results, with or without a gap. If that has
   * changed since, the result gets no cooldown.
   */
  readonly basis: string;
  /** A run that returns an incomplete result reports the cause here. */
  gap?: Failure;
}

interface KeptResult extends Run {
  readonly value: unknown;
  /** This is the time of the last refresh at which no newer result was due. */
  currentAtMs: number;
  isUsed?: true;
}

interface Slot {
  readonly client: PrometheusClient | undefined;
  readonly timer: Timer | undefined;
  readonly memory: unknown;
  running?: Promise<void> | undefined;
  result?: KeptResult | undefined;
  failure?: Failure | undefined;
  durationSeconds?: number;
  /** The extra has been due for this many refreshes, and has let its needs go first. */
  skippedTurns?: number;
}

/** One refresh waits this long for all extras together. A result that takes longer is used by the next refresh. */
const extrasWaitMs = 5_000;
/** If one extra has used up that time, those that follow still get this long. */
export const minWaitMs = 300;
const longestCooldownMinutes = 15;
/**
 * Two turns let the extras `cpu` and then `plan` run before the extra `pools`, which needs them. If one of them hangs, it delays
 * `pools` no longer than that.
 */
const mostSkippedTurns = 2;

function cooldownMsOf({ cooldownMsPerPod = 0, keptMinutes }: ExtraInfo, pods: number): number {
  return Math.min(pods * cooldownMsPerPod, 60_000 * Math.min(keptMinutes, longestCooldownMinutes));
}

function hasEverEnded({ durationSeconds }: Slot): boolean {
  return durationSeconds !== undefined;
}

/** An extra whose last run missed the deadline will probably miss it again, so it gets only the shortest wait. */
function longestWaitMs({ durationSeconds = 0 }: Slot): number {
  return 1000 * durationSeconds > extrasWaitMs ? minWaitMs : extrasWaitMs;
}

/** An extra that has not failed still reports an error if it is late or has no result. */
function failureToReport({ failure, result }: Slot, isOverdue: boolean): Failure {
  return failure ?? { error: isOverdue || result === undefined ? noAnswerYet : undefined };
}

/** A command omits `service`. It then waits for each extra, and fails if one of them has a bug. */
export function createExtraRunner(service?: ServiceSettings): ExtraRunner {
  const slots = new Map<ExtraInfo, Slot>();
  const used = new Map<ExtraInfo, { readonly state: ExtraState; readonly result: KeptResult | undefined }>();
  let nowMs = 0;
  let pods = 0;
  let firstRuns: Promise<void>[] = [];
  let waitFor: Wait = (work) => work;

  function failureOf({ name }: ExtraInfo, cause: unknown): Failure {
    if (service === undefined && (!(cause instanceof PrometheusError) || isCanceled(cause))) throw cause;
    const error = describeError(cause);
    service?.logger.debug({ extra: name, error }, 'an extra failed');
    return { error };
  }

  function basisOf<Context>(extra: Extra<unknown, Context>, context: Context): string {
    if (extra.cooldownMsPerPod === undefined) return '';
    const needs = extra.needs?.map((need) => used.get(need)?.result);
    return JSON.stringify([extra.isProvisional?.(context), needs?.map((kept) => [kept?.basis, !kept?.gap])]);
  }

  function isDue<Context>(
    extra: Extra<unknown, Context>,
    slot: Slot,
    timeMs: number,
    context: Context,
  ): boolean {
    const { result, timer } = slot;
    if (result === undefined || result.basis !== basisOf(extra, context))
      return timer?.isDue(timeMs, true) ?? true;
    if (Math.abs(nowMs - result.atMs) < cooldownMsOf(extra, pods)) return false;
    return timer?.isDue(timeMs, extra.isTriggered?.(context, result.value)) ?? true;
  }

  /**
   * A heavy extra lets the heavy ones that it needs finish first. They are due at the same time, and together could fill the
   * heap.
   */
  function skipsTurn({ needs = [] }: ExtraInfo, slot: Slot): boolean {
    const isNeedRunning = needs.some((need) => need.isHeavy && slots.get(need)?.running !== undefined);
    const { skippedTurns = 0 } = slot;
    slot.skippedTurns = isNeedRunning && skippedTurns < mostSkippedTurns ? skippedTurns + 1 : 0;
    return slot.skippedTurns > 0;
  }

  /** Starts a run. Its callbacks must not hold the context, or a slow run would keep an old snapshot in memory. */
  function start<Context>(
    extra: Extra<unknown, Context>,
    slot: Slot,
    question: Question,
    context: Context,
  ): Promise<void> {
    const { scope, timeMs } = question;
    const { client = question.client, memory, result } = slot;
    const run: Run = { atMs: nowMs, basis: basisOf(extra, context) };
    let startedMs = performance.now();
    const onStart = (): void => {
      startedMs = performance.now();
    };
    const reportGap = ({ message }: Error): void => {
      run.gap = { error: message, isReported: true };
    };
    return launch(
      extra,
      { client, scope, timeMs },
      { context, onStart },
      { last: result?.value, memory, reportGap },
    )
      .then(
        (value) => {
          slot.result = { ...run, value, currentAtMs: run.atMs };
          slot.failure = run.gap;
          slot.timer?.succeeded(timeMs);
        },
        (error: unknown) => {
          slot.failure = failureOf(extra, error);
          slot.timer?.failed(timeMs);
        },
      )
      .finally(() => {
        slot.running = undefined;
        slot.durationSeconds = (performance.now() - startedMs) / 1000;
      });
  }

  function isExpired({ keptMinutes }: ExtraInfo, { currentAtMs }: KeptResult): boolean {
    const keptMs = Math.max(keptMinutes * 60_000, 2 * (service?.refreshIntervalMs ?? 0));
    return nowMs < currentAtMs || nowMs - currentAtMs > keptMs;
  }

  function slotOf<Context>(extra: Extra<unknown, Context>, question: Question, context: Context): Slot {
    return slots.getOrInsertComputed(extra, (): Slot => {
      const client = service?.createClient();
      return {
        client,
        timer: extra.interval && timerFor(extra.interval),
        memory: extra.createMemory?.(client ?? question.client, context),
      };
    });
  }

  /** Some extras report each finding only once, so a new run must not replace a result that no refresh has used. */
  function hasUnusedResult(extra: ExtraInfo, { result }: Slot): boolean {
    return extra.answersOnce === true && result !== undefined && !result.isUsed && !isExpired(extra, result);
  }

  /** A result doesn't age toward its expiry while no newer one is due, unless the last run failed. */
  function keepResultCurrent({ result, failure }: Slot): void {
    if (result !== undefined && failure === undefined) result.currentAtMs = nowMs;
  }

  /** Notes an unfinished run if it will bring the extra's first result, or the first since its needs changed. */
  function noteFirstRun<Context>(extra: Extra<unknown, Context>, slot: Slot, context: Context): void {
    const { running, result, failure } = slot;
    const isSuperseded = result && !failure && result.basis !== basisOf(extra, context);
    if (running !== undefined && (!hasEverEnded(slot) || isSuperseded)) firstRuns.push(running);
  }

  function dropExpiredResult(extra: ExtraInfo, slot: Slot): void {
    if (slot.result && isExpired(extra, slot.result)) slot.result = undefined;
  }

  /** Starts the extra if it is due, and waits briefly for it. This refresh then uses the newest result that has not expired. */
  async function update<Context>(
    extra: Extra<unknown, Context>,
    question: Question,
    context: Context,
  ): Promise<void> {
    const slot = slotOf(extra, question, context);
    // A run that an earlier refresh started gets no second wait.
    const isOverdue = slot.running !== undefined;
    const isDeferred = extra.isHeavy && isHeavyWorkDeferred();
    const mayStart = !isOverdue && !hasUnusedResult(extra, slot);
    if (mayStart && isDue(extra, slot, question.timeMs, context) && !(isDeferred && skipsTurn(extra, slot))) {
      slot.running = start(extra, slot, question, context);
      if (!isDeferred) await waitFor(slot.running, longestWaitMs(slot));
    } else if (mayStart) keepResultCurrent(slot);
    noteFirstRun(extra, slot, context);
    dropExpiredResult(extra, slot);
    // A heavy extra whose first run can't start yet has not failed, so it gets no state.
    if (isDeferred && !isOverdue && !hasEverEnded(slot)) return;
    use(extra, slot.result, failureToReport(slot, isOverdue));
  }

  function use(extra: ExtraInfo, result: KeptResult | undefined, failure: Failure): void {
    const { name, what, cost, subject } = extra;
    const ageSeconds = result && Math.max(0, nowMs - result.atMs) / 1000;
    const durationSeconds = slots.get(extra)?.durationSeconds;
    if (result !== undefined) result.isUsed = true;
    used.set(extra, {
      result,
      state: { name, what, cost, subject, ...failure, durationSeconds, ageSeconds },
    });
  }

  const runner: ExtraRunner = {
    begin(atMs, size) {
      nowMs = atMs;
      pods = size;
      firstRuns = [];
      used.clear();
      if (service !== undefined) waitFor = sharedWait(service.deadline);
    },
    async run(extra, question, context) {
      if (service?.isCoreOnly() && !extra.isAlwaysOn) return undefined;
      try {
        if (extra.isReady?.(context) ?? true) await update(extra, question, context);
      } catch (error) {
        runner.discard(extra, error);
      }
      return runner.resultOf(extra);
    },
    resultOf: <Result>(extra: ExtraInfo) => used.get(extra)?.result?.value as Result | undefined,
    memoryOf: <Memory>(extra: ExtraInfo) => slots.get(extra)?.memory as Memory,
    discard: (extra, error) => use(extra, undefined, failureOf(extra, error)),
    states: () => [...used.values()].map(({ state }) => state),
    firstRuns: () => firstRuns,
  };
  return runner;
}

interface Launch<Context> {
  readonly context: Context;
  onStart(): void;
}

function launch<Context>(
  extra: Extra<unknown, Context>,
  question: Question,
  { context, onStart }: Launch<Context>,
  tools: RunTools<unknown, unknown>,
): Promise<unknown> {
  function run(): Promise<unknown> {
    onStart();
    return extra.run(question, context, tools);
  }
  return extra.isHeavy ? asHeavyWork(run) : Promise.resolve().then(run);
}

type Wait = (work: Promise<void>, mostMs: number) => Promise<void>;

/** Returns a function whose waits share one budget of `extrasWaitMs`. Time in which several overlap counts once. */
function sharedWait(deadline: Deadline): Wait {
  let waiting = 0;
  let spentMs = 0;
  let countedUntilMs = 0;
  function count(change: number): void {
    const nowMs = performance.now();
    if (waiting > 0) spentMs += nowMs - countedUntilMs;
    waiting += change;
    countedUntilMs = nowMs;
  }
  return async (work, mostMs) => {
    count(1);
    await Promise.race([work, deadline(Math.max(minWaitMs, Math.min(mostMs, extrasWaitMs - spentMs)))]);
    count(-1);
  };
}
