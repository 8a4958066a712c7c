import { describe, expect, test } from 'vitest';
import { requestAdviceOf } from '../../../src/show/answers/workloads/request-advice.ts';
import { workloadListOf } from '../../../src/show/answers/workloads/workloads.ts';
import { reviewDocument } from '../../../src/show/cli/review/document.ts';
import { renderSnapshot } from '../../../src/show/service/metrics/render.ts';
import { killed, leaking, samplePlan } from './sample-plan.ts';
import { mi } from './sample-review.ts';

describe.each([
  ['below', killed, mi(512)],
  ['equal to', { ...killed, request: 512 }, null],
])('a killed workload whose request is %s its limit', (_relation, api, plannedRequestBytes) => {
  const { report, snapshot } = samplePlan({ api });
  const [entry] = snapshot.plan?.values() ?? [];
  const [raised] =
    samplePlan({ api }, { changesLimits: true, onlyRaisesLimits: true }).snapshot.plan?.values() ?? [];
  const bytes = raised?.requestBytes;

  test('is advised the change that --raise-limits makes', () => {
    expect(bytes).toBeGreaterThan(mi(512));
    expect(raised).toEqual({ status: 'ready', ...entry?.killFix });
  });

  test('has that amount in its advice and its alert', () => {
    expect(snapshot.workloads.map((summary) => requestAdviceOf(summary, snapshot))).toMatchObject([
      {
        requestBytes: bytes,
        step: expect.stringMatching(/^Raise .*limit/),
        note: expect.stringContaining('--raise-limits'),
      },
    ]);
    expect([...renderSnapshot(snapshot, 0)].join('')).toMatch(
      new RegExp(`advised_request_bytes.* ${bytes}$`, 'm'),
    );
  });

  test('keeps the amount of its patch for programs', () => {
    for (const { workloads } of [reviewDocument(report, 0), workloadListOf(snapshot, {})])
      expect(workloads).toMatchObject([{ plannedRequestBytes, killFixRequestBytes: bytes }]);
  });
});

test('the finding of a leak advises a request only if the plan has one', () => {
  const { report, snapshot } = samplePlan({ api: leaking });
  for (const { workloads } of [reviewDocument(report, 0), workloadListOf(snapshot, {})])
    expect(workloads[0]?.findings[0]?.remedy).toBe(
      'ask its owner whether it is a leak, or a cache that needs a bound or more room',
    );
  expect(reviewDocument({ ...report, includesLeaks: true }, 0).workloads[0]?.findings[0]?.remedy).toContain(
    '2048Mi',
  );
});
