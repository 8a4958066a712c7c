import { afterAll, expect, it, onTestFinished } from 'vitest';
import { scrapedSeries } from '../../dashboards/exported-history.ts';
import { serveAt } from '../../show/alerts/served.ts';
import { firingSteps, scrapesOf } from '../../show/alerts/timeline.ts';
import { startSession } from '../../show/cli/session.ts';
import { startPrometheusWith } from '../../support/prometheus.ts';

const session = startSession();
afterAll(session.end);

const MiB = 2 ** 20;
const timeOf = (minute: number) => Date.UTC(2026, 0, 5) + minute * 60_000;
const range = (from: number, until: number, step = 1) =>
  Array.from({ length: (until - from) / step + 1 }, (_, i) => from + i * step);
const of = (pod: string) => `namespace="shop",pod="${pod}",uid="${pod}"`;

function podSeries(pod: string, creator: string, startMinute: number, phase = 'Running'): string {
  const [kind, name] = creator.split('/');
  return `kube_pod_info{${of(pod)},node="n1",created_by_kind="${kind}",created_by_name="${name}"} 1
kube_pod_created{${of(pod)}} ${timeOf(startMinute) / 1000}
kube_pod_start_time{${of(pod)}} ${timeOf(startMinute) / 1000}
kube_pod_status_phase{${of(pod)},phase="${phase}"} 1
kube_pod_container_info{${of(pod)},container="app",image="${name}"} 1
kube_pod_container_resource_requests{${of(pod)},node="n1",container="app",resource="memory"} ${200 * MiB}`;
}

/** A Deployment that is rolled out at midnight, and is over its request from 14:00. */
function clusterAt(minute: number): string {
  const day = Math.floor(minute / 1440);
  const pod = `api-${day}-x`;
  const usedBytes = (minute % 1440 >= 14 * 60 ? 300 : 100) * MiB;
  return `kube_node_status_capacity{node="n1",resource="memory"} ${8000 * MiB}
kube_node_status_allocatable{node="n1",resource="memory"} ${7000 * MiB}
kube_replicaset_owner{namespace="shop",replicaset="api-${day}",owner_kind="Deployment",owner_name="api",owner_is_controller="true"} 1
container_memory_working_set_bytes{namespace="shop",pod="${pod}",node="n1",container="app",image="i",id="/${pod}"} ${usedBytes}
${podSeries(pod, `ReplicaSet/api-${day}`, day * 1440)}`;
}

async function storeOf(minutes: readonly number[], more = (_: number) => ''): Promise<string> {
  const scrapes = minutes.map((minute) => ({
    timeMs: timeOf(minute),
    texts: [clusterAt(minute), more(minute)],
  }));
  const { url, stop } = await startPrometheusWith(scrapedSeries(scrapes));
  onTestFinished(stop);
  return url;
}

it('a workload that is rolled out daily gets one alert, even without a hold', async () => {
  const alert = 'EvictrankWorkloadOverRequest';
  const url = await storeOf(range(0, 5 * 1440, 4));
  const served = await serveAt(url, range(2 * 1440 + 60, 5 * 1440 - 60, 120).map(timeOf));
  const { stdout } = await session.run('alerts', `--set=${alert}.keepFiringFor=0s`);
  for (const isCompact of [false, true]) {
    const scrapes = scrapesOf(served, isCompact).flatMap((text) => Array<string>(4).fill(text));
    expect(firingSteps(stdout, alert, scrapes, 30)).toEqual([[1, scrapes.length - 1]]);
  }
});

/** A pod that is first scraped after its kill, in minute 122, and that evictrank never ranks. */
const shortJob =
  (startMinute: number, owner = '') =>
  (minute: number) =>
    minute < 122
      ? ''
      : `${podSeries('sum-7-x', 'Job/sum-7', startMinute, 'Failed')}
kube_pod_container_status_restarts_total{${of('sum-7-x')},container="app"} 0
kube_pod_container_status_terminated_reason{${of('sum-7-x')},container="app",reason="OOMKilled"} 1
${owner}`;
const cronJob =
  'kube_job_owner{namespace="shop",job_name="sum-7",owner_kind="CronJob",owner_name="sum",owner_is_controller="true"} 1';
const restart = (reason: string) => (minute: number) =>
  `kube_pod_container_status_restarts_total{${of('api-0-x')},container="app"} ${minute < 122 ? 4 : 5}
kube_pod_container_status_last_terminated_reason{${of('api-0-x')},container="app",reason="${reason}"} 1`;
const childKill = (minute: number) =>
  `container_oom_events_total{namespace="shop",pod="api-0-x",container="app",image="i",id="/a"} ${Number(minute >= 122)}`;

it.each([
  ['a container that restarts', restart('OOMKilled'), ['Deployment/api']],
  ['an end for another reason', restart('Error'), []],
  ['a child process', childKill, ['Deployment/api']],
  ['the short pod of a Job', shortJob(121.5), ['Job/sum-7']],
  ['the short pod of a CronJob', shortJob(121.5, cronJob), ['CronJob/sum']],
  ['an old kill that is scraped for the first time', shortJob(0), []],
])('reports kills under one name: %s', async (_, more, expected) => {
  const served = await serveAt(await storeOf(range(0, 135), more), range(121, 131, 2).map(timeOf));
  const found = scrapesOf(served)
    .join()
    .matchAll(/recent_oom_kills\{.*workload_kind="(\w+)",workload="(.+?)"/g);
  expect([...new Set([...found].map(([, kind, name]) => `${kind}/${name}`))]).toEqual(expected);
});

it.each<[string, (minute: number) => number | undefined, number, number[]]>([
  ['its kubelet restarts, and reaches the old count', () => 3, 121.5, [3]],
  ['its kubelet restarts, and counts fewer', (minute) => (minute < 122 ? 9 : 1), 121.5, [1]],
  ['only its clock was corrected', () => 3, 1 / 60, []],
  [
    'its scrapes failed meanwhile',
    (minute) => [3, undefined, 4][Math.max(0, Math.floor((minute - 106) / 8))],
    0,
    [1],
  ],
])('counts the evictions of a node if %s', async (_, countAt, startMinute, expected) => {
  const kubelet = (minute: number) =>
    countAt(minute) === undefined
      ? ''
      : `kubelet_evictions{node="n1",job="kubelet",eviction_signal="memory.available"} ${countAt(minute)}
process_start_time_seconds{node="n1",job="kubelet"} ${timeOf(minute < 122 ? 0 : startMinute) / 1000}`;
  const [served] = await serveAt(await storeOf(range(0, 126), kubelet), [timeOf(125)]);
  expect(served?.alertState?.evictions.map(({ count }) => count)).toEqual(expected);
});

it('counts the eviction of a node that joins, evicts and is deleted within minutes', async () => {
  const kubelet = (minute: number) =>
    minute < 122 || minute > 124
      ? ''
      : `kubelet_evictions{node="n2",job="kubelet",eviction_signal="memory.available"} 1
process_start_time_seconds{node="n2",job="kubelet"} ${timeOf(120) / 1000}`;
  const [served] = await serveAt(await storeOf(range(0, 130), kubelet), [timeOf(129)]);
  expect(served?.alertState?.evictions).toMatchObject([{ node: 'n2', count: 1 }]);
});
