/** What ResourceQuotas and LimitRanges allow of memory in a namespace. */

import { parseQuantity, quantityOfBytes } from '../../../base/foundation/quantity.ts';
import type { ResourceList } from '../../../base/kubelet/pod-spec.ts';
import type { QuotaScope } from '../../../base/kubernetes/namespace-policies.ts';
import { isInScope } from '../../../base/kubernetes/quota-scopes.ts';
import type { Sample } from '../../../base/prometheus/client.ts';
import type { CollectedBounds } from '../../inputs/refresh/collect.ts';
import { clusterOf, joinKey } from '../names/keys.ts';
import type { LimitRange } from './limit-ranges.ts';
import type { Pod, WorkloadKey } from './pod.ts';

export interface MemoryQuota {
  readonly name: string;
  /** `memory`, `requests.memory` or `limits.memory`. */
  readonly resource: string;
  readonly hardBytes: number;
  /** Undefined = unknown. */
  readonly usedBytes: number | undefined;
  /** Undefined = unknown, because series don't show them. */
  readonly scopes?: readonly QuotaScope[];
}

/** The API server refuses a deadline in the template of these kinds. */
const withoutDeadline: ReadonlySet<string> = new Set([
  'Deployment',
  'ReplicaSet',
  'StatefulSet',
  'DaemonSet',
]);

/** Returns false if the quota's scopes leave out the workload's pods. With a memory request, those are never BestEffort. */
export function mayGovern(
  { scopes = [] }: MemoryQuota,
  { kind }: Pick<WorkloadKey, 'kind'>,
  pod: Pod | undefined,
): boolean {
  const hasDeadline = withoutDeadline.has(kind) ? false : undefined;
  const priorityClass = pod ? pod.priorityClass : null;
  return isInScope({ qosClass: 'Burstable', priorityClass, hasDeadline }, { scopes }) !== false;
}

export function boundsOfPod(bounds: NamespaceBounds, pod: Pod): NamespaceBounds {
  return { ...bounds, quotas: bounds.quotas.filter((quota) => mayGovern(quota, pod.workload, pod)) };
}

/** The known bounds of a namespace. An empty list doesn't prove that there is no bound. */
export interface NamespaceBounds {
  readonly quotas: readonly MemoryQuota[];
  /** The namespace's LimitRanges, reduced to their memory bounds. */
  readonly ranges: readonly LimitRange[];
}

export type InNamespace = Pick<Pod, 'cluster' | 'namespace'>;
export type BoundsLookup = (place: InNamespace) => NamespaceBounds;

export const noBounds: NamespaceBounds = { quotas: [], ranges: [] };

export function boundsFromSeries({ quotas, limit_maxima: ranges }: CollectedBounds): BoundsLookup {
  const { keys } = quotas;
  const keyOf = (sample: Sample): string => joinKey(clusterOf(sample, keys), sample.labels[keys.namespace]);
  const [quotasByKey, rangesByKey] = [Map.groupBy(quotas.samples, keyOf), Map.groupBy(ranges.samples, keyOf)];
  return ({ cluster, namespace }) => {
    const key = joinKey(cluster, namespace);
    const quotaSamples = quotasByKey.get(key) ?? [];
    return {
      quotas: quotaSamples
        .filter(({ labels }) => labels.type === 'hard')
        .map(({ labels: { resourcequota: name = '', resource = '' }, value }) => ({
          name,
          resource,
          hardBytes: value,
          usedBytes: quotaSamples.find(
            ({ labels }) =>
              labels.type === 'used' && labels.resourcequota === name && labels.resource === resource,
          )?.value,
        })),
      ranges: [...Map.groupBy(rangesByKey.get(key) ?? [], ({ labels }) => labels.limitrange ?? '')].map(
        ([name, samples]) => ({ name, limits: limitsIn(samples) }),
      ),
    };
  };
}

/** Rebuilds the entries of one LimitRange from its samples. */
function limitsIn(samples: readonly Sample[]): LimitRange['limits'] {
  const valid = samples.filter(({ value }) => value >= 0 && value <= Number.MAX_SAFE_INTEGER);
  return [...Map.groupBy(valid, ({ labels }) => labels.type ?? '')].map(([type, typeSamples]) => {
    const amountOf = (constraint: string): ResourceList => {
      const value = typeSamples.find(({ labels }) => labels.constraint === constraint)?.value;
      if (value === undefined) return {};
      return { memory: Number.isInteger(value) ? quantityOfBytes(value) : parseQuantity(value.toFixed(3)) };
    };
    return {
      type,
      min: amountOf('min'),
      max: amountOf('max'),
      default: amountOf('default'),
      defaultRequest: amountOf('defaultRequest'),
      maxLimitRequestRatio: amountOf('maxLimitRequestRatio'),
    };
  });
}
