/** What happens to a pod that a scenario changes, compared with the same shortage without that change. */

import { readableBytes } from '../../../base/foundation/byte-text.ts';
import { sentences } from '../../../base/foundation/words.ts';
import {
  exactRank,
  hasMoved,
  isRankOpen,
  type Rank,
  rankInWords,
  rankOf,
} from '../../../base/kubelet/place.ts';
import { type PodName, podNameText } from './kernel-outcome.ts';
import type { Simulation } from './simulate.ts';

/** A simulation with what the kernel does. */
export interface Outcome extends Simulation {
  readonly survivors: (Simulation['survivors'][number] & { readonly kernelRank: number | null })[];
  /** Empty unless the node has no hard threshold, and runs out of memory. */
  readonly firstKilled: PodName[];
  readonly oomKills: PodName[];
}

/** Each fate as the result, and as what would happen without the change. */
const fates = {
  evicted: ['is evicted', 'would be evicted'],
  maybeEvicted: ['may be evicted', 'might be evicted'],
  atLimit: ['is OOM-killed at its memory limit', 'would be OOM-killed'],
  killed: ['is killed first', 'would be killed first'],
  maybeKilled: ['may be killed first', 'might be killed first'],
  notFirst: ['is not killed first', 'would not be killed first'],
  stays: ['stays', 'would stay'],
} as const;

function fateOf(isPod: (one: PodName) => boolean, outcome: Outcome): keyof typeof fates {
  const { evictions, survivors, oomKills, firstKilled, oomLikely, thresholdBytes } = outcome;
  const eviction = evictions.find(isPod);
  if (eviction !== undefined) return eviction.isCertain ? 'evicted' : 'maybeEvicted';
  if (oomKills.some(isPod)) return 'atLimit';
  if (thresholdBytes === 0 && oomLikely) {
    if (!firstKilled.some(isPod)) return firstKilled.length === 0 ? 'maybeKilled' : 'notFirst';
    return firstKilled.length === 1 ? 'killed' : 'maybeKilled';
  }
  const isOpen = survivors.some((one) => isPod(one) && (one.group === null || isRankOpen(one)));
  return isOpen && evictions.length > 0 ? 'maybeEvicted' : 'stays';
}

/** Without a hard threshold, the kernel's order counts. */
function rankIn(
  { evictions, survivors, thresholdBytes }: Outcome,
  isPod: (one: PodName) => boolean,
): Rank | undefined {
  const kernelRank = survivors.find(isPod)?.kernelRank;
  if (thresholdBytes === 0) return kernelRank ? exactRank(kernelRank) : undefined;
  const pod = [...evictions, ...survivors].find(isPod);
  return pod && rankOf(pod);
}

export function describePodOutcome(changed: PodName, outcome: Outcome, unchanged: Outcome): string {
  const isPod = ({ namespace, pod }: PodName): boolean =>
    pod === changed.pod && namespace === changed.namespace;
  const [fate, otherFate] = [fateOf(isPod, outcome), fateOf(isPod, unchanged)];
  const [rank, otherRank] = [rankIn(outcome, isPod), rankIn(unchanged, isPod)];
  const { group, usageBytes, requestBytes } = outcome.evictions.find(isPod) ?? {};
  const request = requestBytes ? `only ${readableBytes(requestBytes)}` : 'nothing';
  const why =
    group === 'exceeds_request' ? `: it uses ${readableBytes(usageBytes ?? 0)}, and requests ${request}` : '';
  return sentences(
    `${podNameText(changed)} ${fates[fate][0]}${fate === otherFate ? ' with or without the change' : ''}${why}.`,
    fate !== otherFate && `Without the change, it ${fates[otherFate][1]}.`,
    rank &&
      otherRank &&
      hasMoved({ rank }, { rank: otherRank }) &&
      `It moves from ${rankInWords(otherRank, (position) => `number ${position} in line`)} to ${rankInWords(rank, String)}.`,
  ).join(' ');
}
