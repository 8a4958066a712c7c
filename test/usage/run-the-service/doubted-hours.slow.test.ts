import { setTimeout as delay } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { mi, minuteMs } from '../../../demo/cluster/units.ts';
import { loadConfig } from '../../../src/base/config/options.ts';
import { silentLogger } from '../../../src/base/foundation/logger.ts';
import type { PrometheusClient } from '../../../src/base/prometheus/client.ts';
import { createRefreshLoop } from '../../../src/show/service/refresh-loop.ts';
import { clientFor } from '../../base/prometheus/settings.ts';
import { ago, deployed, nowMs, summaryOf, world } from '../../rank/ledger/world.ts';

test('lowers nothing while an hour that differs from the store is being read again', async () => {
  const storeWith = async (peakMi: number): Promise<PrometheusClient> => {
    const usage = (atMs: number): number => mi(Math.abs(atMs - ago(2)) < 5 * minuteMs ? peakMi : 400);
    return clientFor((await world([deployed('api-a1-x', [99], { request: mi(2048), usage })])).url);
  };
  let store = await storeWith(400);
  let [holdsOldHours, isHolding] = [false, false];
  const client: PrometheusClient = {
    instant: (query) => store.instant(query),
    async range(query) {
      while (holdsOldHours && query.id === 'pod_peak' && query.startMs < ago(1)) {
        isHolding = true;
        await delay(10, undefined, { ref: false });
      }
      return store.range(query);
    },
  };
  const loop = createRefreshLoop({
    config: loadConfig({
      flags: { 'prometheus.url': 'http://127.0.0.1:1', 'window.duration': '36h' },
      environment: {},
    }),
    logger: silentLogger,
    createClient: () => client,
    async deadline() {
      do await delay(500, undefined, { ref: false });
      while (!(holdsOldHours && isHolding));
    },
  });
  const at = async (minutes: number) => summaryOf(await loop.refresh(nowMs + minutes * minuteMs), 'api');
  expect((await at(-17)).recommended).toBeLessThan(1024);

  store = await storeWith(1900);
  holdsOldHours = true;
  const during = await at(-1);
  expect([isHolding, during.peak, during.abstention]).toEqual([true, 400, 'history_late']);

  holdsOldHours = false;
  expect((await at(0)).recommended).toBeGreaterThan(1900);
});
