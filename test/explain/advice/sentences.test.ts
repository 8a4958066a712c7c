import { describe, expect, test } from 'vitest';
import { pageCacheNote } from '../../../src/explain/advice/explain/distance.ts';
import { comparatorNames, groupNames } from '../../../src/explain/advice/words/wording.ts';
import { nodeOf } from '../../rank/ranking/sample-snapshot.ts';

const gib = 2 ** 30;
const node = nodeOf({ capacityBytes: 8 * gib, workingSetBytes: 7 * gib });
const noteOf = (facts: Partial<typeof node>, nodeBytes = gib / 2) =>
  pageCacheNote({ node: { ...node, ...facts }, headroom: { nodeBytes, podsBytes: undefined } });

describe('page cache', () => {
  test('is mentioned if it is most of the memory in use on a node near its threshold, with the time spent waiting', () => {
    expect(noteOf({ activeCacheBytes: 4 * gib, memoryWaitRatio: 0.002 })).toBe(
      '57% of the memory in use on n1 (4 GiB) is page cache. The kernel can free it, but the kubelet counts it as used and may evict pods for it (kubernetes/kubernetes#43916). In the last 5 minutes, processes waited for memory 0.2% of the time.',
    );
    expect(noteOf({ activeCacheBytes: 4 * gib })).toMatch(/#43916\)\.$/);
  });

  test.each([
    ['is unknown', {}, gib / 2],
    ['is a smaller part', { activeCacheBytes: 3 * gib }, gib / 2],
    ['is less than the headroom', { activeCacheBytes: 4 * gib }, 5 * gib],
  ])('is not mentioned if it %s', (_what, facts, headroom) => {
    expect(noteOf(facts, headroom)).toBeUndefined();
  });
});

test('names of groups and comparators do not contain each other', () => {
  for (const group of Object.values(groupNames)) {
    for (const comparator of Object.values(comparatorNames)) {
      expect(group.includes(comparator) || comparator.includes(group), `${group}, ${comparator}`).toBe(false);
    }
  }
});
