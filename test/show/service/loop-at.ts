/** The service's own loop, with a clock that the test sets, and queries that it can let fail or hang. */
import { performance } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import { minuteMs } from '../../../demo/cluster/units.ts';
import { loadConfig } from '../../../src/base/config/options.ts';
import { silentLogger } from '../../../src/base/foundation/logger.ts';
import type { PrometheusClient } from '../../../src/base/prometheus/client.ts';
import type { FullHeap } from '../../../src/show/service/full-heap.ts';
import { renderSnapshot } from '../../../src/show/service/metrics/render.ts';
import { createRefreshLoop } from '../../../src/show/service/refresh-loop.ts';
import { type GaugeSample, parseGauges } from '../../long/simulation/views.ts';
import { flaky, nowMs } from '../../rank/ledger/world.ts';

export const minutesAgo = (minutes: number) => nowMs - minutes * minuteMs;
export const named = (gauges: readonly GaugeSample[], name: string) =>
  gauges.filter((one) => one.name === `evictrank_${name}`);

export function loopAt(url: string, flags = {}, fullHeap?: FullHeap) {
  const config = loadConfig({ flags: { 'prometheus.url': url, ...flags }, environment: {} });
  const wire = Object.assign(flaky(url), { hangs: (_id: string): boolean => false });
  let [underWay, hanging, answered] = [0, 0, 0];
  async function pass<Answer>(id: string, ask: () => Promise<Answer>): Promise<Answer> {
    if (wire.hangs(id)) await new Promise(() => hanging++);
    underWay++;
    try {
      return await ask();
    } finally {
      underWay--;
      answered++;
    }
  }
  const client: PrometheusClient = {
    instant: (query) => pass(query.id, () => wire.client.instant(query)),
    range: (query) => pass(query.id, () => wire.client.range(query)),
  };
  let isRefreshing = false;
  /** Passes once only hanging queries are left, so that a busy machine decides nothing. */
  async function deadline(): Promise<void> {
    for (let quiet = 0; quiet < 4 && isRefreshing;) {
      const before = answered;
      const use = performance.eventLoopUtilization();
      await delay(5);
      // A computation in steps sends no query, but keeps the event loop busy.
      const wasIdle = performance.eventLoopUtilization(use).utilization < 0.5;
      quiet = hanging > 0 && underWay === 0 && answered === before && wasIdle ? quiet + 1 : 0;
    }
  }
  const loop = createRefreshLoop({
    config,
    logger: silentLogger,
    createClient: () => client,
    deadline,
    fullHeap,
  });
  async function at(minutes: number) {
    isRefreshing = true;
    const snapshot = await loop.refresh(minutesAgo(minutes)).finally(() => {
      isRefreshing = false;
    });
    return { snapshot, gauges: parseGauges(Buffer.concat([...renderSnapshot(snapshot)]).toString()) };
  }
  return { wire, at, save: () => loop.ledger.save() };
}
