import { readableBytes } from '../../../base/foundation/byte-text.ts';
import { sentences } from '../../../base/foundation/words.ts';
import { nearestThreshold } from '../../../base/kubelet/headroom.ts';
import { leadsOrder } from '../../../base/kubelet/place.ts';
import { exceptionReasons, isEvictionOff } from '../../../rank/ranking/memory-eviction.ts';
import type { RankedNode } from '../../../rank/ranking/ranked-node.ts';
import type { NodeState } from '../../../rank/ranking/signal-row.ts';
import { isHeadroomUpperBound } from '../../../rank/ranking/signal-state.ts';
import { rivalsOf } from '../../../rank/ranking/uncertain-order.ts';
import { describeWait } from '../threats/need-for-action.ts';
import { orOthersText, priorityText } from '../words/uncertain-rank.ts';
import { describeKernelVictim } from './kernel-victim.ts';
import { nameOf } from './node-order.ts';
import { describeGrowth } from './node-outlook.ts';

export const stateNames: Readonly<Record<NodeState, string>> = {
  evicting: 'evicting now',
  tight: 'tight',
  fine: 'fine',
  unknown: 'unknown',
};

export const pastStateNames: Readonly<Record<NodeState, string>> = {
  evicting: 'was evicting',
  tight: 'was tight',
  fine: 'was fine',
  unknown: 'unknown',
};

/** Pods of this priority and above are important, unless a setting says otherwise. */
export const importantPriority = 1000;

/** The state of a node, and two short sentences: how much memory is left, and which pod is evicted next. */
export function describeNode(ranked: RankedNode): { readonly state: NodeState; readonly sentence: string } {
  const { node, headroom, thresholdBytes = 0, softThreshold } = ranked;
  const row = ranked.signals['memory.available'];
  const { state } = row;
  const next = describeNext(ranked);
  const nearest = nearestThreshold(headroom);
  if (node.platform !== undefined) {
    return { state, sentence: `Its headroom is unknown: ${exceptionReasons[node.platform]}.` };
  }
  if (isEvictionOff(ranked))
    return {
      state,
      sentence: sentences(
        describeWithoutThreshold(ranked),
        describeGrowth(row),
        describeWait(ranked, row),
        describeKernelVictim(ranked),
      ).join(' '),
    };
  if (nearest === undefined) {
    return { state, sentence: `Its headroom is unknown: memory data is missing. ${next}` };
  }
  const { bytes, signal } = nearest;
  if (bytes < 0) {
    const podsBytes = node.podsWorkingSetBytes ?? 0;
    const shortage =
      signal === 'memory.available'
        ? `${readableBytes(bytes + thresholdBytes)} available, below the threshold of ${readableBytes(thresholdBytes)}`
        : `Its pods use ${readableBytes(podsBytes)}, more than the ${readableBytes(podsBytes + bytes)} that the node has for them`;
    return { state, sentence: `${shortage}. ${next}` };
  }
  const start =
    softThreshold === undefined
      ? `Evictions start once its pods use another ${readableBytes(bytes)}`
      : softText(softThreshold);
  const caveat = isHeadroomUpperBound(ranked) ? ', or earlier: memory data is missing' : '';
  return {
    state,
    sentence: sentences(`${start}${caveat}.`, describeGrowth(row), describeWait(ranked, row), next).join(' '),
  };
}

function describeWithoutThreshold(ranked: RankedNode): string {
  const bytes = nearestThreshold(ranked.headroom)?.bytes;
  const off = 'Its kubelet has no memory threshold and evicts nothing for memory.';
  if (bytes === undefined) return `${off} The OOM killer acts when memory runs out.`;
  if (bytes <= 0) return `${off} No memory is left, so the OOM killer can act now.`;
  const caveat = isHeadroomUpperBound(ranked) ? ', or earlier: memory data is missing' : '';
  return `${off} The OOM killer can act once its pods use another ${readableBytes(bytes)}${caveat}.`;
}

export function softText({ headroomBytes, gracePeriod }: NonNullable<RankedNode['softThreshold']>): string {
  return headroomBytes < 0
    ? `The node's soft threshold is met: evictions start after ${gracePeriod}`
    : `The node's soft threshold comes first: evictions start ${gracePeriod} after its pods use another ${readableBytes(headroomBytes)}`;
}

function describeNext({ pods }: RankedNode): string {
  const next = pods.find(({ now }) => leadsOrder(now));
  if (next === undefined) {
    const isKnown = pods.every(({ now }) => now.group === 'protected');
    return isKnown ? 'No pod can be evicted.' : 'The next pod is unknown.';
  }
  const { pod, now } = next;
  const standing = {
    no_stats: 'no memory stats',
    exceeds_request:
      pod.requestBytes === 0 ? 'no request' : `${readableBytes(now.overRequestBytes ?? 0)} over its request`,
    within_request: 'within its request',
    protected: '',
  }[now.group ?? 'protected'];
  return `Next: ${nameOf(pod)} (${standing}, ${priorityText(pod)}${now.tied ? ', tied with another pod' : ''})${orOthersText(rivalsOf(pods, next))}.`;
}
