/** Containers and their nodes at the time of a kill. */

import { type KillEvidence, nearRatio } from '../../kubelet/kill-cause.ts';
import { maxBy, minBy, oneOf, overRange, withLabel } from '../../prometheus/promql.ts';
import { askSamples, type Question } from '../ask-in-parts.ts';
import { onKubelets } from '../host-name.ts';
import { fieldsIn, fieldsQuery, withoutCacheQuery, workingSetMetric } from '../memory-kinds.ts';
import { inCluster, type LabelKeys, series } from '../scope.ts';
import { oomEventsMetric } from '../sizing-inputs.ts';

export interface KilledAt {
  readonly cluster?: string | undefined;
  readonly namespace: string;
  readonly name: string;
  readonly container: string;
  readonly node: string | undefined;
  /** When a scrape first showed the kill. */
  readonly beforeMs: number;
}

const factLabel = 'evictrank_fact';
/** The kubelet may be scraped later than kube-state-metrics. */
const laterMs = 30_000;
/** Covers that, the step and the scrape in which the kill was found, and the sample before it. */
const around = '3m';

/** One query, or two for a container without a limit on a node without limits. @throws PrometheusError */
export async function collectKillEvidence(kill: KilledAt, question: Question): Promise<KillEvidence> {
  const scope = inCluster(question.scope, kill.cluster);
  const { ksm, cadvisor } = scope.labels;
  const ofPod = (keys: LabelKeys): string[] => [
    oneOf(keys.namespace, [kill.namespace]),
    oneOf(keys.pod, [kill.name]),
  ];
  const own = (keys: LabelKeys): string[] => [...ofPod(keys), oneOf(keys.container, [kill.container])];
  const highest = (metric: string, ...matchers: readonly string[]): string =>
    maxBy([], overRange(series(scope, metric, ...matchers), around));
  // A pod is often resized in place right after a kill.
  const limit = (family: string): string => {
    const limits = series(scope, `${family}_resource_limits`, 'resource="memory"', ...own(ksm));
    return minBy(
      [],
      `min_over_time(${limits}[${around}]) or ${withLabel(factLabel, 'before', `${limits} offset ${around}`)}`,
    );
  };
  const onNode = (keys: LabelKeys): string => onKubelets(keys.node, [kill.node ?? '?']);
  const root = (metric: string): string => series(scope, metric, 'id="/"', onNode(cadvisor));
  // A container may wait for 5 minutes before the restart that shows its kill.
  const ofContainer = (metric: string): string =>
    `last_over_time(${series(scope, metric, ...own(cadvisor))}[5m])`;
  const peakOf = (usage: string): string => maxBy([], `max_over_time((${usage})[${around}:5s])`);
  const hasClass = (matcher: string): string =>
    `${highest('kube_pod_status_qos_class', matcher, ...ofPod(ksm))} == 1`;
  const facts = {
    // Limits are stored if the node has one, or if a rarely used metric shows that there is no allow-list.
    areLimitsStored: `${highest('kube_pod_container_resource_limits', onNode(ksm))} or ${highest('kube_pod_service_account', ...ofPod(ksm))}`,
    // Pod-level resources have no series. They show in a class that the containers don't explain.
    mayHavePodLimit: `${hasClass('qos_class="Guaranteed"')} or ${hasClass('qos_class="Burstable"')} unless ${highest('kube_pod_container_resource_requests', ...ofPod(ksm))}`,
    limit: `${limit('kube_pod_container')} or ${limit('kube_pod_init_container')}`,
    used: `${peakOf(withoutCacheQuery(ofContainer))} or ${peakOf(ofContainer(workingSetMetric))}`,
    capacity: highest('kube_node_status_capacity', 'resource="memory"', onNode(ksm)),
    allocatable: highest('kube_node_status_allocatable', 'resource="memory"', onNode(ksm)),
    nodeUsed: `${highest('node_memory_working_set_bytes', onNode(cadvisor))} or ${maxBy([], overRange(root(workingSetMetric), around))}`,
    // cAdvisor counts a kill for the root cgroup only if the whole machine ran out of memory.
    nodeKills: maxBy([], `increase(${root(oomEventsMetric)}[2m])`),
  };
  const timeMs = Math.min(question.timeMs, kill.beforeMs + laterMs);
  const found = fieldsIn(await askSamples('oom_kill_evidence', fieldsQuery(facts), { ...question, timeMs }));
  const factOf = (fact: keyof typeof facts): number | undefined => found[fact];
  const hasAnyLimit = async (): Promise<boolean> => {
    const any = `group(${series(scope, 'kube_pod_container_resource_limits')})`;
    return (await askSamples('oom_kill_evidence', any, { ...question, timeMs })).length > 0;
  };
  const isMissingNone =
    !factOf('limit') &&
    factOf('mayHavePodLimit') === undefined &&
    (factOf('areLimitsStored') !== undefined || (await hasAnyLimit()));
  return {
    // Kubernetes takes a limit of 0 for none.
    limitBytes: factOf('limit') || (isMissingNone ? Infinity : undefined),
    usedBytes: factOf('used'),
    nodeCapacityBytes: factOf('capacity'),
    isNodeOomReported: (factOf('nodeKills') ?? 0) > 0,
    isNodeUnseen: factOf('nodeUsed') === undefined,
    wasNodeFull: (factOf('nodeUsed') ?? 0) >= nearRatio * (factOf('allocatable') ?? Infinity),
  };
}
