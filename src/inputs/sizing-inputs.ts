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
  /** OOM kills by container in the window. Containers without any have no sample. Undefined if the metric has no series. */
  readonly kills: readonly Sample[] | undefined;
  /** OOM kills by pod that didn't end a container. Existing pods only. */
  readonly events: { readonly keys: LabelKeys; readonly samples: readonly Sample[] };
  /** Owners of the deleted pods in `kills`; undefined if there are none. */
  readonly owners: OwnerInputs | undefined;
}

const reasonMetric = 'kube_pod_container_status_last_terminated_reason';
const restartsMetric = 'kube_pod_container_status_restarts_total';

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
  const reasons = overRange(series(scope, reasonMetric, 'reason="OOMKilled"'), range);
  const [known, killed, events] = await Promise.all([
    askSamples('termination_reasons', `count(${series(scope, reasonMetric)})`, query),
    askSamples('oom_killed_pods', `${maxBy([keys.cluster, keys.namespace, keys.pod], reasons)} == 1`, query),
    collectOomEvents(query, range),
  ]);
  if (killed.length === 0) {
    return { keys, kills: known.length > 0 ? [] : undefined, events, owners: undefined };
  }
  const podNames = valuesOf(
    killed.filter((pod) => !isLiving(pod)),
    keys.pod,
  );
  const [restarts, kills, owners] = await Promise.all([
    askSamples('container_restarts', `count(${series(scope, restartsMetric)})`, query),
    askByName(valuesOf(killed, keys.pod), (names) =>
      askSamples('oom_kills', oomKillsQuery(scope, oneOf(keys.pod, names), range), query),
    ),
    podNames.length === 0 ? undefined : collectOwners({ ...query, podNames, range }),
  ]);
  return { keys, kills: restarts.length > 0 ? kills : undefined, events, owners };
}

/** Queries the window only for the few pods with OOM events. */
async function collectOomEvents(query: SizingInputQuery, range: string): Promise<OomKillInputs['events']> {
  const { scope } = query;
  const keys = scope.labels.cadvisor;
  const labels = labelList(usageKeys(scope));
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
function oomKillsQuery(scope: QueryScope, podMatcher: string, range: string): string {
  const by = labelNames(scope.labels.ksm, ofContainer);
  const restarts = series(scope, restartsMetric, podMatcher);
  // In its first minutes, a pod had no restarts before.
  const isNew = `time() - ${creationTime((metric) => highest(scope, metric, ofPod, podMatcher))} <= ${killStep}`;
  const none = `0 * ${maxBy(by, restarts)} and on (${labelList(labelNames(scope.labels.ksm, ofPod))}) ${isNew}`;
  const increase = `${maxBy(by, restarts)} - (${maxBy(by, `${restarts} offset ${killStep}s`)} or ${none}) > 0`;
  const reason = `${highest(scope, reasonMetric, ofContainer, 'reason="OOMKilled"', podMatcher)} == 1`;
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
