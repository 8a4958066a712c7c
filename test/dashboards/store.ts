import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ratioAlerts } from '../../dashboards/source/fit-queries.ts';
import { placeholder } from '../../dashboards/source/table.ts';
import { seriesOf } from '../../demo/cluster/cluster-series.ts';
import { buildDemoCluster } from '../../demo/cluster/demo-cluster.ts';
import { caseNodes } from '../../demo/cluster/demo-nodes.ts';
import type { DemoCluster } from '../../demo/cluster/description.ts';
import { withDiskIncident } from '../../demo/cluster/disk-incident.ts';
import { hourMs, minuteMs } from '../../demo/cluster/units.ts';
import type { PrometheusServerOptions } from '../../demo/prometheus-server.ts';
import { remoteWrite } from '../../demo/remote-write.ts';
import type { Snapshot } from '../../src/rank/ranking/snapshot.ts';
import { alertsOf, defaultRuleSettings } from '../../src/show/alerts/rules.ts';
import { tuned } from '../../src/show/alerts/tuning.ts';
import { startPrometheusWith, type TestPrometheus } from '../support/prometheus.ts';
import { exportedHistory } from './exported-history.ts';

/** The parts of dashboard JSON that the tests read. */
export interface Panel {
  readonly id: number;
  readonly type: string;
  readonly title: string;
  readonly description?: string;
  readonly gridPos: { readonly x: number; readonly y: number; readonly w: number; readonly h: number };
  readonly fieldConfig: {
    readonly defaults: Readonly<Record<string, unknown>>;
    readonly overrides: readonly {
      readonly properties: readonly { readonly id: string; readonly value: unknown }[];
    }[];
  };
  readonly targets: readonly Target[];
  readonly options?: {
    readonly sortBy?: readonly { readonly displayName: string; readonly desc: boolean }[];
  };
  readonly maxDataPoints?: number;
  readonly interval?: string;
  /** Those of a collapsed row. */
  readonly panels?: readonly Panel[];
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

interface Variable {
  readonly name: string;
  readonly query: string | { readonly query: string };
  readonly regex?: string;
  readonly hide?: number;
  readonly allValue?: string;
}

export interface Board {
  readonly uid: string;
  readonly title: string;
  readonly refresh?: string;
  readonly links: readonly { readonly url?: string }[];
  readonly time: { readonly from: string };
  readonly templating: { readonly list: readonly Variable[] };
  readonly annotations: {
    readonly list?: readonly { readonly name: string; readonly expr: string; readonly step?: string }[];
  };
  /** Each collapsed row is followed by its panels. */
  readonly panels: readonly Panel[];
}

const folder = fileURLToPath(new URL('../../dashboards/', import.meta.url));

/** The committed dashboards by file name. */
export function readBoards(): ReadonlyMap<string, Board> {
  const files = readdirSync(folder).filter((name) => name.endsWith('.json'));
  return new Map(
    files.map((file) => {
      const board = JSON.parse(readFileSync(join(folder, file), 'utf8')) as Board;
      return [file, { ...board, panels: board.panels.flatMap((panel) => [panel, ...(panel.panels ?? [])]) }];
    }),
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
  readonly stepSeconds?: number | undefined;
}

export interface Store {
  readonly prometheus: TestPrometheus;
  readonly endSeconds: number;
  /** Of the last refresh. */
  readonly snapshot: Snapshot;
  readonly cluster: DemoCluster;
}

const stepMs = 4 * minuteMs;
const historyHours = 2;

/** The store also has the metrics of `--metrics.compact`, under other names. This makes a query read them. */
export const inCompact = (expr: string): string => expr.replaceAll(/\bevictrank_/g, 'compact_evictrank_');

interface StoreOptions extends PrometheusServerOptions {
  readonly nowMs?: number;
  /** Builds the cluster. Default: all cases of the demo, with few ordinary pods. */
  readonly clusterAt?: (nowMs: number) => DemoCluster;
  /** Decides which series the store has. Default: those of the demo. */
  readonly scrape?: typeof seriesOf;
  /** Further settings of the service, by flag. */
  readonly settings?: Readonly<Record<string, string | readonly string[]>>;
  /** The service's window. The store has five more hours of the cluster. */
  readonly windowMs?: number;
  /** If true, the store has only the metrics of `--metrics.compact`, under their real names. */
  readonly isCompact?: boolean;
  /** For how long evictrank has run. */
  readonly installedMs?: number;
}

/** A real Prometheus with the demo cluster, and evictrank's metrics about it. */
export async function startStore({
  // A whole second, so that queries at the end see the last refresh.
  nowMs = Math.floor(Date.now() / 1000) * 1000,
  clusterAt = (timeMs) => withDiskIncident(buildDemoCluster({ nowMs: timeMs, nodes: 16, pods: 1 })),
  scrape = seriesOf,
  settings = {},
  windowMs = 25 * hourMs,
  isCompact = false,
  installedMs = historyHours * hourMs,
  ...options
}: StoreOptions = {}): Promise<Store> {
  const cluster = clusterAt(nowMs);
  const prometheus = await startPrometheusWith(
    scrape(cluster, {
      startMs: nowMs - windowMs - 5 * hourMs,
      endMs: nowMs,
      usageStepMs: stepMs,
      recentMs: Math.max(installedMs, historyHours * hourMs) + hourMs,
    }),
    options,
  );
  const timesMs = Array.from(
    { length: Math.floor(installedMs / stepMs) + 1 },
    (_, step) => nowMs - step * stepMs,
  ).reverse();
  const exported = await exportedHistory(prometheus.url, cluster, { timesMs, windowMs, settings });
  const compact = exported.compactSeries
    .filter(({ labels }) => labels.__name__?.startsWith('evictrank_'))
    .map((one) => ({ ...one, labels: { ...one.labels, __name__: inCompact(one.labels.__name__ ?? '') } }));
  await remoteWrite(isCompact ? exported.compactSeries : [...exported.series, ...compact], {
    url: prometheus.url,
  });
  return { prometheus, endSeconds: Math.floor(nowMs / 1000), snapshot: exported.last, cluster };
}

/** Writes the series `ALERTS` for the ratio alerts, as Prometheus does when it first evaluates their rules. */
export async function recordRatioAlerts(store: Store): Promise<void> {
  for (const { alert, expr } of tuned(alertsOf(defaultRuleSettings))) {
    if (!new RegExp(ratioAlerts).test(alert)) continue;
    const active = await ask(store, { expr: expr.replaceAll(/#.*/g, ''), instant: true });
    const series = active.map(({ metric }) => ({
      labels: { ...metric, __name__: 'ALERTS', alertname: alert, alertstate: 'pending' },
      timesMs: [1000 * store.endSeconds],
      values: [1],
    }));
    await remoteWrite(series, { url: store.prometheus.url });
  }
}

/** Typical choices of a user. */
export const choices = {
  cluster: '.*',
  team: '.*',
  namespace: '.*',
  workload: '.*',
  workload_kind: '.*',
  qos: '.*',
  group: '.*',
  pool: '.*',
  priority: '1000',
  node: caseNodes.underPressure,
} as const;

export type Chosen = Readonly<Record<string, string>>;

/** The same for a dashboard. That of one workload has no choice "All". */
export const choicesFor = ({ uid }: Board): Chosen =>
  uid === 'evictrank-workload' ? { ...choices, namespace: 'search', workload: 'indexer' } : choices;

export interface TimeRange {
  readonly endSeconds: number;
  readonly rangeSeconds: number;
  readonly stepSeconds: number;
}

/** Replaces variables as Grafana's Prometheus data source does. Those with several values are chosen as `a|b`. */
export function interpolate(
  expr: string,
  { endSeconds, rangeSeconds, stepSeconds }: TimeRange,
  chosen: Chosen,
): string {
  const values: Chosen = {
    ...chosen,
    '__to:date:seconds': String(endSeconds),
    __range: `${rangeSeconds}s`,
    __range_s: String(rangeSeconds),
    __interval_ms: String(stepSeconds * 1000),
    __interval: `${stepSeconds}s`,
    __rate_interval: `${4 * stepSeconds}s`,
  };
  return expr.replace(
    /\$([a-z_]\w*)|\$\{([\w:]+?)(?::pipe)?\}/g,
    (name, plain?: string, inBraces?: string) => {
      const value = values[plain ?? inBraces ?? ''];
      if (value === undefined) throw new Error(`unknown variable ${name}: ${expr}`);
      return value;
    },
  );
}

/** The queries of the variables, by name. */
export function variableQueries({ templating }: Board): ReadonlyMap<string, string> {
  return new Map(
    templating.list.flatMap(({ name, query }) => {
      const expr = typeof query === 'string' ? undefined : /^query_result\((.+)\)$/.exec(query.query)?.[1];
      return expr === undefined ? [] : [[name, expr] as const];
    }),
  );
}

export type Reader = Pick<Store, 'endSeconds'> & { readonly prometheus: Pick<TestPrometheus, 'url'> };

/** Adds the hidden variables. As in Grafana, their regular expression reads each series as text. */
export async function withHidden(
  store: Reader,
  board: Board,
  chosen = choicesFor(board),
  range: Partial<TimeRange> = {},
): Promise<Chosen> {
  const all = { ...chosen };
  for (const [name, expr] of variableQueries(board)) {
    const { hide, regex = '' } = board.templating.list.find((one) => one.name === name) as Variable;
    if (!hide) continue;
    const pattern = new RegExp(regex.slice(1, -1));
    const series = await ask(store, { expr, instant: true, ...range }, all);
    const texts = series.map(({ metric }) =>
      Object.entries(metric).map(([key, value]) => `${key}="${value}"`),
    );
    all[name] = texts.flatMap((labels) => pattern.exec(`{${labels}}`)?.[1] ?? []).join('|');
  }
  return all;
}

export const isReal = ({ metric }: Series): boolean => !Object.values(metric).includes(placeholder);

/** The series of a query, without the row that stands in for an empty answer. */
export async function ask(...asked: Parameters<typeof askAsGrafana>): Promise<readonly Series[]> {
  return (await askAsGrafana(...asked)).filter(isReal);
}

/** Runs a query like Grafana does for a dashboard that was just opened. */
async function askAsGrafana(
  { prometheus, endSeconds }: Reader,
  {
    expr,
    instant = false,
    stepSeconds = 300,
    // Within the history, so that growth can be computed.
    rangeSeconds = historyHours * 3600 - 600,
    isAligned = false,
  }: Pick<Target, 'expr' | 'instant'> & Partial<TimeRange> & { readonly isAligned?: boolean },
  chosen: Chosen = choices,
): Promise<readonly Series[]> {
  const query = interpolate(expr, { endSeconds, rangeSeconds, stepSeconds }, chosen);
  const aligned = (seconds: number): string =>
    String(isAligned ? seconds - (seconds % stepSeconds) : seconds);
  const time = instant
    ? { time: String(endSeconds) }
    : { start: aligned(endSeconds - rangeSeconds), end: aligned(endSeconds), step: String(stepSeconds) };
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

/** @param range with it, points are at multiples of the step, as in Grafana. */
export function answersOf(
  store: Reader,
  { targets }: Pick<Panel, 'targets'>,
  chosen?: Chosen,
  range?: Omit<TimeRange, 'endSeconds'>,
): Promise<Answer[]> {
  const options = range && { ...range, isAligned: true };
  return Promise.all(
    targets.map(async (target) => ({
      target,
      stepSeconds: range?.stepSeconds,
      series: await askAsGrafana(store, { ...target, ...options }, chosen),
    })),
  );
}
