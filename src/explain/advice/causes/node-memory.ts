import { readableBytes } from '../../../base/foundation/byte-text.ts';
import { mebibyte } from '../../../base/foundation/byte-units.ts';
import { add, nearestThreshold, subtract } from '../../../base/kubelet/headroom.ts';
import { timesUntil } from '../../../base/prometheus/range-until.ts';
import type { ShortageCause } from '../../../rank/cluster/nodes/cluster.ts';
import type { Pod } from '../../../rank/cluster/pods/pod.ts';
import { minutesUntil, type NodeHour } from '../../../rank/inputs/incidents/node-hour.ts';
import { startMinutes } from '../../../rank/ranking/near-eviction.ts';
import type { RankedNode } from '../../../rank/ranking/ranked-node.ts';
import { type Amount, highestAtEachTime, type NodeSums, sumUpNode } from './node-sums.ts';

/** Smaller growth is not reported as a cause. */
export const notableBytes = 128 * mebibyte;

/** Around an eviction, the usage outside pods can be unknown for this many minutes. */
const unknownMinutes = 3;

interface HourEnd {
  readonly isPast?: boolean | undefined;
  readonly endsWithEviction?: boolean;
}

/** Memory usage of a node over an hour, and what grew: often not the evicted pod. */
export function explainNodeHour(
  hour: NodeHour,
  { node, headroom, pods }: RankedNode,
  { isPast = false, endsWithEviction = false }: HourEnd = {},
) {
  const times = timesUntil(minutesUntil(hour.endMs));
  const sums = sumUpNode([hour], times, { hasPods: pods.length > 0, endsWithEviction });
  const cache = highestAtEachTime(hour.cache, times);
  const points = sums.totals.map((totals, i) => ({
    at: new Date(times[i] ?? 0).toISOString(),
    ...totals,
    cacheBytes: cache[i],
  }));
  const grew = whatGrew(
    sums,
    times,
    pods.map(({ pod }) => pod),
  );
  const cause = causeOf(grew, hour.usualOutsideBytes, growthOf(cache, times).grownBytes);
  const isFull = (nearestThreshold(headroom)?.bytes ?? notableBytes) < notableBytes;
  const newcomer = isFull ? findNewcomer(sums, times, isPast) : undefined;
  return {
    points,
    /** The kubelet evicts as soon as the node uses more than the first amount, or its pods together more than the second. */
    nodeLimitBytes: add(node.workingSetBytes, headroom.nodeBytes),
    podsLimitBytes: add(node.podsWorkingSetBytes, headroom.podsBytes),
    grew: grew.filter(({ grownBytes }) => grownBytes > 0).slice(0, 5),
    usualOutsideBytes: hour.usualOutsideBytes,
    cause: cause === undefined ? newcomer?.text : causeText(cause, isPast),
    /** `namespace/name` of the pod that the cause names. */
    causingPod: cause === undefined ? newcomer?.name : cause.pod && `${cause.namespace}/${cause.pod}`,
  };
}

/** What grew most in the hour before a kill or before a node stopped reporting. Undefined if nothing stands out. */
export function causeOfShortage(hour: NodeHour): ShortageCause | undefined {
  const times = timesUntil(minutesUntil(hour.endMs));
  const sums = sumUpNode([hour], times, { hasPods: true, endsWithEviction: true });
  const pods = [...sums.ofPods.keys()].map((key) => {
    const [namespace = '', name = ''] = key.split('/');
    return { namespace, name };
  });
  const cacheGrownBytes = growthOf(highestAtEachTime(hour.cache, times), times).grownBytes;
  const cause = causeOf(whatGrew(sums, times, pods), hour.usualOutsideBytes, cacheGrownBytes);
  if (cause === undefined) return undefined;
  const { namespace = '', pod: name, usedBytes } = cause;
  return {
    pod: name === undefined ? undefined : { namespace, name },
    usedBytes,
    sentence: causeText(cause, true),
  };
}

/** Returns the growth of system services and of each pod, largest first. */
function whatGrew(
  sums: NodeSums,
  times: readonly number[],
  pods: readonly Pick<Pod, 'namespace' | 'name'>[],
): Growth[] {
  const outside = untilLastKnown(sums.totals.map(({ outsideBytes }) => outsideBytes));
  return [
    { namespace: undefined, pod: undefined, ...growthOf(outside, times) },
    ...pods.map(({ namespace, name }) => ({
      namespace,
      pod: name,
      ...growthOf(withoutStarts(sums.ofPods.get(`${namespace}/${name}`) ?? []), times),
    })),
  ].sort((a, b) => b.grownBytes - a.grownBytes);
}

/** Leaves out the last minutes if their usage is unknown, so that earlier growth still shows. */
function untilLastKnown(values: readonly Amount[]): readonly Amount[] {
  const end = values.findLastIndex((bytes) => bytes !== undefined) + 1;
  return values.length - end <= unknownMinutes ? values.slice(0, end) : values;
}

/**
 * Blanks the first minutes after a pod's start or restart, so that startup doesn't count as growth. A drop to below a tenth
 * counts as a restart. The last value is always kept.
 */
function withoutStarts(values: readonly Amount[]): readonly Amount[] {
  const first = values.findIndex((bytes) => bytes !== undefined);
  const starts = values.flatMap((bytes, i) =>
    (i === first && i > 0) || (bytes !== undefined && bytes < (values[i - 1] ?? 0) / 10) ? i : [],
  );
  const isStarting = (i: number): boolean => starts.some((start) => i >= start && i < start + startMinutes);
  return values.map((bytes, i) => (isStarting(i) && i < values.length - 1 ? undefined : bytes));
}

interface Newcomer {
  readonly name: string;
  readonly text: string;
}

/** The largest pod that is still starting. The node must have earlier samples, or every pod would look new. */
function findNewcomer(
  { ofPods, totals }: NodeSums,
  times: readonly number[],
  isPast: boolean,
): Newcomer | undefined {
  const [largest] = [...ofPods]
    .map(([name, values]) => ({
      name,
      first: values.findIndex((bytes) => bytes !== undefined),
      bytes: values.at(-1) ?? 0,
    }))
    .filter(({ first, bytes }) => bytes >= notableBytes && first >= times.length - 1 - startMinutes)
    .filter(({ first }) => totals.slice(0, first).some(({ nodeBytes }) => nodeBytes !== undefined))
    .toSorted((a, b) => b.bytes - a.bytes);
  if (largest === undefined) return undefined;
  const since = new Date(times[largest.first] ?? 0).toISOString().slice(11, 16);
  const [uses, is] = isPast ? ['used', 'was'] : ['uses', 'is'];
  const text = `Pod ${largest.name} ${uses} ${readableBytes(largest.bytes)}; it ${is} new since ${since} UTC.`;
  return { name: largest.name, text };
}

/** A data point as the API returns it, where null means unknown. */
interface TotalUsage {
  readonly nodeBytes: number | null;
  readonly podsBytes: number | null;
}

/** Describes an hour in which no cause was found. Growth is known only if the last point and an earlier one have data. */
export function describeWithoutCause(points: readonly TotalUsage[]): string {
  const [ofNode, ofPods] = (['nodeBytes', 'podsBytes'] as const).map((total) => {
    const last = points.at(-1)?.[total] ?? undefined;
    const earlier = points.slice(0, -1).flatMap((point) => point[total] ?? []);
    return earlier.length === 0 ? undefined : subtract(last, Math.min(...earlier));
  });
  if (ofNode === undefined && ofPods === undefined)
    return 'What grew is unknown, because samples of the hour before are missing.';
  const grownBytes = Math.max(ofNode ?? 0, ofPods ?? 0);
  if (grownBytes >= notableBytes)
    return `Usage rose by ${readableBytes(grownBytes)} in the hour before, but the samples show no single cause.`;
  return `The samples of the hour before show no large growth${ofNode === undefined ? ' of pods' : ''}.`;
}

type Growth = ReturnType<typeof growthOf> & {
  readonly namespace: string | undefined;
  readonly pod: string | undefined;
};

interface Cause extends Growth {
  /** Usage of system services on other nodes; undefined for a pod. */
  readonly usualBytes: Amount;
  readonly isMostlyCache: boolean;
}

/**
 * Returns what grew most. System services are the cause instead if their excess over their usual usage is larger than that
 * growth.
 */
function causeOf(grew: readonly Growth[], usualBytes: Amount, cacheGrownBytes: number): Cause | undefined {
  const outside = grew.find(({ pod }) => pod === undefined);
  const excessBytes = (outside?.usedBytes ?? 0) - (usualBytes ?? Number.POSITIVE_INFINITY);
  const most = excessBytes > (grew[0]?.grownBytes ?? 0) ? outside : grew[0];
  const isOutside = most === outside;
  if (most === undefined || Math.max(most.grownBytes, isOutside ? excessBytes : 0) < notableBytes)
    return undefined;
  return {
    ...most,
    usualBytes: isOutside ? usualBytes : undefined,
    isMostlyCache: cacheGrownBytes > most.grownBytes / 2,
  };
}

function causeText(cause: Cause, isPast: boolean): string {
  const { namespace, pod, usedBytes, usualBytes, grownBytes, since } = cause;
  const [who, uses] = pod === undefined ? ['System services', 'use'] : [`Pod ${namespace}/${pod}`, 'uses'];
  const usual = usualBytes === undefined ? '' : ` (typical: ${readableBytes(usualBytes)})`;
  const cache = cause.isMostlyCache ? ', mostly page cache' : '';
  const growth =
    grownBytes < notableBytes
      ? ''
      : `; up ${readableBytes(grownBytes)} since ${since.slice(11, 16)} UTC${cache}`;
  return `${who} ${isPast ? 'used' : uses} ${readableBytes(usedBytes)}${usual}${growth}.`;
}

/** Growth from the last low to the end of the hour. */
function growthOf(values: readonly Amount[], times: readonly number[]) {
  const usedBytes = values.at(-1) ?? 0;
  const lowest = Math.min(usedBytes, ...values.filter((bytes) => bytes !== undefined));
  const grownBytes = usedBytes - lowest;
  const since = values.findLastIndex((bytes) => bytes !== undefined && bytes <= lowest + grownBytes / 20);
  return { usedBytes, grownBytes, since: new Date(times[Math.max(0, since)] ?? 0).toISOString() };
}
