/** Quotas, LimitRanges and vertical autoscalers as objects of the Kubernetes API. */

import type { ResourceList } from '../../base/kubelet/pod-spec.ts';
import type { ObjectLister, Resource } from '../../base/kubernetes/listed-objects.ts';
import type { Policies as PolicyObjects } from '../../base/kubernetes/namespace-policies.ts';
import { memoryOf } from '../../explain/sizing/memory-amount.ts';
import type { ReviewFacts } from '../../plan/review/workload-sizing.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import { type BoundsLookup, noBounds } from '../../rank/cluster/pods/namespace-bounds.ts';
import { likelyOwnerOf } from '../../rank/cluster/workloads/workload.ts';
import type { AnyInputId } from '../../rank/inputs/catalogue/catalogue.ts';
import type { Collected } from '../../rank/inputs/refresh/collect.ts';

type Policies = Pick<ReviewFacts, 'boundsOf' | 'setterOf'>;

/** Adds the LimitRanges and vertical autoscalers of the API if they have no series. Its quotas come first, because they have scopes. */
export async function withListedPolicies(
  stored: Policies,
  rows: Pick<Collected<AnyInputId>['rows'], 'limit_maxima' | 'vertical_autoscalers'>,
  list: ObjectLister | undefined,
): Promise<Policies> {
  if (list === undefined) return stored;
  const listIfEmpty = async <Name extends Resource>(id: keyof typeof rows, resource: Name) =>
    rows[id].samples.length === 0 ? (await list(resource)).objects : undefined;
  const [quotas = [], limitRanges = [], autoscalers = []] = await Promise.all([
    list('resourcequotas').then(({ objects }) => objects),
    listIfEmpty('limit_maxima', 'limitranges'),
    listIfEmpty('vertical_autoscalers', 'verticalpodautoscalers'),
  ]);
  const listedBounds = boundsFromObjects({ quotas, limitRanges });
  const byTarget = new Map(
    autoscalers
      .filter(({ setsMemory }) => setsMemory)
      .map(({ namespace, name, target }) => [joinKey(namespace, target?.kind, target?.name), name]),
  );
  return {
    boundsOf(place) {
      const [first, second] = [stored.boundsOf?.(place) ?? noBounds, listedBounds(place)];
      return {
        quotas: (quotas.length > 0 ? second : first).quotas,
        ranges: [...first.ranges, ...second.ranges],
      };
    },
    setterOf(workload) {
      const { namespace, kind, name } = likelyOwnerOf(workload);
      const autoscaler = byTarget.get(joinKey(namespace, kind, name));
      return autoscaler === undefined
        ? stored.setterOf?.(workload)
        : { kind: 'autoscaler', place: `VerticalPodAutoscaler/${autoscaler}` };
    },
  };
}

const memoryEntries = ['memory', 'requests.memory', 'limits.memory'];

export function boundsFromObjects({
  quotas,
  limitRanges,
}: Pick<PolicyObjects, 'quotas' | 'limitRanges'>): BoundsLookup {
  return ({ namespace }) => ({
    quotas: quotas
      .filter((quota) => quota.namespace === namespace)
      .flatMap(({ name, hard, used, scopes }) =>
        memoryEntries.flatMap((resource) => {
          const [hardBytes, usedBytes] = [hard, used].map((list) => memoryOf({ memory: list?.[resource] }));
          // Skip a quota with a scope if its usage is unknown: nothing then shows whether it applies to these pods.
          const isUnknown = hardBytes === undefined || (scopes.length > 0 && usedBytes === undefined);
          return isUnknown ? [] : { name, resource, hardBytes, usedBytes, scopes };
        }),
      ),
    ranges: limitRanges
      .filter((range) => range.namespace === namespace)
      .map(({ name, limits }) => ({
        name,
        limits: limits.map((limit) => ({
          type: limit.type,
          min: onlyMemory(limit.min),
          max: onlyMemory(limit.max),
          default: onlyMemory(limit.default),
          defaultRequest: onlyMemory(limit.defaultRequest),
          maxLimitRequestRatio: onlyMemory(limit.maxLimitRequestRatio),
        })),
      })),
  });
}

function onlyMemory({ memory }: ResourceList = {}): ResourceList {
  return memory === undefined ? {} : { memory };
}
