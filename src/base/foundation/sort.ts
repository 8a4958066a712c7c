type SortValue = number | string | null | undefined;

/** Stable sort. Unknown values come last in both directions. */
export function sortBy<Row>(
  rows: readonly Row[],
  keyOf: (row: Row) => SortValue,
  { isDescending = false } = {},
): Row[] {
  return rows
    .map((row) => ({ row, value: keyOf(row) ?? undefined }))
    .sort((a, b) => compareValues(a.value, b.value, isDescending))
    .map(({ row }) => row);
}

/** The order of `sortBy`. */
export function compareValues(
  a: Exclude<SortValue, null>,
  b: Exclude<SortValue, null>,
  isDescending: boolean,
): number {
  if (a === undefined || b === undefined) return Number(a === undefined) - Number(b === undefined);
  return a === b ? 0 : a < b === isDescending ? 1 : -1;
}
