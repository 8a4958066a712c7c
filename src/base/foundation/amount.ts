/**
 * Amounts that users type into the page, the API or the command line. They are Kubernetes quantities, except for those that
 * Kubernetes accepts and no user means. Quantities in Kubernetes objects are read with `parseQuantity`.
 */
import { UsageError } from './errors.ts';
import { parseQuantity, QuantityError, wholeValue } from './quantity.ts';

/** Returns whole bytes, which may be negative. A fraction of a byte is rounded up. @throws UsageError */
export function readAmount(text: string): number {
  const refusal = (fault: string): UsageError => new UsageError(`"${text}" ${fault}. ${remedyFor(text)}`);
  const bytes = bytesIn(text);
  if (bytes === undefined) throw refusal(/\d,\d/.test(text) ? 'has a comma' : 'is not a quantity');
  if (text.endsWith('m')) throw refusal('means thousandths of a byte');
  if (/[nu]$/.test(text)) throw refusal('means fractions of a byte');
  if (Math.abs(bytes) > Number.MAX_SAFE_INTEGER) throw new UsageError(`"${text}" is more than 8Pi.`);
  return bytes;
}

/** Like `readAmount`, for a request, a usage or a capacity. @throws UsageError */
export function readSize(text: string): number {
  const bytes = readAmount(text);
  if (bytes < 0) throw new UsageError(`"${text}" must not be negative.`);
  return bytes;
}

function bytesIn(text: string): number | undefined {
  // Kubernetes reads a unit without a number as 0.
  if (!/^[+-]?\.?\d/.test(text)) return undefined;
  try {
    return Number(wholeValue(parseQuantity(text)));
  } catch (error) {
    if (error instanceof QuantityError) return undefined;
    throw error;
  }
}

/** Suggests `1.5Gi` for `1,5Gi` and `1.5 GB`, and `1024Mi` for `1024m` and `1,024Mi`. */
function remedyFor(text: string): string {
  const plain = text.replace(/(?<=[1-9]\d{0,2}),(?=\d{3}(?!\d))/g, '').replace(',', '.');
  const [, number, unit] = /^(-?\d+(?:\.\d+)?) ?([kmgt])i?b?$/i.exec(plain) ?? [];
  return unit === undefined ? 'Write it like 500Mi or 2Gi.' : `Did you mean ${number}${unit.toUpperCase()}i?`;
}
