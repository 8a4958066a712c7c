import { obtainPrometheus } from '../demo/prometheus-binary.ts';
import { startPrometheus } from '../demo/prometheus-server.ts';
import { remoteWrite, type WrittenSeries } from '../demo/remote-write.ts';
import { loadConfig } from '../src/base/config/options.ts';
import type { QueryObserver } from '../src/base/prometheus/client.ts';
import { createPrometheusClient } from '../src/base/prometheus/http-client.ts';
import { podUsageSources } from '../src/rank/inputs/queries/usage-sources.ts';
import { schedule } from '../src/rank/inputs/refresh/schedule.ts';
import type { Snapshot } from '../src/rank/ranking/snapshot.ts';
import { createLedgerReader } from '../src/sources/ledger/reader.ts';
import { refreshOnce } from '../src/sources/refresh-once.ts';
import { plainScope as scope } from '../test/support/plain-scope.ts';
import { type BenchCluster, makeCluster, usageBytesAt } from './cluster.ts';
import { storedSeries } from './stored-series.ts';
import { usageMetric } from './wire-answers.ts';

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
const usageIntervalMs = schedule.usage.intervalMs;
const windowMs = 7 * 24 * 60 * minuteMs;

/** What some queries made Prometheus read, and how long they took. */
interface Cost {
  readonly samples: number;
  readonly seconds: number;
}

export interface WindowCost {
  readonly pods: number;
  readonly samplesWritten: number;
  readonly fillSeconds: number;
  /** One query with `max_over_time(…[7d])`. */
  readonly plainQuery: Cost;
  /** Queries of the window until it is full. */
  readonly backfill: Cost;
  /** Queries of the window at a steady refresh: the mean of those from one reading of usage to the next. */
  readonly steadyWindow: Cost;
  /** The OOM kills of the window, queried at the start. One pod in a hundred is OOM-killed every day. */
  readonly sizing: Cost;
}

/** Fills a real Prometheus with a week of samples, one a minute, and compares what the window reads with the plain query. */
export async function measureWindowCost(
  size: { readonly pods: number; readonly nodes: number },
  say: (line: string) => void,
): Promise<WindowCost> {
  const prometheus = await startPrometheus(obtainPrometheus());
  try {
    const cluster = makeCluster(size);
    // In the middle of an hour, because one refresh per hour also reads the completed hour.
    const endMs = (Math.floor(Date.now() / hourMs) - 0.5) * hourMs;
    const startedMs = performance.now();
    const written = await remoteWrite(allSeries(cluster, endMs), { url: prometheus.url });
    const fillSeconds = (performance.now() - startedMs) / 1000;
    say(`${written.samples} samples of ${written.series} series written in ${fillSeconds.toFixed(0)} s`);
    return {
      pods: size.pods,
      samplesWritten: written.samples,
      fillSeconds,
      ...(await ask(prometheus.url, endMs)),
    };
  } finally {
    await prometheus.stop();
  }
}

async function ask(
  url: string,
  endMs: number,
): Promise<Omit<WindowCost, 'pods' | 'samplesWritten' | 'fillSeconds'>> {
  let asked: Parameters<QueryObserver['queryDone']>[0][] = [];
  const client = createPrometheusClient(
    loadConfig({ flags: { 'prometheus.url': url, 'prometheus.timeout': '60s' }, environment: {} }),
    { observer: { queryDone: (event) => asked.push(event) } },
  );
  const costOf = (belongs: (id: string) => boolean): Cost => {
    const events = asked.filter(({ id }) => belongs(id));
    return {
      samples: events.reduce((sum, { samplesRead = Number.NaN }) => sum + samplesRead, 0),
      seconds: events.reduce((sum, { durationSeconds }) => sum + durationSeconds, 0),
    };
  };
  const isOfKills = (id: string): boolean => id.startsWith('oom_kill');
  const isOfWindow = (id: string): boolean => /_peak$|^pod_specs$|^owner_history$/.test(id);
  const ledger = createLedgerReader({ client, scope, windowMs, isLongLived: true });
  const refreshAt = async (timeMs: number): Promise<Snapshot> => {
    const snapshot = await refreshOnce(
      {
        client,
        scope,
        ledger,
        priorityClasses: new Map(),
        settings: {
          threshold: { percentage: 0.05 },
          windowMs,
          lookBackSeconds: windowMs / 1000,
          requestMargin: 0.15,
          hasClusterLabel: false,
        },
      },
      timeMs,
    );
    if (snapshot.windowCoverageRatio < 1) throw new Error('the window is not full');
    return snapshot;
  };
  try {
    const peakQuery = podUsageSources[0].peakQuery(scope, '7d');
    await client.instant({ id: 'plain', query: peakQuery, timeMs: endMs });
    const plainQuery = costOf((id) => id === 'plain');
    await refreshAt(endMs - usageIntervalMs);
    const backfill = costOf(isOfWindow);
    const sizing = costOf(isOfKills);
    asked = [];
    const refreshes = usageIntervalMs / minuteMs;
    for (let left = refreshes - 1; left > 0; left--) await refreshAt(endMs - left * minuteMs);
    const { workloads } = await refreshAt(endMs);
    if (!workloads.some(({ oomKills = 0 }) => oomKills > 0)) throw new Error('OOM kills were not answered');
    const { samples, seconds } = costOf(isOfWindow);
    const steadyWindow = { samples: Math.round(samples / refreshes), seconds: seconds / refreshes };
    return { plainQuery, backfill, steadyWindow, sizing };
  } finally {
    client.close();
  }
}

const killedRatio = 0.01;

/** A week of usage, OOM kills of a few pods, and an hour of everything else. */
function* allSeries(cluster: BenchCluster, endMs: number): Generator<WrittenSeries> {
  const weekMs = timesUntil(endMs, windowMs / minuteMs + 60);
  for (const [i, pod] of cluster.pods.entries()) {
    yield {
      labels: { __name__: usageMetric, namespace: pod.namespace, pod: pod.name, node: pod.node },
      timesMs: weekMs,
      values: weekMs.map((timeMs) => usageBytesAt(pod, i, timeMs)),
    };
  }
  for (const { namespace, name, uid } of cluster.pods.slice(
    0,
    Math.ceil(cluster.pods.length * killedRatio),
  )) {
    const labels = { namespace, pod: name, uid, container: 'app' };
    yield {
      labels: {
        __name__: 'kube_pod_container_status_last_terminated_reason',
        ...labels,
        reason: 'OOMKilled',
      },
      timesMs: weekMs,
      values: weekMs.map(() => 1),
    };
    yield {
      labels: { __name__: 'kube_pod_container_status_restarts_total', ...labels },
      timesMs: weekMs,
      values: weekMs.map((timeMs) => Math.floor(timeMs / (24 * 60 * minuteMs)) - 19_000),
    };
  }
  yield* storedSeries(cluster, timesUntil(endMs, 60), ({ metric }) => metric !== usageMetric);
}

function timesUntil(endMs: number, count: number): number[] {
  return Array.from({ length: count }, (_, i) => endMs - (count - 1 - i) * minuteMs);
}
