import { expect, test } from 'vitest';
import { hourMs, mi, minuteMs } from '../../../demo/cluster/units.ts';
import { killListOf } from '../../../src/show/answers/incidents/kills.ts';
import { findKills } from '../../../src/sources/incidents/kill-list.ts';
import { type KnownKills, knownKillsOf } from '../../../src/sources/incidents/known-kills.ts';
import { ago, deployed, nowMs, service, world } from '../../rank/ledger/world.ts';

test('the ledger lists the same kills as a search, which is needed only before its window', async () => {
  const restarts = [30, 9, 0.3].map((hours) => ({ atMs: ago(hours), reason: 'OOMKilled' as const }));
  const app = { request: mi(512), limit: mi(512), usage: mi(505), restarts };
  const { url } = await world([deployed('api-a1-x', [99], app), deployed('web-a1-x', [99, 5], app)]);
  const { refresher, backend, wire } = await service(url, nowMs, { 'window.duration': '24h' });
  const knownAt = (sinceMs: number, timeMs = nowMs) =>
    knownKillsOf(refresher.ledger, nowMs - ago(24), { sinceMs, nowMs: timeMs });
  const listed = async (sinceMs: number, known?: KnownKills) =>
    killListOf((await findKills(backend, { sinceMs, nowMs }, { known })).kills, []).kills;

  for (const [hours, count] of [
    [12, 3],
    [40, 5],
  ] as const) {
    const searched = await listed(ago(hours));
    expect(searched).toHaveLength(count);
    expect(await listed(ago(hours), knownAt(ago(hours)))).toEqual(searched);
  }
  wire.asked.length = 0;
  await listed(ago(1), knownAt(ago(1)));
  expect(wire.asked).toEqual([]);
  expect(knownAt(ago(1), nowMs + 10 * minuteMs)).toBeUndefined();
});

test("a list of the week starts at a whole hour, as a workload's count does", async () => {
  const startMs = Math.floor(ago(30) / hourMs) * hourMs;
  const restarts = [-20, 10].map((minutes) => ({
    atMs: startMs + minutes * minuteMs,
    reason: 'OOMKilled' as const,
  }));
  const app = { request: mi(512), limit: mi(512), usage: mi(505), restarts };
  const { url } = await world([deployed('api-a1-x', [99], app)]);
  const { backend } = await service(url, nowMs, { 'window.duration': '24h' });
  const { kills } = await findKills(backend, {
    sinceMs: startMs + 30 * minuteMs,
    nowMs: startMs + 168.5 * hourMs,
  });
  expect(kills).toHaveLength(1);
});
