/** Queries the peak usage of pods and containers for each hour of the ledger, which holds their past (rank/ledger/ledger.ts). */

import { formatDuration } from '../../../base/foundation/time.ts';
import type { Sample } from '../../../base/prometheus/client.ts';
import { allowingDownsampled } from '../../../base/prometheus/downsampling.ts';
import { maxBy, oneOf, overRange, sumBy, withLabel } from '../../../base/prometheus/promql.ts';
import { askByName, askSamples, type Question } from '../queries/ask-in-parts.ts';
import { askHours, type HourlySeries, type HoursQuestion } from '../queries/hours.ts';
import { type PodName, scopeOfName } from '../queries/lifetimes.ts';
import { leastHeldQuery } from '../queries/memory-kinds.ts';
import { narrow, type QueryScope } from '../queries/scope.ts';
import {
  containerPeakQuery,
  containerSeries,
  podCgroupSeries,
  podUsageSources,
  recordedPeaks,
  summedPeaks,
  type UsageSource,
  usageKeys,
} from '../queries/usage-sources.ts';

/** The highest usage of pods. If a source started later, the hours before come from the others. @throws PrometheusError */
export async function askPodPeaks(question: HoursQuestion, usage: UsageSource): Promise<HourlySeries[]> {
  const { first } = question.hours;
  const recorded = question.scope.labels.cadvisor.cluster === undefined ? [recordedPeaks] : [];
  let found: HourlySeries[] = [];
  let { last } = question.hours;
  for (const { peakQuery, isPlain } of new Set([usage, ...podUsageSources, ...recorded, summedPeaks])) {
    const query = {
      id: 'pod_peak',
      exporter: 'cadvisor',
      allowsDownsampled: isPlain,
      text: peakQuery,
    } as const;
    const rows = await askHours(query, { ...question, hours: { first, last } });
    found = found.concat(rows);
    for (const { hours } of rows) last = Math.min(last, (hours[0] ?? Infinity) - 1);
    if (last < first) break;
  }
  return found;
}

/** The part of an hour in which a name belonged to one pod. Usage series have no uid, so only time tells such pods apart. */
export interface Slice extends PodName {
  readonly afterMs: number;
  readonly untilMs: number;
}

/** This batch size keeps a query below the 16 KiB of VictoriaMetrics, even with the longest names. */
const slicesPerQuery = 6;

export interface PeaksOfSlice {
  /** The samples of the pod and its containers in the whole slice. */
  readonly samples: readonly Sample[];
  /** The pod's peak; NaN = no samples. Downsampled periods that are only partly in the slice are left out. */
  readonly podBytes: number;
}

const downsampledMs = 5 * 60_000;

/** @throws PrometheusError */
export async function askSlicePeaks<Asked extends Slice>(
  question: Question,
  usage: UsageSource,
  slices: readonly Asked[],
): Promise<(PeaksOfSlice & { readonly slice: Asked })[]> {
  const raw = await askSlices(question, usage, slices);
  const periods = slices.flatMap((slice, index) => {
    const afterMs = Math.ceil(slice.afterMs / downsampledMs) * downsampledMs;
    const untilMs = Math.floor(slice.untilMs / downsampledMs) * downsampledMs;
    return usage.isPlain && raw[index]?.length === 0 && afterMs < untilMs
      ? { ...slice, afterMs, untilMs, index }
      : [];
  });
  const coarse = await askSlices(
    { ...question, client: allowingDownsampled(question.client) },
    usage,
    periods,
  );
  const byIndex = new Map(periods.map(({ index }, i) => [index, coarse[i]]));
  const isOfPod = ({ labels }: Sample): boolean =>
    labels[question.scope.labels.cadvisor.container] === undefined;
  return slices.map((slice, i) => ({
    slice,
    samples: raw[i] ?? [],
    podBytes: (byIndex.get(i) ?? raw[i])?.find(isOfPod)?.value ?? Number.NaN,
  }));
}

async function askSlices(
  question: Question,
  usage: UsageSource,
  slices: readonly Slice[],
): Promise<Sample[][]> {
  // The first source is also the default if there is no current usage. The store may then have any of them, so all are queried.
  const sources = usage === podUsageSources[0] ? podUsageSources : [usage];
  const peaks = slices.map((): Sample[] => []);
  const queries = slices.map((slice, i) => {
    const scope = scopeOfName(question.scope, slice);
    // Prometheus 2 includes the start of a range, where the last sample of the predecessor may be.
    const range = formatDuration(Math.max(1, slice.untilMs - slice.afterMs - 1));
    const agoMs = question.timeMs - slice.untilMs;
    const offset = agoMs > 0 ? ` offset ${formatDuration(agoMs)}` : '';
    const part = { sinceMs: slice.afterMs, offset };
    const ofPod = sources.map((source) => source.peakQuery(scope, range, part)).join(' or ');
    return withLabel('slice', String(i), `${ofPod} or ${containerPeakQuery(scope, range, offset)}`);
  });
  for (let from = 0; from < queries.length; from += slicesPerQuery) {
    const query = queries.slice(from, from + slicesPerQuery).join(' or ');
    for (const sample of await askSamples('pod_peak', query, question))
      peaks[Number(sample.labels.slice)]?.push(sample);
  }
  return peaks;
}

/**
 * Returns the hourly peaks of the held memory of some pods, or of their anonymous memory if the held memory is unknown.
 * @throws PrometheusError
 */
export function askRssPeaks(
  question: HoursQuestion,
  names: readonly string[],
): Promise<readonly HourlySeries[]> {
  const { pod, container } = question.scope.labels.cadvisor;
  const text = (scope: QueryScope, range: string): string => {
    const metric = 'container_memory_rss';
    const by = usageKeys(scope);
    const ofContainers = maxBy([...by, container], overRange(containerSeries(scope, metric), range));
    const held = leastHeldQuery((name) => podCgroupSeries(scope, name));
    return `${maxBy(by, `max_over_time(${held}[${range}:5m])`)} or ${maxBy(by, overRange(podCgroupSeries(scope, metric), range))} or ${sumBy(by, ofContainers)}`;
  };
  return askByName(names, (some) =>
    askHours(
      { id: 'rss_peak', exporter: 'cadvisor', text },
      { ...question, scope: narrow(question.scope, [oneOf(pod, some)]) },
    ),
  );
}
