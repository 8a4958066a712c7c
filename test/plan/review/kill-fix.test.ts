import { describe, expect, test } from 'vitest';
import { parseQuantity } from '../../../src/base/foundation/quantity.ts';
import type { ContainerSizing } from '../../../src/explain/sizing/container-sizing.ts';
import { admitsLimitAlone } from '../../../src/explain/sizing/range-floors.ts';
import { planEntries, planOf } from '../../../src/plan/review/plan.ts';
import { requestAdviceOf } from '../../../src/show/answers/workloads/request-advice.ts';
import { workloadListOf } from '../../../src/show/answers/workloads/workloads.ts';
import { reviewDocument } from '../../../src/show/cli/review/document.ts';
import { renderSnapshot } from '../../../src/show/service/metrics/render.ts';
import { killed, leaking, type SamplePlan, samplePlan } from './sample-plan.ts';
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

describe('a killed workload whose higher request has no room', () => {
  const neighbor = { request: 3400, peak: 2950 };
  const raisingLimits = { changesLimits: true, onlyRaisesLimits: true };
  const noteOf = ({ snapshot }: SamplePlan): string | undefined =>
    [...(snapshot.plan?.values() ?? [])][0]?.note;
  const step =
    'add a node, or raise only its limit to 666Mi by hand, and accept that it is evicted early if its node runs low';

  test.each([
    { name: 'if its limit leaves room for a part of the raise', request: 384, allocatable: 4000, flags: {} },
    { name: 'if even that part has no room', request: 384, allocatable: 3800, flags: {} },
    { name: 'if its request equals its limit', request: 512, allocatable: 4000, flags: {} },
    { name: 'with --raise-limits', request: 384, allocatable: 4000, flags: raisingLimits },
  ])('can raise its limit alone $name', ({ request, allocatable, flags }) => {
    const note = noteOf(samplePlan({ api: { ...killed, request }, neighbor }, flags, allocatable));
    expect(note).toContain(step);
    expect(note).not.toContain('add --raise-limits');
  });

  describe('until the owner of a neighbor agrees to a large raise', () => {
    const workloads = {
      api: { ...killed, request: 512 },
      big: { request: 256, peak: 4000, facts: { isUnbounded: true } },
      oversized: { request: 6500, peak: 1000 },
    } as const;
    const { report, snapshot } = samplePlan(workloads, raisingLimits, 7300);

    test('can raise its limit alone instead of waiting', () => {
      expect(noteOf({ report, snapshot })).toMatch(/--include-large, or raise only its limit to 666Mi/);
    });

    test('gets a command for the cluster that was reviewed', () => {
      const pools = { ...snapshot, kubectlFlags: ['--context=prod'] };
      const [entry] = planEntries(planOf({ ...report, pools })).values();
      expect(entry?.note).toContain(
        'run kubectl evictrank review shop/api shop/oversized shop/big --include-large --context=prod',
      );
    });
  });

  test('is not told so if it was not killed', () => {
    const note = noteOf(samplePlan({ api: { ...killed, facts: {} }, neighbor }, raisingLimits, 3800));
    expect(note).toMatch(/add a node$/);
  });

  test.each([
    { ratio: '2', want: true },
    { ratio: '1.5', want: false },
  ])('needs a LimitRange that allows the higher ratio: $ratio', ({ ratio, want }) => {
    const sizing = { name: 'app', requestBytes: mi(384), recommendedLimitBytes: mi(768) } as ContainerSizing;
    const limits = [{ type: 'Container', maxLimitRequestRatio: { memory: parseQuantity(ratio) } }] as const;
    expect(admitsLimitAlone(sizing, [{ name: 'ratios', limits }])).toBe(want);
  });
});

test('a workload that keeps growing without a limit is advised one', () => {
  const { snapshot } = samplePlan({
    api: { request: 1024, peak: 2000, facts: { ...leaking.facts, isUnbounded: true } },
  });
  expect([...(snapshot.plan?.values() ?? [])]).toMatchObject([
    { status: 'fix_the_code', note: expect.stringContaining('until then, set a memory limit') },
  ]);
});
