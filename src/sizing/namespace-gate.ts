/** The checks of the gate that withhold nothing, because users can change a ResourceQuota or LimitRange. */

import { joinKey } from '../cluster/keys.ts';
import type { InNamespace, MemoryQuota, NamespaceBounds } from '../cluster/namespace-bounds.ts';
import { formatMebibytes } from '../foundation/byte-text.ts';
import { groupBy } from '../foundation/maps.ts';
import { quantityToNumber } from '../foundation/quantity.ts';
import { listContainers, type PodSpec, type Resources } from '../kubelet/pod-spec.ts';
import { cgroupLimit } from '../kubelet/request.ts';
import { memoryOf } from './memory-amount.ts';

/** A new request for the pods of a workload, or for one pod. */
export interface Raise extends InNamespace {
  readonly subject: string;
  readonly bounds: NamespaceBounds;
  /** The current request of each pod that gets the new one. */
  readonly requestsBytes: readonly number[];
  readonly newRequestBytes: number;
  /** Undefined if the containers are unknown. */
  readonly specs?: { readonly before: PodSpec; readonly after: PodSpec } | undefined;
}

/** One sentence for each bound that the raises exceed. Those of one namespace add up. */
export function exceededBounds(raises: readonly Raise[]): string[] {
  const entries = raises.flatMap((raise) => raise.bounds.quotas.map((quota) => chargeOf(raise, quota)));
  const byQuota = groupBy(
    entries.filter(({ addedBytes, isCounted }) => addedBytes > 0 && isCounted),
    ({ raise, quota }) => joinKey(raise.cluster, raise.namespace, quota.name, quota.resource),
  );
  return [...[...byQuota.values()].flatMap(exceededQuota), ...raises.flatMap(exceededMaxima)];
}

interface Charge {
  readonly raise: Raise;
  readonly quota: MemoryQuota;
  readonly currentBytes: number;
  readonly addedBytes: number;
  readonly isCounted: boolean;
}

const sumOf = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0);
const limitOf = (spec: PodSpec | undefined): number =>
  spec === undefined ? 0 : quantityToNumber(cgroupLimit(spec, 'memory'));

function chargeOf(raise: Raise, quota: MemoryQuota): Charge {
  const { requestsBytes, newRequestBytes, specs } = raise;
  const isOfLimits = quota.resource === 'limits.memory';
  const pods = requestsBytes.length;
  const currentBytes = isOfLimits ? pods * limitOf(specs?.before) : sumOf(requestsBytes);
  const addedBytes = pods * (isOfLimits ? limitOf(specs?.after) : newRequestBytes) - currentBytes;
  // Series don't show the scope of a quota. One that has counted less than these pods have is for other pods.
  return { raise, quota, currentBytes, addedBytes, isCounted: (quota.usedBytes ?? Infinity) >= currentBytes };
}

const mostNamed = 5;

function exceededQuota(charges: readonly Charge[]): string[] {
  const [first] = charges;
  if (first === undefined) return [];
  const {
    name,
    resource,
    hardBytes,
    usedBytes = sumOf(charges.map((one) => one.currentBytes)),
  } = first.quota;
  const addedBytes = sumOf(charges.map((one) => one.addedBytes));
  if (usedBytes + addedBytes <= hardBytes) return [];
  const largest = charges.toSorted((a, b) => b.addedBytes - a.addedBytes).map(({ raise }) => raise.subject);
  const more = largest.length > mostNamed ? ` and ${largest.length - mostNamed} more` : '';
  const left = `${first.quota.usedBytes === undefined ? 'at most ' : ''}${formatMebibytes(Math.max(0, hardBytes - usedBytes))}`;
  return [
    `ResourceQuota ${first.raise.namespace}/${name} would be exceeded: the raise of ${largest.slice(0, mostNamed).join(', ')}${more} adds ${formatMebibytes(addedBytes)} to ${resource}, which has ${left} of ${formatMebibytes(hardBytes)} left. Raise the quota or free some of it first.`,
  ];
}

/** The highest amount of a container that the change raises; 0 if there is none. */
function raisedBytes(after: Resources, before: Resources | undefined): number {
  const amounts = (['requests', 'limits'] as const).map((side) => {
    const bytes = memoryOf(after[side]) ?? 0;
    return bytes > (memoryOf(before?.[side]) ?? 0) ? bytes : 0;
  });
  return Math.max(...amounts);
}

function exceededMaxima({
  subject,
  namespace,
  bounds,
  requestsBytes,
  newRequestBytes,
  specs,
}: Raise): string[] {
  const isRaised = requestsBytes.some((bytes) => bytes < newRequestBytes);
  const containers = specs === undefined ? [] : listContainers(specs.after).map(({ container }) => container);
  const before = new Map(
    specs && listContainers(specs.before).map(({ container }) => [container.name, container]),
  );
  const raised = containers
    .map((one) => [`container ${one.name}`, raisedBytes(one, before.get(one.name))] as const)
    .filter(([, bytes]) => bytes > 0);
  const amounts: Readonly<Record<string, readonly (readonly [string, number])[]>> = {
    Pod: isRaised || raised.length > 0 ? [['a pod', Math.max(newRequestBytes, limitOf(specs?.after))]] : [],
    Container: raised,
  };
  return bounds.maxima.flatMap(({ name, type, bytes: maximum }) =>
    (amounts[type] ?? [])
      .filter(([, bytes]) => bytes > maximum)
      .map(
        ([part, bytes]) =>
          `LimitRange ${namespace}/${name} would be exceeded: ${part} of ${subject} needs ${formatMebibytes(bytes)}, but the maximum is ${formatMebibytes(maximum)}. Raise the maximum first.`,
      ),
  );
}
