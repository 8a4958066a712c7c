/** Decides when each extra runs, and gives it a deadline, a catch, connections of its own, and a place for its last result. */

import { describeError } from '../../foundation/errors.ts';
import { asHeavyWork, isHeavyWorkPaused } from '../../foundation/heavy-work.ts';
import type { Logger } from '../../foundation/logger.ts';
import { valueAt } from '../../foundation/maps.ts';
import type { PrometheusClient } from '../../prometheus/client.ts';
import { isCanceled, PrometheusError } from '../../prometheus/failures.ts';
import type { Question } from '../queries/ask-in-parts.ts';
import { type Extra, type ExtraInfo, type ExtraState, noAnswerYet, type Own } from './extras.ts';
import { type Timer, timerFor } from './schedule.ts';

/** Resolves when a refresh has waited this long. */
export type Deadline = (waitMs: number) => Promise<void>;

export interface ServiceSettings {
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
  /** What `run` has resolved to in this refresh. */
  resultOf<Result>(extra: Extra<Result, never>): Result | undefined;
  memoryOf<Memory>(extra: Extra<unknown, never, Memory>): Memory;
  /** Removes the result of an extra from this refresh, because using it failed. */
  discard(extra: ExtraInfo, error: unknown): void;
  /** Of the extras of this refresh so far. */
  states(): readonly ExtraState[];
  /** For each extra whose first run, or first with all its needs, was too late for this refresh: resolves when that run ends. */
  firstRuns(): readonly Promise<void>[];
}

type Failure = Pick<ExtraState, 'error' | 'isReported'>;

interface Run {
  readonly atMs: number;
  /** Says which of its needs were there. */
  readonly basis: string;
  gap?: Failure;
}

interface Kept extends Run {
  readonly value: unknown;
  /** The last refresh at which no newer result was due. */
  currentAtMs: number;
  isUsed?: true;
}

interface Slot {
  readonly client: PrometheusClient | undefined;
  readonly timer: Timer | undefined;
  readonly memory: unknown;
  running?: Promise<void> | undefined;
  result?: Kept | undefined;
  failure?: Failure | undefined;
  durationSeconds?: number;
}

/** How long one refresh waits for all extras together. What takes longer counts for the next refresh. */
const extrasWaitMs = 5_000;
/** If one extra has used up that time, those that follow still get this long. */
export const leastWaitMs = 300;
const longestRestMinutes = 15;

function restMsOf({ restMsPerPod = 0, keptMinutes }: ExtraInfo, pods: number): number {
  return Math.min(pods * restMsPerPod, 60_000 * Math.min(keptMinutes, longestRestMinutes));
}

/** @param service omitted for a command, which waits for each extra, and reports a bug in one by failing. */
export function createExtraRunner(service?: ServiceSettings): ExtraRunner {
  const slots = new Map<ExtraInfo, Slot>();
  const used = new Map<ExtraInfo, { readonly state: ExtraState; readonly result: Kept | undefined }>();
  let [nowMs, pods] = [0, 0];
  let firstRuns: Promise<void>[] = [];
  let waitFor: Wait = (work) => work;

  function failureOf({ name }: ExtraInfo, cause: unknown): Failure {
    if (service === undefined && (!(cause instanceof PrometheusError) || isCanceled(cause))) throw cause;
    const error = describeError(cause);
    service?.logger.debug({ extra: name, error }, 'an extra failed');
    return { error };
  }

  function basisOf<Context>(extra: Extra<unknown, Context>, context: Context): string {
    if (extra.restMsPerPod === undefined) return '';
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
    if (Math.abs(nowMs - result.atMs) < restMsOf(extra, pods)) return false;
    return timer?.isDue(timeMs, extra.isTriggered?.(context, result.value)) ?? true;
  }

  /** No promise holds the context. A slow run would keep the snapshot that it began with in memory. */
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
          [slot.result, slot.failure] = [{ ...run, value, currentAtMs: run.atMs }, run.gap];
          slot.timer?.succeeded(timeMs);
        },
        (error: unknown) => {
          slot.failure = failureOf(extra, error);
          slot.timer?.failed(timeMs);
        },
      )
      .finally(() => {
        [slot.running, slot.durationSeconds] = [undefined, (performance.now() - startedMs) / 1000];
      });
  }

  function isExpired({ keptMinutes }: ExtraInfo, { currentAtMs }: Kept): boolean {
    const keptMs = Math.max(keptMinutes * 60_000, 2 * (service?.refreshIntervalMs ?? 0));
    return nowMs < currentAtMs || nowMs - currentAtMs > keptMs;
  }

  async function update<Context>(
    extra: Extra<unknown, Context>,
    question: Question,
    context: Context,
  ): Promise<void> {
    const slot = valueAt(slots, extra, (): Slot => {
      const client = service?.createClient();
      return {
        client,
        timer: extra.interval && timerFor(extra.interval),
        memory: extra.createMemory?.(client ?? question.client, context),
      };
    });
    const isOverdue = slot.running !== undefined;
    const isPutOff = extra.isHeavy && isHeavyWorkPaused();
    const hasNews = extra.answersOnce && slot.result && !slot.result.isUsed && !isExpired(extra, slot.result);
    if (!isOverdue && !hasNews) {
      if (isDue(extra, slot, question.timeMs, context)) {
        const isSlow = 1000 * (slot.durationSeconds ?? 0) > extrasWaitMs;
        slot.running = start(extra, slot, question, context);
        if (!isPutOff) await waitFor(slot.running, isSlow ? leastWaitMs : extrasWaitMs);
      } else if (slot.result && slot.failure === undefined) slot.result.currentAtMs = nowMs;
    }
    const isSuperseded = slot.result && !slot.failure && slot.result.basis !== basisOf(extra, context);
    if (slot.running !== undefined && (slot.durationSeconds === undefined || isSuperseded))
      firstRuns.push(slot.running);
    if (slot.result && isExpired(extra, slot.result)) slot.result = undefined;
    // Waiting for the end of its first refresh is no failure.
    if (isPutOff && !isOverdue && slot.durationSeconds === undefined) return;
    const error = isOverdue || slot.result === undefined ? noAnswerYet : undefined;
    use(extra, slot.result, slot.failure ?? { error });
  }

  function use(extra: ExtraInfo, result: Kept | undefined, failure: Failure): void {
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
      [nowMs, pods, firstRuns] = [atMs, size, []];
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
  own: Own<unknown, unknown>,
): Promise<unknown> {
  function run(): Promise<unknown> {
    onStart();
    return extra.run(question, context, own);
  }
  return extra.isHeavy ? asHeavyWork(run) : Promise.resolve().then(run);
}

type Wait = (work: Promise<void>, mostMs: number) => Promise<void>;

/** Waits that draw on one `extrasWaitMs`. Time in which several are under way counts once. */
function sharedWait(deadline: Deadline): Wait {
  let [waiting, spentMs, countedUntilMs] = [0, 0, 0];
  function count(change: number): void {
    const nowMs = performance.now();
    if (waiting > 0) spentMs += nowMs - countedUntilMs;
    [waiting, countedUntilMs] = [waiting + change, nowMs];
  }
  return async (work, mostMs) => {
    count(1);
    await Promise.race([work, deadline(Math.max(leastWaitMs, Math.min(mostMs, extrasWaitMs - spentMs)))]);
    count(-1);
  };
}
