/** How sentences write numbers and names. */

import { readableBytes } from '../../foundation/byte-text.ts';
import { mebibyte } from '../../foundation/byte-units.ts';
import type { MemorySignal } from '../../kubelet/headroom.ts';
import type { ComparatorGroup, DecidedBy } from '../../kubelet/rank.ts';
import type { ThresholdSource } from '../../ranking/node-thresholds.ts';

const ORDINALS = ['', ...'First Second Third Fourth Fifth Sixth Seventh Eighth Ninth Tenth'.split(' ')];

/** `First` … `Tenth`, then `11th`, `22nd`. */
export function ordinalWord(rank: number): string {
  return ORDINALS[rank] ?? ordinal(rank);
}

/** `1st`, `2nd`, `11th`. */
export function ordinal(rank: number): string {
  const isTeen = rank % 100 >= 11 && rank % 100 <= 13;
  const suffix = isTeen ? 'th' : (['th', 'st', 'nd', 'rd'][rank % 10] ?? 'th');
  return `${rank}${suffix}`;
}

/** The sentences whose conditions hold: `sentences(isOdd && 'It is odd.', …)`. */
export function sentences(...all: readonly (string | false | undefined)[]): string[] {
  return all.filter((text) => typeof text === 'string');
}

/** `1 pod`, `3 pods`. */
export function count(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? '' : 's'}`;
}

export function timesText(times: number): string {
  return times === 1 ? 'once' : `${times} times`;
}

/** A size to read; the sign is left to the sentence. */
export function size(bytes: number): string {
  return readableBytes(Math.abs(bytes));
}

/** A quantity for a manifest, rounded up to whole Mi. */
export function requestText(bytes: number): string {
  return `${Math.ceil(bytes / mebibyte)}Mi`;
}

/** `7-day`, `36-hour`. */
export function windowName(seconds: number): string {
  const hours = seconds / 3600;
  return hours % 24 === 0 ? `${hours / 24}-day` : `${Math.round(hours)}-hour`;
}

/** `2026-12-17 03:30`, or `2026-12-17 03:26–03:30` if it is not known more exactly. In UTC. */
export function periodText({ after, before }: { readonly after: string; readonly before: string }): string {
  const minuteOf = (time: string): string => time.slice(0, 16).replace('T', ' ');
  const isRange = Date.parse(before) - Date.parse(after) > 60_000;
  return isRange ? `${minuteOf(after)}–${before.slice(11, 16)}` : minuteOf(before);
}

/** `a, b and c`, or `a, b and 7 more`. */
export function enumerate(names: readonly string[], limit = 5): string {
  const shown = names.length > limit ? [...names.slice(0, limit), `${names.length - limit} more`] : names;
  const last = shown.at(-1) ?? '';
  return shown.length < 2 ? last : `${shown.slice(0, -1).join(', ')} and ${last}`;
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
 * @param pods leaves out those that the kubelet never evicts, and those without data.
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
