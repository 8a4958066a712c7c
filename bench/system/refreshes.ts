import { setTimeout as delay } from 'node:timers/promises';
import type { DemoCluster } from '../../demo/cluster/description.ts';
import { hourMs, minuteMs } from '../../demo/cluster/units.ts';
import { priorityClassesFlag } from '../../demo/service.ts';
import packageFile from '../../package.json' with { type: 'json' };
import { loadConfig } from '../../src/base/config/options.ts';
import { silentLogger } from '../../src/base/foundation/logger.ts';
import type { Answer, PrometheusClient, QueryObserver } from '../../src/base/prometheus/client.ts';
import { clientFactory, type HttpPrometheusClient } from '../../src/base/prometheus/http-client.ts';
import type { Purpose } from '../../src/base/prometheus/query-limiter.ts';
import type { ServedSnapshot } from '../../src/explain/dangers/alert-state.ts';
import { inputCatalogue } from '../../src/rank/inputs/catalogue/catalogue.ts';
import { containerRequests } from '../../src/rank/inputs/catalogue/core-inputs.ts';
import { podUsageSources } from '../../src/rank/inputs/queries/usage-sources.ts';
import { arePeaksKnown } from '../../src/rank/ranking/window-coverage.ts';
import { createPodChooser } from '../../src/show/service/metrics/pods-at-risk.ts';
import { renderSnapshot } from '../../src/show/service/metrics/render.ts';
import { createServiceMetrics } from '../../src/show/service/metrics/service-metrics.ts';
import { createRefreshLoop, type RefreshLoop } from '../../src/show/service/refresh-loop.ts';
import { plainScope } from '../../test/support/plain-scope.ts';
import { type AnswerCheck, checkNames } from './answers.ts';
import { endMs } from './cluster.ts';
import { ask, cpuSecondsFor } from './prometheus-cpu.ts';
import type { QueryLog } from './query-log.ts';
import { killCount, nameOf, podsWithRatio } from './truth.ts';
import type { Yardstick } from './yardstick.ts';

/** What managed stores bill. */
export interface Traffic {
  queries: number;
  seriesReturned: number;
  samplesRead: number;
}

/** In CPU seconds of Prometheus. */
export interface ServiceCost {
  readonly untilRatios: number;
  /** Until all history is read. */
  readonly wholeStart: number;
  /** The yardstick at the time of the start. */
  readonly plainQuery: number;
  readonly hour: number;
  /** The plain queries for usage, requests and phase, after each refresh of that hour. */
  readonly floorHour: number;
  /** Of that hour. */
  readonly traffic: Traffic;
  readonly checks: readonly AnswerCheck[];
}

/** `/metrics` with each setting. */
export type ExportedTexts = Readonly<Record<'default' | 'compact', string>>;

export interface MeasuredService {
  readonly cost: ServiceCost;
  readonly texts: ExportedTexts;
}

const settlingRefreshes = 3;
const startMs = endMs - hourMs - settlingRefreshes * minuteMs;
const longestWaitMs = 10 * minuteMs;
const noTraffic: Readonly<Traffic> = { queries: 0, seriesReturned: 0, samplesRead: 0 };
const floorQueries = [podUsageSources[1].query, containerRequests, inputCatalogue.pod_phase.sources[0].query];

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

function checkRatios(
  name: string,
  { nodes, evaluatedAtMs }: ServedSnapshot,
  cluster: DemoCluster,
): AnswerCheck {
  const found = nodes.flatMap(({ pods }) => pods).filter(({ peak }) => peak.usageRequestRatio !== undefined);
  return checkNames(
    name,
    found.map(({ pod }) => nameOf(pod)),
    podsWithRatio(cluster, evaluatedAtMs).map(nameOf),
  );
}

/** As the service does, it refreshes again as soon as a first reading ends. */
async function firstRatios(loop: RefreshLoop): Promise<ServedSnapshot> {
  for (;;) {
    const snapshot = await loop.refresh(startMs);
    const reading = loop.firstReading();
    if (arePeaksKnown(snapshot) || reading === undefined) return snapshot;
    await reading;
  }
}

/** Runs the service's loop with a given clock: its start, and the last hour of the store. */
export async function measureService(
  log: QueryLog,
  cluster: DemoCluster,
  yardstick: Yardstick,
  hasExtras: boolean,
): Promise<MeasuredService> {
  const { url } = log;
  const name = hasExtras ? 'service' : 'service without extras';
  const [, classes = ''] = priorityClassesFlag(cluster).split(/=(.*)/);
  const flags = {
    'prometheus.url': url,
    'priority-classes': classes,
    'extras.disable': String(!hasExtras),
  };
  const config = loadConfig({ flags, environment: {} });
  const metrics = [false, true].map((isCompact) =>
    createServiceMetrics({ version: packageFile.version, isCompact }),
  );
  const queryDone: QueryObserver['queryDone'] = (event) => {
    for (const one of metrics) one.queryDone(event);
  };
  const traffic = { ...noTraffic };
  const clients: HttpPrometheusClient[] = [];
  const connect = clientFactory(config, { observer: { queryDone } });
  function createClient(purpose: Purpose): PrometheusClient {
    const client = connect(purpose);
    clients.push(client);
    return counting(client, traffic);
  }
  let isStarting = true;
  // The given clock doesn't leave the rest of a minute to what is late, so later refreshes wait for everything.
  const deadline = (ms: number): Promise<void> =>
    delay(isStarting ? ms : longestWaitMs, undefined, { ref: false });
  const loop = createRefreshLoop({ config, logger: silentLogger, createClient, deadline });
  let snapshot!: ServedSnapshot;
  const costOfRefresh = (timeMs: number): Promise<number> =>
    cpuSecondsFor(url, async () => {
      snapshot = await loop.refresh(timeMs);
      await log.idle();
    });
  try {
    log.begin(`${name}: start`);
    const untilRatios = await cpuSecondsFor(url, async () => {
      snapshot = await firstRatios(loop);
    });
    const checks = [checkRatios(`${name}: first ratios`, snapshot, cluster)];
    isStarting = false;
    let wholeStart = untilRatios;
    for (let i = 1; i <= settlingRefreshes; i++) wholeStart += await costOfRefresh(startMs + i * minuteMs);
    const plainQuery = await yardstick.nextTo(wholeStart);

    log.begin(`${name}: hour`);
    Object.assign(traffic, noTraffic);
    let [hour, floorHour] = [0, 0];
    for (let timeMs = endMs - hourMs + minuteMs; timeMs <= endMs; timeMs += minuteMs) {
      hour += await costOfRefresh(timeMs);
      const floor = floorQueries.map((of) => ({ query: of(plainScope), times: { time: timeMs / 1000 } }));
      floorHour += await cpuSecondsFor(url, () => Promise.all(floor.map((query) => ask(url, query))));
    }
    checks.push(checkRatios(`${name}: last ratios`, snapshot, cluster));
    const found = loop.ledger.killsSince(endMs - config.windowMs)?.length ?? 0;
    if (hasExtras) checks.push({ name: `${name}: OOM kills`, found, expected: killCount(cluster) });
    for (const one of metrics) one.refreshDone({ snapshot, lastOutcome: 'ok', lastDurationSeconds: 1 });
    const texts = exportedTexts(snapshot, await Promise.all(metrics.map((one) => one.text())));
    return { cost: { untilRatios, wholeStart, plainQuery, hour, floorHour, traffic, checks }, texts };
  } finally {
    for (const client of clients) client.close();
  }
}

function exportedTexts(snapshot: ServedSnapshot, [own, ownCompact]: readonly string[]): ExportedTexts {
  const textOf = (pieces: Iterable<Buffer>): string => String(Buffer.concat([...pieces]));
  return {
    default: textOf(renderSnapshot(snapshot)) + own,
    compact: textOf(renderSnapshot(snapshot, 0, [], createPodChooser())) + ownCompact,
  };
}
