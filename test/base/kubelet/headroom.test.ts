import { describe, expect, test } from 'vitest';
import { parseQuantity } from '../../../src/base/foundation/quantity.ts';
import {
  availableMemory,
  type Headroom,
  headroomOf,
  leastFreed,
  memoryThreshold,
  mostFreed,
  type NodeMemory,
  nearestThreshold,
} from '../../../src/base/kubelet/headroom.ts';

const MIB = 2 ** 20;

/** A real node with 1 GiB reserved for the system, whose kubelet evicted after 2,288 MiB of growth in pods. */
const reserved: NodeMemory = {
  capacityBytes: 5120 * MIB,
  allocatableBytes: 3596 * MIB,
  hugePagesBytes: undefined,
  workingSetBytes: 1_371_267_072,
  availableBytes: 3_997_442_048,
  podsWorkingSetBytes: 1_369_317_376,
  podsLimitBytes: undefined,
};
const half = { quantity: parseQuantity('500Mi') };
const mebibytes = ({ nodeBytes, podsBytes }: Headroom) =>
  [nodeBytes, podsBytes].map((bytes) => bytes && Math.round(bytes / MIB));

describe('the headroom of a node', () => {
  test.each<{ name: string; facts: Partial<NodeMemory>; expected: readonly (number | undefined)[] }>([
    { name: 'has a value for each memory signal', facts: {}, expected: [3312, 2290] },
    {
      name: 'uses the pod limit from the summary if status.allocatable is unknown',
      facts: { allocatableBytes: undefined, podsLimitBytes: 4096 * MIB },
      expected: [3312, 2290],
    },
    {
      name: 'adds huge pages to status.allocatable',
      facts: { allocatableBytes: 2572 * MIB, hugePagesBytes: 1024 * MIB },
      expected: [3312, 2290],
    },
    {
      name: 'is known for the pods only if the working set of the node is missing',
      facts: { workingSetBytes: undefined, availableBytes: undefined },
      expected: [undefined, 2290],
    },
    {
      name: 'is known for the node only if the pods have no common limit',
      facts: { allocatableBytes: undefined },
      expected: [3312, undefined],
    },
  ])('$name', ({ facts, expected }) => {
    expect(mebibytes(headroomOf({ ...reserved, ...facts }, half))).toEqual(expected);
  });

  test('applies a percentage to available + working set', () => {
    const memory = { ...reserved, capacityBytes: 9000, availableBytes: 3000, workingSetBytes: 5000 };
    expect(memoryThreshold(memory, { percentage: 0.25 })).toBe(2000);
    const unknown = { ...memory, capacityBytes: undefined, availableBytes: undefined };
    expect(memoryThreshold(unknown, { percentage: 0.25 })).toBeUndefined();
    expect(memoryThreshold(unknown, half)).toBe(500 * MIB);
  });
});

test('huge pages count as available before 1.37 only', () => {
  const memory = { capacityBytes: 100, workingSetBytes: 30, hugePagesBytes: 20 };
  expect(availableMemory(memory, { subtractsHugePages: false })).toBe(70);
  expect(availableMemory(memory, { subtractsHugePages: true })).toBe(50);
  expect(
    availableMemory({ ...memory, workingSetBytes: undefined }, { subtractsHugePages: true }),
  ).toBeUndefined();
});

const [node, pods] = ['memory.available', 'allocatableMemory.available'];
test.each<[string, Headroom, readonly unknown[] | undefined]>([
  ['the node', { nodeBytes: 5, podsBytes: 7 }, [5, node, false]],
  ['the pods', { nodeBytes: 7, podsBytes: -5 }, [-5, pods, false]],
  [
    'the pods as an upper bound if the node is unknown',
    { nodeBytes: undefined, podsBytes: 5 },
    [5, pods, true],
  ],
  [
    'the node if the kubelet watches only memory.available',
    { nodeBytes: 5, podsBytes: undefined },
    [5, node, false],
  ],
  ['nothing known', { nodeBytes: undefined, podsBytes: undefined }, undefined],
])('the nearest threshold is that of %s', (_name, headroom, expected) => {
  const nearest = nearestThreshold(headroom);
  expect(nearest && [nearest.bytes, nearest.signal, nearest.isUpperBound]).toEqual(expected);
});

describe('an eviction frees', () => {
  const pod = { namespace: 'ns', name: 'a', priority: 0, request: 0, isProtected: false, isRunning: true };
  test.each([
    ['between its anonymous memory and all it uses', { usage: 900, rss: 100 }, [100, 900]],
    ['all it uses if anonymous memory is unknown', { usage: 900 }, [900, 900]],
    ['at most its usage, even if an older sample is higher', { usage: 900, rss: 950 }, [900, 900]],
    [
      'an unknown amount for a running pod without stats',
      { usage: undefined },
      [0, Number.POSITIVE_INFINITY],
    ],
    ['nothing if the pod is not running', { usage: undefined, isRunning: false }, [0, 0]],
  ])('%s', (_name, facts, expected) => {
    const candidate = { ...pod, ...facts };
    expect([leastFreed(candidate), mostFreed(candidate)]).toEqual(expected);
  });
});
