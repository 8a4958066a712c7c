// Requests that are read once for each pod, against Prometheus' own join at every moment.
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { WrittenSeries } from '../../demo/remote-write.ts';
import { hourAt, hourMs, minuteMs } from '../../src/base/foundation/time.ts';
import type { PrometheusClient } from '../../src/base/prometheus/client.ts';
import { joinKey } from '../../src/rank/cluster/names/keys.ts';
import { amountOf } from '../../src/rank/cluster/nodes/scheduling.ts';
import { containerRequests } from '../../src/rank/inputs/pools/pool-queries.ts';
import { narrow } from '../../src/rank/inputs/queries/scope.ts';
import { momentColumns } from '../../src/rank/ledger/pool-week.ts';
import { askRequests } from '../../src/sources/nodes/requests.ts';
import { askSteps } from '../../src/sources/nodes/steps.ts';
import { clientFor } from '../base/prometheus/settings.ts';
import { fixedMoment } from '../support/moment.ts';
import { plainScope } from '../support/plain-scope.ts';
import { startPrometheusWith, type TestPrometheus } from '../support/prometheus.ts';

const firstHour = hourAt(fixedMoment()) - 12;
const at = (minute: number) => (firstHour - 1) * hourMs + minute * minuteMs;
const lastMinute = 640;

/** Times are in minutes. */
interface Pod {
  readonly name: string;
  readonly node?: string;
  readonly from?: number;
  readonly to?: number;
  readonly waits?: number;
  readonly finishes?: number;
  /** A container named `init…` runs alone, and one named `sidecar…` is a native sidecar. Undefined = no request. */
  readonly containers?: Record<string, (minute: number) => number | undefined>;
}

const steadyPods: Pod[] = [
  { name: 'web', containers: { app: () => 100, proxy: () => 30 } },
  { name: 'bare', node: 'n2', containers: {} },
  { name: 'left-at-start', to: 2 },
  { name: 'short', from: 88, to: 93 },
  { name: 'between-moments', from: 91, to: 94 },
  { name: 'job', node: 'n2', from: 100, finishes: 133, to: 400 },
  { name: 'late', from: 20, waits: 42, to: 209 },
  { name: 'never', from: 20, waits: 900 },
  { name: 'meshed', from: 50, waits: 8, containers: { app: () => 100, sidecar: () => 40, init: () => 120 } },
  { name: 'migrates', node: 'n2', containers: { app: () => 10, init1: () => 500, init2: () => 300 } },
  { name: 'only-init', containers: { init: () => 70 } },
  { name: 'newest', node: 'n3', from: 612 },
];
const changingPods: Pod[] = [
  { name: 'raised', containers: { app: (minute) => (minute < 300 ? 100 : 200) } },
  { name: 'dips', containers: { app: (minute) => (minute > 58 && minute < 63 ? 99 : 100) } },
  { name: 'gains', containers: { app: () => 100, second: (minute) => (minute < 200 ? undefined : 50) } },
  {
    name: 'swaps',
    containers: { a: (minute) => (minute < 320 ? 1 : 9), b: (minute) => (minute < 320 ? 9 : 1) },
  },
  { name: 'side', containers: { app: () => 5, sidecar: (minute) => (minute < 500 ? 60 : 20) } },
];
const returningPods: Pod[] = [
  { name: 'db-0', to: 149, containers: { app: () => 100, sidecar: () => 7 } },
  { name: 'db-0', node: 'n2', from: 151, containers: { app: () => 100, sidecar: () => 7 } },
  { name: 'db-1', to: 149 },
  { name: 'db-1', node: 'n2', from: 151, containers: { app: () => 300 } },
  { name: 'db-2', to: 149, finishes: 100 },
  { name: 'db-2', from: 151, containers: { app: () => 300 } },
];
const allPods = [...steadyPods, ...changingPods, ...returningPods];
const runners = (count: number) =>
  Array.from({ length: count }, (_, i) => ({
    name: `runner-${i}`,
    from: 14 + 15 * (i % 40),
    to: 16 + 15 * (i % 40),
  }));

interface Store {
  readonly pods?: Pod[];
  readonly lacksUids?: boolean;
  readonly lacksMarkers?: boolean;
  /** The replicas of kube-state-metrics, with the minutes in which each is scraped. */
  readonly exporters?: Record<string, (minute: number) => boolean>;
  readonly hasSample?: (metric: string, minute: number) => boolean;
  /** Whether Prometheus has to join all pods. */
  readonly isJoined?: boolean;
}

const stores: Record<string, Store> = {
  steady: { pods: steadyPods },
  changing: {},
  'without uids': { lacksUids: true },
  'without staleness markers': { lacksMarkers: true },
  'without both': { lacksUids: true, lacksMarkers: true },
  'two exporters': { exporters: { a: () => true, b: (minute) => minute > 200 } },
  'a replaced exporter': { exporters: { a: (minute) => minute < 297, b: (minute) => minute > 302 } },
  'late requests': { hasSample: (metric, minute) => !metric.endsWith('requests') || minute > 250 },
  'a long outage': { exporters: { a: (minute) => minute < 100 || minute > 250 }, isJoined: true },
  'no list of pods': { hasSample: (metric) => metric !== 'kube_pod_info', isJoined: true },
  'many runners': { pods: [...steadyPods, ...runners(4_000)], isJoined: true },
};

function* seriesOf(store: string, shape: Store): Generator<WrittenSeries> {
  const { pods = allPods, exporters = { a: () => true }, hasSample = () => true } = shape;
  const found = new Map<string, { labels: Record<string, string>; minutes: number[]; values: number[] }>();
  function add(metric: string, own: object, minute: number, value: number | undefined) {
    for (const [instance, isUp] of Object.entries(exporters)) {
      if (value === undefined || !isUp(minute) || !hasSample(metric, minute)) continue;
      const labels = { __name__: metric, store, instance, ...own };
      const one = found.getOrInsert(JSON.stringify(labels), { labels, minutes: [], values: [] });
      one.minutes.push(minute);
      one.values.push(value);
    }
  }
  for (let minute = -10; minute <= lastMinute; minute++)
    for (const node of ['n1', 'n2', 'n3']) add('kube_node_info', { node }, minute, 1);
  for (const [i, pod] of pods.entries()) {
    const { name, node = 'n1', from = -10, to = lastMinute, waits = 0, finishes = Infinity } = pod;
    const ofPod = { namespace: 'a', pod: name, ...(!shape.lacksUids && { uid: `u${i}` }) };
    for (let minute = from; minute < to; minute++) {
      const placed = minute < from + waits ? ofPod : { ...ofPod, node };
      add('kube_pod_info', placed, minute, 1);
      add('kube_pod_status_phase', { ...ofPod, phase: 'Succeeded' }, minute, Number(minute >= finishes));
      for (const [container, amountAt] of Object.entries(pod.containers ?? { app: () => 64 })) {
        // As in kube-state-metrics 2.21, only the main containers name their node.
        const [kind, labels] = /^(init|sidecar)/.test(container) ? ['init_', ofPod] : ['', placed];
        const [metric, amount] = [`kube_pod_${kind}container_resource_requests`, amountAt(minute)];
        add(metric, { ...labels, container, resource: 'memory' }, minute, amount && amount * 2 ** 20);
        add(metric, { ...labels, container, resource: 'cpu' }, minute, amount && 0.1);
        if (container.startsWith('sidecar'))
          add('kube_pod_init_container_info', { ...ofPod, container, restart_policy: 'Always' }, minute, 1);
      }
    }
  }
  const scrapeAt = (minute: number) => at(minute) - 20_000;
  for (const { labels, minutes, values } of found.values()) {
    const staleAtMs = shape.lacksMarkers ? undefined : scrapeAt((minutes.at(-1) ?? 0) + 1);
    yield { labels, timesMs: minutes.map(scrapeAt), values, staleAtMs };
  }
}

let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await startPrometheusWith(Object.entries(stores).flatMap((store) => [...seriesOf(...store)]));
});
afterAll(() => prometheus?.stop());

/** Checks the sums, and returns the joins that were sent. */
async function joinsFor(store: string, stepMinutes: number, minute: number, isLost = (_: string) => false) {
  const real = clientFor(prometheus.url);
  const question = {
    scope: narrow(plainScope, [`store="${store}"`]),
    hours: { first: firstHour, last: hourAt(at(minute)) },
    timeMs: at(minute),
    stepMs: stepMinutes * minuteMs,
  };
  const sent: string[] = [];
  const noting = (kind: 'instant' | 'range') => (request: never & { query: string }) => {
    const { query } = request as { query: string };
    sent.push(query);
    return real[kind]({ ...(request as object), query: isLost(query) ? 'lost' : query } as never);
  };
  const client = { ...real, instant: noting('instant'), range: noting('range') } as PrometheusClient;
  const joined = await askSteps(containerRequests(question.scope), { ...question, client: real });
  const expected = joined.map(({ labels: { node, resource = '' }, timesMs, values }) => [
    `${joinKey(undefined, node)} ${momentColumns.requests}${resource}`,
    [timesMs, values.map((value) => amountOf(resource, value))],
  ]);
  const found = (await askRequests({ ...question, client })).map(({ key, column, timesMs, values }) => [
    `${key} ${column}`,
    [timesMs, values],
  ]);
  expect(expected.length).toBeGreaterThan(3);
  expect(Object.fromEntries(found)).toEqual(Object.fromEntries(expected));
  return sent.filter((query) => query.startsWith('sum by (node, resource) (('));
}

const joinsAll = (queries: string[]) => queries.some((query) => !/\bpod=/.test(query));

test.each(Object.entries(stores))('sums the same requests as the join: %s', async (store, { isJoined }) => {
  expect(joinsAll(await joinsFor(store, 5, 637))).toBe(isJoined === true);
  await joinsFor(store, 15, 600);
  await joinsFor(store, 15, 610);
});

test('joins only the pods whose requests changed', async () => {
  expect(await joinsFor('steady', 5, 637)).toEqual([]);
  const [join = '', ...others] = await joinsFor('changing', 5, 637);
  expect(others).toEqual([]);
  const names = /pod=~"(.*?)"/.exec(join)?.[1]?.split('|');
  expect(new Set(names)).toEqual(new Set(changingPods.map(({ name }) => name)));
});

test.each([/^topk.* sum by \(namespace, pod, uid, node\) /, /request_part/, /time\(\)/, /pod=~/])(
  'takes no part for the whole if the answer to %s is wrongly empty',
  async (lost) => {
    expect(joinsAll(await joinsFor('changing', 5, 637, (query) => lost.test(query)))).toBe(true);
  },
);
