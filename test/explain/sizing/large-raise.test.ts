import { expect, test } from 'vitest';
import { planRequest } from '../../../src/explain/advice/planner/pod-request.ts';
import { killFix } from '../../../src/explain/advice/remedies/kill-fix.ts';
import { summarizeHourlyPeaks } from '../../../src/explain/sizing/hourly-peaks.ts';
import { largeRaiseOf } from '../../../src/explain/sizing/large-raise.ts';
import { findOtherDays } from '../../../src/explain/sizing/ordinary-days.ts';
import { ownerQuestion } from '../../../src/explain/sizing/owner-question.ts';
import { excessNote } from '../../../src/plan/review/excess-note.ts';
import { requestAdviceOf } from '../../../src/show/answers/workloads/request-advice.ts';
import { workloadListOf } from '../../../src/show/answers/workloads/workloads.ts';
import { renderSnapshot } from '../../../src/show/service/metrics/render.ts';
import { samplePlan } from '../../plan/review/sample-plan.ts';
import { mi } from '../../plan/review/sample-review.ts';

const weekOf = (median: number, peak: number) =>
  summarizeHourlyPeaks([median, median, peak].map(mi), undefined);

test.each([
  { name: 'three times the request and 4 GiB more is large', from: 2048, to: 6144, wantLarge: true },
  { name: 'less than three times is not', from: 4096, to: 12_287, wantLarge: false },
  { name: 'less than 4 GiB more is not', from: 1024, to: 5119, wantLarge: false },
  { name: 'a first request of 4 GiB is large', from: 0, to: 4096, wantLarge: true },
  { name: 'a floor that covers the peak is the decision', from: 0, to: 4500, floor: 4000, wantLarge: false },
  { name: 'a lower floor is not', from: 0, to: 4500, floor: 3999, wantLarge: true },
])('$name', ({ from, to, floor = 0, wantLarge }) => {
  const raise = largeRaiseOf({
    isUnbounded: true,
    hourly: weekOf(500, to - 500),
    requestBytes: mi(from),
    recommendedRequestBytes: mi(to),
    exception: { workload: 'shop/feed', reason: 'import', isIgnored: false, floorBytes: mi(floor) },
  });
  expect(raise !== undefined).toBe(wantLarge);
});

test('other days give no lower amount once the peak has lasted for hours', () => {
  const weekWith = (highHours: number) => ({
    hours: Array.from({ length: 168 }, (_, i) => mi(i < 168 - highHours ? 800 : 7000)),
  });
  expect(findOtherDays(weekWith(2), 0.15)?.peakBytes).toBe(mi(800));
  expect(findOtherDays(weekWith(10), 0.15)).toBeUndefined();
});

const otherDays = { peakHour: 0, peakBytes: mi(4000), requestBytes: mi(4608) };

test('the API, the alerts and the pod ask about a large raise, and the metrics keep its amount', () => {
  const { snapshot } = samplePlan({
    feed: { request: 1024, peak: 10_000, facts: { isUnbounded: true, otherDays } },
  });
  const [summary] = snapshot.workloads;
  const [node] = snapshot.nodes;
  const ranked = node?.pods[0];
  if (!summary || !node || !ranked) throw new Error('the sample has no pod');
  const step = 'Request 11500Mi if it needs its highest peak, or else 4608Mi.';
  const paragraph = `It peaked at 9.8Gi. On other days, it peaks at 4000Mi. ${step}`;
  const note =
    'it peaked at 9.8Gi; on other days, it peaks at 4000Mi; request 11500Mi if it needs its highest peak, or else 4608Mi';
  expect(requestAdviceOf(summary, snapshot)).toMatchObject({
    step: 'Decide how much it should request',
    note: step,
  });
  expect(workloadListOf(snapshot, {}).workloads).toMatchObject([
    { status: 'needs_decision', plannedRequestBytes: null, recommendedRequestBytes: mi(11_500) },
  ]);
  expect(excessNote(summary, undefined)).toBe(`On other days, it peaks at 4000Mi. ${step}`);
  expect(killFix({ kill: { limitBytes: Infinity } }, { summary })).toBe(paragraph);
  expect(planRequest({ ranked, node }, snapshot)).toEqual({ obstacle: 'large_raise' });
  const metrics = [...renderSnapshot(snapshot, 0)].join('');
  expect(metrics).toMatch(
    new RegExp(`^evictrank_workload_memory_recommended_request_bytes.* ${mi(11_500)}$`, 'm'),
  );
  expect(metrics).toContain(`status="needs_decision",note="${note}"`);
  expect(metrics).not.toMatch(/^evictrank_workload_(advised_request|plan_change)_bytes/m);
});

const large = {
  isUnbounded: true,
  hourly: weekOf(500, 10_000),
  requestBytes: mi(1024),
  recommendedRequestBytes: mi(11_264),
  otherDays,
} as const;
const rarePeak = { peakHours: [0], coveringRequestBytes: mi(11_264), hitLimit: false, isUnlimited: true };

test.each([
  {
    name: 'other days that are about as high',
    facts: { otherDays: { ...otherDays, peakBytes: mi(9500), requestBytes: mi(10_752) } },
    wantStep: 'request 11264Mi if it needs that much, or else set a limit against a leak or a runaway',
  },
  {
    name: 'no other day',
    facts: { otherDays: undefined },
    wantStep: 'request 11264Mi if it needs that much, or else set a limit against a leak or a runaway',
  },
  {
    name: 'other days within the request',
    facts: { otherDays: { ...otherDays, peakBytes: mi(500), requestBytes: mi(768) } },
    wantStep: 'request 11264Mi if it needs its highest peak, or else keep 1024Mi',
  },
  {
    name: 'a floor above the other days',
    facts: { exception: { workload: 'shop/feed', reason: 'import', isIgnored: false, floorBytes: mi(5000) } },
    wantStep: 'request 11264Mi if it needs its highest peak, or else 5000Mi',
  },
  {
    name: 'a peak that fits no node',
    facts: { recommendedRequestBytes: undefined, abstention: 'too_large_for_nodes' as const },
    wantStep: 'use larger nodes if it needs its highest peak, or else request 4608Mi',
  },
  {
    name: 'a rare peak above a raise',
    facts: { rarePeak, usualPeakBytes: mi(2000), recommendedRequestBytes: mi(2304) },
    wantStep: 'request 2304Mi, or 11264Mi if it needs its highest peak',
  },
  {
    name: 'a rare peak above a large raise',
    facts: { rarePeak, usualPeakBytes: mi(5000), recommendedRequestBytes: mi(5632) },
    wantStep:
      'request 5632Mi if it needs what it uses on other days, or 11264Mi if it needs its highest peak',
  },
])('the step has an amount for each answer with $name', ({ facts, wantStep }) => {
  expect(ownerQuestion({ ...large, ...facts })?.step).toBe(wantStep);
});
