import { hourMs } from '../../demo/cluster/units.ts';
import packageFile from '../../package.json' with { type: 'json' };
import type { Config } from '../../src/config/options.ts';
import { silentLogger } from '../../src/foundation/logger.ts';
import { queryScope } from '../../src/inputs/scope.ts';
import type { QueryObserver } from '../../src/prometheus/client.ts';
import { createPrometheusClient } from '../../src/prometheus/http-client.ts';
import { isHistoryKnown, type Snapshot } from '../../src/ranking/snapshot.ts';
import { createEvictionWatch } from '../../src/service/eviction-watch.ts';
import { createServiceMetrics } from '../../src/service/metrics/service-metrics.ts';
import { createStageTimes } from '../../src/sources/refresh.ts';
import { createRefresher } from '../../src/sources/refresher.ts';
import { spread } from '../percentile.ts';
import { endMs } from './cluster.ts';
import { cpuSecondsFor } from './prometheus-cpu.ts';

/** In CPU seconds of Prometheus. */
export interface RefreshCost {
  /** Until the window is full, and what the next refreshes cost in addition to steady ones. */
  readonly firstStart: number;
  /** The median of those next refreshes. */
  readonly steadyRefresh: number;
  /** What the refreshes an hour later cost in addition to steady ones. */
  readonly hourlyWork: number;
  /** Computed from those two. */
  readonly wholeHour: number;
}

export interface Refreshed {
  readonly cost: RefreshCost;
  /** Of the last refresh. */
  readonly snapshot: Snapshot;
  /** The service's metrics about itself. */
  readonly ownTexts: { readonly default: string; readonly compact: string };
}

const mostFirstRefreshes = 20;
/** The service spreads its hourly work over eight refreshes. */
const inRow = { afterStart: 5, afterHour: 9 } as const;

/** Sends the queries of the service at its start, in the minutes after it, and an hour later. */
export async function measureRefreshes(config: Config): Promise<Refreshed> {
  const { prometheusUrl: url, refreshIntervalMs } = config;
  const metrics = createServiceMetrics({ version: packageFile.version });
  const compactMetrics = createServiceMetrics({ version: packageFile.version, isCompact: true });
  const both = [metrics, compactMetrics];
  const queryDone: QueryObserver['queryDone'] = (event) => {
    for (const one of both) one.queryDone(event);
  };
  const client = createPrometheusClient(config, { observer: { queryDone } });
  const backend = { client, scope: queryScope(config) };
  const refresher = createRefresher(config, backend, silentLogger);
  const watchEvictions = createEvictionWatch(backend);
  let snapshot: Snapshot | undefined;
  const refreshAt = async (timeMs: number): Promise<Snapshot> => {
    const before = snapshot;
    snapshot = await refresher.refresh(timeMs, createStageTimes());
    await watchEvictions(before, timeMs);
    return snapshot;
  };
  const startMs = endMs - hourMs - inRow.afterHour * refreshIntervalMs;
  async function costsAfter(timeMs: number, refreshes: number): Promise<number[]> {
    const costs: number[] = [];
    for (let i = 1; i <= refreshes; i++)
      costs.push(await cpuSecondsFor(url, () => refreshAt(timeMs + i * refreshIntervalMs)));
    return costs;
  }
  try {
    const untilFull = await cpuSecondsFor(url, async () => {
      for (let i = 0; i < mostFirstRefreshes; i++) {
        if (isHistoryKnown((await refreshAt(startMs)).windowCoverageRatio)) return;
      }
      throw new Error('the window is not full');
    });
    const afterStart = await costsAfter(startMs, inRow.afterStart);
    const steadyRefresh = spread(afterStart).p50;
    const excessOf = (costs: readonly number[]): number =>
      costs.reduce((sum, cost) => sum + cost - steadyRefresh, 0);
    const firstStart = untilFull + excessOf(afterStart);
    const hourlyWork = excessOf(await costsAfter(startMs + hourMs, inRow.afterHour));
    const wholeHour = (hourMs / refreshIntervalMs) * steadyRefresh + hourlyWork;
    const last = snapshot as Snapshot;
    for (const one of both) one.refreshDone({ snapshot: last, lastOutcome: 'ok', lastDurationSeconds: 1 });
    return {
      cost: { firstStart, steadyRefresh, hourlyWork, wholeHour },
      snapshot: last,
      ownTexts: { default: await metrics.text(), compact: await compactMetrics.text() },
    };
  } finally {
    client.close();
  }
}
