/** The words for groups, comparators and thresholds. */

import { count } from '../../../base/foundation/words.ts';
import type { MemorySignal } from '../../../base/kubelet/headroom.ts';
import type { ComparatorGroup } from '../../../base/kubelet/place.ts';
import type { DecidedBy } from '../../../base/kubelet/rank.ts';
import type { ThresholdSource } from '../../../rank/ranking/node-thresholds.ts';

export function timesText(times: number): string {
  return times === 1 ? 'once' : `${times} times`;
}

export const groupNames: Readonly<Record<ComparatorGroup, string>> = {
  no_stats: 'no stats',
  exceeds_request: 'over request',
  within_request: 'within request',
  protected: 'never evicted',
};

/** Why a pod is evicted before the next one. The first two compare groups. */
export const comparatorNames: Readonly<Record<DecidedBy, string>> = {
  no_stats: 'group',
  exceeds_request: 'group',
  priority: 'priority',
  over_request: 'amount',
  tie: 'tie',
};

/** Which memory runs out first on a node. */
export const limitNames: Readonly<Record<MemorySignal, string>> = {
  'memory.available': 'limited by the node',
  'allocatableMemory.available': 'limited by pods',
};

export const thresholdNames: Readonly<Record<ThresholdSource, string>> = {
  kubelet: 'from the kubelet',
  setting: 'from the settings',
  default: 'default',
  allocatable: 'inferred from allocatable memory',
};

export const noEvictions = 'No evictions found in this period.';

/**
 * @param pods the number of pods over their request, without those that the kubelet never evicts and those without data.
 * @param exceptions says for each node why it doesn't evict for memory, if that is so.
 */
export function overRequestSentence(
  pods: number,
  exceptions: readonly (string | null | undefined)[],
): string {
  if (pods === 0) return 'No ranked pod uses more than it requests.';
  const fact =
    pods === 1 ? '1 pod uses more than it requests' : `${count(pods, 'pod')} use more than they request`;
  if (exceptions.includes('threshold_off')) return `${fact}.`;
  return `${fact}, so ${pods === 1 ? 'it is' : 'they are'} evicted first.`;
}
