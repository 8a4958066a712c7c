/** What ResourceQuotas and LimitRanges allow of memory in a namespace. */
import { groupBy } from '../foundation/maps.ts';
import type { CollectedBounds } from '../inputs/collect.ts';
import type { Sample } from '../prometheus/client.ts';
import { clusterOf, joinKey } from './keys.ts';
import type { Pod } from './pod.ts';

export interface MemoryQuota {
  readonly name: string;
  /** `memory`, `requests.memory` or `limits.memory`. */
  readonly resource: string;
  readonly hardBytes: number;
  /** Undefined = unknown. */
  readonly usedBytes: number | undefined;
}

export interface MemoryMaximum {
  /** Of the LimitRange. */
  readonly name: string;
  /** `Container` or `Pod`. */
  readonly type: string;
  readonly bytes: number;
}

/** Only what is known: an empty list doesn't mean that there is no bound. */
export interface NamespaceBounds {
  readonly quotas: readonly MemoryQuota[];
  readonly maxima: readonly MemoryMaximum[];
}

export type InNamespace = Pick<Pod, 'cluster' | 'namespace'>;
export type BoundsLookup = (place: InNamespace) => NamespaceBounds;

export const noBounds: NamespaceBounds = { quotas: [], maxima: [] };

export function boundsFromSeries({ quotas, limit_maxima: maxima }: CollectedBounds): BoundsLookup {
  const { keys } = quotas;
  const keyOf = (sample: Sample): string => joinKey(clusterOf(sample, keys), sample.labels[keys.namespace]);
  const [quotasByKey, maximaByKey] = [groupBy(quotas.samples, keyOf), groupBy(maxima.samples, keyOf)];
  return ({ cluster, namespace }) => {
    const key = joinKey(cluster, namespace);
    const own = quotasByKey.get(key) ?? [];
    return {
      quotas: own
        .filter(({ labels }) => labels.type === 'hard')
        .map(({ labels: { resourcequota: name = '', resource = '' }, value }) => ({
          name,
          resource,
          hardBytes: value,
          usedBytes: own.find(
            ({ labels }) =>
              labels.type === 'used' && labels.resourcequota === name && labels.resource === resource,
          )?.value,
        })),
      maxima: (maximaByKey.get(key) ?? []).map(({ labels: { limitrange = '', type = '' }, value }) => ({
        name: limitrange,
        type,
        bytes: value,
      })),
    };
  };
}
