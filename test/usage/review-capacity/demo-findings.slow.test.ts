import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import { buildDemoCluster } from '../../../demo/cluster/demo-cluster.ts';
import { caseNodes } from '../../../demo/cluster/demo-nodes.ts';
import { hourMs, mi } from '../../../demo/cluster/units.ts';
import { compareText } from '../../../src/base/foundation/text.ts';
import type { Protection } from '../../../src/show/answers/protection.ts';
import { startSession } from '../../show/cli/session.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { remembering } from '../../support/remembering-proxy.ts';
import { commandOutput, dueFlags, type ReviewJson, reviewOutput, runReview } from '../../support/review.ts';

// All cases, and few ordinary pods.
const cluster = buildDemoCluster({ nowMs: fixedMoment(), nodes: 16, pods: 1 });
const { nowMs } = cluster;

let prometheus: TestPrometheus;
let review: ReviewJson;
/** Some cases need recommendations below the current requests. */
const narrowMargin = '--review.margin=15%';
let narrowReview: ReviewJson;

beforeAll(async () => {
  // A little over a day, the minimum for all recommendations.
  prometheus = await startPrometheusWith([
    ...seriesOf(cluster, { startMs: nowMs - 27 * hourMs, endMs: nowMs, usageStepMs: 4 * 60_000 }),
    {
      labels: {
        __name__: 'kube_limitrange',
        namespace: 'sandbox',
        limitrange: 'defaults',
        resource: 'memory',
        type: 'Container',
        constraint: 'defaultRequest',
      },
      timesMs: [nowMs],
      values: [mi(256)],
    },
  ]).then(remembering);
  review = await runReview(cluster, prometheus.url);
  narrowReview = JSON.parse(await reviewOutput(cluster, prometheus.url, [narrowMargin, '--output=json']));
});
afterAll(() => prometheus.stop());

const named = (name: string, { workloads } = review) => {
  const found = workloads.find((one) => `${one.namespace}/${one.workload}` === name);
  if (found === undefined) throw new Error(`no workload ${name}`);
  return found;
};
const idsOf = (name: string): string[] => named(name).findings.map(({ id }) => id);

describe('the review of the demo cluster', () => {
  test.each([
    ['wasteful', 'analytics/report-builder', 'over_requested'],
    ['over-requested on one node', 'analytics/warehouse', 'over_requested'],
    ['under-requested', 'shop/checkout', 'under_requested'],
    ['over its request despite its priority', 'payments/fraud-scorer', 'under_requested'],
    ['new', 'ci/preview-412', 'short_history'],
    ['spiky', 'analytics/cube-refresh', 'spiky'],
    ['meshed', 'shop/cart', 'injected_class'],
    ['defaulted', 'sandbox/notebook', 'limit_range_class'],
    ['leaking', 'search/indexer', 'leak_trend'],
    ['OOM-killed', 'media/transcoder', 'oom_killed'],
    ['Guaranteed of low priority', 'batch/model-scorer', 'guaranteed_low_priority'],
    ['without a request', 'tools/link-checker', 'no_request'],
    ['without a request in an important namespace', 'payments/receipt-mailer', 'no_request'],
  ])('gives the %s workload only the expected finding', (_what, name, id) => {
    expect(idsOf(name)).toEqual([id]);
  });

  test('counts every run of a CronJob, also the one that ended in the running hour', () => {
    expect([named('batch/hourly-etl').observedHours, idsOf('batch/hourly-etl')]).toEqual([24, []]);
  });

  test.each(['shop/gateway', 'data/postgres'])('notes only the short history of %s', (name) => {
    expect(named(name).observedHours).toBeLessThan(24);
    expect(idsOf(name)).toEqual(['short_history']);
  });

  test('finds nothing in well-configured workloads', () => {
    const calm = [
      'shop/catalog',
      'payments/authorizer',
      'payments/ledger',
      'search/query',
      'media/captions',
      'media/waveforms',
      'batch/cleanup',
      'platform/session-store',
      'tools/legacy-proxy',
      'sandbox/untrusted-runner',
      'shop/storefront',
      'logging/vector',
    ];
    expect(calm.flatMap((name) => idsOf(name).map((id) => `${name}: ${id}`))).toEqual([]);
  });

  test.each([
    [
      'scaled on memory',
      'shop/recommendations',
      'scaled on memory by a HorizontalPodAutoscaler: another request changes the number of pods',
    ],
    ['without stats', 'platform/ghost', 'no memory usage is known'],
  ])('recommends nothing for the %s workload, and says why', (_what, name, reason) => {
    expect(named(name)).toMatchObject({ recommendedRequestBytes: null, noRecommendation: reason });
  });

  test('recommends the limit for a leaking workload, and has low confidence for a short-lived one', () => {
    expect(named('search/indexer')).toMatchObject({ recommendedRequestBytes: mi(4608), setBy: 'limit' });
    expect(named('ci/preview-412')).toMatchObject({ recommendedRequestBytes: mi(608), confidence: 'low' });
  });

  test('finds the node that is full by requests, and those that are full by usage', () => {
    const found = review.nodes.flatMap(({ node, findings }) => findings.map(({ id }) => [node, id]));
    expect(found).toEqual([
      [caseNodes.underPressure, 'eviction_problem'],
      [caseNodes.overRequested, 'scheduling_problem'],
      [caseNodes.nearThreshold, 'eviction_problem'],
    ]);
  });

  test('has findings about the whole cluster', () => {
    expect(review.cluster.findings.map(({ id }) => id)).toEqual(['request_above_any_node']);
  });

  test.each(['review -n shop', 'evictions'])('%s suggests the nearest namespace', async (command) => {
    const session = startSession({ nowMs });
    const answer = await session.run(
      ...command.split(' '),
      `--prometheus.url=${prometheus.url}`,
      '-n',
      'shpo',
    );
    session.end();
    expect(answer).toMatchObject(
      /^(review|protect)/.test(command) ? { status: 1, stdout: '' } : { status: 0 },
    );
    expect(answer.stderr).toMatch(/namespace shpo not found.*did you mean shop\?/s);
  });

  test('joins every kind of owner', () => {
    const kinds = new Set(review.workloads.map(({ workloadKind }) => workloadKind));
    expect([...kinds].toSorted(compareText)).toEqual([
      'CronJob',
      'DaemonSet',
      'Deployment',
      'Job',
      'Node',
      'Pod',
      'ReplicaSet',
      'StatefulSet',
    ]);
  });

  test('includes the peaks of replaced pods', async () => {
    const usage = 'container_memory_working_set_bytes{namespace="shop",pod=~"storefront-.*",container=""}';
    const peaks = await prometheus.query(`max by (pod) (max_over_time(${usage}[28h]))`, nowMs);
    expect(peaks.length).toBeGreaterThan(6);
    expect(named('shop/storefront')).toMatchObject({
      replicas: 6,
      peakBytes: Math.max(...peaks.map(({ value }) => value)),
    });
  });

  test('shows the effect of its recommendations', () => {
    expect(named('tools/link-checker')).toMatchObject({
      podsLeavingFirstGroup: 3,
      qosBefore: 'BestEffort',
      qosAfter: 'Burstable',
    });
    const { changeBytes, recommendedRequestBytes, requestBytes } = named('analytics/report-builder');
    expect(changeBytes).toBe(6 * ((recommendedRequestBytes ?? 0) - (requestBytes ?? 0)));
    const { freedBytes, addedBytes } = review.cluster;
    const changes = review.workloads.map((one) => one.changeBytes ?? 0);
    expect(addedBytes - freedBytes).toBe(changes.reduce((sum, bytes) => sum + bytes, 0));
    const { nodesNeeded } = narrowReview.cluster;
    expect(nodesNeeded?.recommended.nodes).toBeLessThanOrEqual(nodesNeeded?.now.nodes ?? 0);
    expect(nodesNeeded?.now.nodes).toBeLessThan(review.cluster.nodes);
  });

  test('sizes a workload that is scaled on memory if asked to', async () => {
    const flags = ['--include-memory-autoscaled', narrowMargin, '--sort=peak', '--output=json'];
    const { workloads } = JSON.parse(await reviewOutput(cluster, prometheus.url, flags)) as ReviewJson;
    const scaled = workloads.find(({ workload }) => workload === 'recommendations');
    expect(scaled?.recommendedRequestBytes).toBe(mi(Math.ceil(((scaled?.peakBytes ?? 0) * 1.15) / mi(1))));
    const peaks = workloads.map(({ peakBytes }) => peakBytes ?? -1);
    expect(peaks).toEqual(peaks.toSorted((a, b) => b - a));
  });

  test.each<[string, (row: ReviewJson['workloads'][number]) => number | null]>([
    ['change', ({ changeBytes }) => changeBytes && Math.abs(changeBytes)],
    ['request', ({ requestBytes, replicas }) => requestBytes && requestBytes * replicas],
    ['time-over-request', (row) => row.timeOverRequestRatio],
    ['oom-kills', (row) => row.oomKills],
  ])('sorts by %s, largest first and unknown last', async (key, read) => {
    const text = await reviewOutput(cluster, prometheus.url, [`--sort=${key}`, '--output=json']);
    const values = ({ workloads }: ReviewJson) => workloads.map((row) => read(row) ?? -1);
    expect(values(JSON.parse(text))).toEqual(values(review).sort((a, b) => b - a));
  });

  test('has the request after the patch, which a limit can hold back', () => {
    expect(named('media/transcoder').patchedRequestBytes).toBe(mi(512));
    expect(named('shop/recommendations').patchedRequestBytes).toBeNull();
  });

  test('doubles the margin after OOM kills', () => {
    expect(named('media/transcoder')).toMatchObject({ margin: 1, oomKills: 2 });
    expect(named('media/transcoder', narrowReview)).toMatchObject({ margin: 0.3, oomKills: 2 });
  });

  test('keeps what init containers need', () => {
    expect(named('payments/ledger', narrowReview)).toMatchObject({
      recommendedRequestBytes: mi(896),
      setBy: 'init_container',
    });
  });

  test('has patches that spare CoreDNS and lower no limit, unless asked to', async () => {
    const patches = (...flags: string[]) =>
      reviewOutput(cluster, prometheus.url, ['--patch', narrowMargin, ...flags]);
    const careful = await patches('--raise-limits', ...dueFlags);
    const all = await patches('--limits', '--include-small');
    expect(careful).not.toMatch(/name: coredns|risk:/i);
    expect(careful).toMatch(/transcoder.*\n#.*limit 512Mi → /);
    expect(careful).toContain('# Not lowered, because the scheduler would add pods');
    expect(all).toContain('name: coredns');
    expect(all).toContain('payments/Deployment/authorizer stays: no running pod started in the window');
  });

  test('has no patches that lower a request after little history', async () => {
    const patches = parseAllDocuments(await reviewOutput(cluster, prometheus.url, ['--patch', narrowMargin]))
      .map((document) => document.toJS() as { metadata: { name: string } } | null)
      .map((patch) => patch?.metadata.name);
    expect(patches).toContain('checkout');
    expect(patches).not.toContain('preview-412');
  });
});

describe('protect on the demo cluster', () => {
  const classes = Object.entries(cluster.priorityClasses).map((entry) => entry.join('='));
  const protect = async (...choice: string[]): Promise<Protection> => {
    const source = [`--prometheus.url=${prometheus.url}`, `--priority-classes=${classes.join(',')}`];
    return JSON.parse(await commandOutput(nowMs, ['protect', ...choice, ...source, '--output=json']));
  };

  test('gives a leak the request of the review, and no higher class', async () => {
    const { changes, notes } = await protect('-n', 'search', '--workload', 'indexer');
    expect(named('search/indexer').recommendedRequestBytes).toBe(mi(4608));
    expect(changes).toMatchObject([{ newRequestBytes: mi(4608), newPriorityClass: null }]);
    expect(notes.join()).toContain('First find out why the memory of indexer keeps growing');
    expect(notes.join()).toContain('some pods of indexer would no longer fit on the same node');
    expect(notes.join()).not.toContain('no request or priority is enough');
  });

  test('changes only what saves pods if most pods are chosen, and says why the rest is evicted', async () => {
    const { changes, evictedBefore, evictedAfter, notes } = await protect('--min-priority=1');
    expect(evictedBefore - evictedAfter).toBeGreaterThanOrEqual(changes.length);
    expect(notes.at(-1)).toMatch(/Choose fewer pods, or add nodes\.$/);
  });
});

describe('a request that a limit holds back', () => {
  test('is explained in the report and in the patch', async () => {
    const review = (...flags: string[]) =>
      reviewOutput(cluster, prometheus.url, ['-n', 'shop', '--review.margin=50%', ...flags]);
    const report = (await review('--verbose')).replaceAll(/\s+/g, ' ');
    expect(report).toContain('needs a higher limit for a container of shop/Deployment/cart');
    expect(report).not.toContain('frees 0 B');
    expect(await review('--patch', '--include-small')).toMatch(
      /cart: .*\n# +istio-proxy: .*\n# the recommended \d+Mi needs a higher limit for cart/,
    );
  });

  test('is explained for a pod', async () => {
    const words = [
      'pod',
      '-n',
      'media',
      'deploy/transcoder',
      `--prometheus.url=${prometheus.url}`,
      '-o',
      'json',
    ];
    expect(await commandOutput(nowMs, words)).toMatch(
      /recommends a request of \d+Mi, which needs a higher limit than its 512Mi/,
    );
  });
});
