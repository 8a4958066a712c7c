import { expect, test } from 'vitest';
import { heldMemory, scoredSharedMemory } from '../../../src/base/kubelet/memory-kinds.ts';

test.each([
  ['shared memory, with its page tables', { sharedBytes: 77, activeCacheBytes: 1 }, [99, 99]],
  ['page cache', { sharedBytes: 0, activeCacheBytes: 80 }, [20, 20]],
  ['a cache of directories in the kernel', { sharedBytes: 0, activeCacheBytes: 0 }, [20, 100]],
  ['partly a volume in memory', { memoryVolumeBytes: 50 }, [70, 100]],
  ['less than a volume that was measured earlier', { memoryVolumeBytes: 500 }, [100, 100]],
  ['unknown', {}, [20, 100]],
])('the held memory, if what is not anonymous is %s', (_name, kinds, [leastBytes, mostBytes]) => {
  expect(heldMemory({ usageBytes: 100, rssBytes: 20, ...kinds })).toEqual({ leastBytes, mostBytes });
});

test.each([
  ['all mapped', { sharedBytes: 70, mappedBytes: 75 }, [70, 70, 70]],
  ['mostly files in a volume', { sharedBytes: 70, mappedBytes: 5 }, [5, 5, 5]],
  ['known, but not how much is mapped', { sharedBytes: 70 }, [0, 70, 70]],
  ['unknown, and the rest is large', {}, [0, 0, 80]],
  ['unknown, and the rest is a volume', { memoryVolumeBytes: 70 }, [0, 0, 0]],
  ['in the working set, for lack of anonymous memory', { rssBytes: undefined, sharedBytes: 70 }, [0, 0, 0]],
])('shared memory in the OOM score, if it is %s', (_name, kinds, [leastBytes, likelyBytes, mostBytes]) => {
  expect(scoredSharedMemory({ usageBytes: 100, rssBytes: 20, ...kinds })).toEqual({
    leastBytes,
    likelyBytes,
    mostBytes,
  });
});
