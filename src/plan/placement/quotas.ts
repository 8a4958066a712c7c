/** How ResourceQuotas count pods (pkg/quota/v1/evaluator/core/pods.go). */

import { formatQuantity, parseQuantity, type Quantity } from '../../base/foundation/quantity.ts';
import { enumerate } from '../../base/foundation/words.ts';
import {
  hasPodLevelResources,
  listContainers,
  type PodSpec,
  type Resources,
} from '../../base/kubelet/pod-spec.ts';
import { cgroupLimit, cgroupRequest } from '../../base/kubelet/request.ts';
import type { Quota } from '../../base/kubernetes/namespace-policies.ts';
import { isInScope, type ScopedPod } from '../../base/kubernetes/quota-scopes.ts';

export interface CountedPod extends ScopedPod {
  readonly spec: PodSpec;
  readonly hasEnded?: boolean;
}

/** One entry of a quota's `hard`. All workloads of a namespace share the object. */
interface Allowance {
  readonly quota: string;
  readonly resource: string;
  readonly hard: Quantity;
  /** The amount used by the existing pods that the manifests don't replace. */
  readonly usedNanos: bigint;
}

/** What each pod of a workload takes from an allowance. */
export interface Charge {
  readonly allowance: Allowance;
  readonly nanos: bigint;
}

interface QuotaDemands {
  readonly charges: readonly Charge[];
  /** Requests and limits that a quota requires, and that the pod lacks. */
  readonly refusals: readonly string[];
  /** Quotas that may apply, with a scope that is not evaluated. */
  readonly unchecked: readonly string[];
}

const onePod = parseQuantity('1').nanos;

/** What an entry of `hard` sums up; undefined if it is no resource of containers. */
function summed(entry: string): { readonly side: keyof Resources; readonly resource: string } | undefined {
  const [, limited] = /^limits\.(cpu|memory|ephemeral-storage)$/.exec(entry) ?? [];
  if (limited !== undefined) return { side: 'limits', resource: limited };
  const isRequest = /^(?:requests\..+|cpu|memory|ephemeral-storage|hugepages-.+)$/.test(entry);
  return isRequest ? { side: 'requests', resource: entry.replace(/^requests\./, '') } : undefined;
}

function usageOf({ spec, hasEnded }: CountedPod, entry: string): bigint {
  if (entry === 'count/pods') return onePod;
  if (hasEnded) return 0n;
  if (entry === 'pods') return onePod;
  const sum = summed(entry);
  if (sum === undefined) return 0n;
  return (sum.side === 'limits' ? cgroupLimit : cgroupRequest)(spec, sum.resource).nanos;
}

/** A quota of CPU or memory requires that value in every container, unless the pod has pod-level resources. */
function missingValues(spec: PodSpec, { name, hard }: Quota): readonly string[] {
  if (hasPodLevelResources(spec)) return [];
  return Object.keys(hard).flatMap((entry) => {
    const { side, resource = '' } = summed(entry) ?? {};
    if (side === undefined || !['cpu', 'memory'].includes(resource)) return [];
    const lacking = listContainers(spec)
      .filter(({ container }) => container[side]?.[resource] === undefined)
      .map(({ container }) => `container ${container.name}`);
    const value = `${resource} ${side === 'limits' ? 'limit' : 'request'}`;
    return lacking.length > 0 ? [`ResourceQuota ${name} requires a ${value} for ${enumerate(lacking)}`] : [];
  });
}

/**
 * Returns a function that checks a pod against the quotas of one namespace.
 * @param staying the pods of that namespace that the manifests don't replace.
 */
export function quotaDemands(
  quotas: readonly Quota[],
  staying: readonly CountedPod[],
): (pod: CountedPod) => QuotaDemands {
  const allowances = new Map<Quota, readonly Allowance[]>();
  const allowancesOf = (quota: Quota): readonly Allowance[] => {
    const counted = staying.filter((pod) => isInScope(pod, quota));
    return Object.entries(quota.hard).map(([resource, hard]) => ({
      quota: quota.name,
      resource,
      hard,
      usedNanos: counted.reduce((sum, pod) => sum + usageOf(pod, resource), 0n),
    }));
  };
  return (pod) => {
    const applying = quotas.filter((quota) => isInScope(pod, quota));
    return {
      charges: applying
        .flatMap((quota) => allowances.getOrInsertComputed(quota, () => allowancesOf(quota)))
        .map((allowance) => ({ allowance, nanos: usageOf(pod, allowance.resource) }))
        // A pod that takes nothing is created even if the quota is exceeded.
        .filter(({ nanos }) => nanos > 0n),
      refusals: applying.flatMap((quota) => missingValues(pod.spec, quota)),
      unchecked: quotas.filter((quota) => isInScope(pod, quota) === undefined).map(({ name }) => name),
    };
  };
}

interface Grant {
  readonly created: number;
  /** Why the other pods are refused. */
  readonly refusals: readonly string[];
}

/** Gives the room in the quotas to workloads, in the order of the calls. */
export function createQuotaLedger(): (charges: readonly Charge[], replicas: number) => Grant {
  const taken = new Map<Allowance, bigint>();
  const usedOf = (allowance: Allowance): bigint => taken.get(allowance) ?? allowance.usedNanos;
  const roomFor = ({ allowance, nanos }: Charge): number =>
    Math.max(0, Number((allowance.hard.nanos - usedOf(allowance)) / nanos));
  const describe = ({ allowance, nanos }: Charge): string => {
    const { quota, resource, hard } = allowance;
    const text = (amount: bigint): string => formatQuantity({ ...hard, nanos: amount });
    return `ResourceQuota ${quota}: ${resource} would be at ${text(usedOf(allowance))} of ${text(hard.nanos)}, and another pod needs ${text(nanos)}`;
  };
  return (charges, replicas) => {
    const created = charges.reduce((least, charge) => Math.min(least, roomFor(charge)), replicas);
    for (const { allowance, nanos } of charges)
      taken.set(allowance, usedOf(allowance) + nanos * BigInt(created));
    const exhausted = created < replicas ? charges.filter((charge) => roomFor(charge) === 0) : [];
    return { created, refusals: exhausted.map(describe) };
  };
}
