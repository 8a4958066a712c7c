import { expect, test } from 'vitest';
import { planRequest } from '../../../src/explain/advice/planner/pod-request.ts';
import { killFix } from '../../../src/explain/advice/remedies/kill-fix.ts';
import { summarizeHourlyPeaks } from '../../../src/explain/sizing/hourly-peaks.ts';
import { largeRaiseOf } from '../../../src/explain/sizing/large-raise.ts';
import { excessNote } from '../../../src/plan/review/excess-note.ts';
import { requestAdviceOf } from '../../../src/show/answers/request-advice.ts';
import { workloadListOf } from '../../../src/show/answers/workloads.ts';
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

test('the API, the alerts and the pod ask about a large raise, and the metrics keep its amount', () => {
  const { snapshot } = samplePlan({ feed: { request: 1024, peak: 10_000, facts: { isUnbounded: true } } });
  const [summary] = snapshot.workloads;
  const [node] = snapshot.nodes;
  const ranked = node?.pods[0];
  if (!summary || !node || !ranked) throw new Error('the sample has no pod');
  const step = 'Find out why it grew. If it really needs that much, request 11500Mi per pod.';
  const note = 'peaked at 9.8Gi and has no known limit: find out why it grew; if it really needs that much';
  expect(requestAdviceOf(summary, snapshot)).toMatchObject({
    step: 'Decide whether to request 11500Mi instead of 1024Mi',
    note: step,
  });
  expect(workloadListOf(snapshot, {}).workloads).toMatchObject([
    { status: 'needs_decision', plannedRequestBytes: null, recommendedRequestBytes: mi(11_500) },
  ]);
  expect(excessNote(summary, undefined)).toContain(note);
  expect(killFix({ kill: { limitBytes: Infinity } }, { summary })).toBe(step);
  expect(planRequest({ ranked, node }, snapshot)).toEqual({ obstacle: 'large_raise' });
  const metrics = [...renderSnapshot(snapshot, 0)].join('');
  expect(metrics).toMatch(
    new RegExp(`^evictrank_workload_memory_recommended_request_bytes.* ${mi(11_500)}$`, 'm'),
  );
  expect(metrics).toContain(`status="needs_decision",note="it ${note}`);
  expect(metrics).not.toMatch(/^evictrank_workload_(advised_request|plan_change)_bytes/m);
});
