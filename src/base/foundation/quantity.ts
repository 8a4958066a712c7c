/**
 * Exact Kubernetes quantities, such as 1Gi, 500M and 1e3 (quantity.go and suffix.go in
 * k8s.io/apimachinery/pkg/api/resource).
 */
import { EvictrankError } from './errors.ts';

/** The kind of suffix that a quantity is parsed from and formatted with. */
export type QuantityFormat = 'BinarySI' | 'DecimalSI' | 'DecimalExponent';

export interface Quantity {
  /** The value in billionths, the smallest unit in Kubernetes. */
  readonly nanos: bigint;
  readonly format: QuantityFormat;
}

/** The message is Kubernetes' own, so that users can search for it. */
export class QuantityError extends EvictrankError {
  override readonly name = 'QuantityError';
  readonly input: string;

  constructor(message: string, input: string, remedy = 'write it like 512Mi, 1.5Gi, 500M or 128974848') {
    super(message, { remedy });
    this.input = input;
  }
}

const NANO_DIGITS = 9;
const NANOS = 10n ** BigInt(NANO_DIGITS);
/** Maximum for quantities with a binary suffix (`maxAllowed` in amount.go). */
const MAX_BINARY_NANOS = (2n ** 63n - 1n) * NANOS;
/** Larger exponents are rejected: `1e999999999` would use up the memory. */
const MAX_EXPONENT = 1000n;

const BINARY_EXPONENTS: Readonly<Record<string, number>> = { Ki: 10, Mi: 20, Gi: 30, Ti: 40, Pi: 50, Ei: 60 };
const DECIMAL_EXPONENTS: Readonly<Record<string, number>> = {
  n: -9,
  u: -6,
  m: -3,
  '': 0,
  k: 3,
  M: 6,
  G: 9,
  T: 12,
  P: 15,
  E: 18,
};
const LARGEST_DECIMAL_EXPONENT = 18;

const WRONG_FORMAT =
  "quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'";
const WRONG_SUFFIX = "unable to parse quantity's suffix";

/**
 * Unlike the expression in its message, Kubernetes accepts only one dot, but also text without digits. No two parts match
 * the same digits, because backtracking on long input would take seconds.
 */
const QUANTITY = /^([+-]?)([0-9]*)(?:\.([0-9]*))?((?:[eEinumkKMGTP]+[-+]?|[-+])[0-9]*)?$/;

interface Suffix {
  readonly format: QuantityFormat;
  readonly exponent: number;
}

/** Parses a quantity in any Kubernetes notation. @throws QuantityError */
export function parseQuantity(text: string): Quantity {
  const parts = splitQuantity(text);
  const { format, exponent } = parts.suffix;
  const digits = BigInt(`0${parts.whole}${parts.fraction}`);
  const [base, scale] =
    format === 'BinarySI'
      ? [digits << BigInt(exponent), NANO_DIGITS - parts.fraction.length]
      : [digits, NANO_DIGITS + exponent - parts.fraction.length];
  const nanos = scale >= 0 ? base * 10n ** BigInt(scale) : divideUp(base, 10n ** BigInt(-scale));
  const capped = format === 'BinarySI' && nanos > MAX_BINARY_NANOS ? MAX_BINARY_NANOS : nanos;
  return { nanos: parts.isNegative ? -capped : capped, format };
}

function splitQuantity(text: string) {
  const match = text === '' ? null : QUANTITY.exec(text);
  if (match === null) throw new QuantityError(WRONG_FORMAT, text);
  const [, sign, whole = '', fraction = '', suffixText = ''] = match;
  const suffix = parseSuffix(suffixText);
  if (suffix === undefined) throw new QuantityError(WRONG_SUFFIX, text);
  return { isNegative: sign === '-', whole: whole.replace(/^0+/, '') || '0', fraction, suffix };
}

function parseSuffix(text: string): Suffix | undefined {
  const decimal = DECIMAL_EXPONENTS[text];
  if (decimal !== undefined) return { format: 'DecimalSI', exponent: decimal };
  const binary = BINARY_EXPONENTS[text];
  if (binary !== undefined) return { format: 'BinarySI', exponent: binary };
  const exponent = /^[eE]([-+]?[0-9]+)$/.exec(text)?.[1];
  if (exponent === undefined) return undefined;
  const value = BigInt(exponent.replace('+', ''));
  if (value > MAX_EXPONENT || value < -MAX_EXPONENT) return undefined;
  return { format: 'DecimalExponent', exponent: Number(value) };
}

/** Bytes as a quantity, as in the kubelet's statistics. The number must be finite. */
export function quantityOfBytes(bytes: number): Quantity {
  const whole = Math.trunc(bytes);
  const nanos = BigInt(whole) * NANOS + BigInt(Math.round((bytes - whole) * Number(NANOS)));
  return { nanos, format: 'BinarySI' };
}

/** Negative if `a` is smaller, positive if it is larger, else 0. Exact for all notations. */
export function compareQuantities(a: Quantity, b: Quantity): number {
  if (a.nanos < b.nanos) return -1;
  return a.nanos > b.nanos ? 1 : 0;
}

/** The value in whole units, rounded away from zero (`Quantity.Value`, but without the int64 overflow). */
export function wholeValue({ nanos }: Quantity): bigint {
  return nanos < 0n ? -divideUp(-nanos, NANOS) : divideUp(nanos, NANOS);
}

/** The value with its fraction: bytes for memory, cores for cpu. Exact for whole values up to 2^53. */
export function quantityToNumber({ nanos }: Quantity): number {
  return Number(nanos / NANOS) + Number(nanos % NANOS) / Number(NANOS);
}

/**
 * Formats a quantity with the largest suffix that needs no fraction. A binary quantity below 1024 or with a fraction gets a
 * decimal suffix. Kubernetes does the same (`Quantity.String`), but keeps spellings like `+1` and `1.500`.
 */
export function formatQuantity({ nanos, format }: Quantity): string {
  if (nanos === 0n) return '0';
  const isWhole = nanos % NANOS === 0n;
  const units = nanos / NANOS;
  if (format === 'BinarySI' && isWhole && (units >= 1024n || units <= -1024n)) return formatBinary(units);
  return formatDecimal(nanos, format === 'DecimalExponent');
}

function formatBinary(units: bigint): string {
  let mantissa = units;
  let suffix = '';
  for (const next of Object.keys(BINARY_EXPONENTS)) {
    if (mantissa % 1024n !== 0n) break;
    mantissa /= 1024n;
    suffix = next;
  }
  return `${mantissa}${suffix}`;
}

/**
 * Differs from upstream for values above the largest suffix, E: upstream prints them without a suffix, which is a wrong
 * value.
 */
function formatDecimal(nanos: bigint, hasExponent: boolean): string {
  let mantissa = nanos;
  let exponent = -NANO_DIGITS;
  while (mantissa % 1000n === 0n && (hasExponent || exponent < LARGEST_DECIMAL_EXPONENT)) {
    mantissa /= 1000n;
    exponent += 3;
  }
  if (hasExponent) return exponent === 0 ? `${mantissa}` : `${mantissa}e${exponent}`;
  const suffix = Object.entries(DECIMAL_EXPONENTS).find(([, value]) => value === exponent)?.[0] ?? '';
  return `${mantissa}${suffix}`;
}

function divideUp(dividend: bigint, divisor: bigint): bigint {
  return (dividend + divisor - 1n) / divisor;
}
