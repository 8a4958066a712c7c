import { expect, test } from 'vitest';
import { scoreMonth } from '../../../scripts/sizing/follow-month.ts';
import { dueRaiseBytes } from '../../../src/explain/sizing/worth-restart.ts';
import { requestAdviceOf } from '../../../src/show/answers/workloads/request-advice.ts';
import { reviewDocument } from '../../../src/show/cli/review/document.ts';
import { reviewPatches } from '../../../src/show/report/patch.ts';
import { type SampleWorkload, samplePlan } from './sample-plan.ts';
import { mi } from './sample-review.ts';

const exception = { workload: 'shop/api', reason: 'tested', isIgnored: false };

// With a margin of 15%, the peak of 4000Mi needs 4600Mi. The node has 128,000Mi.
test.each<[string, number, SampleWorkload['facts'], boolean]>([
  ['a peak at 93% of the request', 4300, {}, true],
  ['a request of 1.25 times the amount', 5750, {}, false],
  ['a request just above that', 5760, {}, true],
  ['a small cut for many pods', 5600, { replicas: 50 }, false],
  ['a small cut that frees a node', 5600, { replicas: 110 }, true],
  ['a request below its floor', 5000, { exception: { ...exception, floorBytes: mi(5500) } }, true],
  ['a request above its cap', 5000, { exception: { ...exception, capBytes: mi(4500) } }, true],
])('decides on %s', (_name, request, facts = {}, isChanged) => {
  const { report, snapshot } = samplePlan({ api: { request, peak: 4000, facts } });
  expect(reviewPatches(report).includes('apiVersion')).toBe(isChanged);
  expect(snapshot.workloads.some((summary) => requestAdviceOf(summary, snapshot))).toBe(isChanged);
});

test.each([
  [900, 0, false],
  [901, 0, true],
  [800, 1, true],
])('a peak of %i of 1000Mi with %i kills gets a raise: %s', (peak, oomKills, isRaised) => {
  const { report } = samplePlan({ api: { request: 1000, peak, facts: { oomKills } } }, { margin: 0.5 });
  expect(reviewPatches(report).includes('Raises')).toBe(isRaised);
  const unplanned = report.workloads.map((review) =>
    dueRaiseBytes({ ...review, recommendedRequestBytes: mi(1400) }),
  );
  expect(unplanned).toEqual([isRaised ? mi(1400) : undefined]);
});

test('a request that stays keeps its recommended amount, which --include-small patches', () => {
  const { report } = samplePlan({ api: { request: 5500, peak: 4000 } });
  expect(reviewDocument(report, 0).workloads).toMatchObject([
    { recommendedRequestBytes: mi(4600), status: null },
  ]);
  expect(reviewPatches({ ...report, includesSmall: true })).toContain('memory: 4600Mi');
});

test('a peak that differs by a tenth from week to week causes no later change', () => {
  const hours = [1000, 920, 1000, 900].flatMap((peak) =>
    Array.from({ length: 168 }, (_, hour) => mi(hour % 24 === 0 ? peak : 600)),
  );
  const scores = scoreMonth([hours]);
  expect(scores.get('evictrank')).toMatchObject({ changed: 0, reversed: 0, exceeded: 0 });
  expect(scores.get('no changes')).toEqual({ changed: 0, reversed: 0, asked: 0, exceeded: 25, memory: 100 });
});
