import { afterAll, describe, expect, test } from 'vitest';
import { nullForUnknown } from '../../../src/base/foundation/json.ts';
import { chooseWorkloads } from '../../../src/plan/review/choice.ts';
import { reviewCapacity } from '../../../src/plan/review/review.ts';
import { noFacts } from '../../../src/plan/review/workload-sizing.ts';
import { choiceOf } from '../../../src/show/cli/review/choice.ts';
import { reviewDocument } from '../../../src/show/cli/review/document.ts';
import { readEarlierReview } from '../../../src/show/cli/review/earlier-review.ts';
import { trendLines, trendOf } from '../../../src/show/report/trend.ts';
import { yamlText } from '../../../src/show/report/yaml-text.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { startSession } from '../../show/cli/session.ts';
import { mi, settings } from './sample-review.ts';

const session = startSession();
afterAll(() => session.end());

/** Name → request and peak in Mi. */
function reviewWith(sizes: Record<string, readonly [number, number]>, options = {}) {
  const entries = Object.entries(sizes);
  const pods = entries.map(([name, [request, peak]]) =>
    podOf({
      namespace: name === 'other' ? 'ops' : 'shop',
      name,
      requestBytes: mi(request),
      usageBytes: mi(peak),
    }),
  );
  const snapshot = snapshotOf([nodeOf({ capacityBytes: mi(65_536), allocatableBytes: mi(65_536), pods })], {
    peaks: Object.fromEntries(entries.map(([name, [, peak]]) => [name, mi(peak)])),
  });
  return chooseWorkloads(reviewCapacity(snapshot, noFacts, settings), choiceOf(options));
}

const low = [100, 1000] as const;
const before = {
  raised: low,
  half: low,
  ignored: low,
  lowered: [4000, 1000],
  grown: [1150, 1000],
  removed: low,
  other: low,
} as const;
const now = reviewWith({
  raised: [1150, 1000],
  half: [600, 1000],
  ignored: low,
  lowered: [1200, 1000],
  grown: [1150, 1500],
  added: low,
  other: low,
});
const documentOf = (options = {}) =>
  JSON.parse(JSON.stringify(reviewDocument(reviewWith(before, options), 0), nullForUnknown));
const read = (document: unknown) => readEarlierReview(session.file('earlier.json', document), 1000);
/** As the first two releases wrote it. */
const older = ({ evaluatedAt, source, gaps, cluster, nodes, workloads }: Record<string, unknown>) => ({
  ...{ evaluatedAt, source, gaps },
  ...{ cluster, nodes, workloads },
});

describe.each([
  ['this release', (document: Record<string, unknown>) => document],
  ['the first releases', older],
])('the trend since a review of %s', (_what, written) => {
  test('has what was adopted, grew, is new and is gone', async () => {
    const trend = trendOf(now, await read(written(documentOf())));
    expect(trendLines(trend, undefined)).toEqual([
      'Requests of the 6 workloads in both reviews: 1.2 GiB less, from 5.4 GiB to 4.2 GiB.',
      'Recommendations adopted: 2, namely shop/Deployment/lowered (4000Mi → 1200Mi) and shop/Deployment/raised (100Mi → 1150Mi).',
      'Partly adopted: 1, namely shop/Deployment/half (100Mi → 600Mi).',
      'Still open: 2, namely ops/Deployment/other and shop/Deployment/ignored.',
      'Peaks that grew by 10% or more: 1, namely shop/Deployment/grown (1000Mi → 1500Mi).',
      'New workloads: 1, namely shop/Deployment/added.',
      'Gone: 1, namely shop/Deployment/removed.',
    ]);
  });

  test.each([{ top: 1 }, { finding: ['over_requested'] }, { namespace: ['ops'] }])(
    'calls nothing new that %j left out',
    async (options) => {
      const trend = trendOf(now, await read(written(documentOf(options))));
      expect(trend.new).toEqual([]);
      expect(trend.notCompared).toContain('shop/Deployment/added');
    },
  );
});

test.each([
  ['JSON', (document: unknown) => JSON.stringify(document, undefined, 2), 12_000],
  ['YAML', yamlText, 400],
])(
  'the daily peaks of a large review in %s are not too much to compare with',
  async (_format, text, length) => {
    const day = { date: '1969-12-31', peakBytes: 1, oomKills: 0, isRead: true, isSkipped: false };
    const document = documentOf();
    const workloads = Array.from({ length }, (_, i) => ({
      namespace: 'shop',
      workloadKind: 'Deployment',
      workload: `w${i}`,
      dailyPeaks: Array.from({ length: 36 }, () => ({ ...day })),
      ...{ replicas: 1, requestBytes: 1, peakBytes: 1, recommendedRequestBytes: 1 },
    }));
    expect((await read(text({ ...document, workloads }))).workloads).toHaveLength(length);
  },
);

test('a review of a namespace shows what is new in it', async () => {
  expect(trendOf(now, await read(documentOf({ namespace: ['shop'] })))).toMatchObject({
    new: ['shop/Deployment/added'],
    notCompared: ['ops/Deployment/other'],
  });
});

test('nothing is gone because this review filters it', async () => {
  const earlier = await read(documentOf());
  expect(trendOf(reviewWith(before, { namespace: ['ops'] }), earlier).gone).toEqual([]);
  expect(trendOf(reviewWith(before, { workload: ['half'] }), earlier).gone).toBeNull();
});

test('a cluster label that was removed since does not matter', async () => {
  const document = documentOf();
  const workloads = document.workloads.map((one: object) => ({ ...one, cluster: 'north' }));
  expect(trendOf(now, await read({ ...document, workloads })).compared).toBe(6);
});

const [first] = documentOf().workloads;
test.each([
  [{ evaluatedAt: 'yesterday' }, 'is not a review: evaluatedAt'],
  [{ evaluatedAt: '2030-01-01T00:00:00Z' }, 'which is after this review'],
  [{ workloads: [{ ...first, peakBytes: '1Gi' }] }, 'is not a review: workloads.0.peakBytes'],
  [{ workloads: [{ ...first, requestBytes: -1 }] }, 'is not a review: workloads.0.requestBytes'],
  [{ workloads: [first, {}] }, 'is not a review: workloads.1.namespace'],
  [{ filters: { namespaces: [1] } }, 'is not a review: filters.namespaces'],
  [{ workloads: [first, first] }, 'lists a workload twice'],
])('refuses %j', async (change, message) => {
  await expect(read({ ...documentOf(), ...change })).rejects.toThrow(message);
});

test.each([
  ['--compare=missing.json', 'missing.json: cannot be read'],
  ['--team=blue', '--team needs the name of its label'],
  ['--team-label=', 'must not be empty'],
  ['--team-label=a"b', 'must be the name of a label'],
  ['--price-per-gib=4,50', 'with a decimal point'],
])('%s is refused before anything is read', async (flag, message) => {
  const { status, stderr } = await session.run('review', '--snapshot=missing-snapshot.json', flag);
  expect(stderr).toContain(message);
  expect(status).not.toBe(0);
});
