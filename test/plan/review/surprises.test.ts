import { expect, test } from 'vitest';
import { reviewStep } from '../../../src/explain/advice/remedies/review-step.ts';
import { kubectl } from '../../../src/explain/commands/spelling.ts';
import { excessOfHours } from '../../../src/explain/sizing/time-over.ts';
import { chooseWorkloads } from '../../../src/plan/review/choice.ts';
import { reviewCapacity } from '../../../src/plan/review/review.ts';
import { noFacts } from '../../../src/plan/review/workload-sizing.ts';
import { usageText } from '../../../src/show/answers/workloads/usage-text.ts';
import { workloadFigures } from '../../../src/show/answers/workloads/workloads.ts';
import { repeatedSettings } from '../../../src/show/cli/options/repeated-flags.ts';
import { choiceOf } from '../../../src/show/cli/review/choice.ts';
import { changeGroups, reasonText, rolloutRemarks } from '../../../src/show/report/change-list.ts';
import { findingList } from '../../../src/show/report/finding-list.ts';
import { reviewPatches } from '../../../src/show/report/patch.ts';
import type { Report } from '../../../src/show/report/report.ts';
import { unlistedAlerts } from '../../../src/show/report/unlisted-alerts.ts';
import { alertCandidates } from '../../../src/show/service/metrics/ratio-conditions.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { sample } from '../rehearsal/sample-pools.ts';
import { killed, samplePlan } from './sample-plan.ts';
import { app, mi, settings } from './sample-review.ts';

const reasonsIn = (report: Report): readonly string[] =>
  changeGroups(report).flatMap(({ shown }) => shown.map((change) => reasonText(change, report)));

test("a team's cut does not count on another team's raise", () => {
  const api = { name: 'api', request: 9, peak: 1 };
  const db = { name: 'db', kind: 'StatefulSet', namespace: 'data', request: 1, peak: 7 };
  const { entry, review, snapshot } = sample([{ pods: [api, db] }, { pods: [api] }]);
  expect(reviewPatches(review)).toContain('safe only together with raising data/db');
  expect(entry('api', chooseWorkloads(review, choiceOf({ namespace: ['shop'] })))?.status).toBe('unsafe');
  const advised = alertCandidates(snapshot).filter(({ advisedBytes }) => advisedBytes);
  expect(advised.map(({ summary }) => summary.workload.name)).toEqual(['db']);
});

test.each([
  [1, /api, the only pod may have to stop.*downtime/],
  [2, /Set maxUnavailable to 1 .*surge pod/],
])('says what a rollout of %i pods without room for a surge takes', (length, words) => {
  const { review } = sample(Array.from({ length }, () => ({ pods: [{ name: 'api', request: 5, peak: 6 }] })));
  expect(reviewPatches(review)).toMatch(words);
  expect(rolloutRemarks(review).join()).toMatch(words);
});

test('a lack of room hides neither OOM kills nor the amount that ends them', () => {
  const { report } = samplePlan({ killed, full: { request: 7600, peak: 6500 } }, {}, 8000);
  expect(reasonsIn(report)).toEqual([
    expect.stringMatching(/^3 OOM kills; needs 666Mi and --raise-limits, but .* no room/),
  ]);
});

test('a workload that outgrows its memory autoscaler has a row and a step', () => {
  const facts = { hasMemoryAutoscaler: true };
  const { report, snapshot } = samplePlan({
    api: { request: 768, peak: 980, facts },
    fine: { request: 768, peak: 600, facts },
  });
  expect(reasonsIn(report)).toEqual([expect.stringContaining('scales on memory')]);
  const [entry] = snapshot.plan?.values() ?? [];
  expect(
    reviewStep({ namespace: 'shop', workload: { kind: 'Deployment', name: 'api' } }, entry, {}),
  ).toMatchObject([{ command: 'kubectl evictrank review -n shop api --include-memory-autoscaled --patch' }]);
});

const excess = excessOfHours(Array(168).fill(mi(100)));
const crowded = samplePlan({
  ...Object.fromEntries(
    [1, 2, 3, 4, 5, 6].flatMap((i) => [
      [`low${i}`, { request: 100, peak: 200 * i, facts: { excess } }],
      [`high${i}`, { request: 2000 * i, peak: 100 }],
    ]),
  ),
  victim: { request: 1000, peak: 500, facts: { oomKills: 1 } },
}).report;

test('names the workloads with kills or a ratio alert that have no row', () => {
  expect(unlistedAlerts(changeGroups(crowded), crowded, false)).toEqual(['Also OOM-killed: shop/victim.']);
  const withoutChanges = changeGroups(crowded).map((group) => ({ ...group, hidden: [] }));
  expect(unlistedAlerts(withoutChanges, crowded, false)).toEqual([
    'Also OOM-killed: shop/victim.',
    'Also over the request: shop/low1.',
    'Also far below the request: shop/high1.',
  ]);
});

test("the report starts with the top of the terminal's list", () => {
  const names = findingList(crowded).first.map(({ name }) => name.split('/').at(-1));
  expect(names).toEqual(['low6', 'low5', 'low4', 'high6', 'high5']);
});

test.each([
  [500, false],
  [250, true],
])('with a peak of 500Mi and %iMi on most days, a lower limit is doubted: %s', (typical, isDoubted) => {
  const api = { request: 2000, limit: 2000, peak: 500, hourly: { typicalPeakBytes: mi(typical) } };
  const facts = {
    ...noFacts,
    specOf: () => app(2000, 2000),
    historyOf: () => ({ facts: {}, isStartSeen: true }),
  };
  const text = reviewPatches(
    reviewCapacity(samplePlan({ api }).snapshot, facts, { ...settings, changesLimits: true }),
  );
  expect(text).toContain('limit 2000Mi → 575Mi');
  expect(text.includes('the lower limit of app has only medium confidence')).toBe(isDoubted);
});

test('says that the time over a lowered request leaves out what the earlier one covered', () => {
  const hourly = { uncoveredRatio: 0.02, excessTimeRatio: 0.02 };
  const { snapshot } = samplePlan({ api: { request: 256, peak: 640, hourly } });
  expect(
    snapshot.workloads.map((summary) =>
      usageText(workloadFigures(summary, snapshot), snapshot.windowSeconds),
    ),
  ).toEqual([
    expect.stringContaining('2% of the time, not counting the hours that an earlier request covered'),
  ]);
});

test.each([
  [7 * 86_400, 'It peaked at 128Mi in the last 7 days, 50% of its request.'],
  [30 * 3600, 'It peaked at 128Mi in the last 30 hours, 50% of its request.'],
])('names the period of a peak, with %d seconds of data', (seconds, want) => {
  expect(usageText({ peakBytes: 2 ** 27, requestBytes: 2 ** 28 }, seconds)).toBe(want);
});

test('does not call a peak below 1Mi unknown', () => {
  const pods = ['tiny', 'ghost'].map((name) =>
    podOf({ name, usageBytes: name === 'tiny' ? 100 : undefined }),
  );
  const snapshot = snapshotOf([nodeOf({ pods })], { peaks: { tiny: 350_000 } });
  const rows = snapshot.workloads.map((summary) => workloadFigures(summary, snapshot));
  expect(Object.fromEntries(rows.map((row) => [row.workload, row.noRecommendation]))).toEqual({
    tiny: 'it used less than 1Mi, which is too little to size',
    ghost: 'no memory usage is known',
  });
});

test('only commands of evictrank repeat the settings, and none repeats a secret', () => {
  const given = {
    'prometheus.url': 'https://me:secret@example.org?token=secret',
    'prometheus.header': ['Authorization: Bearer secret', 'X-Scope-OrgID: shop'],
    'prometheus.sigv4.externalId': 'secret',
    'prometheus.proxyUrl': 'http://me:secret@example.org',
    'prometheus.oauth2.endpointParams': ['audience=metrics', 'client_assertion=secret'],
    'window.duration': '2d',
    'kubernetes.podSpecs': 'false',
    priorityClasses: ['high=1'],
    teamLabel: 'team',
  };
  const target = { ownFlags: repeatedSettings(given), kubectlFlags: ['--context=prod'] };
  expect(kubectl(['get', 'pods'], target)).toBe('kubectl get pods --context=prod');
  const command = kubectl(['evictrank', 'review', '--kubernetes.pod-specs=true'], target);
  expect(command).not.toMatch(/secret|team|false/);
  expect(command).toMatch(/audience=metrics.*client_assertion=VALUE/);
  expect(command).toMatch(/Authorization: VALUE.*X-Scope-OrgID: shop.*duration=2d.*high=1 --context=prod$/);
});

test('a printed command repeats files, and has a placeholder for a pipe', () => {
  const given = { pods: ['-'], nodes: ['nodes.json'], priorityClasses: ['/dev/fd/63'] };
  expect(repeatedSettings(given)).toEqual(['--pods=FILE', '--nodes=nodes.json', '--priority-classes=FILE']);
});
