import type { WrittenSeries } from '../remote-write.ts';
import { cadvisorSeries, workingSetMetric } from './cadvisor.ts';
import type { CadvisorSeries } from './cgroup-v2.ts';
import type { DemoCluster, DemoPod } from './description.ts';
import { diskSeries } from './disk-incident.ts';
import type { ExposedSeries } from './exposed-series.ts';
import { objectStateSeries } from './kube-state-metrics-objects.ts';
import { podStateSeries } from './kube-state-metrics-pods.ts';
import { kubeletSeries, upSeries } from './kubelet-series.ts';
import { nightMinutes, nightNode } from './night.ts';
import { nodeExporterSeries } from './node-exporter.ts';
import { schedulerSeries } from './scheduler-series.ts';
import {
  type KubeletPath,
  kubeletTarget,
  kubeStateMetricsTarget,
  nodeExporterTarget,
  type ScrapeTarget,
  schedulerTarget,
  storedLabels,
} from './scrape-target.ts';
import { hourMs, minuteMs } from './units.ts';

/** Which part of the cluster's series to make, and how the cluster is scraped. */
export interface SeriesOptions {
  readonly startMs: number;
  /** Time of the newest sample of all series that still exist. */
  readonly endMs: number;
  /** Interval between samples of usage; default two minutes. */
  readonly usageStepMs?: number;
  /** Interval between all other samples; default four minutes, because Prometheus looks back five. */
  readonly stateStepMs?: number;
  /** Length of series whose history is not needed; default two hours. */
  readonly recentMs?: number;
  /** Whether the kubelet's /metrics/resource is scraped, too. Default: no, as in most installations. */
  readonly hasResourceMetrics?: boolean;
  /** Whether kube-scheduler's /metrics/resources is scraped, and with or without honor_labels. Default: not scraped. */
  readonly scheduler?: 'honored' | 'exported';
  /** Without it kube-state-metrics' labels become `exported_…`; default true. */
  readonly honorsStateLabels?: boolean;
  /** Labels on every series, such as `cluster`. */
  readonly externalLabels?: Readonly<Record<string, string>>;
  /** Called after the state of each pod and the usage of each node. */
  readonly onPart?: (part: 'pod' | 'node') => void;
}

/**
 * All series of the cluster between two times, as Prometheus would store them. Lazy: builds the samples of one node at
 * a time. Call it for a week to fill a store, or for a few seconds to update it.
 */
export function* seriesOf(cluster: DemoCluster, options: SeriesOptions): Generator<WrittenSeries> {
  const usageGrid = gridOf(options.startMs, options.endMs, options.usageStepMs ?? 2 * minuteMs);
  const stateGrid = stateGridOf(options);
  const recentFromMs = options.endMs - (options.recentMs ?? 2 * hourMs);
  const nightGrid = [...new Set([...stateGrid, ...minutesOfNight(cluster, options)])].sort((a, b) => a - b);
  const podsByNode = groupByNode(cluster.pods);
  for (const exposed of exposedSeries(cluster, podsByNode, options)) {
    const grid = exposed.history === 'minutes' ? nightGrid : stateGrid;
    const series = sampled(exposed, grid, { ...options, recentFromMs });
    if (series !== undefined) {
      yield withLabels(series, options);
    }
  }
  for (const node of cluster.nodes) {
    const target = kubeletTarget(node, '/metrics/cadvisor');
    const pods = podsByNode.get(node.name) ?? [];
    for (const series of cadvisorSeries(node, pods, usageGrid)) {
      const isKept = series.history === 'week' || node.name === nightNode;
      const kept = isKept ? series : recentPart(series, recentFromMs);
      if (kept.timesMs.length > 0) {
        yield withLabels({ ...kept, labels: storedLabels(target, series.metric, series.labels) }, options);
      }
      const resource = options.hasResourceMetrics === true ? resourceSeries(series) : undefined;
      if (resource !== undefined) {
        const labels = storedLabels(
          kubeletTarget(node, '/metrics/resource'),
          resource.metric,
          resource.labels,
        );
        yield withLabels({ ...series, labels }, options);
      }
    }
    options.onPart?.('node');
  }
}

function* exposedSeries(
  cluster: DemoCluster,
  podsByNode: ReadonlyMap<string, readonly DemoPod[]>,
  options: SeriesOptions,
): Generator<ExposedSeries> {
  const stateTarget = kubeStateMetricsTarget(options.honorsStateLabels ?? true);
  const scheduler = options.scheduler && schedulerTarget(options.scheduler === 'honored');
  const paths: readonly KubeletPath[] = [
    '/metrics',
    '/metrics/cadvisor',
    ...(options.hasResourceMetrics === true ? (['/metrics/resource'] as const) : []),
  ];
  const targets: readonly ScrapeTarget[] = [
    stateTarget,
    ...(scheduler === undefined ? [] : [scheduler]),
    ...cluster.nodes.map(nodeExporterTarget),
  ];
  yield* upSeries(cluster, targets, paths);
  yield* objectStateSeries(cluster, stateTarget);
  for (const node of cluster.nodes) {
    yield* kubeletSeries(node);
    if (cluster.hasDiskIncident) yield* diskSeries(cluster, node, podsByNode.get(node.name) ?? []);
    yield* nodeExporterSeries(node, podsByNode.get(node.name) ?? []);
  }
  const ips = new Map(cluster.nodes.map(({ name, ip }) => [name, ip]));
  for (const pod of cluster.pods) {
    if (overlaps(pod, options)) {
      yield* podStateSeries(pod, ips.get(pod.node ?? '') ?? '', stateTarget);
      if (scheduler !== undefined) {
        yield* schedulerSeries(pod, scheduler);
      }
    }
    options.onPart?.('pod');
  }
}

function groupByNode(pods: readonly DemoPod[]): ReadonlyMap<string, readonly DemoPod[]> {
  const groups = new Map<string, DemoPod[]>();
  for (const pod of pods) {
    const group = groups.get(pod.node ?? '') ?? [];
    groups.set(pod.node ?? '', group);
    group.push(pod);
  }
  return groups;
}

function overlaps(pod: DemoPod, { startMs, endMs }: SeriesOptions): boolean {
  return pod.createdMs <= endMs && (pod.deletedMs === undefined || pod.deletedMs >= startMs);
}

/** Counted back from the end, so that the newest sample is exactly there. */
function gridOf(startMs: number, endMs: number, stepMs: number): readonly number[] {
  const count = Math.floor((endMs - startMs) / stepMs) + 1;
  return Array.from({ length: count }, (_, index) => endMs - (count - 1 - index) * stepMs);
}

/** Coarse, but with a sample per minute in the last 20 minutes, so that recent changes have exact times. */
function stateGridOf({ startMs, endMs, stateStepMs = 4 * minuteMs }: SeriesOptions): readonly number[] {
  const fineFromMs = Math.max(startMs, endMs - 20 * minuteMs);
  const fine = gridOf(fineFromMs, endMs, Math.min(minuteMs, stateStepMs));
  const coarse = gridOf(startMs, endMs, stateStepMs).filter((timeMs) => timeMs < (fine[0] ?? endMs));
  return [...coarse, ...fine];
}

function minutesOfNight({ nowMs }: DemoCluster, { startMs, endMs }: SeriesOptions): readonly number[] {
  const { from, until } = nightMinutes;
  const minutes = Array.from({ length: from - until }, (_, index) => nowMs - (from - index) * minuteMs);
  return minutes.filter((timeMs) => timeMs >= startMs && timeMs <= endMs);
}

function sampled(
  series: ExposedSeries,
  gridMs: readonly number[],
  range: { startMs: number; endMs: number; recentFromMs: number },
): WrittenSeries | undefined {
  const { target, metric, labels, valueAt, untilMs, history } = series;
  const fromMs = history === 'hours' ? Math.max(series.fromMs, range.recentFromMs) : series.fromMs;
  const timesMs = gridMs.filter((timeMs) => timeMs >= fromMs && timeMs < untilMs);
  const endsHere = series.isMarked && untilMs > fromMs && untilMs >= range.startMs && untilMs <= range.endMs;
  if (timesMs.length === 0 && !endsHere) {
    return undefined;
  }
  return {
    labels: storedLabels(target, metric, labels),
    timesMs,
    values: timesMs.map(valueAt),
    ...(endsHere ? { staleAtMs: Math.ceil(untilMs) } : {}),
  };
}

function recentPart(series: CadvisorSeries, fromMs: number): CadvisorSeries {
  const first = series.timesMs.findIndex((timeMs) => timeMs >= fromMs);
  const from = first < 0 ? series.timesMs.length : first;
  return { ...series, timesMs: series.timesMs.slice(from), values: series.values.slice(from) };
}

/** The same numbers as /metrics/resource shows them (`pkg/kubelet/metrics/collectors/resource_metrics.go`). */
function resourceSeries({
  metric,
  labels,
}: CadvisorSeries): { metric: string; labels: Record<string, string> } | undefined {
  if (metric !== workingSetMetric) return undefined;
  const { id = '', container = '', image = '', namespace = '', pod = '' } = labels;
  if (id === '/') {
    return { metric: 'node_memory_working_set_bytes', labels: {} };
  }
  if (pod === '') {
    return undefined;
  }
  if (container !== '') {
    return { metric: workingSetMetric, labels: { container, namespace, pod } };
  }
  return image === '' ? { metric: 'pod_memory_working_set_bytes', labels: { namespace, pod } } : undefined;
}

function withLabels(series: WrittenSeries, { externalLabels }: SeriesOptions): WrittenSeries {
  return externalLabels === undefined
    ? series
    : { ...series, labels: { ...series.labels, ...externalLabels } };
}
