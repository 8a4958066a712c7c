import { size } from '../../../base/foundation/words.ts';
import { type Distance, memoryDistance } from '../../../base/kubelet/distance.ts';
import { type NearestThreshold, nearestThreshold } from '../../../base/kubelet/headroom.ts';
import { earliest, isBound } from '../../../base/kubelet/place.ts';
import { exceptionReasons, isEvictionOff } from '../../../rank/ranking/memory-eviction.ts';
import type { RankedNode, RankedPod } from '../../../rank/ranking/ranked-node.ts';
import type { NodeOrder } from '../nodes/node-order.ts';
import { softText } from '../nodes/node-state.ts';
import { verbsFor } from '../words/tense.ts';
import { whyRankIsOpen } from '../words/uncertain-rank.ts';
import { limitNames } from '../words/wording.ts';
import { whyIncomplete, whyProtected, whyUnplaced } from './summary.ts';

/**
 * How much more memory the pods of the node can use before the kubelet evicts this one.
 * @param order the eviction order by current usage; undefined if the node is not ranked.
 */
export function explainDistance(
  ranked: RankedPod,
  node: RankedNode,
  order: NodeOrder | undefined,
  isPast = false,
) {
  const { atLeast: bytes, atMost: atMostBytes } = memoryDistance(ranked);
  return { bytes, atMostBytes, sentence: sentenceOf(ranked, node, order, isPast) };
}

function sentenceOf(
  ranked: RankedPod,
  node: RankedNode,
  order: NodeOrder | undefined,
  isPast: boolean,
): string {
  const { rank, group } = ranked.now;
  if (order === undefined) return `Unknown: ${whyIncomplete(node)}.`;
  if (group === 'protected') return `None: ${whyProtected(ranked)}.`;
  if (node.node.platform !== undefined) return `Unknown: ${exceptionReasons[node.node.platform]}.`;
  if (isEvictionOff(node)) return `None: ${exceptionReasons.threshold_off}.`;
  if (node.thresholdBytes === 0 && node.softThreshold !== undefined) {
    return `Unknown: the kubelet has no hard memory threshold. ${softText(node.softThreshold)}.`;
  }
  if (rank === undefined) return `Unknown: ${group === undefined ? whyUnplaced : whyRankIsOpen(ranked.pod)}.`;
  const nearest = nearestThreshold(node.headroom);
  if (nearest === undefined) {
    return `Unknown: the size of ${node.node.name}, or how much of its memory is in use, is missing.`;
  }
  const isAssumed = node.thresholdSource === 'default' && nearest.signal === 'memory.available';
  const assumption = isAssumed
    ? ` The eviction threshold is assumed to be the default, ${size(node.thresholdBytes ?? 0)}.`
    : '';
  const soft = node.softThreshold === undefined ? '' : ` ${softText(node.softThreshold)}.`;
  const { atLeast } = memoryDistance(ranked);
  const distance =
    atLeast && isBound(rank)
      ? `At least another ${size(atLeast)}. It is more if pods of unknown priority are evicted before it.`
      : howFar(memoryDistance(ranked), earliest(rank) - 1, nearest, isPast);
  return `${distance}${assumption}${soft}`;
}

/** @param before number of pods that are evicted earlier. */
function howFar(
  { atLeast: bytes, atMost: atMostBytes }: Distance,
  before: number,
  nearest: NearestThreshold,
  isPast: boolean,
): string {
  const { is, has, use, frees } = verbsFor(isPast);
  const evicting = before === 1 ? 'evicting the pod before it' : `evicting the ${before} pods before it`;
  if (bytes === 0) {
    return `${isPast ? 'It could be evicted' : 'Can be evicted now'}: the node ${is} at its eviction threshold${before === 0 ? '' : `, even after ${evicting}`}.`;
  }
  if (bytes === undefined) {
    const most = atMostBytes === undefined ? 'Unknown' : `At most another ${size(atMostBytes)}`;
    return `${most}: the memory in use outside of pods is unknown, and the node may run out earlier.`;
  }
  const limit = limitNames[nearest.signal];
  const start = `${isPast ? 'It would have been evicted' : 'Evicted'} once the node's pods ${use} another ${size(bytes)}`;
  if (before === 0)
    return `${start}, which ${is} all the headroom of the node${nearest.signal === 'memory.available' ? '' : ` (${limit})`}.`;
  const now =
    nearest.bytes < 0
      ? `the node ${is} ${size(nearest.bytes)} past its eviction threshold`
      : `the node ${has} ${size(nearest.bytes)} of headroom (${limit})`;
  const freed = size(bytes - nearest.bytes);
  if (atMostBytes !== undefined && size(atMostBytes) === size(bytes)) {
    return `${start}: ${now}, and ${evicting} ${frees} ${freed}.`;
  }
  const more = atMostBytes === undefined ? 'It may be more' : `It may be up to ${size(atMostBytes)}`;
  return `${start}: ${now}, and ${evicting} ${frees} at least ${freed}. ${more}: evicted pods may free their page cache too.`;
}

/** Returns a note if page cache is at least half of the memory in use, and more than the headroom. */
export function pageCacheNote({
  node,
  headroom,
  thresholdBytes,
  softThreshold,
}: Pick<RankedNode, 'node' | 'headroom'> & Partial<RankedNode>): string | undefined {
  if (isEvictionOff({ thresholdBytes, softThreshold })) return undefined;
  const { activeCacheBytes = 0, workingSetBytes, memoryWaitRatio } = node;
  const left = nearestThreshold(headroom)?.bytes;
  if (workingSetBytes === undefined || left === undefined || activeCacheBytes === 0) return undefined;
  if (activeCacheBytes < Math.max(workingSetBytes / 2, left)) return undefined;
  const waits =
    memoryWaitRatio === undefined
      ? ''
      : ` In the last 5 minutes, processes waited for memory ${(100 * memoryWaitRatio).toFixed(1)}% of the time.`;
  return `${Math.round((100 * activeCacheBytes) / workingSetBytes)}% of the memory in use on ${node.name} (${size(activeCacheBytes)}) is page cache. The kernel can free it, but the kubelet counts it as used and may evict pods for it (kubernetes/kubernetes#43916).${waits}`;
}
