/**
 * What used up the memory of a node, by the best evidence of that moment.
 *
 * The cause is the pod, or the memory outside pods, that grew most. evictrank looks at the hour before the eviction, at the
 * samples around it, and at the kubelet's message. Growth doesn't count if it ended while the node still had memory.
 */

import { readableBytes } from '../../base/foundation/byte-text.ts';
import { subtract } from '../../base/kubelet/headroom.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import { type explainNodeHour, notableBytes } from '../advice/causes/node-memory.ts';
import { nameOf } from '../advice/nodes/node-order.ts';
import { type Incident, justAfter, mayBeCausedOutsidePods, sampledShortages } from './incident.ts';
import {
  closeRise,
  hadSettled,
  headroomBytesOf,
  inferredRise,
  type LastMoments,
  type Rise,
} from './last-moments.ts';
import type { Culprit } from './past-remedies.ts';
import type { ScrapedEviction } from './pod-end.ts';

type HourOfNode = ReturnType<typeof explainNodeHour>;

export interface EvictionCause extends Rise {
  /** The pod that grew. It is set only if its growth can be replayed. */
  readonly culprit?: Culprit | undefined;
}

export function findCause(
  hour: HourOfNode,
  incident: Incident,
  moments: LastMoments,
): EvictionCause | undefined {
  const slow = causeInHour(hour, moments);
  const lateRise = lastRise(moments.eviction, incident, moments.node);
  const largest = lateRise !== undefined && lateRise.bytes > (slow?.bytes ?? 0) ? lateRise : slow;
  const recentRise = closeRise(moments);
  const isBetter =
    recentRise !== undefined &&
    (largest === undefined || (recentRise.pod !== largest.pod && recentRise.bytes > largest.bytes));
  return isBetter ? recentRise : (largest ?? inferredRise(moments));
}

function causeInHour(hour: HourOfNode, moments: LastMoments): EvictionCause | undefined {
  const { node } = moments;
  const [most] = hour.grew;
  if (hour.cause === undefined) return undefined;
  const bytes = most?.grownBytes ?? 0;
  const ranked = node.pods.find(({ pod }) => nameOf(pod) === hour.causingPod);
  // A new pod has no growth in the hour.
  const grownBytes = bytes >= notableBytes ? bytes : (ranked?.pod.usageBytes ?? 0);
  if (ranked !== undefined && hadSettled(ranked.pod, grownBytes, moments)) return undefined;
  return { pod: hour.causingPod, bytes, text: hour.cause, culprit: culpritOf(hour, node) };
}

/**
 * Returns the pod that the hour before the eviction shows as the cause. A pod that started in that hour doesn't count as growing.
 */
function culpritOf({ cause, grew: [most] }: HourOfNode, node: RankedNode): Culprit | undefined {
  const ranked = node.pods.find(({ pod }) => pod.name === most?.pod && pod.namespace === most.namespace);
  if (cause === undefined || most === undefined || ranked === undefined) return undefined;
  const fromBytes = most.usedBytes - most.grownBytes;
  const explainsMost = most.grownBytes >= Math.max(notableBytes, headroomBytesOf(node));
  return fromBytes > 0 && explainsMost ? { ranked, fromBytes } : undefined;
}

/** What grew after the last scrape, if that alone used up the headroom. The next scrapes show it. */
function lastRise(
  eviction: ScrapedEviction,
  incident: Incident,
  node: RankedNode,
): EvictionCause | undefined {
  const leastBytes = Math.max(notableBytes, headroomBytesOf(node));
  const riseOf = (pod: string | undefined, usedBytes: number | undefined, bytes: number): Rise[] => {
    if (usedBytes === undefined || bytes < leastBytes) return [];
    const text = `${pod ? `Pod ${pod}` : 'System services'} used ${readableBytes(usedBytes - bytes)} at the last scrape before the eviction, and ${readableBytes(usedBytes)} just after it.`;
    return [{ pod, bytes, text }];
  };
  return justAfter(eviction, sampledShortages(incident, node))
    .flatMap(({ usage, outsideBytes, extraNodeUsageBytes }) => [
      ...(mayBeCausedOutsidePods(eviction) ? riseOf(undefined, outsideBytes, extraNodeUsageBytes) : []),
      ...[...usage].flatMap(([ranked, bytes]) => {
        const fromBytes = ranked.pod.usageBytes;
        const culprit = fromBytes ? { ranked, fromBytes } : undefined;
        const rises = riseOf(nameOf(ranked.pod), bytes, subtract(bytes, fromBytes) ?? 0);
        return rises.map((rise) => ({ ...rise, culprit }));
      }),
    ])
    .toSorted((a, b) => b.bytes - a.bytes)[0];
}
