import { expect, test } from 'vitest';
import { planRequest } from '../../../src/explain/advice/planner/pod-request.ts';
import { killFix } from '../../../src/explain/advice/remedies/kill-fix.ts';
import { reviewWords } from '../../../src/explain/commands/spelling.ts';
import { summarizeHourlyPeaks } from '../../../src/explain/sizing/hourly-peaks.ts';
import { largeRaiseOf, largeRaiseReview } from '../../../src/explain/sizing/large-raise.ts';
import { findOtherDays } from '../../../src/explain/sizing/ordinary-days.ts';
import { ownerQuestion } from '../../../src/explain/sizing/owner-question.ts';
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
    isUnbounded: true,
    hourly: weekOf(12_000, 25_100),
    requestBytes: mi(20_480),
    abstention: 'too_large_for_nodes',
  } as const;
  expect(ownerQuestion(facts)?.step).toBe(
    'if it needs that much, use larger nodes, because no node has room; if not, set a limit against a leak or a runaway',
  );
  expect(ownerQuestion({ ...facts, isUnbounded: undefined })).toBeUndefined();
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
    isUnbounded: true,
    hourly: summarizeHourlyPeaks(hours, undefined),
    otherDays: findOtherDays({ hours }, 0.15),
    recommendedRequestBytes: mi(13_312),
  } as const;
  expect(ownerQuestion(facts, { ageOf: (hour) => `in hour ${hour}` })).toMatchObject({
    peak: `it peaked at 11.7Gi in hour ${wantHour}`,
    otherDays: 'on a typical day, it peaks at 600Mi',
    answers: { others: ['if not, set a limit against a leak or a runaway'] },
  });
});

test.each([
  { name: 'a flat week', highDays: 7, days: 7, want: 'on most days, it peaks about as high' },
  { name: 'two high days', highDays: 2, days: 7, want: 'on a typical day, it peaks at 600Mi' },
  { name: 'a single day', highDays: 1, days: 1, want: undefined },
])('only most of several days are called about as high: $name', ({ highDays, days, want }) => {
  const hours = Array.from({ length: 24 * days }, (_, hour) => mi(hour < 24 * highDays ? 6000 : 600));
  const hourly = summarizeHourlyPeaks(hours, undefined);
  const question = ownerQuestion({ isUnbounded: true, hourly, recommendedRequestBytes: mi(6656) });
  expect(question).toMatchObject({ peak: 'it peaked at 6000Mi', otherDays: want });
});

const otherDays = { peakHour: 0, peakBytes: mi(4000), requestBytes: mi(4608) };

test('in a fleet, the command for a large raise names its cluster in metrics and on screens', () => {
  const { chosen } = sampleFleet({
    eu: { request: 1024, peak: 10_000, facts: { isUnbounded: true } },
    us: { request: 1024, peak: 900 },
  });
  const snapshot = chosen.pools as Snapshot;
  const command = 'evictrank review eu/shop/api --include-large';
  expect(
    [...renderSnapshot(snapshot, 0)].join('').match(/^evictrank_workload_excess_info.*/m)?.[0],
  ).toContain(command);
  const summary = snapshot.workloads.find(({ isUnbounded }) => isUnbounded) as WorkloadSummary;
  expect(requestAdviceOf(summary, snapshot)?.note).toContain(command);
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
    'If it needs its highest peak, request 11500Mi, but first check the room with evictrank review shop/feed --include-large. If not, request 4608Mi, and set a limit.';
  const paragraph = `It peaked at 9.8Gi. On other days, it peaks at 4000Mi. ${step}`;
  const note =
    'it peaked at 9.8Gi; on other days, it peaks at 4000Mi. If it needs its highest peak, request 11500Mi (see evictrank review shop/feed --include-large); if not, request 4608Mi, and set a limit';
  expect(requestAdviceOf(summary, snapshot)).toMatchObject({
    step: 'Decide how much it should request',
    note: `${step} Only a limit keeps it from filling its node.`,
    answers: {
      first: 'If it needs its highest peak, request 11500Mi. This checks the room, and prints the change:',
      command: 'kubectl evictrank review -n shop feed --patch --include-large',
      others: 'If not, request 4608Mi, and set a limit. Only a limit keeps it from filling its node.',
    },
  });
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
  workload: { cluster: undefined, namespace: 'shop', kind: 'Deployment', name: 'feed' },
  hourly: weekOf(4000, 10_000),
  requestBytes: mi(1024),
  recommendedRequestBytes: mi(11_264),
  otherDays,
} as const;
const check = '(see evictrank review shop/feed --include-large)';
const rarePeak = { peakHours: [0], coveringRequestBytes: mi(11_264), hitLimit: false, isUnlimited: true };

test.each([
  {
    name: 'other days that are about as high',
    facts: {
      hourly: weekOf(8000, 10_000),
      otherDays: { ...otherDays, peakBytes: mi(9500), requestBytes: mi(10_752) },
    },
    wantStep: `if it needs that much, request 11264Mi ${check}; if not, set a limit against a leak or a runaway`,
  },
  {
    name: 'no other day',
    facts: { otherDays: undefined },
    wantStep: `if it needs that much, request 11264Mi ${check}; if not, set a limit against a leak or a runaway`,
  },
  {
    name: 'other days within the request',
    facts: { otherDays: { ...otherDays, peakBytes: mi(500), requestBytes: mi(768) } },
    wantStep: `if it needs its highest peak, request 11264Mi ${check}; if not, keep 1024Mi, and set a limit`,
  },
  {
    name: 'a floor above the other days',
    facts: { exception: { workload: 'shop/feed', reason: 'import', isIgnored: false, floorBytes: mi(5000) } },
    wantStep: `if it needs its highest peak, request 11264Mi ${check}; if not, request 5000Mi, and set a limit`,
  },
  {
    name: 'a peak that fits no node',
    facts: { recommendedRequestBytes: undefined, abstention: 'too_large_for_nodes' as const },
    wantStep:
      'if it needs its highest peak, use larger nodes, because no node has room; if not, request 4608Mi, and set a limit',
  },
  {
    name: 'other days that fit no node either',
    facts: {
      recommendedRequestBytes: undefined,
      abstention: 'too_large_for_nodes' as const,
      nodeRoomBytes: mi(4600),
    },
    wantStep:
      'if it needs that much, use larger nodes, because no node has room; if not, set a limit against a leak or a runaway',
  },
  {
    name: 'a rare peak that fits no node',
    facts: {
      rarePeak,
      usualPeakBytes: mi(500),
      recommendedRequestBytes: mi(1024),
      nodeRoomBytes: mi(11_000),
    },
    wantStep: 'keep 1024Mi, or use larger nodes if it needs its highest peak',
  },
  {
    name: 'a rare peak above a raise',
    facts: { rarePeak, usualPeakBytes: mi(2000), recommendedRequestBytes: mi(2304) },
    wantStep: 'request 2304Mi, or request 11264Mi if it needs its highest peak',
  },
  {
    name: 'a rare peak above a large raise',
    facts: { rarePeak, usualPeakBytes: mi(5000), recommendedRequestBytes: mi(5632) },
    wantStep: `if it needs what it uses on other days, request 5632Mi ${check}; if it needs its highest peak, request 11264Mi; if neither, set a limit against a leak or a runaway`,
  },
])('the step has an amount for each answer with $name', ({ facts, wantStep }) => {
  expect(ownerQuestion({ ...large, ...facts })?.step).toBe(wantStep);
});
