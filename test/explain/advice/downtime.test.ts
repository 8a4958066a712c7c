import { expect, test } from 'vitest';
import { deletePod, restartWorkload } from '../../../src/explain/advice/remedies/commands.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';

test.each([
  ['Deployment', 1, [true, false]],
  ['StatefulSet', 1, [true, true]],
  ['StatefulSet', 2, [false, false]],
])('a deletion and a restart say if they stop the only pod: %s of %i', (kind, length, warns) => {
  const replica = (i: number) => podOf({ name: `db-${i}`, workload: { kind, name: 'db' } });
  const snapshot = snapshotOf([nodeOf({ pods: Array.from({ length }, (_, i) => replica(i)) })]);
  const actions = [deletePod, restartWorkload].flatMap((step) => step(replica(0), 'frees memory', snapshot));
  expect(actions.map(({ effect }) => effect.includes('only known replica'))).toEqual(warns);
});
