import { EvictrankError } from './errors.ts';

/** Text that Go can't parse. The message is Go's own, as the kubelet would print it. */
class GoSyntaxError extends EvictrankError {
  override readonly name = 'GoSyntaxError';
}

const NANOS_PER_UNIT: Readonly<Record<string, number>> = {
  ns: 1,
  us: 1e3,
  µs: 1e3, // U+00B5, the micro sign
  μs: 1e3, // U+03BC, the Greek letter
  ms: 1e6,
  s: 1e9,
  m: 60e9,
  h: 3600e9,
};
const NANOS_PER_MS = 1e6;
/** Durations are int64 nanoseconds, about 292 years. */
const LONGEST_NANOS = 2n ** 63n - 1n;

/** The next number with its unit. */
const COMPONENT = /([0-9]*)(?:\.([0-9]*))?([^0-9.]*)/y;

/** Parses `1m30s` like Go's `time.ParseDuration`. Returns milliseconds with a fraction. @throws GoSyntaxError */
export function parseGoDuration(text: string): number {
  const isNegative = text.startsWith('-');
  const components = isNegative || text.startsWith('+') ? text.slice(1) : text;
  if (components === '0') return 0;
  if (components === '') throw durationError('invalid duration', text);
  let nanos = 0n;
  COMPONENT.lastIndex = 0;
  while (COMPONENT.lastIndex < components.length) {
    nanos += componentNanos(COMPONENT.exec(components), text);
    if (nanos > LONGEST_NANOS) throw durationError('invalid duration', text);
  }
  const ms = Number(nanos) / NANOS_PER_MS;
  return isNegative ? -ms : ms;
}

function componentNanos(match: RegExpExecArray | null, text: string): bigint {
  const [, whole = '', fraction = '', unit = ''] = match ?? [];
  if (whole === '' && fraction === '') throw durationError('invalid duration', text);
  if (unit === '') throw durationError('missing unit in duration', text);
  const unitNanos = Object.hasOwn(NANOS_PER_UNIT, unit) ? NANOS_PER_UNIT[unit] : undefined;
  if (unitNanos === undefined) throw durationError(`unknown unit ${JSON.stringify(unit)} in duration`, text);
  return (
    BigInt(whole || '0') * BigInt(unitNanos) + BigInt(Math.trunc(Number(`0.${fraction || '0'}`) * unitNanos))
  );
}

function durationError(problem: string, text: string): GoSyntaxError {
  return new GoSyntaxError(`time: ${problem} ${JSON.stringify(text)}`, {
    remedy: 'write it like 30s, 1m30s or 500ms',
  });
}

const DECIMAL = /^[+-]?(?:[0-9]+\.?[0-9]*|\.[0-9]+)(?:[eE][+-]?[0-9]+)?$/;
const HEXADECIMAL = /^([+-]?)0[xX]([0-9a-fA-F]*)\.?([0-9a-fA-F]*)[pP]([+-]?[0-9]+)$/;
const INFINITE = /^([+-]?)inf(?:inity)?$/i;
const NOT_A_NUMBER = /^nan$/i;

/**
 * Parses a number like Go's `strconv.ParseFloat(text, 32)`, including hexadecimal floats, `Inf` and `NaN`, but not
 * underscores in hexadecimal floats. @throws GoSyntaxError
 */
export function parseGoFloat32(text: string): number {
  const infinite = INFINITE.exec(text);
  if (infinite !== null) return infinite[1] === '-' ? -Infinity : Infinity;
  if (NOT_A_NUMBER.test(text)) return Number.NaN;
  const value = Math.fround(parseDigits(text));
  if (!Number.isFinite(value)) throw parseError(text, 'value out of range');
  return value;
}

function parseDigits(text: string): number {
  const decimal = text.replaceAll(/(?<=[0-9])_(?=[0-9])/g, '');
  if (DECIMAL.test(decimal)) return Number(decimal);
  const [, sign, whole = '', fraction = '', exponent = ''] = HEXADECIMAL.exec(text) ?? [];
  if (`${whole}${fraction}` === '') throw parseError(text, 'invalid syntax');
  const mantissa = Number.parseInt(`${whole}${fraction}`, 16);
  const value = mantissa * 2 ** (Number(exponent) - 4 * fraction.length);
  return sign === '-' ? -value : value;
}

function parseError(text: string, reason: string): GoSyntaxError {
  return new GoSyntaxError(`strconv.ParseFloat: parsing ${JSON.stringify(text)}: ${reason}`);
}
