/** Sizes workloads as `review` would have at an earlier time, and reads what they used afterwards. */

import { describeError } from '../../base/foundation/errors.ts';
import { dayMs, formatMoment, hourMs } from '../../base/foundation/time.ts';
import { isCanceled, PrometheusError } from '../../base/prometheus/failures.ts';
import { type LaterUsage, type SizingTrial, trySizing } from '../../plan/review/sizing-trial.ts';
import type { WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import { series } from '../../rank/inputs/queries/scope.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import { groupPods } from '../../rank/ranking/workload-pods.ts';
import { type PrometheusReading, readPrometheus } from '../prometheus.ts';
import type { PrometheusSource } from '../source.ts';
import type { SourceBackend } from '../source-backend.ts';
import { UnusableInputsError } from '../unusable-inputs.ts';

export interface TestedSizing extends SizingTrial {
  readonly sizedAtMs: number;
  /** The history before and after that time. */
  readonly earlierHours: number;
  readonly laterHours: number;
  /** Missing data and its effect. */
  readonly caveats: readonly string[];
}

interface UntestedSizing extends Partial<Pick<TestedSizing, 'caveats'>> {
  /** Why the sizing could not be tested. */
  readonly notTested: string;
}

export type SizingBacktest = TestedSizing | UntestedSizing;

interface TestRange {
  readonly sinceMs: number;
  readonly nowMs: number;
}

const minHistoryDays = 3;
/**
 * The least share of the history that is kept for the test, such as three of ten days. A shorter history is split in the same
 * proportion, so its workloads are sized from less than the window.
 */
const minLaterShare = 0.3;

/** A failed query is reported as the reason, so that the rest of a backtest is still shown. */
export async function backtestSizing(
  source: PrometheusSource,
  backend: SourceBackend,
  range: TestRange,
): Promise<SizingBacktest> {
  if (range.nowMs - range.sinceMs < dayMs) return { notTested: '--since must be at least 1d for that' };
  try {
    return await sizeAndCompare(source, backend, range);
  } catch (error) {
    if (!(error instanceof PrometheusError) || isCanceled(error)) throw error;
    return { notTested: describeError(error) };
  }
}

async function sizeAndCompare(
  source: PrometheusSource,
  backend: SourceBackend,
  { sinceMs, nowMs }: TestRange,
): Promise<SizingBacktest> {
  const { windowMs } = source.config;
  // Peaks are kept by the hour, so only a split at a full hour keeps the two parts apart.
  const endMs = Math.floor(nowMs / hourMs) * hourMs;
  const mostDays = Math.floor((nowMs - sinceMs) / dayMs);
  const historyMs = await askHistory(
    backend,
    endMs,
    Math.max(mostDays * dayMs + windowMs, minHistoryDays * dayMs),
  );
  if (historyMs < minHistoryDays * dayMs) {
    return { notTested: `Prometheus has less than ${minHistoryDays} days of history` };
  }
  const spareMs = Math.max(historyMs - windowMs, historyMs * minLaterShare);
  const laterMs = Math.min(mostDays, Math.round(spareMs / dayMs), Math.floor(historyMs / dayMs) - 1) * dayMs;
  const sizedAtMs = endMs - laterMs;

  const earlier = await readSizesAt(source, backend, sizedAtMs).catch(ignoreNoPods);
  if (earlier === undefined) {
    return { notTested: `Prometheus has no pods at ${formatMoment(sizedAtMs)}; try a shorter --since` };
  }
  const laterSource = { ...source, config: { ...source.config, windowMs: laterMs } };
  const later = await readPrometheus(laterSource, backend, { atMs: nowMs, needsWindow: true });
  const trial = trySizing(earlier.workloads, laterUsageLookup(later));
  const caveats = [...new Set([...earlier.gaps, ...gapsOf(later)])];
  if (trial.workloads.length === 0) {
    return { notTested: `no workload had a recommendation at ${formatMoment(sizedAtMs)}`, caveats };
  }
  return {
    sizedAtMs,
    earlierHours: Math.min(windowMs, historyMs - laterMs) / hourMs,
    laterHours: laterMs / hourMs,
    ...trial,
    caveats,
  };
}

interface EarlierSizes extends Pick<Snapshot, 'workloads'> {
  readonly gaps: readonly string[];
}

/** Keeps only the result, so that this window is freed before the later one is read. */
async function readSizesAt(
  source: PrometheusSource,
  backend: SourceBackend,
  atMs: number,
): Promise<EarlierSizes> {
  const reading = await readPrometheus(source, backend, { atMs, needsWindow: true, needsCuts: true });
  return {
    workloads: reading.snapshot.workloads.filter(({ replicas }) => replicas > 0),
    gaps: gapsOf(reading),
  };
}

/** How far back there are nodes, in whole hours. The hour that ends at the first sample counts. */
async function askHistory({ client, scope }: SourceBackend, endMs: number, mostMs: number): Promise<number> {
  const { rows } = await client.range({
    id: 'oldest_data',
    query: `count(${series(scope, 'kube_node_info')})`,
    startMs: endMs - Math.ceil(mostMs / hourMs) * hourMs,
    endMs,
    stepMs: hourMs,
  });
  const oldestMs = rows[0]?.timesMs[0];
  return oldestMs === undefined ? 0 : endMs - oldestMs + hourMs;
}

function ignoreNoPods(error: unknown): undefined {
  if (error instanceof UnusableInputsError) return undefined;
  throw error;
}

function gapsOf({ history }: PrometheusReading): string[] {
  return history.problems.map(({ message }) => message);
}

function laterUsageLookup(reading: PrometheusReading): (workload: WorkloadKey) => LaterUsage {
  const { snapshot, history } = reading;
  const isRead = gapsOf(reading).length === 0;
  const partlyMeasured = new Set(
    snapshot.workloads
      .filter(({ replicas, seenReplicas }) => seenReplicas < replicas)
      .map(({ workload }) => workloadKeyText(workload)),
  );
  const running = groupPods(snapshot.nodes);
  return (workload) => {
    const key = workloadKeyText(workload);
    const { facts, measuredHours = [] } = history.ofWorkload(
      workload,
      running.get(key)?.map(({ pod }) => pod) ?? [],
    );
    return {
      hours: measuredHours,
      isComplete: isRead && !partlyMeasured.has(key) && (facts.oomKills ?? 0) === 0,
    };
  };
}
