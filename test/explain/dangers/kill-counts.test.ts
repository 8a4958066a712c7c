import { expect, it } from 'vitest';
import { countKills, type KillCounts, noKillCounts } from '../../../src/explain/dangers/kill-counts.ts';
import type { PodEnd } from '../../../src/explain/incidents/pod-end.ts';

const minuteMs = 60_000;

/** Its cause shows a minute after it. */
const killAt = (minute: number, nowMinute: number): PodEnd => ({
  ...{ cluster: undefined, namespace: 'shop', name: 'api-0', uid: undefined, node: 'n1', container: 'app' },
  ...{ cause: 'oom_killed', evidence: 'status', afterMs: 0, beforeMs: minute * minuteMs },
  workload: { kind: 'StatefulSet', name: 'api' },
  kill: nowMinute > minute ? { limitBytes: 100, wasLimitHit: true } : {},
});

/** What one instance exports at each minute, from its start to its end. */
function run(kills: readonly number[], from: number, until: number): KillCounts['counts'][] {
  let state = noKillCounts;
  return Array.from({ length: until - from + 1 }, (_, i) => {
    const now = from + i;
    const recent = kills.filter((at) => at <= now && at > now - 60).map((at) => killAt(at, now));
    state = countKills(state, recent.toReversed(), now * minuteMs);
    return state.counts;
  });
}

/** As `increase()` sees it: without the first sample. */
function increase(exported: KillCounts['counts'][]): number {
  const values = exported.flatMap((counts) => counts.map(({ byCause }) => byCause.limit));
  return (values.at(-1) ?? 0) - (values[0] ?? 0);
}

it('counts each kill once, with the cause that shows later', () => {
  const exported = run([100, 110, 110, 150], 90, 300);
  expect(increase(exported)).toBe(4);
  expect(exported.at(-1)).toMatchObject([{ container: 'app', byCause: { limit: 4, node: 0, unknown: 0 } }]);
});

it.each([98, 100, 101, 102, 103, 104, 120])(
  'counts a kill once if the service restarts at minute %i',
  (at) => {
    expect(increase(run([100], 90, at)) + increase(run([100], at, 200))).toBe(1);
  },
);

it('counts the last hour without regard to the start', () => {
  const atMinute = (from: number, until: number) =>
    run([100, 110, 150], from, until).at(-1)?.[0]?.lastHour.limit;
  expect([atMinute(90, 155), atMinute(155, 155), atMinute(90, 165), atMinute(90, 215)]).toEqual([3, 3, 2, 0]);
});

it('drops a series after a day without kills', () => {
  expect(run([100], 90, 1700).at(-1)).toEqual([]);
});
