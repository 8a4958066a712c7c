/** Reads the state of a container and its node at the time of an OOM kill. */

import { mebibyte } from '../../../base/foundation/byte-units.ts';
import { type KillEvidence, nearRatio } from '../../../base/kubelet/kill-cause.ts';
import { limitInForce } from '../../../base/kubelet/limit-in-force.ts';
import { maxBy, minBy, oneOf, overRange, withLabel } from '../../../base/prometheus/promql.ts';
import { oomEventsMetric } from '../ledger/sizing-inputs.ts';
import { hasAnyLimit } from '../queries/any-limit.ts';
import { askSamples, type Question } from '../queries/ask-in-parts.ts';
import { onKubelets } from '../queries/host-name.ts';
import {
  cgroupLimitMetric,
  fieldsIn,
  fieldsQuery,
  withoutCacheQuery,
  workingSetMetric,
} from '../queries/memory-kinds.ts';
import { inCluster, type LabelKeys, narrow, series } from '../queries/scope.ts';
import { podCgroupSeries } from '../queries/usage-sources.ts';
import { askHostPeak } from './host-usage.ts';

export interface KilledAt {
  readonly cluster?: string | undefined;
  readonly namespace: string;
  readonly name: string;
  readonly uid?: string | undefined;
  readonly container: string;
  readonly node: string | undefined;
  /** When a scrape first showed the kill. */
  readonly beforeMs: number;
}

const factLabel = 'evictrank_fact';
/** The kubelet may be scraped later than kube-state-metrics. */
const laterMs = 30_000;
/** The range to search. It covers `laterMs`, the step and the scrape in which the kill was found, and the sample before it. */
const around = '3m';
/** More than the seconds of that range. */
const ageBase = 1000;

/**
 * A node had room if this share was free even with the container at its limit. If another pod took that much between two scrapes,
 * the kernel would kill that pod, not its small neighbor.
 */
const roomRatio = 0.5;

interface FirstEvidence {
  readonly evidence: KillEvidence;
  /** False if only the spec shows the limit, which may not have been applied. */
  readonly isLimitEnforced: boolean;
  /** The limit of the pod's cgroup. */
  readonly podLimitBytes: number | undefined;
}

/**
 * Reads the limit and usage of a killed container and its node. Takes one query, and more if no container on the node has a
 * limit, or the node's root cgroup is not stored.
 * @throws PrometheusError
 */
export async function collectKillEvidence(kill: KilledAt, question: Question): Promise<FirstEvidence> {
  const scope = inCluster(question.scope, kill.cluster);
  const { ksm, cadvisor } = scope.labels;
  const ofPod = (keys: LabelKeys): string[] => [
    oneOf(keys.namespace, [kill.namespace]),
    oneOf(keys.pod, [kill.name]),
  ];
  const containerMatchers = (keys: LabelKeys): string[] => [
    ...ofPod(keys),
    oneOf(keys.container, [kill.container]),
  ];
  const highest = (metric: string, ...matchers: readonly string[]): string =>
    maxBy([], overRange(series(scope, metric, ...matchers), around));
  // Take the lowest limit of the range, because a pod is often resized in place right after a kill.
  const lowest = (limits: string): string =>
    minBy(
      [],
      `min_over_time(${limits}[${around}]) or ${withLabel(factLabel, 'before', `${limits} offset ${around}`)}`,
    );
  const wanted = (family: string): string =>
    series(scope, `${family}_resource_limits`, 'resource="memory"', ...containerMatchers(ksm));
  const onNode = (keys: LabelKeys): string => onKubelets(keys.node, [kill.node ?? '?']);
  const root = (metric: string): string => series(scope, metric, 'id="/"', onNode(cadvisor));
  // A container may wait for 5 minutes before the restart that shows its kill.
  const ofContainer = (metric: string): string =>
    `last_over_time(${series(scope, metric, ...containerMatchers(cadvisor))}[5m])`;
  const peakOf = (usage: string): string => maxBy([], `max_over_time((${usage})[${around}:5s])`);
  const timeMs = Math.min(question.timeMs, kill.beforeMs + laterMs);
  const seconds = Math.ceil(timeMs / 1000);
  const facts = {
    // Tells "no limit" from "limits are not stored". They are stored if another container on the node has one, or if a rarely
    // used metric exists, which shows that no allow-list drops metrics.
    areLimitsStored: `${highest('kube_pod_container_resource_limits', onNode(ksm))} or ${highest('kube_pod_service_account', ...ofPod(ksm))}`,
    // kube-state-metrics doesn't export pod-level resources, but a pod that has them is never BestEffort.
    isBestEffort: `${highest('kube_pod_status_qos_class', 'qos_class="BestEffort"', ...ofPod(ksm))} == 1`,
    wanted: `${lowest(wanted('kube_pod_container'))} or ${lowest(wanted('kube_pod_init_container'))}`,
    enforced: lowest(series(scope, cgroupLimitMetric, ...containerMatchers(cadvisor))),
    podLimit: lowest(podCgroupSeries(narrow(scope, ofPod(cadvisor)), cgroupLimitMetric)),
    used: `${peakOf(withoutCacheQuery(ofContainer))} or ${peakOf(ofContainer(workingSetMetric))}`,
    // PromQL can't return the time of a maximum, so the age of each step is added to whole MiB, as its lowest digits.
    usedAge: `${peakOf(`floor(${ofContainer(workingSetMetric)} / ${mebibyte}) * ${ageBase} + (${seconds} - time())`)} % ${ageBase}`,
    capacity: highest('kube_node_status_capacity', 'resource="memory"', onNode(ksm)),
    allocatable: highest('kube_node_status_allocatable', 'resource="memory"', onNode(ksm)),
    nodeUsed: `${highest('node_memory_working_set_bytes', onNode(cadvisor))} or ${maxBy([], overRange(root(workingSetMetric), around))}`,
    // cAdvisor counts a kill for the root cgroup only if the whole machine ran out of memory.
    nodeKills: maxBy([], `increase(${root(oomEventsMetric)}[2m])`),
  };
  const found = fieldsIn(await askSamples('oom_kill_evidence', fieldsQuery(facts), { ...question, timeMs }));
  const factOf = (fact: keyof typeof facts): number | undefined => found[fact];
  // In Kubernetes and cAdvisor, a limit of 0 means no limit.
  const [wantedBytes, enforcedBytes, podLimitBytes] = (['wanted', 'enforced', 'podLimit'] as const).map(
    (fact) => factOf(fact) || undefined,
  );
  const hasNoOwnLimit =
    wantedBytes === undefined &&
    (factOf('areLimitsStored') !== undefined ||
      (await hasAnyLimit('oom_kill_evidence', { ...question, scope, timeMs })));
  const limitBytes = enforcedBytes ?? wantedBytes ?? podLimitBytes ?? (hasNoOwnLimit ? Infinity : undefined);
  const isPodLimit = hasNoOwnLimit && podLimitBytes !== undefined && limitBytes === podLimitBytes;
  const nodeUsedBytes =
    factOf('nodeUsed') ??
    (kill.node === undefined
      ? undefined
      : await askHostPeak(kill.node, around, { ...question, scope, timeMs }));
  const usedAge = factOf('usedAge');
  const allocatableBytes = factOf('allocatable');
  const nodeRatio = (nodeUsedBytes ?? Number.NaN) / (allocatableBytes ?? Number.NaN);
  const limitRatio = (limitBytes ?? Number.NaN) / (allocatableBytes ?? Number.NaN);
  return {
    isLimitEnforced: enforcedBytes !== undefined || isPodLimit,
    podLimitBytes,
    evidence: {
      ...limitInForce(limitBytes, wantedBytes),
      isPodLimit: isPodLimit || undefined,
      mayHavePodLimit:
        (limitBytes === Infinity && (factOf('podLimit') ?? factOf('isBestEffort')) === undefined) ||
        undefined,
      usedBytes: factOf('used'),
      ...(usedAge !== undefined && { usedAtMs: 1000 * (seconds - usedAge) }),
      nodeCapacityBytes: factOf('capacity'),
      isNodeOomReported: (factOf('nodeKills') ?? 0) > 0,
      isNodeUnseen: nodeUsedBytes === undefined,
      wasNodeFull: nodeRatio >= nearRatio,
      hadNodeRoom: factOf('nodeKills') === 0 && nodeRatio + limitRatio <= 1 - roomRatio,
    },
  };
}

/** The lowest limit that the spec of this container had in the week before. @throws PrometheusError */
export async function collectLowestLimit(kill: KilledAt, question: Question): Promise<number | undefined> {
  const scope = inCluster(question.scope, kill.cluster);
  const { namespace, pod, container, uid } = scope.labels.ksm;
  const matchers = [
    oneOf(namespace, [kill.namespace]),
    oneOf(pod, [kill.name]),
    oneOf(container, [kill.container]),
    ...(kill.uid === undefined ? [] : [oneOf(uid, [kill.uid])]),
  ];
  const limits = ['container', 'init_container'].map(
    (kind) =>
      `min_over_time(${series(scope, `kube_pod_${kind}_resource_limits`, 'resource="memory"', ...matchers)}[7d])`,
  );
  const query = minBy([], `(${limits.join(' or ')}) > 0`);
  const timeMs = Math.min(question.timeMs, kill.beforeMs);
  return (await askSamples('oom_kill_evidence', query, { ...question, timeMs }))[0]?.value;
}
