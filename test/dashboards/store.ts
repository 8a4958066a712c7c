import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { seriesOf } from '../../demo/cluster/cluster-series.ts';
import { buildDemoCluster } from '../../demo/cluster/demo-cluster.ts';
import { caseNodes } from '../../demo/cluster/demo-nodes.ts';
import { withDiskIncident } from '../../demo/cluster/disk-incident.ts';
import { hourMs, minuteMs } from '../../demo/cluster/units.ts';
import type { PrometheusServerOptions } from '../../demo/prometheus-server.ts';
import { remoteWrite } from '../../demo/remote-write.ts';
import type { Snapshot } from '../../src/ranking/snapshot.ts';
import { startPrometheusWith, type TestPrometheus } from '../support/prometheus.ts';
import { exportedHistory } from './exported-history.ts';

/** The parts of dashboard JSON that the tests read. */
export interface Panel {
  readonly id: number;
  readonly type: string;
  readonly title: string;
  readonly gridPos: { readonly x: number; readonly y: number; readonly w: number; readonly h: number };
  readonly fieldConfig: {
    readonly defaults: Readonly<Record<string, unknown>>;
    readonly overrides: readonly {
      readonly properties: readonly { readonly id: string; readonly value: unknown }[];
    }[];
  };
  readonly targets: readonly Target[];
  readonly maxDataPoints?: number;
  readonly transformations?: readonly {
    readonly id: string;
    readonly options: Readonly<Record<string, object>>;
  }[];
}

export interface Target {
  readonly refId: string;
  readonly expr: string;
  readonly instant?: boolean;
  readonly format?: string;
  readonly interval?: string;
  readonly legendFormat?: string;
}

export interface Board {
  readonly uid: string;
  readonly title: string;
  readonly time: { readonly from: string };
  readonly templating: {
    readonly list: readonly { readonly name: string; readonly query: string | { readonly query: string } }[];
  };
  readonly annotations: { readonly list?: readonly { readonly name: string; readonly expr: string }[] };
  readonly panels: readonly Panel[];
}

const folder = fileURLToPath(new URL('../../dashboards/', import.meta.url));

/** The committed dashboards by file name. */
export function readBoards(subfolder = ''): ReadonlyMap<string, Board> {
  const files = readdirSync(join(folder, subfolder)).filter((name) => name.endsWith('.json'));
  return new Map(
    files.map((file) => [file, JSON.parse(readFileSync(join(folder, subfolder, file), 'utf8')) as Board]),
  );
}

/** One series of an answer: its labels and its samples. */
export interface Series {
  readonly metric: Readonly<Record<string, string>>;
  readonly samples: readonly (readonly [seconds: number, value: number])[];
}

export interface Answer {
  readonly target: Target;
  readonly series: readonly Series[];
}

export interface Store {
  readonly prometheus: TestPrometheus;
  readonly endSeconds: number;
  /** Of the last refresh. */
  readonly snapshot: Snapshot;
}

const stepMs = 4 * minuteMs;
export const historyHours = 2;

/** The store also has the metrics of `--metrics.compact`, under other names. This makes a query read them. */
export const inCompact = (expr: string): string => expr.replaceAll(/\bevictrank_/g, 'compact_evictrank_');

/** A real Prometheus with a day of the demo cluster, and two hours of evictrank's metrics about it. */
export async function startStore({
  // A whole second, so that queries at the end see the last refresh.
  nowMs = Math.floor(Date.now() / 1000) * 1000,
  ...options
}: PrometheusServerOptions & { readonly nowMs?: number } = {}): Promise<Store> {
  // All cases, with few ordinary pods.
  const cluster = withDiskIncident(buildDemoCluster({ nowMs, nodes: 16, pods: 1 }));
  const prometheus = await startPrometheusWith(
    seriesOf(cluster, {
      startMs: nowMs - 30 * hourMs,
      endMs: nowMs,
      usageStepMs: stepMs,
      recentMs: (historyHours + 1) * hourMs,
    }),
    options,
  );
  const steps = (historyHours * hourMs) / stepMs;
  const timesMs = Array.from({ length: steps + 1 }, (_, step) => nowMs - (steps - step) * stepMs);
  const exported = await exportedHistory(prometheus.url, cluster, { timesMs, windowMs: 25 * hourMs });
  const compact = exported.compactSeries
    .filter(({ labels }) => labels.__name__?.startsWith('evictrank_'))
    .map((one) => ({ ...one, labels: { ...one.labels, __name__: inCompact(one.labels.__name__ ?? '') } }));
  await remoteWrite([...exported.series, ...compact], { url: prometheus.url });
  return { prometheus, endSeconds: Math.floor(nowMs / 1000), snapshot: exported.last };
}

/** Typical choices of a user. */
export const choices = {
  cluster: '.*',
  namespace: '.*',
  workload: '.*',
  priority: '1000',
  node: caseNodes.underPressure,
} as const;

/** Replaces variables as Grafana's Prometheus data source does. */
export function interpolate(
  expr: string,
  { rangeSeconds, stepSeconds }: { readonly rangeSeconds: number; readonly stepSeconds: number },
  chosen: Readonly<Record<string, string>>,
): string {
  const values: Readonly<Record<string, string>> = {
    ...chosen,
    __range: `${rangeSeconds}s`,
    __range_s: String(rangeSeconds),
    __interval_ms: String(stepSeconds * 1000),
    __interval: `${stepSeconds}s`,
    __rate_interval: `${4 * stepSeconds}s`,
  };
  return expr.replace(/\$([a-z_]\w*)/g, (name, key: string) => {
    const value = values[key];
    if (value === undefined) throw new Error(`unknown variable ${name}: ${expr}`);
    return value;
  });
}

/** Runs a query like Grafana does for a dashboard that was just opened. */
export async function ask(
  { prometheus, endSeconds }: Store,
  {
    expr,
    instant = false,
    stepSeconds = 300,
  }: Pick<Target, 'expr' | 'instant'> & { readonly stepSeconds?: number },
  chosen: Readonly<Record<string, string>> = choices,
): Promise<readonly Series[]> {
  // Within the history, so that growth can be computed.
  const startSeconds = endSeconds - historyHours * 3600 + 600;
  const query = interpolate(expr, { rangeSeconds: endSeconds - startSeconds, stepSeconds }, chosen);
  const time = instant
    ? { time: String(endSeconds) }
    : { start: String(startSeconds), end: String(endSeconds), step: String(stepSeconds) };
  const response = await fetch(`${prometheus.url}/api/v1/${instant ? 'query' : 'query_range'}`, {
    method: 'POST',
    body: new URLSearchParams({ query, ...time }),
  });
  type Sample = [number, string];
  const { error, data } = (await response.json()) as {
    error?: string;
    data: { result: { metric: Record<string, string>; value?: Sample; values?: Sample[] }[] };
  };
  if (error !== undefined) throw new Error(`${error}: ${query}`);
  return data.result.map(({ metric, value, values = value === undefined ? [] : [value] }) => ({
    metric,
    samples: values.map(([seconds, text]) => [seconds, Number(text)] as const),
  }));
}

export function answersOf(
  store: Store,
  panel: Panel,
  chosen?: Readonly<Record<string, string>>,
): Promise<Answer[]> {
  return Promise.all(
    panel.targets.map(async (target) => ({ target, series: await ask(store, target, chosen) })),
  );
}
