/** The reader during the refreshes of a large cluster, which defer its reads of usage. The test gives the clock. */
import { expect, test } from 'vitest';
import { mi } from '../../../demo/cluster/units.ts';
import { withoutHeavyWork } from '../../../src/base/foundation/heavy-work.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import { knownWindowCoverage } from '../../../src/rank/ranking/window-coverage.ts';
import { createLedgerReader } from '../../../src/sources/ledger/reader.ts';
import { deployed, service, world } from '../../rank/ledger/world.ts';
import { minutesAgo } from '../../show/service/loop-at.ts';

test('each refresh reads new OOM kills and their workloads, while a read of usage waits for a pause', async () => {
  const container = { request: mi(200), limit: mi(200), usage: mi(190) };
  const restarts = [{ atMs: minutesAgo(6), reason: 'OOMKilled' as const }];
  const { url } = await world([
    deployed('api-a1-x', [40], container),
    deployed('new-a1-x', [9 / 60], { ...container, restarts }),
  ]);
  const { at, backend } = await service(url, minutesAgo(30), { 'window.duration': '3h' });
  const { nodes }: Snapshot = await at(minutesAgo(30));
  const pods = nodes.flatMap((node) => node.pods.map(({ pod }) => pod));
  const reader = createLedgerReader({
    ...backend,
    windowMs: 3 * 3_600_000,
    isLongLived: true,
    slackMs: 180_000,
  });
  const advance = (minutes: number) =>
    reader.advance({ evaluatedAtMs: minutesAgo(minutes), pods, usageMetric: undefined });
  const errors = () => reader.extraStates(minutesAgo(2)).map(({ name, error }) => [name, error]);
  await advance(30);
  await withoutHeavyWork(async () => {
    for (const minutes of [12, 10, 8, 4, 2]) {
      void advance(minutes);
      await reader.peaksRead();
      await expect.poll(reader.killsKnownUntilMs).toBe(minutesAgo(minutes));
    }
    await expect.poll(() => reader.killsSince(minutesAgo(30))).toMatchObject([{ workload: { name: 'new' } }]);
    expect(errors()).toEqual([
      ['kills', undefined],
      ['history', 'no answer yet'],
    ]);
  }, 1);
  await advance(2);
  expect(errors()).toEqual([
    ['kills', undefined],
    ['history', undefined],
  ]);
});

test('the share of the history is unknown while sizing has no result', () => {
  const withAge = (ageSeconds?: number) =>
    knownWindowCoverage({ windowCoverageRatio: 0, extras: [{ name: 'sizing', ageSeconds }] });
  expect([withAge(), withAge(0)]).toEqual([undefined, 0]);
});
