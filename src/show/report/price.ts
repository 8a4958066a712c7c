import { UsageError } from '../../base/foundation/errors.ts';

/** What one requested GiB costs in a month. */
export interface Price {
  readonly perGibMonth: number;
  /** A sign such as `$`, or a code such as `EUR`. */
  readonly currency: string | undefined;
}

const currency = String.raw`(\p{Sc}|[A-Za-z]{3})?`;
const pricePattern = new RegExp(String.raw`^${currency}\s*(\d{1,9}(?:\.\d+)?|\.\d+)\s*${currency}$`, 'u');

/** A comma is refused, because 1,250 has two meanings. @throws UsageError */
export function parsePrice(text: string): Price {
  const [, before, amount, after] = pricePattern.exec(text.trim()) ?? [];
  const name = (before ?? after)?.toUpperCase();
  if (!(Number(amount) > 0) || (before && after) || name === 'GIB') {
    throw new UsageError(
      '--price-per-gib must be a number above 0, with a decimal point and at most one currency',
      {
        remedy: "write 4.50, 4.50EUR or '$4.50', with quotes for the shell",
      },
    );
  }
  return { perGibMonth: Number(amount), currency: name };
}

/** Per month, to the cent. */
export function costOf(bytes: number, { perGibMonth }: Price): number {
  return Math.round((100 * bytes * perGibMonth) / 2 ** 30) / 100;
}

/** `$1,920`, `-4.50 EUR`. */
export function moneyText(
  amount: number,
  { currency: name = '' }: Price,
  digits = Math.abs(amount) < 100 && amount !== 0 ? 2 : 0,
): string {
  const format = { minimumFractionDigits: digits, maximumFractionDigits: digits };
  const number = Math.abs(amount).toLocaleString('en-US', format);
  return `${amount < 0 ? '-' : ''}${/^\w/.test(name) ? `${number} ${name}` : `${name}${number}`}`;
}

export function monthlyText(bytes: number, price: Price): string {
  return `${moneyText(costOf(bytes, price), price)} a month`;
}

/** ` ($122 a month)`, to follow an amount. Empty without a price. */
export function costAside(bytes: number, price: Price | undefined): string {
  return price === undefined ? '' : ` (${monthlyText(bytes, price)})`;
}
