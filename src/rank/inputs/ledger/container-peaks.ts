/**
 * The hourly peaks of containers. Reading them all would be a second pass over the week, although most pods have only one
 * container, which uses all of the pod's memory but that of the sandbox.
 *
 * So such a container gets its pod's peaks, less the difference between the two at the ends of the period. Its own samples are
 * read if that difference is large or unknown, as in a pod that started or ended, or if the peak is near its limit.
 */

import { formatDuration, hourAt, hourMs } from '../../../base/foundation/time.ts';
import { nearRatio } from '../../../base/kubelet/kill-cause.ts';
import type { Labels, Sample } from '../../../base/prometheus/client.ts';
import { PrometheusError } from '../../../base/prometheus/failures.ts';
import { labelList, maxBy, oneOf, withLabel } from '../../../base/prometheus/promql.ts';
import { askByName, askHistoryInParts, askSamples } from '../queries/ask-in-parts.ts';
import { askHours, type HourlySeries, type HoursQuestion } from '../queries/hours.ts';
import { type LabelKeys, narrow, type QueryScope } from '../queries/scope.ts';
import {
  containerPeakQuery,
  containerSeries,
  inAnyPod,
  type UsageSource,
  usageKeys,
} from '../queries/usage-sources.ts';

/** For fewer hours, the additional queries cost more than they save. */
const minHours = 12;
/** With more names than this, one query for all containers is sent instead. */
const maxNames = 400;
/** A sandbox takes less than this. */
const sandboxBytes = 2 * 2 ** 20;
/** A pod and its container are sampled seconds apart, so they may also differ by this share of the peak. */
const toleratedShare = 0.01;

/**
 * Returns how much more each pod used than each of its containers, at the start and at the end of the hours. If the pod has
 * no series of its own, the amount is negative. Returns nothing if so many pods ended that all containers are read anyway.
 * @throws PrometheusError
 */
export async function askSurpluses(
  question: HoursQuestion,
  usage: UsageSource,
  podPeaks: readonly HourlySeries[],
): Promise<readonly Sample[]> {
  const { scope, hours } = question;
  if (!usage.isPlain || hours.last - hours.first + 1 < minHours) return [];
  const lastHour = Math.min(hours.last, hourAt(question.timeMs) - 1);
  const ended = podPeaks.filter((pod) => (pod.hours.at(-1) ?? 0) < lastHour);
  if (ended.length > maxNames) return [];
  const timeMs = Math.min(question.timeMs, hours.last * hourMs);
  const { pod, container } = scope.labels.cadvisor;
  const by = usageKeys(scope);
  const surplus = (part: QueryScope, offset: string): string => {
    const containers = maxBy([...by, container], containerSeries(narrow(part, inAnyPod(part))) + offset);
    return `${maxBy(by, usage.selector(part) + offset)} - on (${labelList(by)}) group_right () ${containers} or -${containers}`;
  };
  const atStart = ` offset ${formatDuration(timeMs - (hours.first - 1) * hourMs)}`;
  return askHistoryInParts(pod, (matchers) => {
    const part = narrow(scope, matchers);
    const query = `${withLabel('edge', 'start', surplus(part, atStart))} or ${withLabel('edge', 'end', surplus(part, ''))}`;
    return askSamples('container_peak', query, { ...question, timeMs });
  }).catch((error: unknown) => {
    // The start is before the store's retention, or too long ago for one query, so the containers are read instead.
    if (error instanceof PrometheusError && error.limit !== undefined) return [];
    throw error;
  });
}

/** What has been read about the same pods and hours. */
interface KnownPods {
  readonly podPeaks: readonly HourlySeries[];
  readonly specs: readonly HourlySeries[];
  readonly surpluses: readonly Sample[];
}

/** The highest usage of containers. @throws PrometheusError */
export async function askContainerPeaks(
  question: HoursQuestion,
  known: KnownPods,
): Promise<readonly HourlySeries[]> {
  const { scope } = question;
  const { pod } = scope.labels.cadvisor;
  const ask = (narrowed: QueryScope): Promise<HourlySeries[]> =>
    askHours(
      { id: 'container_peak', exporter: 'cadvisor', allowsDownsampled: true, text: containerPeakQuery },
      { ...question, scope: narrowed },
    );
  const { derived, otherNames } = deriveContainerPeaks(known, scope.labels);
  if (derived.length <= otherNames.length || otherNames.length > maxNames) return ask(scope);
  return derived.concat(await askByName(otherNames, (names) => ask(narrow(scope, [oneOf(pod, names)]))));
}

interface DerivedPeaks {
  readonly derived: readonly HourlySeries[];
  /** The pods whose containers must be read. */
  readonly otherNames: readonly string[];
}

export function deriveContainerPeaks(
  { podPeaks, specs, surpluses }: KnownPods,
  { cadvisor, ksm }: Pick<QueryScope['labels'], 'cadvisor' | 'ksm'>,
): DerivedPeaks {
  if (surpluses.length === 0) return { derived: [], otherNames: [] };
  const [specsOf, surplusesOf] = [byPod(specs, ksm), byPod(surpluses, cadvisor)];
  const derivedByName = new Map<string, HourlySeries[]>();
  const otherNames = new Set<string>();
  const peaksOf = byPod(podPeaks, cadvisor);
  for (const [key, [row]] of surplusesOf)
    if (!peaksOf.has(key)) otherNames.add(row?.labels[cadvisor.pod] ?? '');
  for (const [key, peaks] of peaksOf) {
    const name = peaks[0]?.labels[cadvisor.pod] ?? '';
    const peakBytes = Math.max(...peaks.map(({ values }) => Math.max(...values)));
    const container = onlyContainer(specsOf.get(key) ?? [], peakBytes, ksm);
    const edges = surplusesOf.get(key) ?? [];
    const isClose = ({ labels, value }: Sample): boolean =>
      labels[cadvisor.container] === container &&
      Math.abs(value) <= Math.max(sandboxBytes, toleratedShare * peakBytes);
    if (container === undefined || edges.length !== 2 || !edges.every(isClose)) {
      otherNames.add(name);
      continue;
    }
    const surplusBytes = Math.max(0, Math.min(...edges.map(({ value }) => value)));
    for (const { labels, hours, values } of peaks)
      derivedByName
        .getOrInsertComputed(name, () => [])
        .push({
          labels: { ...labels, [cadvisor.container]: container },
          hours,
          values: values.map((bytes) => Math.max(0, bytes - surplusBytes)),
        });
  }
  // A query by name also returns the pods of that name in other namespaces.
  const derived = [...derivedByName].flatMap(([name, rows]) => (otherNames.has(name) ? [] : rows));
  return { derived, otherNames: [...otherNames] };
}

function byPod<Row extends { readonly labels: Labels }>(
  rows: readonly Row[],
  { cluster = '', namespace, pod }: LabelKeys,
): ReadonlyMap<string, readonly Row[]> {
  return Map.groupBy(rows, ({ labels }) => `${labels[cluster] ?? ''}/${labels[namespace]}/${labels[pod]}`);
}

/** Returns the name of the pod's only container, unless several pods had the name, or the peak is near a limit. */
function onlyContainer(
  specs: readonly HourlySeries[],
  peakBytes: number,
  keys: LabelKeys,
): string | undefined {
  const valuesOf = (label: string, rows: readonly HourlySeries[]): (string | undefined)[] => [
    ...new Set(rows.map(({ labels }) => labels[label])),
  ];
  const lasting = specs.filter(
    ({ labels }) => labels.spec_part === 'container' || labels.restart_policy === 'Always',
  );
  const [uids, names] = [valuesOf(keys.uid, specs), valuesOf(keys.container, lasting)];
  const isNearLimit = specs.some(
    ({ labels, values }) => labels.spec_part === 'limit' && peakBytes > nearRatio * Math.min(...values),
  );
  return uids.length === 1 && uids[0] !== undefined && names.length === 1 && !isNearLimit
    ? names[0]
    : undefined;
}
