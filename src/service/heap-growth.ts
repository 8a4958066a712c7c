import { getHeapStatistics, setFlagsFromString } from 'node:v8';

/** Reached with about 100,000 pods. */
const largeHeapBytes = 350 * 2 ** 20;
let isLimited = false;

/**
 * V8 lets a heap grow by half before it collects garbage again. With a large heap, this trades CPU time for memory. Unlike a
 * lower maximum, it can't end the thread.
 */
export function limitGrowthOfLargeHeap(): void {
  if (isLimited || getHeapStatistics().used_heap_size < largeHeapBytes) return;
  isLimited = true;
  setFlagsFromString('--heap-growing-percent=15');
}
