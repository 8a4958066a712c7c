import { expect, test } from 'vitest';
import { heldMemory } from '../../src/kubelet/memory-kinds.ts';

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
