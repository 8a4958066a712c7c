/**
 * A number that is wrong without its condition, such as the flag that makes it a bound.
 *
 * It is a plain number at run time, so it costs no memory and keeps its place in JSON. The compiler takes it for a symbol,
 * the one type that it refuses to print, add or compare with a number. Only the file of its type opens it.
 */
export type Sealed = symbol;

type Absent = null | undefined;

export function seal<T extends number | Absent>(value: T): Sealed | Extract<T, Absent> {
  return value as never;
}

export function unseal<T extends Sealed | Absent>(value: T): number | Extract<T, Absent> {
  return value as never;
}
