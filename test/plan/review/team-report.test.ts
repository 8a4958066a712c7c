import { describe, expect, test } from 'vitest';
import { limitToRaise } from '../../../src/explain/sizing/limit-to-raise.ts';
import { chooseWorkloads } from '../../../src/plan/review/choice.ts';
import { type Review, reviewCapacity } from '../../../src/plan/review/review.ts';
import { totalsOf } from '../../../src/plan/review/totals.ts';
import { noFacts } from '../../../src/plan/review/workload-sizing.ts';
import { workloadListOf } from '../../../src/show/answers/workloads/workloads.ts';
import { choiceOf } from '../../../src/show/cli/review/choice.ts';
import { reviewCsv, reviewDocument } from '../../../src/show/cli/review/document.ts';
import { reviewMarkdown } from '../../../src/show/cli/review/text.ts';
import { reviewHead } from '../../../src/show/report/head.ts';
import { reviewHtml } from '../../../src/show/report/html.tsx';
import { foundIn } from '../../../src/show/report/text.ts';
import { renderSnapshot } from '../../../src/show/service/metrics/render.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { app, mi, reviewOf, settings } from './sample-review.ts';

const pods = [
  podOf({ namespace: 'payments', name: 'api', requestBytes: mi(415), usageBytes: mi(90) }),
  podOf({ namespace: 'payments', name: 'mailer', requestBytes: mi(50), usageBytes: mi(90) }),
  podOf({
    namespace: 'shop',
    name: 'cart',
    priorityClass: 'gold',
    priority: undefined,
    requestBytes: mi(900),
    usageBytes: mi(90),
  }),
];
const unlimited = snapshotOf([nodeOf({ pods })], { peaks: { api: mi(100), mailer: mi(100), cart: mi(100) } });
const snapshot = {
  ...unlimited,
  workloads: unlimited.workloads.map((one) =>
    one.workload.name === 'mailer' ? { ...one, limitBytes: mi(114) } : one,
  ),
};
const nightly = { cluster: undefined, namespace: 'payments', kind: 'CronJob', name: 'nightly' };
const resting = {
  workload: nightly,
  replicas: 0,
  requestBytes: mi(64),
  hourly: undefined,
  peakBytes: undefined,
};
const workloads = [
  ...snapshot.workloads,
  ...snapshot.workloads.slice(0, 1).map((one) => ({ ...one, ...resting })),
];
const review = reviewCapacity({ ...snapshot, workloads }, noFacts, settings);
const waiting = ['payments', 'shop'].map((namespace) => ({
  cluster: undefined,
  namespace,
  name: 'huge',
  requestBytes: mi(999_999),
}));
const reportOf = (more = {}) =>
  chooseWorkloads(review, choiceOf({ namespace: ['payments'], ...more }), waiting);

describe("a team's report", () => {
  test.each([reviewMarkdown, reviewHtml])('is only about that team: %o', (write) => {
    const text = write(reportOf(), 0);
    expect(text).toMatch(/Capacity review of a cluster with \d+ nodes?: namespace payments/);
    expect(text).toContain(
      '3 workloads (namespace payments) request 300 MiB too much and 65 MiB too little.',
    );
    expect(text).toContain('Requested now: 465 MiB, by 2 workloads with 2 pods.');
    expect(text).toContain('payments/huge');
    expect(text).not.toMatch(/shop|Pods use|Spare nodes|Can remove/);
  });

  test('opens with its totals and its changes as from and to, in HTML', () => {
    const [top = ''] = reviewHtml(reportOf(), 0).split('<body>')[1]?.split('In total') ?? [];
    const text = top.replaceAll(/<[^>]+>/g, ' ').replaceAll(/\s+/g, ' ');
    expect(text).toContain(
      "465 MiB requested now 529 MiB requested at the day's highest pod count 300 MiB requested too much 65 MiB requested too little",
    );
    expect(text).toMatch(/Change first .*payments\/\S+ pod request 50Mi → 115Mi/);
  });

  test('has the totals of the API, however many workloads it shows', () => {
    const totals = {
      workloads: 2,
      pods: 2,
      requestedBytes: mi(465),
      unknownRequests: 0,
      dailyRequestedBytes: mi(529),
      freedBytes: mi(300),
      addedBytes: mi(65),
    };
    expect(reviewDocument(reportOf({ top: 1, sort: 'name' }), 0).totals).toEqual(totals);
    expect(
      workloadListOf({ ...snapshot, workloads }, { namespace: 'payments', include: 'idle' }).totals,
    ).toEqual(totals);
  });

  test('names only the unknown priority classes of its own pods', () => {
    const gapsIn = (name: string) => chooseWorkloads(review, choiceOf({ namespace: [name] })).findingGaps;
    expect(gapsIn('payments')).toEqual([]);
    expect(gapsIn('shop')).toEqual([expect.stringContaining('PriorityClass gold is unknown.')]);
  });

  test('says so if nothing matches', () => {
    expect(reviewHead(reportOf({ kind: ['Job'] })).gain).toBe(
      'No running workloads found (namespace payments, kind Job).',
    );
  });

  test('keeps its filters as text', () => {
    expect(reviewHtml(reportOf({ kind: ['</title><img>'] }), 0)).not.toContain('<img');
  });
});

test('unknown totals are not 0', () => {
  expect(totalsOf([{ replicas: 1 }, { replicas: 0 }])).toMatchObject({
    requestedBytes: null,
    unknownRequests: 1,
    freedBytes: null,
    addedBytes: null,
  });
});

test.each([
  ['payment', 'payments'],
  ['pay', 'payments'],
  ['SHOP', 'shop'],
  ['shop', undefined],
  ['unrelated', undefined],
])('for namespace %s, the API suggests %s', (namespace, nearest) => {
  expect(workloadListOf(snapshot, { namespace }).nearestNamespace).toBe(nearest);
});

describe('a recommendation above the limit', () => {
  const spec = app(50, 114);
  const limited = reviewOf({ name: 'api', requestBytes: mi(50), usageBytes: mi(90) }, spec);

  test('is marked in every report', () => {
    for (const text of [reviewMarkdown(limited, 0), reviewHtml(limited, 0)]) {
      expect(text).toMatch(/115Mi \\?> limit 114Mi/);
      expect(text).toContain('above the memory limit in 1 workload');
      expect(text).toContain('raise the limit, which is only 114Mi');
    }
    expect(reviewDocument(limited, 0).workloads[0]?.limitToRaiseBytes).toBe(mi(114));
    expect(reviewCsv(limited, false)).toMatch(
      new RegExp(`,limitToRaiseBytes,exception,status,.*\\s+.*,${mi(114)},,ready,`),
    );
  });

  test('is marked in the API and the metrics', () => {
    const marked = workloadListOf(snapshot, {}).workloads.filter((one) => one.limitToRaiseBytes);
    expect(marked).toMatchObject([{ workload: 'mailer', limitToRaiseBytes: mi(114) }]);
    expect([...renderSnapshot(snapshot, 0)].join('').match(/^\w+limit_to_raise_bytes.*/gm)).toEqual([
      expect.stringContaining(`workload="mailer"} ${mi(114)}`),
    ]);
  });

  test.each([
    { limitBytes: mi(200) },
    { limitBytes: undefined },
    { initNeedBytes: mi(200) },
    { requestBytes: mi(200) },
  ])('is not reported with %o', (facts) => {
    expect(limitToRaise({ recommendedRequestBytes: mi(200), limitBytes: mi(100), ...facts })).toBeUndefined();
  });
});

describe('--top', () => {
  const killed: Review = {
    ...review,
    workloads: review.workloads.map((one) => ({
      ...one,
      isInDanger: true,
      confidence: 'low',
      findings: [
        { id: 'oom_killed', title: 'OOM-killed', numbers: 'killed once', remedy: 'raise the limit' },
      ],
    })),
  };

  test.each(['danger', 'name', 'freed'] as const)('keeps the first lines if sorted by %s', (sort) => {
    const short = chooseWorkloads(killed, choiceOf({ sort, top: 1 }));
    expect(reviewHead(short)).toEqual(reviewHead(chooseWorkloads(killed, choiceOf({}))));
    expect(foundIn(short).filter(([, { id }]) => id === 'oom_killed')).toHaveLength(1);
  });

  test('does not call a shortened table "All workloads"', () => {
    expect(reviewHtml(chooseWorkloads(killed, choiceOf({})), 0)).toContain('All workloads');
    const html = reviewHtml(chooseWorkloads(killed, choiceOf({ top: 1 })), 0);
    expect(html).toContain('<h2>1 of 4 workloads</h2>');
    expect(html).not.toContain('All workloads');
  });
});
