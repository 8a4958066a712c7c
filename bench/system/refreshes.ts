import { hourMs } from '../../demo/cluster/units.ts';
import packageFile from '../../package.json' with { type: 'json' };
import type { Config } from '../../src/config/options.ts';
import { type AlertState, withAlertState } from '../../src/dangers/alert-state.ts';
import { recentMs } from '../../src/dangers/danger.ts';
import { silentLogger } from '../../src/foundation/logger.ts';
import { inputCatalogue } from '../../src/inputs/catalogue/catalogue.ts';
import { containerRequests } from '../../src/inputs/catalogue/pod-inputs.ts';
import type { Backend } from '../../src/inputs/queries/ask-in-parts.ts';
import { queryScope } from '../../src/inputs/queries/scope.ts';
import { podUsageSources } from '../../src/inputs/queries/usage-sources.ts';
import type { Answer, PrometheusClient, QueryObserver } from '../../src/prometheus/client.ts';
import { createPrometheusClient } from '../../src/prometheus/http-client.ts';
import { isHistoryKnown, type Snapshot } from '../../src/ranking/snapshot.ts';
import { createEvictionSigns } from '../../src/service/eviction-signs.ts';
import { createEvictionWatch } from '../../src/service/eviction-watch.ts';
import { createServiceMetrics } from '../../src/service/metrics/service-metrics.ts';
import { createEvictionSearch } from '../../src/service/recent-ends.ts';
import { createStageTimes } from '../../src/sources/refresh.ts';
import { createRefresher } from '../../src/sources/refresher/refresher.ts';
import { spread } from '../percentile.ts';
import { endMs } from './cluster.ts';
import type { RefreshAt } from './earlier-release.ts';
import { ask, cpuSecondsFor } from './prometheus-cpu.ts';

/** In CPU seconds of Prometheus. */
export interface RefreshCost {
  /** Until the window is full. */
  readonly firstStart: number;
  /** The median of an hour's refreshes. */
  readonly steadyRefresh: number;
  /** What that hour cost in addition to steady refreshes. */
  readonly hourlyWork: number;
  readonly wholeHour: number;
  /** The plain queries for usage, requests and phase, at each of those refreshes. */
  readonly floorHour: number;
  /** The same hour of the commit of `--against`. */
  readonly earlierHour?: number | undefined;
}

/** What managed stores bill, in an hour. */
export interface Traffic {
  queries: number;
  seriesReturned: number;
  samplesRead: number;
}

export interface Refreshed {
  readonly cost: RefreshCost;
  readonly traffic: Traffic;
  /** Of the last refresh. */
  readonly snapshot: Snapshot;
  /** The service's metrics about itself. */
  readonly ownTexts: { readonly default: string; readonly compact: string };
}

const mostFirstRefreshes = 20;
/** Version 0.3.0 finishes its start in so many refreshes after its window is full. */
const settlingRefreshes = 5;

function createRefresh(config: Config, backend: Backend): RefreshAt {
  const { refresh, ledger } = createRefresher(config, backend, silentLogger);
  const readSigns = createEvictionSigns(backend);
  const findEvictions = createEvictionSearch(backend, readSigns);
  const watchEvictions = createEvictionWatch(backend, readSigns, findEvictions);
  let last: (Snapshot & { readonly alertState?: AlertState | undefined }) | undefined;
  return async (timeMs) => {
    const refreshed = await refresh(timeMs, createStageTimes());
    const { evictions, unattributed } = await findEvictions(timeMs);
    await watchEvictions(last, timeMs);
    last = withAlertState(
      refreshed,
      { evictions, unattributed, kills: ledger.killsSince(timeMs - recentMs) },
      last?.alertState,
    );
    return last;
  };
}

function counting(client: PrometheusClient, traffic: Traffic): PrometheusClient {
  function count<Row>(answer: Answer<Row>): Answer<Row> {
    traffic.queries++;
    traffic.seriesReturned += answer.rows.length;
    traffic.samplesRead += answer.samplesRead ?? 0;
    return answer;
  }
  return {
    instant: (query) => client.instant(query).then(count),
    range: (query) => client.range(query).then(count),
  };
}

async function fillWindow(refreshAt: RefreshAt, timeMs: number): Promise<void> {
  for (let i = 0; i < mostFirstRefreshes; i++) {
    if (isHistoryKnown(await refreshAt(timeMs))) return;
  }
  throw new Error('the window is not full');
}

/** Sends the queries of the service at its start, and for a whole hour. It takes turns with the floor and an earlier commit. */
export async function measureRefreshes(config: Config, earlier?: RefreshAt): Promise<Refreshed> {
  const { prometheusUrl: url, refreshIntervalMs } = config;
  const metrics = createServiceMetrics({ version: packageFile.version });
  const compactMetrics = createServiceMetrics({ version: packageFile.version, isCompact: true });
  const both = [metrics, compactMetrics];
  const queryDone: QueryObserver['queryDone'] = (event) => {
    for (const one of both) one.queryDone(event);
  };
  const client = createPrometheusClient(config, { observer: { queryDone } });
  const scope = queryScope(config);
  const noTraffic = { queries: 0, seriesReturned: 0, samplesRead: 0 };
  const traffic = { ...noTraffic };
  const refreshAt = createRefresh(config, { client: counting(client, traffic), scope });
  const floor = [podUsageSources[1].query, containerRequests, inputCatalogue.pod_phase.sources[0].query];
  const askFloor = (timeMs: number): Promise<unknown> =>
    Promise.all(floor.map((queryOf) => ask(url, { query: queryOf(scope), times: { time: timeMs / 1000 } })));
  const startMs = endMs - hourMs - settlingRefreshes * refreshIntervalMs;
  try {
    const firstStart = await cpuSecondsFor(url, () => fillWindow(refreshAt, startMs));
    if (earlier !== undefined) await fillWindow(earlier, startMs);
    for (let i = 1; i <= settlingRefreshes; i++)
      for (const one of [refreshAt, earlier]) await one?.(startMs + i * refreshIntervalMs);
    Object.assign(traffic, noTraffic);
    const costs: number[] = [];
    let [floorHour, earlierHour] = [0, 0];
    let snapshot: Snapshot | undefined;
    for (let timeMs = endMs - hourMs + refreshIntervalMs; timeMs <= endMs; timeMs += refreshIntervalMs) {
      const refresh = async (): Promise<void> => {
        snapshot = await refreshAt(timeMs);
      };
      costs.push(await cpuSecondsFor(url, refresh));
      floorHour += await cpuSecondsFor(url, () => askFloor(timeMs));
      if (earlier !== undefined) earlierHour += await cpuSecondsFor(url, () => earlier(timeMs));
    }
    const steadyRefresh = spread(costs).p50;
    const wholeHour = costs.reduce((sum, cost) => sum + cost);
    const hourlyWork = wholeHour - costs.length * steadyRefresh;
    const last = snapshot as Snapshot;
    for (const one of both) one.refreshDone({ snapshot: last, lastOutcome: 'ok', lastDurationSeconds: 1 });
    return {
      cost: {
        firstStart,
        steadyRefresh,
        hourlyWork,
        wholeHour,
        floorHour,
        earlierHour: earlier && earlierHour,
      },
      traffic,
      snapshot: last,
      ownTexts: { default: await metrics.text(), compact: await compactMetrics.text() },
    };
  } finally {
    client.close();
  }
}
