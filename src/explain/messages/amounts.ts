import { parseQuantity, quantityToNumber } from '../../base/foundation/quantity.ts';

const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB'] as const;
const maxDecimals = 9;

export function amountOf(quantity: string): number {
  return quantityToNumber(parseQuantity(quantity));
}

/** Two sizes in one unit, with as many decimals as it takes to tell them apart and from zero. */
export function comparableSizes(first: string, second: string): string[] {
  const sizes = [first, second].map(amountOf);
  const powers = sizes.filter((bytes) => bytes >= 1).map((bytes) => Math.floor(Math.log2(bytes) / 10));
  // The unit of the smaller size, unless the larger one would get too many digits.
  const power = Math.min(UNITS.length - 1, Math.max(Math.min(...powers), Math.max(...powers) - 1));
  const exact = sizes.map((bytes) => bytes / 1024 ** power);
  const distinct = (numbers: readonly number[]): number => new Set([0, ...numbers]).size;
  let shown = exact.map((units) => Number(units.toFixed(units < 100 ? 1 : 0)));
  for (let decimals = 1; decimals <= maxDecimals && distinct(shown) < distinct(exact); decimals++) {
    shown = exact.map((units) => Number(units.toFixed(decimals)));
  }
  return shown.map((units) => (units === 0 ? '0' : `${units} ${UNITS[power]}`));
}
