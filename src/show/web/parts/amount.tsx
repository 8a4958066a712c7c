import { formatBounds, readableBytes } from '../../../base/foundation/byte-text.ts';
import type { Signal } from '../../../base/kubelet/threshold.ts';
import { amountText, unitOf } from '../../../explain/advice/words/signal-wording.ts';

export type Format = (bytes: number) => string;

/** The text has a Unicode minus sign, which is as wide as a digit. */
export const bytesText: Format = (bytes) => readableBytes(bytes).replace('-', '−');

/** In the unit of the signal: `−528 MiB`, `5,825,920 inodes`. */
export function signalAmountText(amount: number, signal: Signal): string {
  if (unitOf(signal) === 'bytes') return bytesText(amount);
  return amountText(amount, signal).replace(String(amount), wholeText(amount));
}

export const differenceText: Format = (bytes) => `${bytes > 0 ? '+' : ''}${bytesText(bytes)}`;

export type Amount = number | null | undefined;

/** The tooltip shows the exact number of bytes. An unknown amount is shown as a dash, never as 0. */
export function Bytes({
  value,
  atMost = value,
  format = bytesText,
}: {
  /** The lower bound, if `atMost` differs. */
  readonly value: Amount;
  readonly atMost?: Amount;
  readonly format?: Format;
}) {
  const text = formatBounds(value ?? undefined, atMost ?? undefined, format);
  if (text === undefined) return <Unknown />;
  const ends = new Set([value, atMost].map((bytes) => bytes?.toLocaleString('en') ?? 'unknown'));
  return (
    <span class="amount" title={`${[...ends].join(' to ')} bytes`}>
      {text}
    </span>
  );
}

export function Unknown({ text = 'unknown' }: { readonly text?: string }) {
  return (
    <span title={text}>
      <span aria-hidden="true">–</span>
      <span class="only-read">{text}</span>
    </span>
  );
}

export function wholeText(value: number): string {
  return value.toLocaleString('en').replace('-', '−');
}

/** `1,000 (business-critical)` */
export function priorityText({
  priority,
  priorityClass,
}: {
  readonly priority: number | null;
  readonly priorityClass: string | null;
}): string {
  return `${priority === null ? 'unknown' : wholeText(priority)}${priorityClass === null ? '' : ` (${priorityClass})`}`;
}

/** `4 s`, `12 min`, `3 h`. */
export function durationText(seconds: number): string {
  if (seconds < 90) return `${Math.round(seconds)} s`;
  if (seconds < 5_400) return `${Math.round(seconds / 60)} min`;
  return `${Math.round(seconds / 3_600)} h`;
}
