import { valueAt } from '../../foundation/maps.ts';
import { extend } from '../../foundation/objects.ts';
import { hourMs } from '../../inputs/queries/hours.ts';
import { createTimer, schedule } from '../../inputs/refresh/schedule.ts';
import { summarizeDays } from '../../ranking/node-days.ts';
import type { RankedNode } from '../../ranking/snapshot.ts';
import { keyOfNode, type NodesQuestion, raiseUsage, readNodeUsage, type UsageByNode } from './node-usage.ts';

/** Keeps the daily peaks of all nodes, so that each day is read once. Don't call `update` concurrently. */
export interface NodeDaysCache {
  /** Reads what is new. After a failure, it throws the same error until it retries. @throws PrometheusError */
  update(question: NodesQuestion): Promise<void>;
  /** Days that have not been read count as days without data. */
  withDays(ranked: RankedNode, timeMs: number): RankedNode;
}

interface Day {
  readonly peaks: UsageByNode;
  readUntilMs: number;
}

const dayMs = 24 * hourMs;
/** Reads of a day overlap, because samples may arrive late. */
const overlapMs = schedule.nodeDays.intervalMs;

/** @param budgetMs after this long, the remaining days are left to the next update. */
export function createNodeDaysCache(windowMs: number, budgetMs = Number.POSITIVE_INFINITY): NodeDaysCache {
  /** The days, by their start time. */
  const days = new Map<number, Day>();
  const timer = createTimer('nodeDays');
  let failure: { readonly error: unknown } | undefined;
  const startsAt = (timeMs: number): readonly number[] =>
    Array.from(
      { length: Math.ceil(windowMs / dayMs) },
      (_, i) => (Math.ceil(timeMs / dayMs) - 1 - i) * dayMs,
    );

  async function readDay(startMs: number, question: NodesQuestion): Promise<void> {
    const day = valueAt(days, startMs, () => ({ peaks: new Map(), readUntilMs: startMs - overlapMs }));
    const endMs = startMs + dayMs;
    const timeMs = Math.min(question.timeMs, endMs);
    if (day.readUntilMs >= timeMs) return;
    const seconds = Math.ceil((timeMs - Math.max(startMs, day.readUntilMs - overlapMs)) / 1000);
    const peaks = await readNodeUsage('node_days', { ...question, timeMs }, seconds * 1000);
    for (const [key, usage] of peaks) raiseUsage(day.peaks, key, usage);
    day.readUntilMs = timeMs;
  }

  return {
    async update(question) {
      const { timeMs } = question;
      const starts = startsAt(timeMs);
      const isUnread = (startMs: number): boolean => !days.has(startMs);
      if (!timer.isDue(timeMs, starts.some(isUnread))) {
        if (failure !== undefined) throw failure.error;
        return;
      }
      for (const startMs of days.keys()) if (!starts.includes(startMs)) days.delete(startMs);
      try {
        // Read today outside the time budget, so that a slow backend still gets to the past days.
        await readDay(starts[0] as number, question);
        const deadlineMs = performance.now() + budgetMs;
        for (const startMs of starts) if (performance.now() < deadlineMs) await readDay(startMs, question);
        failure = undefined;
        timer.succeeded(timeMs);
      } catch (error) {
        failure = { error };
        timer.failed(timeMs);
        throw error;
      }
    },
    withDays(ranked, timeMs) {
      const key = keyOfNode(ranked);
      const peaks = startsAt(timeMs).map((startMs) => days.get(startMs)?.peaks.get(key) ?? {});
      const summary = summarizeDays(ranked, peaks);
      return summary === undefined ? ranked : extend(ranked, { days: summary });
    },
  };
}
