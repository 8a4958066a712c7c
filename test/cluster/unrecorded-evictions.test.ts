import { expect, it } from 'vitest';
import { unrecordedEvictions } from '../../src/history/unrecorded-evictions.ts';

const pod = { namespace: 'shop', name: 'db-0', node: 'n1' };
const recorded = { ...pod, afterMs: 60 * 60_000, beforeMs: 61 * 60_000 };
const at = (minute: number, differences = {}) =>
  ({ ...pod, cause: 'evicted', evidence: 'event', atMs: minute * 60_000, ...differences }) as const;

it.each([
  ['the same eviction', [at(59)], []],
  ['one without a time or node', [at(0, { atMs: undefined, node: undefined })], []],
  ['a second eviction of the name', [at(63), at(60)], [0]],
  ['a much later one', [at(120)], [0]],
  ['another node or namespace', [at(60, { node: 'n2' }), at(60, { namespace: 'blog' })], [0, 1]],
])('compares the history with %s', (_name, seen, missing) => {
  expect(unrecordedEvictions(seen, [recorded])).toEqual(missing.map((index) => seen[index]));
});
