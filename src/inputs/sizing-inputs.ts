/** Inputs of recommended requests in addition to peaks. They change slowly, so they are queried once an hour. */

import { formatDuration } from '../foundation/time.ts';
import type { Sample } from '../prometheus/client.ts';
import { countBy, groupBy, labelList, maxBy, oneOf, overRange, sumBy } from '../prometheus/promql.ts';
import { askByName, askSamples, type Question } from './ask-in-parts.ts';
import { collectOwners, type OwnerInputs, valuesOf } from './owner-inputs.ts';
import { type LabelKeys, labelNames, type QueryScope, series } from './scope.ts';
import { highest, ofContainer, ofPod } from './source.ts';
import { creationTime } from './substitutes.ts';
import { usageKeys } from './usage-sources.ts';

/**
 * OOM kills that don't end a container. If the kernel kills a child process, the container keeps running, and
 * kube-state-metrics shows nothing. cAdvisor counts such kills during the lifetime of the container.
 */
export const oomEventsMetric = 'container_oom_events_total';

/** Number of OOM events by pod or container. @param increase of the metric's series, over any range */
export function oomEventsBy(labels: string, increase: string): string {
  return `sum by (${labels}) (max by (${labels}, id) (${increase}))`;
}

export interface SizingInputQuery extends Question {
  readonly windowMs: number;
}

export interface OomKillInputs {
  readonly keys: LabelKeys;
  /** False if containers without a sample may have been killed, too, because a metric has no series. */
  readonly isKnown: boolean;
  /** OOM kills in the window that a restart followed, by container. */
  readonly restarted: readonly Sample[];
  /** Containers that an OOM kill ended in the window. Those of Jobs often don't restart. */
  readonly ended: readonly Sample[];
  /** Killed init containers that end before the others start. Recommendations don't size them. */
  readonly plainInits: readonly Sample[];
  /** The highest limit of each container at one of these restarts. */
  readonly limitsAtRestarts: readonly Sample[];
  /** The last limit of each container of the killed pods. */
  readonly lastLimits: readonly Sample[];
  /** OOM kills by container, also those that didn't end it. Existing pods only. */
  readonly events: { readonly keys: LabelKeys; readonly samples: readonly Sample[] };
  /** Owners of the deleted pods with kills; undefined if there are none. */
  readonly owners: OwnerInputs | undefined;
}

/** kube-state-metrics has separate metrics for init containers, which include sidecars. */
type Family = 'kube_pod_container' | 'kube_pod_init_container';

const reasonMetric = (family: Family): string => `${family}_status_last_terminated_reason`;
const restartsMetric = (family: Family): string => `${family}_status_restarts_total`;
const isOom = 'reason="OOMKilled"';

/** Restarts are counted in steps of so many seconds. All restarts in one step get the same reason. */
const killStep = 300;

/**
 * First finds the few pods with OOM kills, then counts the kills, so no query reads the whole window of all containers.
 * @throws PrometheusError
 */
export async function collectOomKills(
  query: SizingInputQuery & { readonly isLiving: (pod: Sample) => boolean },
): Promise<OomKillInputs> {
  const { scope, windowMs, isLiving } = query;
  const keys = scope.labels.ksm;
  const range = formatDuration(windowMs);
  const hasSeries = async (id: string, metric: string): Promise<boolean> =>
    (await askSamples(id, `count(${series(scope, metric)})`, query)).length > 0;
  const [hasReasons, main, inits, events] = await Promise.all([
    hasReasonsOfRestarts(query, range),
    collectKills(query, 'kube_pod_container', range),
    collectKills(query, 'kube_pod_init_container', range),
    collectOomEvents(query, range),
  ]);
  const restarted = [...main.kills, ...inits.kills];
  const ended = [...main.ended, ...inits.ended];
  const killed = [...restarted, ...ended];
  const podNames = valuesOf(
    killed.filter((pod) => !isLiving(pod)),
    keys.pod,
  );
  const names = new Set([...valuesOf(killed, keys.pod), ...valuesOf(events.samples, events.keys.pod)]);
  const [isKnown, plainInits, lastLimits, owners] = await Promise.all([
    (hasReasons || restarted.length > 0) &&
      hasSeries('container_restarts', restartsMetric('kube_pod_container')),
    withoutSidecars(query, [...inits.kills, ...inits.ended], range),
    collectContainerLimits(query, [...names], range),
    podNames.length === 0 ? undefined : collectOwners({ ...query, podNames, range }),
  ]);
  const limitsAtRestarts = [...main.limits, ...inits.limits];
  return { keys, isKnown, restarted, ended, plainInits, limitsAtRestarts, lastLimits, events, owners };
}

/** The reasons have no series until a container restarts, so none is missing if there was no restart in the window. */
async function hasReasonsOfRestarts(query: SizingInputQuery, range: string): Promise<boolean> {
  const reasons = series(query.scope, reasonMetric('kube_pod_container'));
  const restarts = series(query.scope, restartsMetric('kube_pod_container'));
  const [now] = await askSamples('termination_reasons', `count(${reasons}) or max(${restarts}) == 0`, query);
  if (now?.value !== 0) return now !== undefined;
  const none = await askSamples('no_restarts', `max(max_over_time(${restarts}[${range}])) == 0`, query);
  return none.length > 0;
}

interface FamilyKills {
  /** With a restart. */
  readonly kills: readonly Sample[];
  readonly ended: readonly Sample[];
  readonly limits: readonly Sample[];
}

async function collectKills(query: SizingInputQuery, family: Family, range: string): Promise<FamilyKills> {
  const { scope } = query;
  const keys = scope.labels.ksm;
  const reasons = overRange(series(scope, reasonMetric(family), isOom), range);
  const byPod = maxBy([keys.cluster, keys.namespace, keys.pod], reasons);
  const names = valuesOf(await askSamples('oom_killed_pods', `${byPod} == 1`, query), keys.pod);
  const ask = (id: string, build: typeof oomKillsQuery): Promise<readonly Sample[]> =>
    askByName(names, (some) => askSamples(id, build(scope, family, oneOf(keys.pod, some), range), query));
  const [kills, limits, ended] = await Promise.all([
    ask('oom_kills', oomKillsQuery),
    ask('limits_at_oom_kills', limitsAtKillsQuery),
    askSamples('oom_ended_containers', endedQuery(scope, family, range), query),
  ]);
  return { kills, limits, ended };
}

async function withoutSidecars(
  query: SizingInputQuery,
  inits: readonly Sample[],
  range: string,
): Promise<readonly Sample[]> {
  const { scope } = query;
  const keys = scope.labels.ksm;
  const by = labelNames(keys, ofContainer);
  const sidecars = await askByName(valuesOf(inits, keys.pod), (some) => {
    const info = series(
      scope,
      'kube_pod_init_container_info',
      'restart_policy="Always"',
      oneOf(keys.pod, some),
    );
    return askSamples('killed_sidecars', groupBy(by, overRange(info, range)), query);
  });
  const keyOf = ({ labels }: Sample): string => by.map((name) => labels[name ?? '']).join('\0');
  const lasting = new Set(sidecars.map(keyOf));
  return inits.filter((one) => !lasting.has(keyOf(one)));
}

/** A finished pod keeps its reason until it is deleted, so the kill may be older than the window. */
function endedQuery(scope: QueryScope, family: Family, range: string): string {
  const by = labelNames(scope.labels.ksm, ofContainer);
  const reason = series(scope, `${family}_status_terminated_reason`, isOom);
  return `${maxBy(by, overRange(reason, range))} == 1 unless ${maxBy(by, `${reason} offset ${range}`)} == 1`;
}

/** A pod can be resized in place, often right after a kill, so the lowest limit around each restart counts. */
function limitsAtKillsQuery(scope: QueryScope, family: Family, podMatcher: string, range: string): string {
  const by = labelNames(scope.labels.ksm, ofContainer);
  const on = `and on (${labelList(by)})`;
  const around = `[${2 * killStep}s]`;
  const limits = series(scope, `${family}_resource_limits`, 'resource="memory"', podMatcher);
  const restarted = `changes(${series(scope, restartsMetric(family), podMatcher)}${around}) > 0`;
  const reason = `${series(scope, reasonMetric(family), isOom, podMatcher)} == 1`;
  const atKills = `${maxBy(by, `min_over_time(${limits}${around})`)} ${on} (${restarted}) ${on} (${reason})`;
  return `max_over_time((${atKills})[${range}:${killStep}s])`;
}

/**
 * Memory limits of the containers of pods, by name.
 * @param range includes deleted pods, with their last limits.
 * @throws PrometheusError
 */
export function collectContainerLimits(
  question: Question,
  names: readonly string[],
  range?: string,
): Promise<readonly Sample[]> {
  const { scope } = question;
  const keys = scope.labels.ksm;
  return askByName(names, (some) => {
    const limitsOf = (family: Family): string => {
      const limits = series(scope, `${family}_resource_limits`, 'resource="memory"', oneOf(keys.pod, some));
      return maxBy(
        labelNames(keys, ofContainer),
        range === undefined ? limits : `last_over_time(${limits}[${range}])`,
      );
    };
    const query = `${limitsOf('kube_pod_container')} or ${limitsOf('kube_pod_init_container')}`;
    return askSamples('container_limits', query, question);
  });
}

/** Queries the window only for the few pods with OOM events. */
async function collectOomEvents(query: SizingInputQuery, range: string): Promise<OomKillInputs['events']> {
  const { scope } = query;
  const keys = scope.labels.cadvisor;
  const labels = labelList([...usageKeys(scope), keys.container]);
  const events = (...matchers: readonly string[]) =>
    series(scope, oomEventsMetric, `${keys.pod}!=""`, ...matchers);
  const found = await askSamples('pods_with_oom_events', `group by (${labels}) (${events()} > 0)`, query);
  const samples = await askByName(valuesOf(found, keys.pod), (some) => {
    const increase = `increase(${events(oneOf(keys.pod, some))}[${range}])`;
    return askSamples('oom_events', `round(${oomEventsBy(labels, increase)}) > 0`, query);
  });
  return { keys, samples };
}

/**
 * Restarts that were followed by the reason OOMKilled. The reason alone is not enough: it stays until the container ends
 * again, so it may be older than the window.
 */
function oomKillsQuery(scope: QueryScope, family: Family, podMatcher: string, range: string): string {
  const by = labelNames(scope.labels.ksm, ofContainer);
  const restarts = series(scope, restartsMetric(family), podMatcher);
  // In its first minutes, a pod had no restarts before.
  const isNew = `time() - ${creationTime((metric) => highest(scope, metric, ofPod, podMatcher))} <= ${killStep}`;
  const none = `0 * ${maxBy(by, restarts)} and on (${labelList(labelNames(scope.labels.ksm, ofPod))}) ${isNew}`;
  const increase = `${maxBy(by, restarts)} - (${maxBy(by, `${restarts} offset ${killStep}s`)} or ${none}) > 0`;
  const reason = `${highest(scope, reasonMetric(family), ofContainer, isOom, podMatcher)} == 1`;
  return `sum_over_time(((${increase}) and on (${labelList(by)}) (${reason}))[${range}:${killStep}s])`;
}

export type MemoryAutoscalerInputs = Awaited<ReturnType<typeof collectMemoryAutoscalers>>;

/**
 * Workloads scaled on memory (kubernetes/kube-state-metrics `internal/store/horizontalpodautoscaler.go`).
 * @throws PrometheusError
 */
export async function collectMemoryAutoscalers(query: SizingInputQuery) {
  const { scope } = query;
  const keys = scope.labels.ksm;
  const autoscaler = ['cluster', 'namespace', 'horizontalpodautoscaler'];
  const info = series(scope, 'kube_horizontalpodautoscaler_info');
  const metric = 'kube_horizontalpodautoscaler_spec_target_metric';
  const onMemory = highest(scope, metric, autoscaler, 'metric_name="memory"');
  const targets = groupBy(
    [keys.cluster, keys.namespace, 'scaletargetref_kind', 'scaletargetref_name'],
    `${info} and on (${labelList(labelNames(keys, autoscaler))}) ${onMemory}`,
  );
  return { keys, targets: await askSamples('memory_autoscalers', targets, query) };
}

/** Memory limits of pods by name. Omits pods with a sidecar or a container without a limit. @throws PrometheusError */
export function collectPodLimits(question: Question, names: readonly string[]): Promise<readonly Sample[]> {
  const { scope } = question;
  const keys = scope.labels.ksm;
  const by = labelNames(keys, ofPod);
  return askByName(names, (names) => {
    const pods = oneOf(keys.pod, names);
    const metric = 'kube_pod_container_resource_limits';
    const limits = highest(scope, metric, ofContainer, 'resource="memory"', pods);
    const containers = highest(scope, 'kube_pod_container_info', ofContainer, pods);
    const sidecars = highest(scope, 'kube_pod_init_container_info', ofPod, 'restart_policy="Always"', pods);
    const on = `on (${labelList(by)})`;
    const query = `${sumBy(by, limits)} and ${on} (${countBy(by, limits)} == ${on} ${countBy(by, containers)}) unless ${on} ${sidecars}`;
    return askSamples('pod_limits', query, question);
  });
}

/**
 * The most that pods were allowed to use at any time in the window: the highest limits of all their containers, and their
 * overhead. Omits pods with a container that has no limit.
 * @throws PrometheusError
 */
export function collectHighestLimits(
  query: SizingInputQuery,
  names: readonly string[],
): Promise<readonly Sample[]> {
  const { scope, windowMs } = query;
  const keys = scope.labels.ksm;
  const byPod = [keys.cluster, keys.namespace, keys.pod];
  const by = [...byPod, keys.container];
  const range = formatDuration(windowMs);
  return askByName(names, async (some) => {
    const pods = oneOf(keys.pod, some);
    const limits = (family: Family): string =>
      series(scope, `${family}_resource_limits`, 'resource="memory"', pods);
    const unlimited = (family: Family): string =>
      `unless on (${labelList(byPod)}) (${groupBy(by, series(scope, `${family}_info`, pods))} unless ${groupBy(by, limits(family))})`;
    const parts = [
      limits('kube_pod_container'),
      limits('kube_pod_init_container'),
      series(scope, 'kube_pod_overhead_memory_bytes', pods),
    ].map((selector) => maxBy(by, overRange(selector, range)));
    const sum = `${sumBy(byPod, parts.join(' or '))} ${unlimited('kube_pod_container')} ${unlimited('kube_pod_init_container')}`;
    return askSamples('highest_limits', sum, query);
  });
}
