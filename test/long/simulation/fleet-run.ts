/** Runs the service through a fleet's story. Its store keeps two days, so only the service knows the rest of the week. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { hourMs, mi, minuteMs } from '../../../demo/cluster/units.ts';
import { remoteWrite } from '../../../demo/remote-write.ts';
import { loadConfig } from '../../../src/base/config/options.ts';
import { silentLogger } from '../../../src/base/foundation/logger.ts';
import { hourAt } from '../../../src/base/foundation/time.ts';
import type { PrometheusClient } from '../../../src/base/prometheus/client.ts';
import { PrometheusError } from '../../../src/base/prometheus/failures.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import { createRefreshLoop, type RefreshLoop } from '../../../src/show/service/refresh-loop.ts';
import { flaky } from '../../rank/ledger/world.ts';
import { startPrometheusWith } from '../../support/prometheus.ts';
import { seriesOfNamed } from '../../usage/run-a-fleet/named-clusters.ts';
import { type FleetStep, fleetStoryOf, usageOf } from './fleet-story.ts';
import { timeText } from './plan.ts';

const dayMs = 24 * hourMs;

export function testFleetSeeds(seeds: readonly number[]): void {
  test.for(seeds)('fleet %i loses no peak, and gives none to another cluster', async (seed) => {
    const { clusters, steps, history } = fleetStoryOf(seed);
    const { url, stop } = await startPrometheusWith([]);
    const folder = mkdtempSync(join(tmpdir(), 'evictrank-simulation-'));
    onTestFinished(() => stop().finally(() => rmSync(folder, { recursive: true })));
    // A Prometheus can't be made to forget. So each day has its own copy of the series, which starts a day earlier.
    let day = 0;
    const wire = flaky(url);
    const ofDay = <Query extends { query: string }>(given: Query): Query => ({
      ...given,
      query: given.query.replaceAll('day="today"', `day="${day}"`),
    });
    const client: PrometheusClient = {
      instant: (query) => wire.client.instant(ofDay(query)),
      range: (query) => wire.client.range(ofDay(query)),
    };
    const flags = {
      'prometheus.url': url,
      'prometheus.selector': 'day="today"',
      'window.file': join(folder, 'window'),
    };
    const start = (): RefreshLoop =>
      createRefreshLoop({
        config: loadConfig({ flags, environment: {} }),
        logger: silentLogger,
        createClient: () => client,
        deadline: () => new Promise(() => undefined),
      });
    const judge = createJudge();
    let service = start();
    for (const step of steps) {
      const { nowMs, restart, failing } = step;
      if (day !== Math.floor(nowMs / dayMs)) {
        day = Math.floor(nowMs / dayMs);
        const period = { fromMs: (day - 1) * dayMs, untilMs: (day + 1) * dayMs };
        const series = clusters.flatMap((one) => seriesOfNamed(one, period));
        await remoteWrite(
          series.map((one) => ({ ...one, labels: { ...one.labels, day: `${day}` } })),
          { url },
        );
      }
      if (restart === 'saved') await service.ledger.save();
      if (restart) service = start();
      wire.fails = (id) => failing?.test(id) ?? false;
      await service.refresh(nowMs).catch((error: unknown) => expect(error).toBeInstanceOf(PrometheusError));
      wire.fails = () => false;
      // A failed read of the history is repeated within ten minutes.
      const wrong = await judge(service, await service.refresh(nowMs + 11 * minuteMs), step);
      expect(wrong.slice(0, 3), [`At ${timeText(nowMs)}, after`, ...history].join('\n  ')).toEqual([]);
    }
    expect(readdirSync(folder)).toEqual(['window']);
  });
}

/** Returns what is wrong with the week of each cluster that runs. It remembers the hours that the service has shown. */
function createJudge(): (service: RefreshLoop, snapshot: Snapshot, step: FleetStep) => Promise<string[]> {
  const recorded = new Set<string>();
  return async (service, snapshot, { names }) => {
    const wrong: string[] = [];
    if (snapshot.nodes.length !== names.size)
      wrong.push(`${snapshot.nodes.length} nodes in ${names.size} clusters`);
    const hasLabel = snapshot.nodes.some(({ node }) => node.cluster !== undefined);
    for (const [id, name] of names) {
      const db = { cluster: hasLabel ? name : undefined, namespace: 'shop', kind: 'StatefulSet', name: 'db' };
      const hours = (await service.workloadHours(snapshot, db)) ?? [];
      if (!((hours.at(-1) ?? 0) > 0)) wrong.push(`${id} has no peak of this hour`);
      for (const [i, bytes] of hours.entries()) {
        const hour = hourAt(snapshot.evaluatedAtMs) - hours.length + 1 + i;
        const key = `${id} in the hour until ${timeText(hour * hourMs)}`;
        if (Number.isNaN(bytes) && recorded.has(key)) wrong.push(`the peak of ${key} is lost`);
        if (Number.isNaN(bytes)) continue;
        if (bytes !== mi(usageOf(id, hour)))
          wrong.push(`${key} has ${bytes / mi(1)}Mi, not ${usageOf(id, hour)}Mi`);
        recorded.add(key);
      }
    }
    return wrong;
  };
}
