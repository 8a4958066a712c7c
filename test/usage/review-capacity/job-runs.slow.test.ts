/** What the runs of a job show about its need, if they fail, never start, cross the full hour, or have numbers. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import type { PodSpec } from '../../../demo/cluster/pod.ts';
import { dayMs, hourMs, mi, minuteMs } from '../../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import { ago, inMi, nowMs } from '../../rank/ledger/world.ts';
import { clusterOf } from '../../support/cluster.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { commandOutput, type ReviewJson } from '../../support/review.ts';

const stepMs = 4 * minuteMs;
const lastHourMs = Math.floor(ago(7) / hourMs) * hourMs;
const reasons: WrittenSeries[] = [];

interface Runs {
  readonly request?: number;
  readonly limit?: number;
  readonly usage?: number;
  readonly minute?: number;
  readonly minutes?: number;
  readonly everyMs?: number;
  /** How the newest runs end. `lost` is a failure whose reason isn't collected. The other runs complete. */
  readonly ends?: readonly string[];
  readonly isNumbered?: boolean;
}

function job(name: string, runs: Runs): PodSpec[] {
  const { request = 4096, limit = 6144, usage = 750, minute = 5, minutes = 30, everyMs = dayMs } = runs;
  return Array.from({ length: Math.ceil((6.5 * dayMs) / everyMs) }, (_, i) => {
    const createdMs = lastHourMs - i * everyMs + minute * minuteMs;
    const [atMs, reason] = [createdMs + minutes * minuteMs, runs.ends?.[i] ?? 'Completed'];
    const owner = { kind: 'Job', name: `${name}-${(runs.isNumbered ? 4401 : 29_000_100) - i}` };
    const [pod, deletedMs] = [`${owner.name}-b7n4d`, atMs + 70 * minuteMs];
    const timesMs = Array.from({ length: 17 }, (_, step) => atMs + step * stepMs);
    const labels = { namespace: 'jobs', pod, container: 'app', reason };
    if (reason !== 'lost' && reason !== 'never started')
      reasons.push({
        labels: { __name__: 'kube_pod_container_status_terminated_reason', ...labels },
        timesMs,
        values: timesMs.map(() => 1),
      });
    return {
      namespace: 'jobs',
      name: pod,
      node: 'n1',
      owner,
      workload: runs.isNumbered ? owner : { kind: 'CronJob', name },
      containers: [
        { request: mi(request), limit: mi(limit), usage: reason === 'never started' ? 'none' : mi(usage) },
      ],
      createdMs,
      end: { atMs, phase: reason === 'Completed' ? 'Succeeded' : 'Failed' },
      deletedMs,
    };
  });
}

const errors = (runs: number): string[] => Array(runs).fill('Error');
const pods = [
  {
    namespace: 'shop',
    name: 'db-0',
    node: 'n1',
    owner: { kind: 'StatefulSet', name: 'db' },
    containers: [{ request: mi(512), limit: mi(1024) }],
  },
  ...job('broken', { usage: 45, ends: errors(7) }),
  ...job('broken-late', { usage: 45, minutes: 290, ends: errors(7) }),
  ...job('broken-often', { usage: 45, everyMs: 4 * hourMs, ends: errors(39) }),
  ...job('three-good', { ends: errors(4) }),
  ...job('four-good', { ends: errors(3) }),
  ...job('unscheduled', { ends: ['never started'] }),
  ...job('at-limit', { request: 512, limit: 1024, usage: 1000, ends: ['lost'] }),
  ...job('near-limit', { request: 512, limit: 1024, usage: 850, ends: ['lost'] }),
  ...job('within-hour', { usage: 500, everyMs: 12 * hourMs }),
  ...job('across-hour', { usage: 500, everyMs: 12 * hourMs, minute: 45 }),
  ...job('pod-level', {}).map((pod) => ({
    ...pod,
    containers: [{ usage: mi(950) }],
    podLevel: { requests: { memoryBytes: mi(1024) }, limits: { memoryBytes: mi(1024) } },
  })),
  ...job('unrequested', {}).map((pod) => ({ ...pod, containers: [{ usage: mi(950), cpuRequest: 1 }] })),
  ...job('review', { request: 512, usage: 1300, isNumbered: true }),
];

let prometheus: TestPrometheus;
let review: ReviewJson;
const run = (line: string): Promise<string> =>
  commandOutput(nowMs, [...line.split(' '), `--prometheus.url=${prometheus.url}`]);

beforeAll(async () => {
  const cluster = clusterOf({ nowMs, nodes: [{ name: 'n1', capacityBytes: mi(128_000) }], pods });
  const period = { startMs: ago(168), endMs: nowMs, usageStepMs: stepMs, recentMs: 168 * hourMs };
  const series = [...seriesOf(cluster, period)].map((one) =>
    one.labels.pod === 'unscheduled-29000100-b7n4d' && one.labels.container_id
      ? { ...one, labels: { ...one.labels, container_id: '' } }
      : one,
  );
  prometheus = await startPrometheusWith([...series, ...reasons]);
  review = JSON.parse(await run('review -n jobs -o json'));
});
afterAll(() => prometheus?.stop());

const advised = (name: string) =>
  inMi(review.workloads.find(({ workload }) => workload === name)?.recommendedRequestBytes);

test.each([
  ['broken', null],
  ['broken-late', null],
  ['broken-often', null],
  ['three-good', null],
  ['four-good', 1088],
  ['unscheduled', 1088],
  ['within-hour', 768],
  ['across-hour', 768],
  ['review', 1664],
])('jobs/%s is advised %s', (name, request) => {
  expect(advised(name)).toBe(request);
});

test('the review says why a failing job stays, and that a failed run may need a higher limit', async () => {
  const text = (await run('review -n jobs')).replaceAll(/\s+/g, ' ');
  expect(text).toContain('but too few of its runs were seen to succeed');
  const note = '512Mi → 1024Mi [^/]*1 run failed, reason unknown; the request reaches its limit';
  expect(text).toMatch(new RegExp(`at-limit ${note}, which may have killed it(?!:)`));
  expect(text).toMatch(new RegExp(`near-limit ${note}[^/]*: add --raise-limits`));
  expect(await run('review -n jobs near-limit --patch --raise-limits')).toMatch(/limits:\s+memory: 1216Mi/);
});

test('a resting job with pod-level resources has an unknown request, and gets no patch', async () => {
  const requests = ['pod-level', 'unrequested'].map(
    (name) => review.workloads.find(({ workload }) => workload === name)?.requestBytes,
  );
  expect(requests).toEqual([null, 0]);
  const patch = await run('review -n jobs --patch');
  expect(patch.match(/(?<=^ {2}name: )(?:pod-level|unrequested)$/gm)).toEqual(['unrequested']);
});

test('numbered runs have one ratio alert between the runs', async () => {
  expect(await run('alerts --preview -n jobs')).toMatch(/^jobs\/review +254%/m);
});
