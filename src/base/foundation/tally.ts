/** A count of events, such as evictions or OOM kills, of which some may have been missed. */

import { type Sealed, seal, unseal } from './sealed.ts';

export interface Tally {
  /** Null if nothing was found, but something may have been missed. */
  readonly count: Sealed | null;
  /** There may have been more. */
  readonly isLowerBound: boolean;
}

/** @param found is absent if nothing was searched. */
export function tallyOf(found: number | null | undefined, isLowerBound = false): Tally {
  // Without the series that show an event, finding none proves nothing.
  return { count: seal(isLowerBound && found === 0 ? null : (found ?? null)), isLowerBound };
}

/** The number that was found. It is for sums and conditions; people get `tallyText`. */
export function foundCount({ count }: Tally): number {
  return unseal(count) ?? 0;
}

interface TallyWords {
  readonly unknown?: string;
  readonly none?: string;
  readonly atLeast?: string;
}

/** `3`, `≥ 3` if there may be more, or `?`. A sentence has words for these signs. */
export function tallyText(
  tally: Tally,
  { unknown = '?', none = '0', atLeast = '≥' }: TallyWords = {},
): string {
  const found = foundCount(tally);
  if (found === 0) return tally.count === null ? unknown : none;
  return `${tally.isLowerBound ? `${atLeast} ` : ''}${found}`;
}

/** `1 OOM kill`, `≥ 3 OOM kills`, or `OOM kills are unknown`. */
export function tallyPhrase(tally: Tally, noun: string): string {
  return tally.count === null ? `${noun}s are unknown` : `${tallyText(tally)} ${nounFor(tally, noun)}`;
}

export function nounFor(tally: Tally, noun: string): string {
  return foundCount(tally) === 1 ? noun : `${noun}s`;
}
