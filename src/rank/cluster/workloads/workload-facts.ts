import type { PodSpec } from '../../../base/kubelet/pod-spec.ts';
import type { Sample } from '../../../base/prometheus/client.ts';
import type { PrometheusError } from '../../../base/prometheus/failures.ts';
import {
  allInputs,
  type ContainerInputId,
  containerInputIds,
  type ReviewInputId,
  reviewInputIds,
} from '../../inputs/catalogue/catalogue.ts';
import { type FactId, type Unchecked, withoutSeries } from '../../inputs/facts/catalogue.ts';
import type { CollectedInput, CollectedReview } from '../../inputs/refresh/collect.ts';
import { clusterOf, generationKey, joinKey } from '../names/keys.ts';
import type { Node } from '../nodes/cluster.ts';
import { boundsFromSeries } from '../pods/namespace-bounds.ts';
import type { Pod, WorkloadKey } from '../pods/pod.ts';
import { podSpecOf } from '../pods/pod-detail.ts';
import { settersFromSeries } from './amount-setters.ts';

/** A pod that is not scheduled. */
export interface WaitingPod extends Pick<Pod, 'cluster' | 'namespace' | 'name'> {
  readonly requestBytes: number;
}

export function waitingPodsOf({ samples, keys }: Pick<CollectedInput, 'samples' | 'keys'>): WaitingPod[] {
  return samples.map((sample) => ({
    cluster: clusterOf(sample, keys),
    namespace: sample.labels[keys.namespace] ?? '',
    name: sample.labels[keys.pod] ?? '',
    requestBytes: sample.value,
  }));
}

/** Data that only a review needs. Unknown values are undefined. */
export type WorkloadFacts = ReturnType<typeof joinWorkloadFacts>;

/** Joins the results of the review's queries into lookups. */
export function joinWorkloadFacts(collected: CollectedReview, pods: readonly Pod[] = []) {
  const { rows } = collected;
  const keys = rows.containers.keys;
  const keyOf = (sample: Sample, label: string): string =>
    joinKey(clusterOf(sample, keys), sample.labels[label]);
  const cpu = new Map(rows.node_cpu.samples.map((sample) => [keyOf(sample, keys.node), sample.value]));
  const defaults = Map.groupBy(rows.limit_ranges.samples, (sample) => keyOf(sample, keys.namespace));
  const created = new Map(rows.pod_ages.samples.map((one) => [generationKey(one, keys), one.value * 1000]));
  const missingIn = missingLookup(collected);
  return {
    specOf: specLookup(collected, missingIn),
    lacksAmounts: (cluster: string | undefined): boolean => missingIn(cluster).length > 0,
    createdAtMs: ({ cluster, namespace, name, uid }: Pod): number | undefined =>
      created.get(joinKey(cluster, namespace, name, uid)),
    defaultRequestsBytes: ({ cluster, namespace }: WorkloadKey): readonly number[] =>
      (defaults.get(joinKey(cluster, namespace)) ?? []).map(({ value }) => value),
    ...(rows.quotas.samples.length + rows.limit_maxima.samples.length > 0 && {
      boundsOf: boundsFromSeries(rows),
    }),
    setterOf: settersFromSeries(rows),
    nodeCpuCores: ({ cluster, name }: Pick<Node, 'cluster' | 'name'>) => cpu.get(joinKey(cluster, name)),
    waitingPods: waitingPodsOf({ samples: rows.waiting_requests.samples, keys }),
    unchecked: uncheckedOf(collected, pods, missingIn),
    /** The first error behind `unchecked`. */
    failure: reviewInputIds.map((id) => rows[id].error).find((error) => error !== undefined),
  };
}

export const hasNoResources = ({ qosClass, requestBytes }: Pod): boolean =>
  qosClass === 'BestEffort' && requestBytes === 0;

/** Returns the inputs that a cluster needs for the resources of its containers, and that have no series there. */
type MissingLookup = (cluster: string | undefined) => readonly ReviewInputId[];

/** Each cluster has its own collector, so the series of one don't vouch for another. */
function missingLookup({ rows }: CollectedReview): MissingLookup {
  const clustersOf = (samples: readonly Sample[]): ReadonlySet<string> =>
    new Set(samples.map((sample) => clusterOf(sample, rows.containers.keys) ?? ''));
  const having = { requests: clustersOf(rows.requests.samples), limits: clustersOf(rows.limits.samples) };
  const withMemory = clustersOf(rows.requests.samples.filter(({ labels }) => labels.resource === 'memory'));
  return (cluster = '') => {
    // Kubernetes copies a limit to a missing request. So if no container requests memory, none has a memory limit.
    if (having.requests.has(cluster) && !withMemory.has(cluster)) return [];
    return (['requests', 'limits'] as const).filter((id) => !having[id].has(cluster));
  };
}

/** Looks up the resources in the spec of a pod. They are undefined if requests or limits are unknown. */
function specLookup({ rows }: CollectedReview, missingIn: MissingLookup): (pod: Pod) => PodSpec | undefined {
  if (rows.containers.samples.length === 0) return () => undefined;
  const { keys } = rows.containers;
  const samples = new Map(
    containerInputIds.map((id) => [
      id,
      Map.groupBy(rows[id].samples, (sample) => generationKey(sample, keys)),
    ]),
  );
  return (pod) => {
    const { cluster, namespace, name, uid } = pod;
    // If a metric is missing, only a pod that is known to be BestEffort is sure to have no requests and limits.
    if (missingIn(cluster).length > 0 && !hasNoResources(pod)) return undefined;
    const key = joinKey(cluster, namespace, name, uid);
    return podSpecOf((id: ContainerInputId) => samples.get(id)?.get(key) ?? [], keys.container);
  };
}

/** The facts whose query failed, or that lack needed series. */
function uncheckedOf({ rows }: CollectedReview, pods: readonly Pod[], missingIn: MissingLookup): Unchecked[] {
  const withResources = pods.filter((pod) => !hasNoResources(pod));
  const clusters =
    pods.length === 0 ? [undefined] : [...new Set(withResources.map(({ cluster }) => cluster))];
  return reviewInputIds.flatMap((id) => {
    const { outcome, error } = rows[id];
    const { fact = 'review_details', cost, sources } = allInputs[id];
    if (error !== undefined) return failedQuery(fact, id.replaceAll('_', ' '), cost, error);
    const lacking = clusters.filter((cluster) => missingIn(cluster).includes(id));
    const places = outcome === 'empty' && id === 'containers' ? [undefined] : lacking;
    return withoutSeries(fact, [sources[0].metric]).flatMap((one) =>
      places.map((cluster) => ({ ...one, cluster })),
    );
  });
}

export function failedQuery(
  fact: FactId,
  name: string,
  effect: string,
  { message }: PrometheusError,
): Unchecked {
  return {
    fact,
    reason: `The query for ${name} failed: ${message.replace(/\.$/, '')}`,
    effect,
    step: 'try again',
  };
}
