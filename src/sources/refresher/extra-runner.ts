/** Gives each extra of the service a deadline, a catch, connections of its own, and a place for its last result. */
import { describeError } from '../../foundation/errors.ts';
import type { Logger } from '../../foundation/logger.ts';
import { valueAt } from '../../foundation/maps.ts';
import type { Backend } from '../../inputs/queries/ask-in-parts.ts';
import {
  type ExtraName,
  type ExtraState,
  type Extras,
  type ExtraTask,
  extraOf,
} from '../../inputs/refresh/extras.ts';
import type { PrometheusClient } from '../../prometheus/client.ts';

/** Resolves when a refresh has waited this long. */
export type Deadline = (waitMs: number) => Promise<void>;

export interface RunnerSettings {
  readonly isDisabled: boolean;
  readonly refreshIntervalMs: number;
  readonly logger: Logger;
  readonly deadline: Deadline;
  createClient(): PrometheusClient;
}

export interface ExtraRunner {
  /** The extras of the refresh that starts at this time. */
  at(nowMs: number): Extras;
  /** For each extra whose first run was too late for the last refresh: resolves when that run ends. */
  firstRuns(): readonly Promise<void>[];
}

interface Slot {
  readonly client: PrometheusClient;
  running?: Promise<void> | undefined;
  result?: { readonly value: unknown; readonly atMs: number; isUsed?: true } | undefined;
  failure?: Pick<ExtraState, 'error' | 'isReported'> | undefined;
  durationSeconds?: number;
}

interface Run extends Pick<Slot, 'failure'> {
  readonly name: ExtraName;
  readonly atMs: number;
  readonly startedMs: number;
}

/** How long one refresh waits for all extras together. What takes longer counts for the next refresh. */
const extrasWaitMs = 5_000;
/** If one extra has used up that time, those that follow still get this long. */
export const leastWaitMs = 300;

export function createExtraRunner(settings: RunnerSettings): ExtraRunner {
  const { isDisabled, refreshIntervalMs, logger, deadline, createClient } = settings;
  const slots = new Map<ExtraName, Slot>();
  let firstRuns: Promise<void>[] = [];

  /** No promise holds the task. A slow one would keep the snapshot that it began with in memory. */
  function start(
    name: ExtraName,
    slot: Slot,
    atMs: number,
    task: ExtraTask<PrometheusClient, unknown>,
  ): Promise<void> {
    const run: Run = { name, atMs, startedMs: performance.now() };
    const reportGap = ({ message }: Error): void => {
      run.failure = { error: message, isReported: true };
    };
    try {
      return settle(slot, run, task(slot.client, reportGap));
    } catch (error) {
      return settle(slot, run, Promise.reject(error));
    }
  }

  async function settle(slot: Slot, run: Run, work: Promise<unknown>): Promise<void> {
    try {
      slot.result = { value: await work, atMs: run.atMs };
      slot.failure = run.failure;
    } catch (error) {
      slot.failure = { error: describeError(error) };
      logger.warn({ extra: run.name, ...slot.failure }, 'an extra failed');
    }
    slot.durationSeconds = (performance.now() - run.startedMs) / 1000;
    slot.running = undefined;
  }

  function at(nowMs: number): Extras {
    const states = new Map<ExtraName, ExtraState>();
    const waitFor = sharedWait(deadline);
    firstRuns = [];
    async function run<Asked extends Backend, Result>(
      name: ExtraName,
      question: Asked,
      task: ExtraTask<Asked, Result>,
    ): Promise<Result | undefined> {
      const { keptMinutes, isAlwaysOn, answersOnce } = extraOf(name);
      if (isDisabled && !isAlwaysOn) return undefined;
      const slot = valueAt(slots, name, (): Slot => ({ client: createClient() }));
      const isOverdue = slot.running !== undefined;
      const isExpired = (atMs: number): boolean =>
        nowMs < atMs || nowMs - atMs > Math.max(keptMinutes * 60_000, 2 * refreshIntervalMs);
      const hasNews = answersOnce && slot.result && !slot.result.isUsed && !isExpired(slot.result.atMs);
      if (!isOverdue && !hasNews) {
        const isSlow = 1000 * (slot.durationSeconds ?? 0) > extrasWaitMs;
        slot.running = start(name, slot, nowMs, (client, reportGap) =>
          task({ ...question, client }, reportGap),
        );
        await waitFor(slot.running, isSlow ? leastWaitMs : extrasWaitMs);
      }
      if (slot.running !== undefined && slot.durationSeconds === undefined) firstRuns.push(slot.running);
      const ageMs = nowMs - (slot.result?.atMs ?? nowMs);
      if (slot.result && isExpired(slot.result.atMs)) slot.result = undefined;
      const { result, failure, durationSeconds } = slot;
      if (result !== undefined) result.isUsed = true;
      const error = isOverdue || result === undefined ? 'no answer yet' : undefined;
      states.set(name, { name, error, ...failure, durationSeconds, ageSeconds: result && ageMs / 1000 });
      return result?.value as Result | undefined;
    }
    return { run, states: () => [...states.values()] };
  }

  return { at, firstRuns: () => firstRuns };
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
