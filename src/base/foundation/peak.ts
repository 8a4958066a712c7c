/** A peak in a sentence. It says when it was measured, because a view may also name a higher one of another time. */

import { formatAmount } from './byte-text.ts';
import { formatDate } from './time.ts';
import { count } from './words.ts';

export type Peak = { readonly bytes: number } & (
  | { readonly atMs: number }
  | {
      /** The length of the period that ends now. */
      readonly lastSeconds: number;
    }
  | {
      /** From the first hour with data to the last. */
      readonly dataHours: number;
    }
);

/** `420Mi on 2026-12-28`, `218Mi in the last 7 days` or `218Mi in 30 hours of data`. */
export function peakText(peak: Peak, format: (bytes: number) => string = formatAmount): string {
  const amount = format(peak.bytes);
  if ('atMs' in peak) return `${amount} on ${formatDate(peak.atMs)}`;
  if ('dataHours' in peak) return `${amount} in ${lengthText(peak.dataHours)} of data`;
  return `${amount} in the last ${lengthText(peak.lastSeconds / 3600)}`;
}

function lengthText(hours: number): string {
  return hours < 48 ? count(Math.max(1, Math.round(hours)), 'hour') : count(Math.round(hours / 24), 'day');
}
