import { expect, test } from 'vitest';
import { hourMs, mi, minuteMs } from '../../../demo/cluster/units.ts';
import { loadConfig } from '../../../src/base/config/options.ts';
import { silentLogger } from '../../../src/base/foundation/logger.ts';
import { createRefreshLoop } from '../../../src/show/service/refresh-loop.ts';
import { clientFor } from '../../base/prometheus/settings.ts';
import { ago, deployed, summaryOf, world } from '../../rank/ledger/world.ts';
import { startQueryFrontend } from '../../support/query-frontend.ts';

async function storeWith(peakMi: number, peakAtMs: number): Promise<string> {
  const usage = (atMs: number): number => mi(Math.abs(atMs - peakAtMs) < 5 * minuteMs ? peakMi : 400);
  return (await world([deployed('api-a1-x', [99], { request: mi(2048), usage })])).url;
}

function loopOn(url: string, window: string) {
  const client = clientFor(url);
  const loop = createRefreshLoop({
    config: loadConfig({ flags: { 'prometheus.url': url, 'window.duration': window }, environment: {} }),
    logger: silentLogger,
    createClient: () => client,
    deadline: () => new Promise(() => undefined),
  });
  return async (timeMs: number) => summaryOf(await loop.refresh(timeMs), 'api').peak;
}

test('checks a few old hours at a time, and so finds a backfill', async () => {
  const frontend = await startQueryFrontend(await storeWith(400, 0));
  const peakAt = loopOn(frontend.url, '30h');
  await peakAt(ago(5));
  frontend.target = await storeWith(1900, ago(24));
  const peaks = [];
  for (const hours of [4, 3, 2, 1]) peaks.push(await peakAt(ago(hours)));
  expect(peaks).toEqual([400, 400, 1900, 1900]);
});

test('finds a late peak behind a results cache, and compresses only until answers prove small', async () => {
  const startMs = Math.floor(ago(1) / hourMs) * hourMs + 10 * minuteMs;
  const frontend = await startQueryFrontend(await storeWith(400, 0));
  const peakAt = loopOn(frontend.url, '30h');
  await peakAt(startMs);
  expect(await peakAt(startMs + 15 * minuteMs)).toBe(400);
  frontend.target = await storeWith(1900, startMs - 90 * minuteMs);
  expect(await peakAt(startMs + 30 * minuteMs)).toBe(1900);
  expect([...new Set(frontend.asked.map(({ headers }) => headers['accept-encoding']))]).toEqual([
    'gzip',
    'identity',
  ]);
});
