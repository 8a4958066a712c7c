/** Facts that rarely change are read at steps. What happens between two steps must still be found. */
import { describe, expect, onTestFinished, test } from 'vitest';
import { hourMs, mi, minuteMs } from '../../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import { hourAt } from '../../../src/base/foundation/time.ts';
import { askContainerPeaks, askSurpluses } from '../../../src/rank/inputs/ledger/container-peaks.ts';
import { askPodPeaks } from '../../../src/rank/inputs/ledger/peak-inputs.ts';
import { askSpecs } from '../../../src/rank/inputs/ledger/spec-inputs.ts';
import type { HourlySeries } from '../../../src/rank/inputs/queries/hours.ts';
import { podUsageSources } from '../../../src/rank/inputs/queries/usage-sources.ts';
import { hoursIn } from '../../../src/rank/ledger/hour-states.ts';
import { findEndHistory } from '../../../src/sources/incidents/series-ends.ts';
import { sampledPodLister } from '../../../src/sources/ledger/sampled-pods.ts';
import { clientFor } from '../../base/prometheus/settings.ts';
import { seriesFor } from '../../sources/pool-store.ts';
import { backends } from '../../support/backends.ts';
import { plainScope as scope } from '../../support/plain-scope.ts';
import { ago, deployed, nowMs, service, summaryOf, world } from './world.ts';

const day = { first: hourAt(nowMs) - 23, last: hourAt(nowMs) };
/** A minute of an hour in the middle of the day. */
const at = (minute: number): number => (day.last - 10) * hourMs + minute * minuteMs;
const sizes = { request: mi(512), limit: mi(1024), usage: mi(400) };

/** A series with a sample every minute, which ends with a staleness marker. */
function scraped(
  labels: Record<string, string>,
  fromMs: number,
  untilMs: number,
  valueAt = (_ms: number) => 1,
) {
  const timesMs: number[] = [];
  for (let ms = fromMs; ms < Math.min(untilMs, nowMs); ms += minuteMs) timesMs.push(ms);
  return { labels, timesMs, values: timesMs.map(valueAt), ...(untilMs < nowMs && { staleAtMs: untilMs }) };
}

function podSeries(pod: string, kind: string, fromMs: number, untilMs: number) {
  const own = { namespace: 'shop', pod, uid: pod };
  const container = { ...own, container: 'app' };
  const of = (__name__: string, labels: Record<string, string>, valueAt?: (ms: number) => number) =>
    scraped({ __name__, ...labels }, fromMs, untilMs, valueAt);
  return {
    state: [
      of('kube_pod_info', { ...own, node: 'n1', created_by_kind: kind, created_by_name: 'owner' }),
      of('kube_pod_container_info', { ...container, image: 'app:1' }),
      of('kube_pod_container_resource_requests', { ...container, resource: 'memory' }, () => mi(100)),
    ],
    usage: of('container_memory_working_set_bytes', { namespace: 'shop', pod }, () => mi(50)),
    kill: of('kube_pod_container_status_terminated_reason', { ...container, reason: 'OOMKilled' }),
    eviction: of('kube_pod_status_reason', { ...own, reason: 'Evicted' }, (ms) =>
      Number(ms >= untilMs - minuteMs),
    ),
  };
}

const pointsOf = (rows: readonly HourlySeries[]): string[] =>
  rows
    .flatMap(({ labels, hours, values }) =>
      hours.map((hour, i) => `${Object.entries(labels).sort()} ${hour} ${values[i]}`),
    )
    .sort();

describe.each(Object.entries(backends))('on a real %s', (_name, start) => {
  async function clientWith(series: WrittenSeries[]) {
    const { url, dialect, stop } = await start(series);
    onTestFinished(() => stop());
    return clientFor(url, { prometheusDialect: dialect });
  }

  test('finds pods that lived for a minute, and resizes, as a read of every sample does', async () => {
    const resizes: Record<string, (ms: number) => boolean> = {
      'back-a1-x': (ms) => ms > at(2) && ms < at(18),
      'now-a1-x': (ms) => ms >= nowMs - minuteMs,
      'early-a1-x': (ms) => ms < (day.first - 1) * hourMs + 8 * minuteMs,
    };
    const measured = podSeries('measured-a1-x', 'ReplicaSet', at(16), at(17));
    const killed = podSeries('killed-a1-x', 'ReplicaSet', at(21), at(22));
    const ended = podSeries('ended-a1-x', 'DaemonSet', at(-300), at(3));
    const added = [
      ...[measured, ended].flatMap(({ state, usage }) => [...state, usage]),
      ...killed.state,
      killed.kill,
      ...podSeries('unmeasured-29412345-x', 'Job', at(31), at(32)).state,
    ];
    const resize = (one: WrittenSeries): WrittenSeries => {
      const isHigher =
        one.labels.__name__ === 'kube_pod_container_resource_requests' && resizes[one.labels.pod ?? ''];
      return isHigher ? { ...one, values: one.timesMs.map((ms) => mi(isHigher(ms) ? 900 : 512)) } : one;
    };
    const pods = ['steady-a1-x', ...Object.keys(resizes)].map((name) => deployed(name, [99], sizes));
    const client = await clientWith([...seriesFor({ n1: [48] }, pods).map(resize), ...added]);
    const question = { client, scope, timeMs: nowMs, hours: day };

    const podPeaks = askPodPeaks(question, podUsageSources[1]);
    const sampled = await askSpecs(question, { podPeaks, listPods: sampledPodLister(podPeaks) });
    const hourly = await Promise.all(
      hoursIn(day).map((hour) => askSpecs({ ...question, hours: { first: hour, last: hour } })),
    );
    expect(pointsOf(sampled)).toEqual(pointsOf(hourly.flat()));
    expect(new Set(sampled.map(({ labels }) => labels.pod)).size).toBe(8);

    const known = { specs: sampled, podPeaks: await podPeaks };
    const surpluses = await askSurpluses(question, podUsageSources[1], known.podPeaks);
    expect(surpluses).toHaveLength(2 * pods.length);
    expect(pointsOf(await askContainerPeaks(question, { ...known, surpluses }))).toEqual(
      pointsOf(await askContainerPeaks(question, { ...known, surpluses: [] })),
    );
  });

  test.each([
    ['in its first minutes', 'requests', at(16), Infinity, at(16)],
    ['in its last minutes', 'requests', at(-300), at(29), at(20)],
    ['for a moment', 'limits', at(-300), Infinity, at(16)],
  ])('finds the amount that a pod used %s', async (_when, amount, fromMs, untilMs, highFromMs) => {
    const { state, usage } = podSeries('search-a1-x', 'ReplicaSet', fromMs, untilMs);
    const resized = (one: WrittenSeries, high: number, low: number): WrittenSeries => ({
      ...one,
      values: one.timesMs.map((ms) => mi(ms >= highFromMs && ms < highFromMs + 9 * minuteMs ? high : low)),
    });
    const given = state.pop() as WrittenSeries;
    const labels = { ...given.labels, __name__: `kube_pod_container_resource_${amount}` };
    const client = await clientWith([
      ...seriesFor({ n1: [48] }, [deployed('steady-a1-x', [99], sizes)]),
      ...state,
      resized({ ...given, labels }, 2048, 768),
      resized(usage, 1700, 500),
    ]);
    const question = { client, scope, timeMs: nowMs, hours: day };
    const specs = await askSpecs(question, { podPeaks: askPodPeaks(question, podUsageSources[1]) });
    const own = specs.filter((one) => one.labels.pod === 'search-a1-x');
    expect(Math.max(...own.flatMap(({ values }) => values))).toBe(mi(2048));
  });

  test.each([
    { minute: 16, returns: false },
    { minute: 50, returns: false },
    { minute: 16, returns: true },
  ])(
    'finds an eviction at minute $minute on a node that is then lost; it returns: $returns',
    async (given) => {
      const { minute, returns } = given;
      const [lostMs, goneMs] = [at(minute), at(minute + 7)];
      const { state, eviction } = podSeries('gone-a1-x', 'ReplicaSet', at(-120), goneMs);
      const kubelet = (node: string, untilMs: number, fromMs = ago(48)) =>
        scraped({ __name__: 'kubelet_http_inflight_requests', node, instance: node }, fromMs, untilMs);
      const [before, after] = [kubelet('n2', lostMs), kubelet('n2', Infinity, at(minute + 15))];
      const timesMs = [...before.timesMs, ...(returns ? after.timesMs : [])];
      const client = await clientWith([
        ...seriesFor({ n1: [48] }, [deployed('steady-a1-x', [99], sizes)]),
        ...state.map((one) => (one.labels.node ? { ...one, labels: { ...one.labels, node: 'n2' } } : one)),
        { ...eviction, values: eviction.timesMs.map((ms) => Number(ms >= lostMs)) },
        scraped({ __name__: 'kube_node_info', node: 'n2' }, ago(48), returns ? Infinity : goneMs),
        kubelet('n1', Infinity),
        { ...before, timesMs, values: timesMs.map(() => 1) },
      ]);
      const { evictions } = await findEndHistory({ client, scope }, { sinceMs: ago(30), nowMs });
      expect(evictions.map(({ name }) => name)).toEqual(['gone-a1-x']);
    },
  );

  test.each([
    ['its kubelet counted the eviction', ago(48)],
    ['its kubelet was not scraped yet', ago(2)],
  ])('finds an evicted pod that was deleted at once, if %s', async (_when, scrapedFromMs) => {
    const { state, eviction } = podSeries('gone-a1-x', 'ReplicaSet', at(-120), at(8));
    const kubelet = { node: 'n1', instance: 'n1:10250' };
    const counter = { __name__: 'kubelet_evictions', ...kubelet, eviction_signal: 'memory.available' };
    const client = await clientWith([
      ...seriesFor({ n1: [48] }, [deployed('steady-a1-x', [99], sizes)]),
      ...state,
      eviction,
      scraped({ __name__: 'kubelet_http_inflight_requests', ...kubelet }, scrapedFromMs, Infinity),
      ...(scrapedFromMs < at(7) ? [scraped(counter, at(7), Infinity)] : []),
    ]);
    const { evictions } = await findEndHistory({ client, scope }, { sinceMs: ago(30), nowMs });
    expect(evictions.map(({ name }) => name)).toEqual(['gone-a1-x']);
  });
});

test('recommends nothing for a workload whose new pods are unread while reading is behind', async () => {
  const api = { request: mi(512), usage: mi(1000) };
  const { url } = await world([
    deployed('api-a1-x', [99, 0.2], { ...api, limit: mi(4096) }),
    deployed('api-b2-x', [0.2], { ...api, limit: mi(1100) }),
  ]);
  const { at: refreshAt, wire } = await service(url, ago(0.7));
  expect(summaryOf(await refreshAt(ago(0.6)), 'api').recommended).toBeGreaterThan(1100);
  wire.fails = (id) => id === 'pod_specs';
  expect(summaryOf(await refreshAt(nowMs), 'api')).toMatchObject({
    recommended: undefined,
    abstention: 'history_unread',
  });
});
