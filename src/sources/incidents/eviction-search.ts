import { recentMs } from '../../explain/dangers/danger.ts';
import type { EvictionHistory } from '../../explain/incidents/evictions.ts';
import type { Backend } from '../../rank/inputs/queries/ask-in-parts.ts';
import { createTimer, runTimed } from '../../rank/inputs/refresh/schedule.ts';
import { createEvictionSigns, type EvictionSigns } from './eviction-signs.ts';
import { findEndHistory } from './series-ends.ts';

/**
 * How long to keep searching after a sign of an eviction. The pod, its signal and its replacement can show up in later scrapes.
 */
const settleMs = 5 * 60_000;

/** Resolves to at least the evictions of the last `recentMs`. @throws PrometheusError */
export type EvictionSearch = (nowMs: number) => Promise<EvictionHistory>;

/**
 * Searches at a sign of a new eviction, and at an interval, because a sign may come and go between two refreshes. Calls with the
 * same time share one search.
 */
export function createEvictionSearch(
  backend: Backend,
  readSigns: EvictionSigns = createEvictionSigns(backend),
): EvictionSearch {
  let last: { readonly history: EvictionHistory; readonly atMs: number } | undefined;
  let known: ReadonlySet<string> | undefined;
  let changedAtMs = 0;
  const timer = createTimer('evictions');
  async function search(nowMs: number): Promise<EvictionHistory> {
    const signs = (await readSigns(nowMs)).map(({ labels, value }) => JSON.stringify([labels, value]));
    if (signs.some((sign) => known?.has(sign) === false)) changedAtMs = nowMs;
    known = new Set(signs);
    const isSettled = nowMs - changedAtMs >= settleMs;
    if (timer.isDue(nowMs, !isSettled || (last?.atMs ?? 0) < changedAtMs) || last === undefined) {
      const period = { sinceMs: nowMs - recentMs, nowMs };
      last = { history: await runTimed(timer, nowMs, () => findEndHistory(backend, period)), atMs: nowMs };
    }
    return last.history;
  }
  let current: { readonly atMs: number; readonly history: Promise<EvictionHistory> } | undefined;
  return (nowMs) => {
    if (current?.atMs !== nowMs) current = { atMs: nowMs, history: search(nowMs) };
    return current.history;
  };
}
