import { mebibyte } from '../../../../../src/base/foundation/byte-units.ts';

/** One row of the verdict. */
export interface Check {
  readonly title: string;
  /** How many statements or cases were compared with the truth. */
  readonly judged: number;
  readonly faults: readonly string[];
  /** A figure that neither passes nor fails. */
  readonly remark?: string;
}

/** @param faultOf returns nothing if the case is right. */
export function check<Case>(
  title: string,
  cases: readonly Case[],
  faultOf: (one: Case) => string | false | undefined,
): Check {
  return { title, judged: cases.length, faults: cases.flatMap((one) => faultOf(one) || []) };
}

export const clockOf = (ms: number): string => new Date(ms).toISOString().slice(11, 19);

/** The amounts of memory in a text, in MiB. */
export function amountsIn(text: string): readonly number[] {
  return [...text.matchAll(/(?<![\w.])(-?[\d.]+) ?([KkMGT])i(?![a-z])/g)].map(
    ([, amount, unit = '']) => (Number(amount) * 1024 ** ('KMGT'.indexOf(unit.toUpperCase()) + 1)) / mebibyte,
  );
}

export function isImpossible(mib: number, capacityMib: number): boolean {
  return mib < 0 || mib > capacityMib;
}
