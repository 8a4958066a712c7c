import { expect, test } from 'vitest';
import { mi } from '../../../demo/cluster/units.ts';
import { ago, deployed, nowMs, service, summaryOf, world } from '../../rank/ledger/world.ts';

test('a service that has kept running and a new one see the same evidence of work', async () => {
  const container = { request: mi(3000), usage: mi(500) };
  // Each old pod ran for a few hours: at the start of the window, or across the parts in which it is read.
  const lifetimes = [
    [40, 27.5],
    [40, 26.5],
    [40, 25.5],
    [5, 1],
    [6, 2],
    [7, 3],
    [27, 23],
    [29, 25],
  ];
  const { url } = await world(
    lifetimes
      .flatMap((hours, i) => [
        deployed(`w${i}-a1-old`, hours, container),
        deployed(`w${i}-a1-new`, [0.3], container),
      ])
      .concat(deployed('other-a1-x', [48], container)),
  );
  const flags = { 'window.duration': '30h' };
  const advice = async (startMs: number): Promise<unknown[]> => {
    const snapshot = await (await service(url, startMs, flags)).until(nowMs, 3_600_000);
    return lifetimes.map((_, i) => summaryOf(snapshot, `w${i}`).abstention);
  };
  const running = await advice(ago(8));
  expect(running).toEqual(expect.arrayContaining(['short_history', 'too_early']));
  expect(await advice(nowMs)).toEqual(running);
});
