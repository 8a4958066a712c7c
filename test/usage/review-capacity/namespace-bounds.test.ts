import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import { gi, hourMs, mi } from '../../../demo/cluster/units.ts';
import { exceededBounds, type Raise } from '../../../src/explain/sizing/namespace-gate.ts';
import { noBounds } from '../../../src/rank/cluster/pods/namespace-bounds.ts';
import { app, memory } from '../../plan/review/sample-review.ts';
import { startSession } from '../../show/cli/session.ts';
import { clusterOf } from '../../support/cluster.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { commandOutput } from '../../support/review.ts';

describe('a raise of two pods from 100Mi to 300Mi', () => {
  const raise = (bounds: Partial<Raise['bounds']>, more: Partial<Raise> = {}): Raise => ({
    cluster: undefined,
    namespace: 'shop',
    subject: 'Deployment/api',
    bounds: { ...noBounds, ...bounds },
    requestsBytes: [mi(100), mi(100)],
    newRequestBytes: mi(300),
    specs: { before: app(100, 200), after: app(300, 300) },
    ...more,
  });
  const quota = (resource: string, hard: number, used?: number) => ({
    quotas: [{ name: 'team', resource, hardBytes: mi(hard), usedBytes: used && mi(used) }],
  });
  const maximum = (type: string, most: number) => ({
    ranges: [{ name: 'sizes', limits: [{ type, max: memory(most) }] }],
  });

  test.each([
    [quota('requests.memory', 899, 500), /adds 400Mi to requests.memory, which has 399Mi of 899Mi left/],
    [quota('memory', 500), /which has at most 300Mi of 500Mi left/],
    [quota('limits.memory', 500, 400), /adds 200Mi to limits.memory/],
    [maximum('Container', 299), /container app has the memory limit 300Mi, but the maximum is 299Mi/],
    [maximum('Pod', 299), /the pod has the memory limit 300Mi/],
  ])('exceeds bound %#', (bounds, text) => {
    expect(exceededBounds([raise(bounds)])).toEqual([expect.stringMatching(text)]);
  });

  test.each([
    ['a quota that it fills exactly', quota('requests.memory', 900, 500)],
    ['a quota that does not count its pods', quota('requests.memory', 100, 50)],
    ['a maximum that it reaches', maximum('Container', 300)],
  ])('does not exceed %s', (_name, bounds) => {
    expect(exceededBounds([raise(bounds)])).toEqual([]);
  });

  test('adds up with others only in its namespace', () => {
    const bounds = quota('requests.memory', 1000, 500);
    expect(exceededBounds([raise(bounds), raise(bounds, { subject: 'Deployment/web' })])).toEqual([
      expect.stringContaining('Deployment/api, Deployment/web adds 800Mi'),
    ]);
    expect(exceededBounds([raise(bounds), raise(bounds, { namespace: 'other' })])).toEqual([]);
  });
});

const exceeded = /ResourceQuota shop\/team would be exceeded: .* which has 50Mi of 2048Mi left/;

describe('with the series of kube-state-metrics', () => {
  const nowMs = fixedMoment();
  const pod = (name: string, request: number, usage: number) => ({
    namespace: 'shop',
    name: `${name}-0`,
    node: 'n1',
    owner: { kind: 'StatefulSet', name },
    containers: [{ request: mi(request), limit: gi(4), usage: mi(usage) }],
  });
  const cluster = clusterOf({
    nowMs,
    nodes: [{ name: 'n1', capacityBytes: gi(8) }],
    pods: [pod('api', 100, 2000), pod('batch', 1500, 3000)],
  });
  const sample = (value: number, labels: Record<string, string>) => ({
    labels: { namespace: 'shop', ...labels },
    timesMs: [nowMs - 30_000],
    values: [value],
  });
  const quota = { __name__: 'kube_resourcequota', resourcequota: 'team', resource: 'requests.memory' };
  let prometheus: TestPrometheus;
  beforeAll(async () => {
    prometheus = await startPrometheusWith([
      ...seriesOf(cluster, { startMs: nowMs - 8 * hourMs, endMs: nowMs, usageStepMs: 4 * 60_000 }),
      sample(mi(2048), { ...quota, type: 'hard' }),
      sample(mi(1998), { ...quota, type: 'used' }),
      sample(gi(1), {
        __name__: 'kube_limitrange',
        limitrange: 'sizes',
        resource: 'memory',
        type: 'Container',
        constraint: 'max',
      }),
    ]);
  });
  afterAll(() => prometheus.stop());

  test.each([
    'review --verbose',
    'review --patch',
    'review -o json',
    'protect api --loss 3Gi',
    'pod api-0 --verbose',
  ])('%s names the quota and the maximum', async (command) => {
    const flags = [`--prometheus.url=${prometheus.url}`, '--window.duration=8h'];
    const text = (await commandOutput(nowMs, [...command.split(' '), ...flags])).replaceAll(/[\s#]+/g, ' ');
    // A patch is left out at the first bound that refuses it.
    if (command !== 'review --patch') expect(text).toMatch(exceeded);
    expect(text).toMatch(/New pods of \S*api\S* would be refused. LimitRange sizes: container /);
  });
});

test('the resize command names a quota in the files of kubectl', async () => {
  const session = startSession();
  const pod = (name: string, memory: string) => ({
    kind: 'Pod',
    metadata: { name, namespace: 'shop', uid: name },
    spec: { nodeName: 'n1', containers: [{ name: 'app', resources: { requests: { memory } } }] },
    status: { phase: 'Running', qosClass: 'Burstable' },
  });
  const quota = {
    kind: 'ResourceQuota',
    metadata: { name: 'team', namespace: 'shop' },
    spec: { hard: { 'requests.memory': '2Gi' } },
    status: { used: { 'requests.memory': '1998Mi' } },
  };
  const node = {
    kind: 'Node',
    metadata: { name: 'n1' },
    status: {
      capacity: { memory: '8Gi' },
      allocatable: { memory: '7Gi' },
      nodeInfo: { kubeletVersion: 'v1.34.1' },
    },
  };
  const stats = (name: string, usage: number) => ({
    podRef: { name, namespace: 'shop', uid: name },
    memory: { workingSetBytes: mi(usage) },
  });
  const summary = {
    node: { nodeName: 'n1', memory: { workingSetBytes: gi(5), availableBytes: gi(3) } },
    pods: [stats('api', 2000), stats('batch', 3000)],
  };
  const { stdout } = await session.run(
    ...['pod', 'api', '-o', 'json'],
    `--pods=${session.file('pods.json', { kind: 'List', items: [pod('api', '100Mi'), pod('batch', '1500Mi'), quota] })}`,
    `--nodes=${session.file('nodes.json', { kind: 'List', items: [node] })}`,
    `--summary=${session.file('n1.json', summary)}`,
  );
  session.end();
  expect(JSON.parse(stdout).explanation.actions).toContainEqual({
    kind: 'set_memory',
    command: expect.stringContaining('--subresource resize'),
    effect: expect.stringMatching(exceeded),
  });
});
