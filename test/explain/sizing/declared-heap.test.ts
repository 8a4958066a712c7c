import { describe, expect, it } from 'vitest';
import { declaredHeaps, heapAbove } from '../../../src/explain/sizing/declared-heap.ts';

const mebibyte = 2 ** 20;

describe('a declared heap', () => {
  it.each([
    ['-Xmx1024m', 1024],
    ['-Xmx2G', 2048],
    ['-Xms524288k', 512],
    ['-Xmx268435456', 256],
    ['-XX:MaxHeapSize=1g', 1024],
    ['--max-old-space-size=768', 768],
    ['--max_old_space_size 768', 768],
    ['GOMEMLIMIT=900MiB', 900],
    ['GOMEMLIMIT=1048576', 1],
    ['DOTNET_GCHeapHardLimit=0x10000000', 256],
    ['MAX_HEAP_SIZE=512M', 512],
    ['heapSize=1g', 1024],
    ['--maxmemory 2gb', 2048],
  ])('of %s is %i MiB', (setting, mebibytes) => {
    expect(declaredHeaps(`run ${setting} --verbose`)).toEqual([{ setting, bytes: mebibytes * mebibyte }]);
  });

  it.each([
    '-XX:MaxRAMPercentage=75.0',
    '--max-old-space-size-percentage=75',
    'DOTNET_GCHeapHardLimitPercent=4B',
  ])('of %s follows the limit, and fits any', (setting) => {
    expect(declaredHeaps(setting)).toEqual([{ setting, shareOfLimit: 0.75 }]);
    expect(heapAbove(mebibyte, declaredHeaps(setting))).toBeUndefined();
  });

  it.each(['-Xmx$(HEAP)', 'GOMEMLIMIT=off', '-Xss1m', 'HEAP_SIZE=512'])('is unknown for %s', (text) => {
    expect(declaredHeaps(text)).toEqual([]);
  });

  it('needs a fifth of the limit for the rest of the process', () => {
    const heaps = declaredHeaps('-Xms256m -Xmx800m');
    expect(heapAbove(1000 * mebibyte, heaps)).toBeUndefined();
    expect(heapAbove(999 * mebibyte, heaps)?.setting).toBe('-Xmx800m');
    expect(heapAbove(100 * mebibyte, heaps)?.setting).toBe('-Xmx800m');
  });
});
