/** Formats bytes for people. Use `formatMebibytes` or `formatQuantity` for values to paste into a manifest. */
import { mebibyte } from './byte-units.ts';

const SUFFIXES = ['', 'Ki', 'Mi', 'Gi', 'Ti', 'Pi', 'Ei'] as const;

/** `90 MiB`, `1.4 GiB`, `22.7 GiB`: two or three digits, in the unit that fits. */
export function readableBytes(bytes: number): string {
  const size = Math.abs(bytes);
  let power = 0;
  while (power < SUFFIXES.length - 1 && size >= 1000 * 1024 ** power) power++;
  const units = size / 1024 ** power;
  const digits = units < 100 && power > 0 ? 1 : 0;
  return `${bytes < 0 ? '-' : ''}${Number(units.toFixed(digits))} ${SUFFIXES[power]}B`;
}

/** Two bounds are shown as one amount if they differ by at most this much, or by at most a tenth of the lower bound. */
const NOTABLE_BYTES = 64 * mebibyte;

/**
 * Formats bounds: `822 MiB`, `≥ 822 MiB` if the amount may be notably higher, `≤ 822 MiB` if only the upper bound is
 * known. Undefined if neither is.
 */
export function formatBounds(
  atLeast: number | undefined,
  atMost: number | undefined,
  format: (bytes: number) => string = readableBytes,
): string | undefined {
  if (atLeast === undefined) return atMost === undefined ? undefined : `≤ ${format(atMost)}`;
  const isNear = atMost !== undefined && atMost - atLeast <= Math.max(NOTABLE_BYTES, atLeast / 10);
  return isNear ? format(atLeast) : `≥ ${format(atLeast)}`;
}

/** Always in Mi, so that columns are easy to compare: `1408Mi`, `36.3Mi`, `0.25Mi`. 0 has no unit. */
export function formatMebibytes(bytes: number): string {
  const units = bytes / mebibyte;
  const size = Math.abs(units);
  if (size === 0) return '0';
  if (Number.isInteger(units) || size >= 100) return `${Math.round(units)}Mi`;
  return `${size >= 10 ? units.toFixed(1) : Number(units.toPrecision(2))}Mi`;
}

/** From this many MiB on, an amount is easier to read in GiB. */
export const largeMebibytes = 10_000;

/** Formats an amount that is compared with requests, but never pasted: `1408Mi`, `10.8Gi`. */
export function formatAmount(bytes: number): string {
  const units = bytes / mebibyte;
  return Math.abs(units) < largeMebibytes ? formatMebibytes(bytes) : `${(units / 1024).toFixed(1)}Gi`;
}
