/** For JSON.stringify: writes unknown values as null, so that readers see the field. Absent keys stay absent. */
export function nullForUnknown(_key: string, value: unknown): unknown {
  return value === undefined ? null : value;
}
