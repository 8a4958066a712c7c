import { expect, test } from 'vitest';
import { chooseWorkloads } from '../../../src/plan/review/choice.ts';
import { reviewCapacity } from '../../../src/plan/review/review.ts';
import { noFacts } from '../../../src/plan/review/workload-sizing.ts';
import { choiceOf } from '../../../src/show/cli/review/choice.ts';
import { ownerlessRemarks } from '../../../src/show/report/change-list.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { app, mi, settings } from './sample-review.ts';

/** Each notebook requests 2048Mi, and needs 15% more than its peak. */
function remarkOn(peaks: number[]) {
  const pods = peaks.map((peak, i) => {
    const name = `notebook-${'abc'[i]}`;
    return podOf({ name, workload: { kind: 'Pod', name }, requestBytes: mi(2048), usageBytes: mi(peak) });
  });
  const node = nodeOf({
    capacityBytes: mi(64_000),
    allocatableBytes: mi(64_000),
    workingSetBytes: mi(9000),
    pods,
  });
  const snapshot = snapshotOf([node], {
    peaks: Object.fromEntries(pods.map(({ name, usageBytes = 0 }) => [name, usageBytes])),
  });
  const workloads = snapshot.workloads.map((summary) => ({ ...summary, oomKills: 0 }));
  const facts = { ...noFacts, source: 'prometheus' as const, unchecked: [], specOf: () => app(2048) };
  const review = reviewCapacity({ ...snapshot, workloads }, facts, settings);
  return ownerlessRemarks(chooseWorkloads(review, choiceOf({}))).join();
}

test.each([
  [[400, 400, 400], 'request 4.7 GiB too much in total.'],
  [[2400, 2400], 'request 1.4 GiB too little in total.'],
  [[400, 400, 2400], 'request 3.1 GiB too much for some, and 712 MiB too little for others.'],
])('pods without an owner that peak at %j get a direction and a sum', (peaks, words) => {
  expect(remarkOn(peaks)).toContain(`${peaks.length} pods without an owner in default ${words}`);
});
