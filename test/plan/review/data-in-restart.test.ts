import { expect, test } from 'vitest';
import { planOf } from '../../../src/plan/review/plan.ts';
import { reachNotes } from '../../../src/plan/review/plan-notes.ts';
import { unknownConstraints } from '../../../src/rank/cluster/pools/constraints.ts';
import { sample } from '../rehearsal/sample-pools.ts';

test.each([
  ['StatefulSet', 'no claim', new Map(), true],
  ['StatefulSet', 'a claim', new Map([['shop/db-0-0', ['shop/data']]]), false],
  ['StatefulSet', 'unknown claims', undefined, false],
  ['Deployment', 'no claim', new Map(), false],
])('a patch warns of lost data only if that may happen: a %s with %s', (kind, _, claims, warns) => {
  const constraints = new Map([['', { ...unknownConstraints, claims }]]);
  const { review } = sample([{ pods: [{ name: 'db', kind, request: 1, peak: 2 }] }], undefined, {
    constraints,
  });
  const notes = [...planOf(review).values()].map(({ change }) => change && reachNotes(change).join());
  expect(notes.map((text) => text?.includes('deletes any data'))).toEqual([warns]);
});
