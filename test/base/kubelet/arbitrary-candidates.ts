import * as fc from 'fast-check';
import type { MemoryCandidate } from '../../../src/base/kubelet/headroom.ts';
import {
  type EvictionCandidate,
  inodesPolicy,
  memoryPolicy,
  pidPolicy,
} from '../../../src/base/kubelet/rank.ts';

/** Small ranges, so that equal priorities, ties and usage equal to the request are common. */
export const arbitraryCandidate: fc.Arbitrary<EvictionCandidate> = fc.record({
  namespace: fc.constantFrom('a', 'b'),
  name: fc.string({ minLength: 1, maxLength: 3 }),
  priority: fc.integer({ min: -2, max: 2 }),
  usage: fc.option(fc.integer({ min: 0, max: 6 }), { nil: undefined, freq: 6 }),
  request: fc.integer({ min: 0, max: 6 }),
  isProtected: fc.boolean(),
});

/** The same with the memory that an eviction frees. */
const arbitraryMemoryCandidate: fc.Arbitrary<MemoryCandidate & EvictionCandidate> = fc
  .tuple(arbitraryCandidate, fc.option(fc.integer({ min: 0, max: 6 }), { nil: undefined }), fc.boolean())
  .map(([candidate, rss, isRunning]) => ({ ...candidate, rss, isRunning }));

const podsOfOneNode = {
  selector: ({ namespace, name }: EvictionCandidate) => `${namespace}/${name}`,
  minLength: 1,
  maxLength: 12,
};

export const arbitraryMemoryCandidates: fc.Arbitrary<(MemoryCandidate & EvictionCandidate)[]> =
  fc.uniqueArray(arbitraryMemoryCandidate, podsOfOneNode);

/** Pods of one node with unique names. */
export const arbitraryCandidates: fc.Arbitrary<EvictionCandidate[]> = fc.uniqueArray(
  arbitraryCandidate,
  podsOfOneNode,
);

export const arbitraryPolicy = fc.constantFrom(memoryPolicy, inodesPolicy, pidPolicy);
