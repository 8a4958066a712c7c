import { setTimeout as delay } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { asHeavyWork, withoutHeavyWork } from '../../../src/base/foundation/heavy-work.ts';
import { pauseAfterRefresh, pauseOf } from '../../../src/show/service/refresh-pause.ts';

test.each([
  ['a small cluster refreshes as soon as a first result is there', 58, 1, 58, 0],
  ['a slow store adds no pause', -10, 1, 0, 0],
  ['a larger cluster reads on before an early refresh', 50, 8, 50, 15],
  ['the largest cluster keeps its interval', 35, 20, 35, 35],
  ['a machine that is too slow still reads the history', -5, 63, 30, 30],
])('%s', (_name, left, busy, usual, shortest) => {
  expect(pauseOf({ leftMs: left * 1000, busyMs: busy * 1000 })).toEqual({
    usualMs: usual * 1000,
    shortestMs: shortest * 1000,
  });
});

test.each([
  ['the first peaks', { peaks: Promise.resolve(), any: Promise.resolve() }, 'refresh'],
  ['another first result', { any: Promise.resolve() }, 'pause'],
])('in the largest cluster, what follows %s', async (_name, awaited, expected) => {
  const pause = pauseAfterRefresh({ leftMs: 35_000, busyMs: 20_000 }, awaited);
  expect(await Promise.race([pause.then(() => 'refresh'), delay(20, 'pause')])).toBe(expected);
});

test('after a refresh that fills its interval, the pause lasts until the heavy work is done', async () => {
  let pieces = 0;
  async function readWeek(): Promise<void> {
    for (; pieces < 8; pieces++) await asHeavyWork(() => delay(20));
  }
  await withoutHeavyWork(async () => void readWeek(), 1);
  await pauseAfterRefresh({ leftMs: -1, busyMs: 0, deferredMs: 3_600_000 }, {});
  expect(pieces).toBe(8);
});

test('endless heavy work gets only as much time as it was deferred', async () => {
  let end = () => {};
  const piece = asHeavyWork(() => new Promise<void>((resolve) => (end = resolve)));
  const pause = pauseAfterRefresh({ leftMs: -1, busyMs: 0, deferredMs: 50 }, {});
  expect(await Promise.race([pause.then(() => 'refresh'), piece])).toBe('refresh');
  end();
});
