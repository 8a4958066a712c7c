import { h } from 'preact';
import { renderToString } from 'preact-render-to-string';
import { expect, test } from 'vitest';
import { reviewStep } from '../../../src/explain/advice/remedies/review-step.ts';
import { findOffers } from '../../../src/plan/review/offers.ts';
import { entryOf, planEntries, planOf } from '../../../src/plan/review/plan.ts';
import { savingTable } from '../../../src/plan/review/saving-table.ts';
import { workloadKeyText } from '../../../src/rank/cluster/workloads/workload.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import type { WorkloadSummary } from '../../../src/rank/ranking/workload-size.ts';
import { written } from '../../../src/show/answers/schema.ts';
import { requestAdviceOf } from '../../../src/show/answers/workloads/request-advice.ts';
import { noStepText } from '../../../src/show/answers/workloads/workload-lead.ts';
import {
  type WorkloadList,
  workloadFigures,
  workloadListOf,
} from '../../../src/show/answers/workloads/workloads.ts';
import { reviewPatches } from '../../../src/show/report/patch.ts';
import { savingRowsIn } from '../../../src/show/report/scope.ts';
import { renderSnapshot } from '../../../src/show/service/metrics/render.ts';
import { workloadColumns } from '../../../src/show/web/pages/workload-columns.tsx';
import { servedEntries } from '../../../src/sources/extras/plan.ts';
import { snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { type SampleWorkload, samplePlan } from './sample-plan.ts';
import { app, mi, reviewOf } from './sample-review.ts';

test.each([
  ['Burstable', 900, ': add --keep-limits'],
  ['Guaranteed', 100, ': add --limits'],
  ['Guaranteed', 900, ', which stays: it once held 900 MiB, between two scrapes'],
  ['Guaranteed', undefined, ', and a lower limit may not fit its start: add --limits'],
  ['Burstable', undefined, ', and a lower limit may not fit its start: add --keep-limits'],
] as const)('a %s pod with a high-water mark of %s is offered only what works', (qosClass, mark, ending) => {
  const markOf = mark && (() => ({ bytes: mi(mark), withoutCacheBytes: mi(mark) }));
  const review = reviewOf(
    { name: 'api', qosClass, requestBytes: mi(1024), usageBytes: mi(90) },
    app(1024, 1024),
    { markOf },
  );
  expect(review.workloads.map((one) => entryOf(one, review)?.note)).toEqual([
    `could free 909 MiB, but ${qosClass === 'Guaranteed' ? 'it is Guaranteed only while ' : ''}its request equals its limit${ending}`,
  ]);
});

test.each([
  [
    'StatefulSet',
    1024,
    'Decide whether to request',
    'it is Guaranteed only while its request equals its limit',
  ],
  [
    'Cluster',
    1024,
    'Decide whether to request',
    'Guaranteed only while its request equals its limit; evictrank',
  ],
  ['Cluster', 2048, 'Decide whether to request', 'It needs 115Mi, but evictrank has no patch'],
])('the database of a %s with a limit of %iMi gets "%s"', (kind, limit, step, note) => {
  const qosClass = limit === 1024 ? 'Guaranteed' : 'Burstable';
  const review = reviewOf(
    { name: 'db', workload: { kind, name: 'db' }, qosClass, requestBytes: mi(1024), usageBytes: mi(90) },
    app(1024, limit),
    { markOf: () => ({ bytes: mi(100), withoutCacheBytes: mi(100) }) },
  );
  const snapshot: Snapshot = { ...snapshotOf([]), plan: planEntries(planOf(review)) };
  const advice = review.workloads.map((one) =>
    requestAdviceOf(
      {
        ...one,
        peakBytes: mi(100),
        recommendedRequestBytes: one.recommendation.requestBytes,
        abstention: undefined,
      },
      snapshot,
    ),
  );
  expect(advice).toMatchObject([
    { step: expect.stringContaining(step), note: expect.stringContaining(note) },
  ]);
});

test('no cut is offered while a large raise waits', () => {
  const review = reviewOf({ name: 'api', requestBytes: mi(1024), usageBytes: mi(90) }, app(1024, 1024));
  const largeRaise = {
    peakBytes: mi(5500),
    requestBytes: mi(6400),
    killed: undefined,
    needsHigherLimit: false,
  };
  const waiting = { ...review, workloads: review.workloads.map((one) => ({ ...one, largeRaise })) };
  expect([review, waiting].map((one) => findOffers(one, []).size)).toEqual([1, 0]);
});

/** Returns what the service says about a pod of 32Gi that uses a fifth of that. */
function viewsOf(workload: Partial<SampleWorkload>) {
  const { snapshot, report } = samplePlan({ chat: { request: 32_768, peak: 6600, ...workload } });
  const served = { ...snapshot, plan: servedEntries(planOf(report)) };
  const [summary] = served.workloads as [WorkloadSummary];
  const metrics = Buffer.concat([...renderSnapshot(served)]).toString();
  const entry = served.plan.get(workloadKeyText(summary.workload));
  const rows = written<WorkloadList>(workloadListOf(served, {})).workloads;
  const cells = workloadColumns.filter(({ label }) => label === 'Status' || label === 'New request');
  return {
    listed: renderToString(
      h(
        'p',
        null,
        rows.map((row) => cells.map(({ cell }) => cell?.(row))),
      ),
    ),
    alert: /^evictrank_workload_cut_info.*note="(.*)"/m.exec(metrics)?.[1],
    advice: requestAdviceOf(summary, served),
    noStep: noStepText(workloadFigures(summary, served)),
    command: reviewStep({ namespace: 'shop', workload: summary.workload }, entry, {
      sourceKind: 'prometheus',
    })[0]?.command,
  };
}

test('a cut with a patch is an order', () => {
  const { alert, advice } = viewsOf({});
  expect(alert).toMatch(/ Lower the request to \d+Mi\./);
  expect(advice?.step).toMatch(/^Lower the request/);
});

test.each([
  ['Guaranteed', '--limits', /^Check whether its request and limit can be lowered$/],
  ['Burstable', '--keep-limits', /^Decide whether to request/],
] as const)('the cut of a %s pod whose limit equals its request leads to %s', (qosClass, flag, wantStep) => {
  const { alert, advice, command } = viewsOf({ limit: 32_768, qosClass });
  expect(alert).toBe(
    'It peaked at 20% of its request (6600Mi of 32.0Gi). Its limit equals its request, and a lower limit may not fit its start.',
  );
  expect(advice?.step).toMatch(wantStep);
  expect(advice?.note).toContain('a lower limit may not fit its start');
  expect(command).toContain(`review -n shop chat ${flag} --patch`);
});

test.each([
  ['Guaranteed', /no patch.*keep the request/i],
  ['Burstable', /no patch.*The advised request is (\d+Mi)\..*Request \1; frees/],
] as const)(
  'the list of workloads has the lower amount of a %s pod only if its screen has it',
  (qosClass, want) => {
    expect(viewsOf({ limit: 32_768, qosClass }).listed).toMatch(want);
  },
);

test('a run of six hours gets no cut, and the reason', () => {
  const hourly = { observedHours: 6, spanHours: 6 };
  const facts = { recommendedRequestBytes: undefined, abstention: 'too_early' } as const;
  expect(viewsOf({ limit: 32_768, qosClass: 'Guaranteed', hourly, facts })).toMatchObject({
    alert: undefined,
    advice: undefined,
    noStep: expect.stringContaining('No recommendation: a lower request needs 24 hours of data'),
  });
});

test("the patch's header and the report have one amount for a flag, without the kinds that get no patch", () => {
  const held = { request: 8192, limit: 8192, peak: 1000 };
  const { report } = samplePlan({ api: held, search: { ...held, kind: 'SearchCluster' } });
  const amount = savingTable(savingRowsIn(report))?.rows.find(({ step }) =>
    step.includes('--keep-limits'),
  )?.amount;
  expect(reviewPatches(report)).toMatch(
    new RegExp(`--keep-limits frees ${amount}\\): shop/Deployment/api$`, 'm'),
  );
});
