/** What cAdvisor exports about a cgroup v2 in addition to its working set. */
import type { DemoContainer, DemoPod } from './description.ts';

/** One cAdvisor series on a grid of times: `timesMs[i]` belongs to `values[i]`. */
export interface CadvisorSeries {
  readonly metric: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly timesMs: readonly number[];
  readonly values: readonly number[];
  /** `hours` = only the last hours are queried. */
  readonly history: 'week' | 'hours';
}

const killsOf = ({ restarts }: DemoContainer): readonly number[] =>
  restarts.flatMap(({ atMs, reason }) => (reason === 'OOMKilled' ? atMs : []));

/** Only the cause of a kill needs older samples. */
function historyOf({ containers }: DemoPod): CadvisorSeries['history'] {
  return containers.some((one) => killsOf(one).length > 0) ? 'week' : 'hours';
}

export function rssOf(workingSet: CadvisorSeries, pod: DemoPod): CadvisorSeries {
  return {
    ...workingSet,
    metric: 'container_memory_rss',
    values: workingSet.values.map((bytes) => Math.floor(bytes * pod.anonymousShare)),
    history: workingSet.history === 'week' ? historyOf(pod) : 'hours',
  };
}

/** The kinds of memory, the limit and the high-water mark of a pod or container. All page cache is active. */
export function* detailSeries(workingSet: CadvisorSeries, pod: DemoPod): Generator<CadvisorSeries> {
  const { labels, values } = workingSet;
  const history = historyOf(pod);
  const of = (name: string, own: readonly number[]): CadvisorSeries => ({
    ...workingSet,
    metric: `container_${name}`,
    values: own,
    history,
  });
  const cache = values.map((bytes) => bytes - Math.floor(bytes * pod.anonymousShare));
  const zeros = values.map(() => 0);
  const container = pod.containers.find(({ name }) => name === labels.container);
  const limitBytes = container
    ? (container.limits.memoryBytes ?? pod.podLevel?.limits.memoryBytes ?? 0)
    : podLimitBytes(pod);
  yield of('memory_cache', cache);
  yield of('memory_total_active_file_bytes', cache);
  yield of('memory_total_inactive_file_bytes', zeros);
  yield of(
    'spec_memory_limit_bytes',
    values.map(() => limitBytes),
  );
  if (container !== undefined) return;
  yield of('memory_max_usage_bytes', highWater(workingSet, pod));
  // Only cgroup v1 counts how often a limit was hit.
  yield of('memory_failcnt', zeros);
}

/** 0 unless every container has a limit, or the pod has one. Init containers run next to the sidecars. */
function podLimitBytes({ containers, podLevel, overheadBytes = 0 }: DemoPod): number {
  const limitsOf = (...roles: readonly string[]): number[] =>
    containers.filter(({ role }) => roles.includes(role)).map(({ limits }) => limits.memoryBytes ?? Infinity);
  const sumOf = (limits: readonly number[]): number => limits.reduce((a, b) => a + b, 0);
  const starting = sumOf(limitsOf('sidecar')) + Math.max(0, ...limitsOf('init'));
  const bytes = podLevel?.limits.memoryBytes ?? Math.max(sumOf(limitsOf('main', 'sidecar')), starting);
  return bytes === Infinity ? 0 : bytes + overheadBytes;
}

/** The kernel also records the peaks between samples: at a kill, the limit and what the other containers used. */
function highWater({ timesMs, values }: CadvisorSeries, { containers }: DemoPod): readonly number[] {
  const peaks = containers.flatMap((killed) =>
    killsOf(killed).map((atMs) => {
      const used = containers.map((one) => (one === killed ? one.limits.memoryBytes : one.usageAt?.(atMs)));
      return { atMs, bytes: used.reduce<number>((sum, bytes = 0) => sum + bytes, 0) };
    }),
  );
  let mark = 0;
  return values.map((bytes, i) => {
    mark = Math.max(mark, bytes);
    for (const peak of peaks) if (peak.atMs <= (timesMs[i] ?? 0)) mark = Math.max(mark, peak.bytes);
    return mark;
  });
}
