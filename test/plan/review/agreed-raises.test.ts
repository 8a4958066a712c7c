import { expect, test } from 'vitest';
import { withAgreedRaises } from '../../../src/plan/review/agreed-raises.ts';
import { chooseWorkloads } from '../../../src/plan/review/choice.ts';
import { reviewCapacity } from '../../../src/plan/review/review.ts';
import { noFacts } from '../../../src/plan/review/workload-sizing.ts';
import { choiceOf } from '../../../src/show/cli/review/choice.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';

test('--top does not limit the workloads whose large raises are agreed', () => {
  const sized = snapshotOf([nodeOf({ pods: ['a', 'b', 'c'].map((name) => podOf({ name })) })]);
  const workloads = sized.workloads.map((one) => ({ ...one, isUnbounded: true as const }));
  const snapshot = { ...sized, workloads };
  const review = reviewCapacity(
    snapshot,
    { ...noFacts, source: 'prometheus' },
    { margin: 'auto', changesLimits: false },
  );
  const chosen = chooseWorkloads(review, { ...choiceOf({}), top: 1 });
  expect(chosen.workloads).toHaveLength(1);
  expect(withAgreedRaises(snapshot, chosen).workloads.filter((one) => one.isUnbounded)).toEqual([]);
});
