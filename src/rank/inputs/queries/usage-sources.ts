import { formatDuration } from '../../../base/foundation/time.ts';
import { labelList, maxBy, minBy, sumBy } from '../../../base/prometheus/promql.ts';
import { labelNames, narrow, type QueryScope, series } from './scope.ts';
import type { InputSource } from './source.ts';

/** A source of pod usage, with a query for peaks. */
export interface UsageSource extends InputSource {
  /** @param sinceMs leaves out older samples. */
  readonly query: (scope: QueryScope, sinceMs?: number) => string;
  /** Its series before any aggregation. */
  readonly selector: (scope: QueryScope) => string;
  /** The series of the whole node in the same scrape. */
  readonly nodeSelector: (scope: QueryScope) => string;
  /** True if `peakQuery` takes the maximum of plain series, which is cheap and which downsampled data has. */
  readonly isPlain: boolean;
  /** Highest working set of each pod over a PromQL duration that ends at the evaluation time. */
  readonly peakQuery: (scope: QueryScope, range: string, part?: PartOfRange) => string;
}

/** Restricts a range to the time in which a name belonged to one pod. */
interface PartOfRange {
  /** Older samples don't count, although they are still current. */
  readonly sinceMs: number;
  /** Moves the end of the range: empty, or PromQL's modifier after a space. */
  readonly offset: string;
}

/** Labels that identify a pod in series of cAdvisor and the kubelet, which have no uid. */
export function usageKeys(scope: QueryScope): (string | undefined)[] {
  return labelNames(scope.labels.cadvisor, ['cluster', 'namespace', 'pod']);
}

const workingSet = 'container_memory_working_set_bytes';
const rss = 'container_memory_rss';

/**
 * Returns a matcher that leaves out the cgroups outside of pods. Prometheus goes through the names of all pods for this matcher,
 * so it is omitted if the scope already selects pods by name.
 */
export function inAnyPod({ labels, matchers = '' }: QueryScope): string[] {
  const { pod } = labels.cadvisor;
  const isListed = matchers
    .split(',')
    .some((one) => one.startsWith(pod) && namesPattern.test(one.slice(pod.length)));
  return isListed ? [] : [`${pod}!=""`];
}

const namesPattern = /^=~?"\w[\w.\\-]*(\|\w[\w.\\-]*)*"$/;

/** Cgroups of pods. containerd's pause container also has container="", but it has an image. */
export function podCgroupSeries(scope: QueryScope, metric = workingSet): string {
  const { container } = scope.labels.cadvisor;
  return series(scope, metric, `${container}=""`, ...inAnyPod(scope), 'image=""');
}

export function containerSeries(scope: QueryScope, metric = workingSet): string {
  const { container } = scope.labels.cadvisor;
  return series(scope, metric, `${container}!=""`, `${container}!="POD"`);
}

/** The series whose latest sample is not older than a time, if one is given. */
export function sampledSince(selector: string, sinceMs: number | undefined): string {
  return sinceMs === undefined ? selector : `${selector} and timestamp(${selector}) >= ${sinceMs / 1000}`;
}

function sumOfContainers(scope: QueryScope, sinceMs?: number): string {
  const { container } = scope.labels.cadvisor;
  return sumBy(
    usageKeys(scope),
    maxBy([...usageKeys(scope), container], sampledSince(containerSeries(scope), sinceMs)),
  );
}

/**
 * The last sample of an init container stays current for minutes after it has ended, next to those of the containers that
 * follow it. kube-state-metrics shows that it has ended, if both exporters have the same label names.
 */
function sumOfRunningContainers(scope: QueryScope, sinceMs?: number): string {
  const names = ['cluster', 'namespace', 'pod', 'container'];
  const by = labelNames(scope.labels.cadvisor, names);
  if (labelList(by) !== labelList(labelNames(scope.labels.ksm, names)))
    return sumOfContainers(scope, sinceMs);
  const ended = `${maxBy(by, series(scope, 'kube_pod_init_container_status_running'))} == 0`;
  return sumBy(
    usageKeys(scope),
    `${maxBy(by, sampledSince(containerSeries(scope), sinceMs))} unless ${ended}`,
  );
}

const rootCgroup = (scope: QueryScope): string => series(scope, workingSet, 'id="/"');

/** A source with one series per pod. */
function onePerPod(
  metric: string,
  selector: (scope: QueryScope) => string,
  nodeSelector = rootCgroup,
): UsageSource {
  return {
    metric,
    exporter: 'cadvisor',
    selector,
    nodeSelector,
    isPlain: true,
    query: (scope, sinceMs) => maxBy(usageKeys(scope), sampledSince(selector(scope), sinceMs)),
    peakQuery: (scope, range, part) =>
      maxBy(usageKeys(scope), `max_over_time(${selector(scope)}[${range}]${part?.offset ?? ''})`),
  };
}

/** Step at which the containers are summed: a common scrape interval. */
const sumStepMs = 60_000;

/** Working set of each pod, in order of preference. */
export const podUsageSources: readonly [UsageSource, UsageSource, UsageSource] = [
  // The value that the kubelet itself uses for ranking (from /metrics/resource).
  onePerPod(
    'pod_memory_working_set_bytes',
    (scope) => series(scope, 'pod_memory_working_set_bytes'),
    (scope) => series(scope, 'node_memory_working_set_bytes'),
  ),
  onePerPod('container_memory_working_set_bytes (pod cgroup)', podCgroupSeries),
  {
    // This sum is a little too low, because it excludes the pause container and files in memory-backed volumes.
    metric: 'container_memory_working_set_bytes (sum of containers)',
    exporter: 'cadvisor',
    selector: containerSeries,
    nodeSelector: rootCgroup,
    isPlain: false,
    query: sumOfContainers,
    // The containers peak at different times, so they are summed at each step first.
    peakQuery: (scope, range, part) =>
      `max_over_time((${sumOfRunningContainers(scope, part?.sinceMs)})[${range}:${formatDuration(sumStepMs)}]${part?.offset ?? ''})`,
  },
];

const recorded = 'namespace_pod:memory_working_set_bytes:max1h';

/**
 * Hourly peaks from the recording rule in alerts/recording.rules.yaml, for hours whose samples are gone. The rule runs at any
 * minute of the hour, so a peak may count for the next hour.
 */
export const recordedPeaks: UsageSource = {
  ...onePerPod(recorded, (scope) => series(scope, recorded)),
  isPlain: false,
  peakQuery: (scope) => maxBy(usageKeys(scope), `last_over_time(${series(scope, recorded)}[65m])`),
};

/** Anonymous memory of each pod, in order of preference. */
export const podRssSources: readonly [InputSource, InputSource] = [
  {
    metric: 'container_memory_rss (pod cgroup)',
    exporter: 'cadvisor',
    query: (scope) => minBy(usageKeys(scope), podCgroupSeries(scope, rss)),
  },
  {
    metric: 'container_memory_rss (sum of containers)',
    exporter: 'cadvisor',
    query(scope) {
      const { container } = scope.labels.cadvisor;
      return sumBy(usageKeys(scope), minBy([...usageKeys(scope), container], containerSeries(scope, rss)));
    },
  },
];

export function containerPeakQuery(scope: QueryScope, range: string, offset = ''): string {
  const { container } = scope.labels.cadvisor;
  const selector = containerSeries(narrow(scope, inAnyPod(scope)));
  return maxBy([...usageKeys(scope), container], `max_over_time(${selector}[${range}]${offset})`);
}

/** Hours with only downsampled container data use this sum, an upper bound because containers peak at different times. */
export const summedPeaks: Pick<UsageSource, 'peakQuery' | 'isPlain'> = {
  isPlain: true,
  peakQuery: (scope, range) => sumBy(usageKeys(scope), containerPeakQuery(scope, range)),
};
