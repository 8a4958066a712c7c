/** The peaks of the pods with one workload's names, in slots of six hours. This is plain data, so a cache can hold it as JSON. */

export interface PeakRow {
  readonly cluster: string;
  /** It is '' for whole pods. */
  readonly container: string;
  /** One for each slot from `NamedPeaks.first` on; 0 = no data. */
  readonly bytes: number[];
}

export interface NamedPeaks {
  first: number;
  /** The slots up to this one are complete, and need no second read. */
  readUntil: number;
  readonly rows: PeakRow[];
}

export function noPeaksFrom(first: number): NamedPeaks {
  return { first, readUntil: first - 1, rows: [] };
}

export function recordPeak(
  peaks: NamedPeaks,
  { cluster, container }: Omit<PeakRow, 'bytes'>,
  slot: number,
  bytes: number,
): void {
  const known = peaks.rows.find((one) => one.cluster === cluster && one.container === container);
  const row = known ?? { cluster, container, bytes: [] };
  if (known === undefined) peaks.rows.push(row);
  const index = slot - peaks.first;
  while (row.bytes.length <= index) row.bytes.push(0);
  if (index >= 0) row.bytes[index] = Math.max(row.bytes[index] ?? 0, bytes);
}

export function forgetBefore(peaks: NamedPeaks, first: number): void {
  for (const { bytes } of peaks.rows) bytes.splice(0, first - peaks.first);
  Object.assign(peaks, { first, readUntil: Math.max(peaks.readUntil, first - 1) });
}
