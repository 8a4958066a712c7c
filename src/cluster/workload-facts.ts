import { groupBy } from '../foundation/maps.ts';
import {
  allInputs,
  type ContainerInputId,
  containerInputIds,
  type ReviewInputId,
  reviewInputIds,
} from '../inputs/catalogue/catalogue.ts';
import { stagedInputs } from '../inputs/catalogue/detail-inputs.ts';
import type { CollectedInput, CollectedReview } from '../inputs/refresh/collect.ts';
import type { PodSpec } from '../kubelet/pod-spec.ts';
import type { Sample } from '../prometheus/client.ts';
import { PrometheusError } from '../prometheus/failures.ts';
import { settersFromSeries } from './amount-setters.ts';
import type { Node } from './cluster.ts';
import { clusterOf, generationKey, joinKey } from './keys.ts';
import { existenceLookup } from './lasting-owners.ts';
import { boundsFromSeries } from './namespace-bounds.ts';
import type { Pod, WorkloadKey } from './pod.ts';
import { podSpecOf } from './pod-detail.ts';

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
  const defaults = groupBy(rows.limit_ranges.samples, (sample) => keyOf(sample, keys.namespace));
  const created = new Map(rows.pod_ages.samples.map((one) => [generationKey(one, keys), one.value * 1000]));
  return {
    specOf: specLookup(collected),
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
    stillExists:
      collected.lasting instanceof PrometheusError ? () => false : existenceLookup(collected.lasting),
    gaps: gapsOf(collected, neededFor(collected, pods)),
  };
}

/** Without these inputs, containers are unknown. */
const neededForSpecs: readonly ReviewInputId[] = ['containers', 'requests', 'limits'];

export const hasNoResources = ({ qosClass, requestBytes }: Pod): boolean =>
  qosClass === 'BestEffort' && requestBytes === 0;

/** Kubernetes copies a limit to a missing request. So if no container requests memory, none has a memory limit. */
function isMemoryUnset({ rows: { requests } }: CollectedReview): boolean {
  return requests.samples.length > 0 && requests.samples.every(({ labels }) => labels.resource !== 'memory');
}

/** The inputs that must have series for the containers of these pods to be known. */
function neededFor(collected: CollectedReview, pods: readonly Pod[]): readonly ReviewInputId[] {
  const areAllBestEffort = pods.length > 0 && pods.every(hasNoResources);
  return areAllBestEffort || isMemoryUnset(collected) ? ['containers'] : neededForSpecs;
}

/** Resources in the specs of pods; undefined if requests or limits are unknown. */
function specLookup(collected: CollectedReview): (pod: Pod) => PodSpec | undefined {
  const { rows } = collected;
  if (rows.containers.samples.length === 0) return () => undefined;
  const isComplete = isMemoryUnset(collected) || neededForSpecs.every((id) => rows[id].samples.length > 0);
  const { keys } = rows.containers;
  const samples = new Map(
    containerInputIds.map((id) => [id, groupBy(rows[id].samples, (sample) => generationKey(sample, keys))]),
  );
  return (pod) => {
    const { cluster, namespace, name, uid } = pod;
    // If a metric is missing, only a pod that is known to be BestEffort is sure to have no requests and limits.
    if (!isComplete && !hasNoResources(pod)) return undefined;
    const key = joinKey(cluster, namespace, name, uid);
    return podSpecOf((id: ContainerInputId) => samples.get(id)?.get(key) ?? [], keys.container);
  };
}

/** One sentence for each query that failed or lacks needed series, with the effect on the review. */
function gapsOf({ rows, lasting }: CollectedReview, needed: readonly ReviewInputId[]): string[] {
  const gaps = reviewInputIds.flatMap((id) => {
    const { outcome, error } = rows[id];
    const name = id.replaceAll('_', ' ');
    const { cost } = allInputs[id];
    if (error !== undefined) return [failedText(name, cost, error)];
    const isMissing = outcome === 'empty' && needed.includes(id);
    return isMissing ? [`There are no series for ${name}. ${cost}`] : [];
  });
  if (!(lasting instanceof PrometheusError)) return gaps;
  return [...gaps, failedText('workloads without a pod', stagedInputs.resting_workloads.cost, lasting)];
}

function failedText(name: string, cost: string, error: PrometheusError): string {
  return `The query for ${name} failed. ${cost} ${error.message}`;
}
