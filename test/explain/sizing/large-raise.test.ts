import { expect, test } from 'vitest';
import { planRequest } from '../../../src/explain/advice/planner/pod-request.ts';
import { killFix } from '../../../src/explain/advice/remedies/kill-fix.ts';
import { reviewWords } from '../../../src/explain/commands/spelling.ts';
import { decide, decisionIn } from '../../../src/explain/decisions/decide.ts';
import { summarizeHourlyPeaks } from '../../../src/explain/sizing/hourly-peaks.ts';
import { largeRaiseOf, largeRaiseReview } from '../../../src/explain/sizing/large-raise.ts';
import { findOtherDays } from '../../../src/explain/sizing/ordinary-days.ts';
import { excessNote } from '../../../src/plan/review/excess-note.ts';
import type { RankedNode } from '../../../src/rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import type { WorkloadSummary } from '../../../src/rank/ranking/workload-size.ts';
import { requestAdviceOf } from '../../../src/show/answers/workloads/request-advice.ts';
import { workloadListOf } from '../../../src/show/answers/workloads/workloads.ts';
import { renderSnapshot } from '../../../src/show/service/metrics/render.ts';
import { sampleFleet } from '../../plan/review/sample-fleet.ts';
import { samplePlan } from '../../plan/review/sample-plan.ts';
import { mi } from '../../plan/review/sample-review.ts';

const weekOf = (median: number, peak: number) =>
  summarizeHourlyPeaks([median, median, peak].map(mi), undefined);

const workload = { cluster: undefined, namespace: 'shop', kind: 'Deployment', name: 'feed' };
const stepsOf = (facts: Parameters<typeof decide>[0]) => decide(facts)?.answers.map(({ step }) => step);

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

test('a peak that no node has room for is a question, however large the request is', () => {
  const facts = {
    workload,
    isUnbounded: true,
    hourly: weekOf(12_000, 25_100),
    requestBytes: mi(20_480),
    abstention: 'too_large_for_nodes',
  } as const;
  expect(stepsOf(facts)).toEqual([noRoom, 'Keep 20480Mi, and set a limit against a leak or a runaway.']);
  expect(decide({ ...facts, isUnbounded: undefined })).toBeUndefined();
});

test('other days give no lower amount once the peak has lasted for hours', () => {
  const weekWith = (highHours: number) => ({
    hours: Array.from({ length: 168 }, (_, i) => mi(i < 168 - highHours ? 800 : 7000)),
  });
  expect(findOtherDays(weekWith(2), 0.15)?.peakBytes).toBe(mi(800));
  expect(findOtherDays(weekWith(10), 0.15)).toBeUndefined();
});

test.each([
  {
    name: 'a second runaway',
    wantHour: 48,
    usageAt: (hour: number) => ({ 48: 12_000, 120: 7000 })[hour] ?? 600,
  },
  {
    name: 'a second runaway, if each spans two days,',
    wantHour: 48,
    usageAt: (hour: number) => ({ 47: 12_000, 48: 12_000, 119: 7000, 120: 7000 })[hour] ?? 600,
  },
  {
    name: 'the slope of a runaway',
    wantHour: 120,
    usageAt: (hour: number) => (hour > 90 && hour <= 120 ? 600 + 380 * (hour - 90) : 600),
  },
])('$name is not what the other days need, and the peak keeps its date', ({ usageAt, wantHour }) => {
  const hours = Array.from({ length: 168 }, (_, hour) => mi(usageAt(hour)));
  const facts = {
    workload,
    isUnbounded: true,
    hourly: summarizeHourlyPeaks(hours, undefined),
    otherDays: findOtherDays({ hours }, 0.15),
    recommendedRequestBytes: mi(13_312),
  } as const;
  expect(decide(facts)?.facts).toEqual([
    `It peaked at 11.7Gi on Jan ${wantHour / 24}.`,
    'On a typical day, it peaks at 600Mi.',
  ]);
  expect(stepsOf(facts)?.[1]).toBe(
    'Add no request, and set a limit against a leak or a runaway. That limit also becomes its request.',
  );
});

test.each([
  { name: 'a flat week', highDays: 7, days: 7, want: ['On most days, it peaks about as high.'] },
  { name: 'two high days', highDays: 2, days: 7, want: ['On a typical day, it peaks at 600Mi.'] },
  { name: 'a single day', highDays: 1, days: 1, want: [] },
])('only most of several days are called about as high: $name', ({ highDays, days, want }) => {
  const hours = Array.from({ length: 24 * days }, (_, hour) => mi(hour < 24 * highDays ? 6000 : 600));
  const hourly = summarizeHourlyPeaks(hours, undefined);
  const decision = decide({ workload, isUnbounded: true, hourly, recommendedRequestBytes: mi(6656) });
  expect(decision?.facts).toEqual(['It peaked at 6000Mi.', ...want]);
});

const otherDays = { peakHour: 0, peakBytes: mi(4000), requestBytes: mi(4608) };

test('in a fleet, the command for a large raise names its cluster', () => {
  const { chosen } = sampleFleet({
    eu: { request: 1024, peak: 10_000, facts: { isUnbounded: true } },
    us: { request: 1024, peak: 900 },
  });
  const snapshot = chosen.pools as Snapshot;
  const summary = snapshot.workloads.find(({ isUnbounded }) => isUnbounded) as WorkloadSummary;
  expect(decisionIn(snapshot, summary)?.answers.map(({ copy }) => copy?.text)).toEqual([
    'kubectl evictrank review eu/shop/api --patch --include-large',
    '- {workload: shop/api, cluster: "eu", cap: 1024Mi, reason: ""}',
  ]);
});

test('in a fleet, a command that lists no workloads still agrees for only one cluster', () => {
  const workloads = [...'abcdefg'].map((name) => ({
    cluster: 'eu',
    namespace: 'shop',
    kind: 'Deployment',
    name,
  }));
  const nodes = ['eu', 'us'].map((cluster) => ({ node: { cluster } }) as RankedNode);
  const command = largeRaiseReview(workloads);
  expect(reviewWords(command, { nodes }).join(' ')).toBe('evictrank review --cluster=eu --include-large');
  expect(reviewWords(command, {}).join(' ')).toBe('evictrank review --include-large');
});

test('the API, the alerts and the pod ask about a large raise, and the metrics keep its amount', () => {
  const { snapshot } = samplePlan({
    feed: {
      request: 1024,
      peak: 10_000,
      facts: { isUnbounded: true, otherDays },
      hourly: { typicalPeakBytes: mi(4000) },
    },
  });
  const [summary] = snapshot.workloads;
  const [node] = snapshot.nodes;
  const ranked = node?.pods[0];
  if (!summary || !node || !ranked) throw new Error('the sample has no pod');
  const step =
    'Does it need 9.8Gi per pod? If so, request 11500Mi, which adds 10.2 GiB. If not, request 4608Mi, which adds 3.5 GiB, and set a limit against a leak or a runaway.';
  const paragraph = `It peaked at 9.8Gi on Dec 31. On other days, it peaks at 4000Mi. ${step}`;
  const note = `i${paragraph.slice(1, -1)}`;
  expect(requestAdviceOf(summary, snapshot)).toMatchObject({
    step: 'Decide how much it should request',
    note: step,
  });
  expect(decisionIn(snapshot, summary)?.answers[0].copy?.text).toBe(
    'kubectl evictrank review -n shop feed --patch --include-large',
  );
  expect(requestAdviceOf({ ...summary, replicas: 0 }, snapshot)).toEqual(requestAdviceOf(summary, snapshot));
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
  workload,
  hourly: weekOf(4000, 10_000),
  requestBytes: mi(1024),
  recommendedRequestBytes: mi(11_264),
  otherDays,
} as const;
const raise = 'Request 11264Mi, which adds 10 GiB.';
const [keep, noRoom] = [
  'Keep 1024Mi, and set a limit against a leak or a runaway.',
  'Use larger nodes, because none has room for that request.',
];
const rarePeak = { peakHours: [0], coveringRequestBytes: mi(11_264), hitLimit: false, isUnlimited: true };

test.each([
  {
    name: 'other days that are about as high',
    facts: {
      hourly: weekOf(8000, 10_000),
      otherDays: { ...otherDays, peakBytes: mi(9500), requestBytes: mi(10_752) },
    },
    wantSteps: [raise, keep],
  },
  {
    name: 'no other day',
    facts: { otherDays: undefined },
    wantSteps: [raise, keep],
  },
  {
    name: 'other days within the request',
    facts: { otherDays: { ...otherDays, peakBytes: mi(500), requestBytes: mi(768) } },
    wantSteps: [raise, keep],
  },
  {
    name: 'a floor above the other days',
    facts: { exception: { workload: 'shop/feed', reason: 'import', isIgnored: false, floorBytes: mi(5000) } },
    wantSteps: [raise, 'Request 5000Mi, which adds 3.9 GiB, and set a limit against a leak or a runaway.'],
  },
  {
    name: 'a peak that fits no node',
    facts: { recommendedRequestBytes: undefined, abstention: 'too_large_for_nodes' as const },
    wantSteps: [noRoom, 'Request 4608Mi, which adds 3.5 GiB, and set a limit against a leak or a runaway.'],
  },
  {
    name: 'other days that fit no node either',
    facts: {
      recommendedRequestBytes: undefined,
      abstention: 'too_large_for_nodes' as const,
      nodeRoomBytes: mi(4600),
    },
    wantSteps: [noRoom, keep],
  },
  {
    name: 'a rare peak that fits no node',
    facts: {
      rarePeak,
      usualPeakBytes: mi(500),
      recommendedRequestBytes: mi(1024),
      nodeRoomBytes: mi(11_000),
    },
    wantSteps: [noRoom, 'Keep 1024Mi, and set a memory limit.'],
  },
  {
    name: 'a rare peak above a raise',
    facts: { rarePeak, usualPeakBytes: mi(2000), recommendedRequestBytes: mi(2304) },
    wantSteps: [raise, 'Request 2304Mi, which adds 1.3 GiB, and set a memory limit.'],
  },
  {
    name: 'a rare peak above a large raise',
    facts: { rarePeak, usualPeakBytes: mi(5000), recommendedRequestBytes: mi(5632) },
    wantSteps: ['Request 5632Mi, which adds 4.5 GiB.', keep],
  },
])('each answer has its amount with $name', ({ facts, wantSteps }) => {
  expect(stepsOf({ ...large, ...facts })).toEqual(wantSteps);
});
