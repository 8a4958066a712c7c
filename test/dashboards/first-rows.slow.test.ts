/** The terminal, the overview and Grafana start with the same workloads: the truly highest ratios, and the largest without a request. */
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { workloadTableTitle } from '../../dashboards/source/workload-tables.ts';
import type { DemoPod } from '../../demo/cluster/description.ts';
import { runsAt } from '../../demo/cluster/pod.ts';
import { hourMs } from '../../demo/cluster/units.ts';
import { remoteWrite } from '../../demo/remote-write.ts';
import { isCriticalPod } from '../../src/base/kubelet/critical.ts';
import type { WorkloadRatios } from '../../src/show/answers/workloads/workload-ratios.ts';
import { type OrdinaryCluster, ordinaryWorkloadRows, type WorkloadRow } from '../ordinary/cluster.ts';
import { type OrdinaryStore, startOrdinaryStore } from '../ordinary/prometheus.ts';
import { ordinarySeries } from '../ordinary/series.ts';
import { startSession } from '../show/cli/session.ts';
import { fixedMoment } from '../support/moment.ts';
import { startServiceAt, type TestService } from '../support/service.ts';
import { scrapedSeries } from './exported-history.ts';
import { rowsAt } from './shown.ts';

type Row = readonly [workload: string, percent: number];

const nowMs = fixedMoment();
const hours = 40;
const importer = 'catalog-production/supplier-feed-importer';
const frontend = 'storefront-production/storefront-web-frontend';

const pathOf = ({ namespace, workload }: DemoPod): string => `${namespace}/${workload.name}`;

interface Truth {
  /** The highest stored sample of each workload, divided by today's request. */
  readonly ratios: readonly Row[];
  /** The workloads without a request, the highest peak first. */
  readonly withoutRequest: readonly string[];
}

function trueRows(cluster: OrdinaryCluster): Truth {
  const counted = new Map(cluster.pods.map((pod) => [`${pod.namespace}/${pod.name}`, pod]));
  const peaks = new Map<string, number>();
  for (const { labels, values } of ordinarySeries(cluster, {
    startMs: nowMs - hours * hourMs,
    endMs: nowMs,
  })) {
    const pod = counted.get(`${labels.namespace}/${labels.pod}`);
    if (pod && labels.__name__ === 'container_memory_working_set_bytes')
      peaks.set(pathOf(pod), Math.max(peaks.get(pathOf(pod)) ?? 0, ...values.filter(Number.isFinite)));
  }
  const evictable = cluster.pods.filter((pod) => runsAt(pod, nowMs) && !isCriticalPod(pod));
  const running = evictable.filter(({ requestBytes }) => requestBytes > 0);
  const withoutRequest = new Set(evictable.filter(({ requestBytes }) => requestBytes === 0).map(pathOf));
  const ratios = new Map(
    running.map((pod) => [pathOf(pod), (peaks.get(pathOf(pod)) ?? 0) / pod.requestBytes]),
  );
  return {
    ratios: [...ratios].map(([path, ratio]): Row => [path, 100 * ratio]).sort((a, b) => b[1] - a[1]),
    withoutRequest: [...withoutRequest].sort((a, b) => (peaks.get(b) ?? 0) - (peaks.get(a) ?? 0)),
  };
}

describe.each<{ name: string; changes: Record<string, Partial<WorkloadRow>>; wantFirst: string }>([
  { name: 'with daily rollouts', changes: {}, wantFirst: importer },
  { name: 'after a rollback', changes: { [frontend]: { rolledBackPeak: 2000 } }, wantFirst: importer },
  {
    name: 'after a raise',
    changes: { [importer]: { request: 1280, earlierRequest: 256 } },
    wantFirst: 'ingress-nginx/ingress-nginx-controller',
  },
])('the first rows $name', ({ changes, wantFirst }) => {
  let store: OrdinaryStore;
  let service: TestService;
  let expected: unknown[];
  /** The names of the ratios above 100%, and of the five largest workloads without a request. */
  let leading: string[];

  beforeAll(async () => {
    const workloads = ordinaryWorkloadRows.map((row) => ({ ...row, ...changes[row.path] }));
    store = await startOrdinaryStore({ nowMs, hours, workloads });
    const { ratios, withoutRequest } = trueRows(store.cluster);
    const truth = ratios.slice(0, 10);
    const over = truth.filter(([, percent]) => percent > 100).map(([path]) => path);
    leading = [...over, ...withoutRequest.slice(0, 5)];
    expect(truth[0]?.[0]).toBe(wantFirst);
    // Views round to whole percent.
    expected = truth.map(([path, percent]) => [
      path,
      expect.toSatisfy((shown: number) => Math.abs(shown - percent) < 0.6),
    ]);
    service = await startServiceAt(nowMs, store.prometheus.url, [
      ...store.flags.slice(1),
      '--metrics.compact=true',
      '--refresh.interval=1h',
    ]);
    const metricsText = async (): Promise<string> => (await service.get('/metrics')).body;
    await vi.waitUntil(async () => /^evictrank_workload_plan_status/m.test(await metricsText()), {
      timeout: 240_000,
      interval: 500,
    });
    await remoteWrite(scrapedSeries([{ timeMs: nowMs, texts: [await metricsText()] }]), store.prometheus);
  });
  afterAll(async () => {
    await service?.stop();
    await store?.prometheus.stop();
  });

  test('are true in the terminal', async () => {
    const session = startSession({ nowMs, isTerminal: true, columns: 200, environment: { NO_COLOR: '1' } });
    const { stdout } = await session.run('pods', ...store.flags).finally(session.end);
    const rows = [...stdout.matchAll(/^(\S+\/\S+) \S\d+ +(\d+)%/gm)].slice(0, 10);
    expect(rows.map(([, path, percent]) => [path, Number(percent)])).toEqual(expected);
    expect(stdout.match(/^\S+\/\S+(?= \S\d+ )/gm)?.slice(0, leading.length)).toEqual(leading);
  });

  test('are true on the overview', async () => {
    const { workloads } = await service.json<WorkloadRatios>('/api/v1/workload-ratios?exclude=protected');
    const rows = workloads.map(({ namespace, workload, ratio }) => [
      `${namespace}/${workload}`,
      100 * (ratio ?? 0),
    ]);
    expect(rows).toEqual(expected);
    const listed = await service.json<WorkloadRatios>('/api/v1/workload-ratios?list=overview');
    const names = listed.workloads.map(({ namespace, workload }) => `${namespace}/${workload}`);
    expect(names.slice(0, leading.length)).toEqual(leading);
  });

  test('are true in Grafana', async () => {
    const reader = { prometheus: store.prometheus, endSeconds: Math.ceil(nowMs / 1000) };
    const all = await rowsAt(reader, { file: 'workloads.json', title: workloadTableTitle });
    expect(all.slice(0, leading.length).map((row) => `${row.Namespace}/${row.Workload}`)).toEqual(leading);
    const rows = all.filter((row) => row['Peak / request'] !== 'No request').slice(0, 10);
    expect(
      rows.map((row) => [`${row.Namespace}/${row.Workload}`, Number.parseFloat(row['Peak / request'] ?? '')]),
    ).toEqual(expected);
  });
});
