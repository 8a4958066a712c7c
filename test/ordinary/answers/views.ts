/** Every view of a small cluster is opened at one moment, from one real Prometheus. */

import { expect, onTestFinished, vi } from 'vitest';
import { minuteMs } from '../../../demo/cluster/units.ts';
import { remoteWrite } from '../../../demo/remote-write.ts';
import type { DangerList } from '../../../src/show/answers/incidents/dangers.ts';
import type { KillList } from '../../../src/show/answers/incidents/kills.ts';
import type { NodeDetail, NodeList } from '../../../src/show/answers/nodes/nodes.ts';
import type { PodList } from '../../../src/show/answers/pods/pods.ts';
import type { PoolList } from '../../../src/show/answers/pools/pools.ts';
import type { WorkloadList } from '../../../src/show/answers/workloads/workloads.ts';
import { scrapedSeries } from '../../dashboards/exported-history.ts';
import { type Place, rowsAt, valuesAt } from '../../dashboards/shown.ts';
import { startSession } from '../../show/cli/session.ts';
import { type QueriedSample, startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { remembering } from '../../support/remembering-proxy.ts';
import type { ReviewJson } from '../../support/review.ts';
import { type ServiceClient, startServiceAt } from '../../support/service.ts';
import { startApiServer } from '../small/kubelets.ts';
import type { SmallCluster } from '../small/small-cluster.ts';
import { smallSeries } from '../small/small-series.ts';

export type Cells = Readonly<Record<string, string | undefined>>;

/** The service gave these answers. */
interface ApiAnswers {
  readonly dangers: DangerList['dangers'];
  /** This is the node of the incident. */
  readonly node: NodeDetail;
  readonly nodes: readonly NodeDetail[];
  /** They are in the order of the web UI's list. */
  readonly pods: PodList['pods'];
  readonly pools: PoolList['capacity'];
  readonly plan: PoolList['plan'];
  readonly kills: KillList['kills'];
  /** The key is the workload's name with its namespace. */
  readonly advice: ReadonlyMap<string, WorkloadList['advice']>;
}

export interface Views {
  readonly cluster: SmallCluster;
  readonly nowMs: number;
  /** Runs a command on a terminal, with the URL of Prometheus. */
  screen(line: string): Promise<string>;
  /** Runs a command on a terminal through kubectl, so that the present comes from the kubelets. */
  liveScreen(line: string): Promise<string>;
  readonly review: ReviewJson;
  readonly api: ApiAnswers;
  /** Returns the series of a metric, named without `evictrank_`. The alerts take their notes from these labels. */
  gauges(name: string): readonly QueriedSample[];
  table(place: Place): Promise<readonly Cells[]>;
  tile(place: Place): Promise<Cells>;
}

export interface SmallStore {
  readonly cluster: SmallCluster;
  readonly prometheus: TestPrometheus;
  /** Commands and the service use this address, which evaluates a repeated query only once. */
  readonly url: string;
  stop(): Promise<void>;
}

export async function startSmallStore(cluster: SmallCluster): Promise<SmallStore> {
  const [week = [], recent = []] = smallSeries(cluster, cluster.incident.atMs + 20 * minuteMs);
  const prometheus = await startPrometheusWith(week);
  const { url, stop } = await remembering(prometheus);
  await remoteWrite(recent, prometheus);
  return { cluster, prometheus, url, stop };
}

async function screenOf(nowMs: number, line: string, variables: object = {}): Promise<string> {
  const environment = { NO_COLOR: '1', ...variables };
  const session = startSession({ nowMs, environment, isTerminal: true, columns: 240 });
  const { status, stdout, stderr } = await session.run(...line.split(' ').filter(Boolean));
  session.end();
  expect(status, `${line}: ${stderr}`).toBe(0);
  return stdout;
}

async function liveScreenOf({ cluster, url }: SmallStore, nowMs: number, line: string): Promise<string> {
  const session = startSession();
  onTestFinished(session.end);
  return screenOf(nowMs, line, await startApiServer(cluster, { nowMs, prometheusUrl: url, session }));
}

/** The service exports these once it has read the week, and has run its slowest extras. */
const lateMetrics = ['plan_available', 'workload_plan_status', 'pool_memory_peak_ratio', 'last_hour_ends'];

function completeScrape(service: ServiceClient): Promise<string> {
  const scrape = async (): Promise<string | false> => {
    const { body } = await service.get('/metrics');
    return lateMetrics.every((name) => body.includes(`\nevictrank_${name}`)) && body;
  };
  return vi.waitUntil(scrape, { timeout: 120_000, interval: 200 });
}

async function askApi(
  service: ServiceClient,
  { incident }: SmallCluster,
  review: ReviewJson,
): Promise<ApiAnswers> {
  const get = <Answer>(path: string): Promise<Answer> => service.json(`/api/v1/${path}`);
  const advice = new Map<string, WorkloadList['advice']>();
  for (const { namespace, workload } of review.workloads) {
    const list = await get<WorkloadList>(`workloads?namespace=${namespace}&workload=${workload}`);
    advice.set(`${namespace}/${workload}`, list.advice);
  }
  return {
    dangers: (await get<DangerList>('dangers')).dangers,
    node: await get(`nodes/${incident.node}`),
    nodes: await Promise.all(
      (await get<NodeList>('nodes')).nodes.map(({ node }) => get<NodeDetail>(`nodes/${node}`)),
    ),
    pods: (await get<PodList>('pods?sort=danger')).pods,
    pools: (await get<PoolList>('pools')).capacity,
    plan: (await get<PoolList>('pools')).plan,
    kills: (await get<KillList>('kills?since=7d')).kills,
    advice,
  };
}

/** Runs the service until it has answered, and stores one scrape of it. The moments of one store must therefore ascend. */
export async function openViews(store: SmallStore, nowMs: number): Promise<Views> {
  const { cluster, prometheus, url } = store;
  const screens = new Map<string, Promise<string>>();
  const screen = (line: string): Promise<string> =>
    screens.getOrInsertComputed(line, () => screenOf(nowMs, `${line} --prometheus.url=${url}`));
  const review: ReviewJson = JSON.parse(await screen('review --output=json'));
  const service = await startServiceAt(nowMs, url, ['--refresh.interval=1h']);
  try {
    const exported = scrapedSeries([{ timeMs: nowMs, texts: [await completeScrape(service)] }]);
    await remoteWrite(exported, prometheus);
    const grafana = { prometheus, endSeconds: Math.ceil(nowMs / 1000) };
    return {
      cluster,
      nowMs,
      screen,
      liveScreen: (line) =>
        screens.getOrInsertComputed(`kubectl ${line}`, () => liveScreenOf(store, nowMs, line)),
      review,
      api: await askApi(service, cluster, review),
      gauges: (name) =>
        exported
          .filter(({ labels }) => labels.__name__ === `evictrank_${name}`)
          .map(({ labels, values }) => ({ labels, value: Number(values[0]) })),
      table: (place) => rowsAt(grafana, place),
      tile: (place) => valuesAt(grafana, place),
    };
  } finally {
    await service.stop();
  }
}
