/** How sentences write numbers and names. */

import { readableBytes } from './byte-text.ts';
import { mebibyte } from './byte-units.ts';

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

/**
 * Formats a size for people to read. It drops the sign, because the sentence says whether that is more or
 * less.
 */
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

export function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
