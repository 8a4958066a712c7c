import { expect, test } from 'vitest';
import { mi } from '../../../demo/cluster/units.ts';
import { deployed, world } from '../../rank/ledger/world.ts';
import { loopAt, minutesAgo } from '../../show/service/loop-at.ts';

test('repeats no alert for a kill if the store answers with nothing at the start', async () => {
  const timesMs = Array.from({ length: 40 }, (_, i) => minutesAgo(45 - i));
  const labels = { __name__: 'evictrank_ends_known_timestamp_seconds', kind: 'kills' };
  const restarts = [{ atMs: minutesAgo(30), reason: 'OOMKilled' as const }];
  const { url } = await world(
    [deployed('api-a1-x', [99], { request: mi(512), usage: mi(200), restarts })],
    (all) => [...all, { labels, timesMs, values: timesMs.map((ms) => ms / 1000) }],
  );
  const { wire, at } = loopAt(url, { 'window.duration': '3h' });
  const { range } = wire.client;
  wire.client.range = async (query) => ({ ...(await range(query)), rows: [] });
  await at(4);
  wire.client.range = range;
  const { recentEnds, alertState } = (await at(0)).snapshot;
  expect([recentEnds?.length, alertState?.kills]).toEqual([1, []]);
});
