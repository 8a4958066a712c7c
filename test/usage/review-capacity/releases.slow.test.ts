import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import type { ContainerSpec, PodSpec } from '../../../demo/cluster/pod.ts';
import { hourMs, mi, minuteMs } from '../../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import { clusterOf } from '../../support/cluster.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { type ReviewJson, reviewOutput, runReview } from '../../support/review.ts';

const nowMs = fixedMoment();
const ago = (hours: number) => nowMs - hours * hourMs;
const period = { startMs: ago(48), endMs: nowMs, recentMs: 48 * hourMs, usageStepMs: 4 * minuteMs };

/** A pod that ran between two times, given in hours ago. */
function pod(name: string, [from, until]: readonly number[], app: ContainerSpec): PodSpec {
  const [workload = '', hash] = name.split('-');
  return {
    namespace: 'shop',
    name,
    node: 'n1',
    incarnation: String(from),
    ...(hash === '0'
      ? { owner: { kind: 'StatefulSet', name: workload } }
      : {
          owner: { kind: 'ReplicaSet', name: `${workload}-${hash}` },
          workload: { kind: 'Deployment', name: workload },
        }),
    containers: [{ request: mi(300), ...app }],
    createdMs: ago(from ?? 0),
    deletedMs: until === undefined ? undefined : ago(until),
  };
}

describe('earlier releases', () => {
  const [calm, heavy] = [{ usage: mi(400) }, { usage: mi(2000) }];
  const killedAt = (hours: number) => ({
    limit: mi(2048),
    restarts: [{ atMs: ago(hours), reason: 'OOMKilled' as const }],
  });
  const cluster = clusterOf({
    nowMs,
    priorityClasses: { high: 1000 },
    nodes: [{ name: 'n1' }],
    pods: [
      pod('undone-a1-x', [99, 20], calm),
      pod('undone-b2-x', [20, 17], { ...heavy, ...killedAt(18) }),
      pod('undone-a1-y', [17], { ...calm, limit: mi(2048) }),
      pod('twice-a1-x', [99, 20], { ...calm, ...killedAt(30) }),
      pod('twice-b2-x', [20, 17], { ...heavy, ...killedAt(18) }),
      pod('twice-a1-y', [17], { ...calm, limit: mi(2048) }),
      pod('canary-a1-x', [99, 9], { usage: (timeMs) => mi(Math.abs(timeMs - ago(20)) < hourMs ? 700 : 400) }),
      pod('canary-a1-y', [9], calm),
      pod('canary-b2-x', [30, 10], heavy),
      pod('daily-a1-x', [99, 30], calm),
      pod('daily-b2-x', [30, 10], { usage: (timeMs) => mi(Math.abs(timeMs - ago(20)) < hourMs ? 900 : 400) }),
      pod('daily-c3-x', [10], calm),
      pod('db-0', [99, 20], { ...calm, image: 'db:1' }),
      pod('db-0', [20, 17], { ...heavy, image: 'db:2' }),
      pod('db-0', [17], { ...calm, image: 'db:1' }),
    ],
  });

  let prometheus: TestPrometheus;
  let review: ReviewJson;
  beforeAll(async () => {
    prometheus = await startPrometheusWith(seriesOf(cluster, period));
    review = await runReview(cluster, prometheus.url);
  });
  afterAll(() => prometheus.stop());
  const rowOf = (name: string) => review.workloads.find(({ workload }) => workload === name);

  test.each([
    [
      'one that was rolled back counts, and so do its kills',
      'undone',
      2000,
      2944,
      ['undone-b2'],
      ['undone-b2'],
    ],
    ['a kill of the current one counts too', 'twice', 2000, 2944, ['twice-b2'], ['twice-b2']],
    ['an aborted canary counts', 'canary', 2000, 2432, ['canary-b2'], ['canary-b2']],
    ['one that was replaced counts, and is named', 'daily', 900, 1280, ['daily-b2'], []],
    ['those of a StatefulSet are told apart by their images', 'db', 2000, 2432, ['db:2'], ['db:2']],
  ])('%s', (_what, name, peakMi, requestMi, peakRevisions, rolledBack) => {
    const row = rowOf(name);
    expect({ ...row, peakMi: Math.floor((row?.peakBytes ?? 0) / mi(1)) }).toMatchObject({
      peakMi,
      recommendedRequestBytes: mi(requestMi),
      peakRevisions,
      rolledBack,
    });
  });

  test('are named in the patch', async () => {
    const patches = await reviewOutput(cluster, prometheus.url, ['--patch']);
    expect(patches).toContain('# the peak is from an earlier revision: daily-b2\n');
    expect(patches).toContain('# rolled back: undone-b2\n');
  });
});

describe('a cluster without requests, and without the series of pod cgroups', () => {
  const cluster = clusterOf({
    nowMs,
    priorityClasses: { high: 1000 },
    nodes: [{ name: 'n1' }],
    pods: [pod('web-a1-x', [30], { request: undefined, usage: mi(400) })],
  });
  const all = [...seriesOf(cluster, period)];
  const isUsage = ({ labels }: WrittenSeries) => labels.__name__ === 'container_memory_working_set_bytes';
  const app = all.find((one) => isUsage(one) && one.labels.container === 'app') as WrittenSeries;
  // Its only sample is from just before the app's first, and stays current for five minutes.
  const startMs = app.timesMs[0] ?? 0;
  const initUsage = {
    labels: { ...app.labels, container: 'migrate', id: 'migrate' },
    timesMs: [startMs - minuteMs],
    values: [mi(350)],
  };
  const metric = 'kube_pod_init_container_status_running';
  const initRunning = {
    labels: { __name__: metric, namespace: 'shop', pod: 'web-a1-x', container: 'migrate' },
    timesMs: [startMs - minuteMs, startMs, startMs + 4 * minuteMs],
    values: [1, 0, 0],
  };

  let prometheus: TestPrometheus;
  beforeAll(async () => {
    const kept = all.filter((one) => !isUsage(one) || one.labels.container || !one.labels.pod);
    prometheus = await startPrometheusWith([...kept, initUsage, initRunning]);
  });
  afterAll(() => prometheus.stop());

  test('gets its first requests, to which an init container that has ended adds nothing', async () => {
    const patches = await reviewOutput(cluster, prometheus.url, ['--patch']);
    expect(parseAllDocuments(patches).map((one) => one.toJS()?.spec.template.spec)).toEqual([
      { containers: [{ name: 'app', resources: { requests: { memory: '456Mi' } } }] },
    ]);
    expect(patches).not.toContain('Incomplete');
  });

  test('gets the same advice from a longer window, and is told how much of it has data', async () => {
    const [week, month] = await Promise.all(
      ['7d', '30d'].map((window) =>
        reviewOutput(cluster, prometheus.url, [`--window.duration=${window}`, '--verbose']),
      ),
    );
    expect(week).toContain('Only 2 of 7 days have data.');
    expect(month?.replaceAll(/ +/g, ' ')).toBe(
      week
        ?.replaceAll(/ +/g, ' ')
        .replace('duration=7d', 'duration=30d')
        .replace('7-DAY', '30-DAY')
        .replace('2 of 7 days', '2 of 30 days')
        .replace('last 7 days', 'last 30 days'),
    );
  });
});

test('a cluster whose pods request only CPU gets its first memory requests', async () => {
  const cluster = clusterOf({
    nowMs,
    priorityClasses: { high: 1000 },
    nodes: [{ name: 'n1' }],
    pods: [pod('web-a1-x', [30], { request: undefined, cpuRequest: 0.1, usage: mi(400) })],
  });
  // Most clusters don't scrape kube-scheduler.
  const onlyCpu = [...seriesOf(cluster, period)].filter(
    ({ labels }) => labels.__name__ !== 'kube_pod_resource_request',
  );
  const prometheus = await startPrometheusWith(onlyCpu);
  const patches = await reviewOutput(cluster, prometheus.url, ['--patch']).finally(() => prometheus.stop());
  expect(parseAllDocuments(patches).map((one) => one.toJS()?.spec.template.spec)).toEqual([
    { containers: [{ name: 'app', resources: { requests: { memory: '464Mi' } } }] },
  ]);
  expect(patches).not.toContain('Incomplete');
});
