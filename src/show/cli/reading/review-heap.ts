import { getHeapStatistics, setFlagsFromString } from 'node:v8';

/** With a smaller maximum, as in a container with a tight limit, V8 lets the heap grow slowly by itself. */
const roomyHeapBytes = 2 * 2 ** 30;

/**
 * Keeps a review's memory close to what it uses. A review makes much garbage, and on a large machine V8 lets the heap grow
 * to four times its live data. In a small heap, V8 would give up after a few slow collections, although the data fits.
 */
export function keepHeapSmall(): void {
  const isRoomy = getHeapStatistics().heap_size_limit >= roomyHeapBytes;
  setFlagsFromString(isRoomy ? '--heap-growing-percent=80' : '--no-detect-ineffective-gcs-near-heap-limit');
}
