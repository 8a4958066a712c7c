import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { seriesOf } from '../../demo/cluster/cluster-series.ts';
import { buildDemoCluster } from '../../demo/cluster/demo-cluster.ts';
import { hourMs } from '../../demo/cluster/units.ts';
import type { WorkloadList } from '../../src/answers/workloads.ts';
import { readableBytes } from '../../src/foundation/byte-text.ts';
import { fixedMoment } from '../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../support/prometheus.ts';
import { remembering } from '../support/remembering-proxy.ts';
import { type ReviewJson, reviewOutput, runReview } from '../support/review.ts';
import { startServiceAt, type TestService } from '../support/service.ts';

const cluster = buildDemoCluster({ nowMs: fixedMoment(), nodes: 16, pods: 1 });
const classes = Object.entries(cluster.priorityClasses).map(([name, value]) => `${name}=${value}`);

let prometheus: TestPrometheus;
let service: TestService;
let review: ReviewJson;

beforeAll(async () => {
  const { nowMs } = cluster;
  prometheus = await startPrometheusWith(
    seriesOf(cluster, { startMs: nowMs - 27 * hourMs, endMs: nowMs, usageStepMs: 4 * 60_000 }),
  ).then(remembering);
  review = await runReview(cluster, prometheus.url);
  service = await startServiceAt(nowMs, prometheus.url, [
    `--priority-classes=${classes.join(',')}`,
    '--refresh.interval=1h',
  ]);
  await service.statusWhen(({ data }) => (data?.windowCoverageRatio ?? 0) > 0);
  await vi.waitUntil(async () => (await service.json<WorkloadList>('/api/v1/workloads')).plan, {
    timeout: 120_000,
    interval: 200,
  });
});
afterAll(async () => {
  await service?.stop();
  await prometheus?.stop();
});

type Row = Pick<WorkloadList['workloads'][number], 'namespace' | 'workload' | 'replicas' | 'status'>;

function statusesOf(rows: readonly Row[]): Record<string, string> {
  const listed = rows.filter(({ replicas, status }) => replicas > 0 && status !== null);
  return Object.fromEntries(listed.map((row) => [`${row.namespace}/${row.workload}`, String(row.status)]));
}

const output = (...flags: string[]): Promise<string> => reviewOutput(cluster, prometheus.url, flags);
const freed = (): string => readableBytes(review.plan?.freedBytes ?? Number.NaN);
const added = (): string => readableBytes(review.plan?.addedBytes ?? Number.NaN);

describe('the plan for the demo cluster', () => {
  test('tells ready changes from the others', () => {
    expect(statusesOf(review.workloads)).toMatchObject({
      'analytics/report-builder': 'ready',
      'media/transcoder': 'needs_decision',
      'search/indexer': 'fix_the_code',
      'media/captions': 'unsafe',
    });
  });

  test('is the same in the API', async () => {
    const list = await service.json<WorkloadList>('/api/v1/workloads');
    expect(statusesOf(list.workloads)).toEqual(statusesOf(review.workloads));
    expect({ ...list.plan, costs: null }).toEqual(review.plan);
  });

  test('is the same in the metrics', async () => {
    const { body } = await service.get('/metrics');
    const series = body.matchAll(
      /^evictrank_workload_plan_status\{namespace="(.*?)".*workload="(.*?)",status="(.*?)"/gm,
    );
    const statuses = [...series].map(([, namespace, name, status]) => [`${namespace}/${name}`, status]);
    expect(Object.fromEntries(statuses)).toEqual(statusesOf(review.workloads));
    const changes = [...body.matchAll(/^evictrank_workload_plan_change_bytes\{.*\} (.*)/gm)].map(
      ([, bytes]) => Number(bytes),
    );
    const sum = (sign: number): number => changes.reduce((all, bytes) => all + Math.max(0, sign * bytes), 0);
    expect(review.plan).toMatchObject({ patched: changes.length, freedBytes: sum(-1), addedBytes: sum(1) });
  });

  test.each(['--output=table', '--output=markdown', '--output=html', '--patch', '--price-per-gib=4'])(
    'has the same totals with %s',
    async (flag) => {
      const text = (await output(flag)).replaceAll(/[\s#]+/g, ' ');
      expect(text).toMatch(new RegExp(`frees ${freed()}.{0,40} and adds ${added()}`));
    },
  );

  test('keeps its statuses in a review of one namespace', async () => {
    const media: ReviewJson = JSON.parse(await output('--namespace=media', '--output=json'));
    expect(statusesOf(media.workloads)).toEqual(
      statusesOf(review.workloads.filter(({ namespace }) => namespace === 'media')),
    );
  });
});
