/**
 * Checks new amounts against ResourceQuotas and LimitRanges. The recommendation stays either way, because users can change those.
 */

import { formatMebibytes } from '../../base/foundation/byte-text.ts';
import { quantityOfBytes, quantityToNumber } from '../../base/foundation/quantity.ts';
import { capitalized } from '../../base/foundation/words.ts';
import type { PodSpec } from '../../base/kubelet/pod-spec.ts';
import { cgroupLimit } from '../../base/kubelet/request.ts';
import { invalidResources } from '../../base/kubernetes/manifest-resources.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import { brokenBounds, withRangeDefaults } from '../../rank/cluster/pods/limit-ranges.ts';
import type { InNamespace, MemoryQuota, NamespaceBounds } from '../../rank/cluster/pods/namespace-bounds.ts';

/** A new request for the pods of a workload, or for one pod. */
export interface Raise extends InNamespace {
  readonly subject: string;
  readonly bounds: NamespaceBounds;
  /** The current request of each pod that gets the new one. */
  readonly requestsBytes: readonly number[];
  readonly newRequestBytes: number;
  /** True if the workload's rollout creates a new pod before it deletes an old one. */
  readonly hasSurge?: boolean;
  /** Undefined if the containers are unknown. */
  readonly specs?: { readonly before: PodSpec; readonly after: PodSpec } | undefined;
  /** The hours in which a quota must have room, the present first. Without this, only the present is checked. */
  hoursOf?(quota: MemoryQuota): readonly QuotaHour[];
}

export interface QuotaHour {
  /** The pods that get the new request. */
  readonly pods: number;
  /** What the quota holds with today's amounts. Undefined = unknown. */
  readonly usedBytes: number | undefined;
}

/**
 * One sentence for each quota or LimitRange bound that the raises exceed. Raises in one namespace count toward a quota together.
 */
export function exceededBounds(raises: readonly Raise[]): string[] {
  const byQuota = Map.groupBy(raises.flatMap(chargesOf), quotaKey);
  return [...[...byQuota.values()].flatMap((all) => exceededQuota(all)), ...raises.flatMap(brokenRanges)];
}

/**
 * Returns why the new pods would be refused; empty if they are admitted. An admitted raise uses up quota unless `isOnlyTried`.
 */
type AdmissionGate = (raise: Raise, options: { readonly isOnlyTried: boolean }) => string[];

/**
 * Allocates quota to raises in the order of the calls. Lowered requests free none, because they do so only after their rollout.
 */
export function createAdmissionGate(): AdmissionGate {
  const taken = new Map<string, readonly number[]>();
  return (raise, { isOnlyTried }) => {
    const charges = chargesOf(raise).map(withSurge);
    const refusals = [
      ...brokenRanges(raise),
      ...charges.flatMap((charge) => exceededQuota([charge], taken.get(quotaKey(charge)))),
    ];
    if (refusals.length > 0 || isOnlyTried) return refusals;
    for (const charge of charges) {
      const earlier = taken.get(quotaKey(charge));
      taken.set(
        quotaKey(charge),
        charge.hours.map(({ addedBytes }, i) => addedBytes + (earlier?.[i] ?? 0)),
      );
    }
    return [];
  };
}

/**
 * Adds the surge pod of a rolling update, which runs next to an old pod. If the quota has no room for a surge pod even with
 * today's amounts, the rollout evidently works without one.
 */
function withSurge(charge: Charge): Charge {
  const { raise, quota, podBytes } = charge;
  if (!raise.hasSurge) return charge;
  const hours = charge.hours.map((hour) => {
    const hasRoom = hour.pods > 0 && (hour.usedBytes ?? hour.pods * podBytes) + podBytes <= quota.hardBytes;
    return hasRoom ? { ...hour, addedBytes: hour.addedBytes + podBytes } : hour;
  });
  return { ...charge, hours };
}

const quotaKey = ({ raise, quota }: Charge): string =>
  joinKey(raise.cluster, raise.namespace, quota.name, quota.resource);

interface Charge {
  readonly raise: Raise;
  readonly quota: MemoryQuota;
  /** What one pod takes from the quota today. */
  readonly podBytes: number;
  readonly hours: readonly (QuotaHour & { readonly addedBytes: number })[];
}

const sumOf = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0);
export const limitOf = (spec: PodSpec | undefined): number =>
  spec === undefined ? 0 : quantityToNumber(cgroupLimit(spec, 'memory'));

function chargesOf(raise: Raise): Charge[] {
  const { bounds, requestsBytes, newRequestBytes, specs } = raise;
  const podsNow = requestsBytes.length;
  return bounds.quotas.flatMap((quota) => {
    const isOfLimits = quota.resource === 'limits.memory';
    const podBytes = isOfLimits ? limitOf(specs?.before) : sumOf(requestsBytes) / podsNow;
    const raiseBytes = (isOfLimits ? limitOf(specs?.after) : newRequestBytes) - podBytes;
    if (!(raiseBytes > 0)) return [];
    const { usedBytes } = quota;
    // If a quota's usage is below what these pods alone would add, it applies to other pods.
    const isForOthers = (usedBytes ?? Infinity) < Math.round(podsNow * podBytes);
    const hours = (raise.hoursOf?.(quota) ?? (isForOthers ? [] : [{ pods: podsNow, usedBytes }])).map(
      (hour) => ({ ...hour, addedBytes: Math.round(hour.pods * raiseBytes) }),
    );
    return hours.length > 0 ? { raise, quota, podBytes, hours } : [];
  });
}

const maxNames = 5;

/** Describes the hour that lacks the most room. @param takenBytes what earlier raises add in each hour. */
function exceededQuota(charges: readonly Charge[], takenBytes: readonly number[] = []): string[] {
  const [first] = charges;
  if (first === undefined) return [];
  const { name, resource, hardBytes } = first.quota;
  let worst = { usedBytes: hardBytes, addedBytes: 0, parts: [] as Charge['hours'] };
  for (const i of first.hours.keys()) {
    const parts = charges.map(({ hours }) => hours[i] ?? { pods: 0, usedBytes: 0, addedBytes: 0 });
    const ownBytes = sumOf(charges.map(({ podBytes }, place) => podBytes * (parts[place]?.pods ?? 0)));
    const usedBytes =
      parts.reduce((most, part) => Math.max(most, part.usedBytes ?? ownBytes), 0) + (takenBytes[i] ?? 0);
    const addedBytes = sumOf(parts.map((part) => part.addedBytes));
    if (addedBytes > 0 && usedBytes + addedBytes > worst.usedBytes + worst.addedBytes)
      worst = { usedBytes, addedBytes, parts };
  }
  const { usedBytes, addedBytes, parts } = worst;
  if (addedBytes === 0) return [];
  const largest = charges
    .map(({ raise }, place) => ({ raise, bytes: parts[place]?.addedBytes ?? 0 }))
    .filter(({ bytes }) => bytes > 0)
    .sort((a, b) => b.bytes - a.bytes)
    .map(({ raise }) => raise.subject);
  const more = largest.length > maxNames ? ` and ${largest.length - maxNames} more` : '';
  const left = `${first.quota.usedBytes === undefined ? 'at most ' : ''}${formatMebibytes(Math.max(0, hardBytes - usedBytes))}`;
  const when = parts[0] === first.hours[0] ? '' : ' in its fullest hour';
  return [
    `ResourceQuota ${first.raise.namespace}/${name} would be exceeded: the raise of ${largest.slice(0, maxNames).join(', ')}${more} adds ${formatMebibytes(addedBytes)} to ${resource}, which has ${left} of ${formatMebibytes(hardBytes)} left${when}. Raise the quota or free some of it first.`,
  ];
}

function brokenRanges({
  subject,
  namespace,
  bounds,
  requestsBytes,
  newRequestBytes,
  specs,
}: Raise): string[] {
  if (bounds.ranges.length === 0) return [];
  const isRaised = requestsBytes.some((bytes) => bytes < newRequestBytes);
  const spec = specs && withRangeDefaults(specs.after, bounds.ranges).spec;
  const breaches = spec
    ? [...invalidResources(spec), ...brokenBounds(spec, bounds.ranges)]
    : brokenByPod(newRequestBytes, bounds).filter(() => isRaised);
  return breaches.map(
    (breach) => `New pods of ${namespace}/${subject} would be refused. ${capitalized(breach)}.`,
  );
}

/** Without containers, only the bounds of the whole pod can be checked. Its limit is at least its request. */
function brokenByPod(requestBytes: number, { ranges }: NamespaceBounds): readonly string[] {
  const amount = { memory: quantityOfBytes(requestBytes) };
  return brokenBounds(
    { containers: [{ name: '', requests: amount, limits: amount }], initContainers: [] },
    ranges.map(({ name, limits }) => ({ name, limits: limits.filter(({ type }) => type === 'Pod') })),
  );
}
