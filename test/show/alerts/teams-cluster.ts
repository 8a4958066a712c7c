/** Two days of a cluster with three teams. */

import { mi } from '../../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import type { RevisedPod } from '../../sources/revised-cluster.ts';
import { nowMs, seriesOfPod } from '../../sources/revised-cluster.ts';

export const hostileTeam = 'a"b {{ 1 }}';

type Amounts = RevisedPod['containers'][string];

const deployment = (name: string, app: Amounts, more: Partial<RevisedPod> = {}): RevisedPod => ({
  name: `${name}-5d8-x`,
  owner: `ReplicaSet/${name}-5d8`,
  containers: { app },
  ...more,
});

/** Over its request for so many minutes every three hours. */
const spiking = (minutes: number): Amounts => ({
  request: 500,
  use: (hoursAgo) => ((Math.round(60 * hoursAgo) + 160) % 180 < minutes ? 700 : 380),
});
const optedOut = { label_evictrank_ratio_alerts: 'disabled' };

const namespaces: Readonly<Record<string, readonly [labels: object, ...RevisedPod[]]>> = {
  shop: [
    { label_team: 'shop' },
    deployment('api', spiking(5)),
    deployment('api-gateway', { request: 500, use: 900 }),
    deployment('etl', spiking(90), { labels: { label_team: 'data' } }),
    deployment('cache', { request: 100, use: 300 }, { labels: optedOut }),
  ],
  'web-eu': [
    { label_team: hostileTeam },
    deployment('front', { request: 500, use: 600 }),
    deployment('idle', { request: 4000, use: 500 }),
  ],
  lab: [optedOut, deployment('try', { request: 100, use: 300 })],
  misc: [
    {},
    deployment('bare', { use: 800 }),
    deployment('urgent', { request: 500, use: 520 }),
    ...['5be1c07a', 'c93a7d1e'].map((hash, i) => ({
      name: `engine-${hash}`,
      owner: `Engine/engine-${hash}`,
      containers: { app: { request: 100, use: 220 + 10 * i } },
    })),
  ],
};

export const teamFlags = { 'window.duration': '48h', 'priority-classes': 'high=1000', 'team-label': 'team' };

export function teamsCluster(untilMs = nowMs): WrittenSeries[] {
  const [{ timesMs }] = seriesOfPod(deployment('any', { use: 1 })) as [WrittenSeries];
  const steady = (__name__: string, labels: object, value = 1): WrittenSeries => ({
    labels: { __name__, ...labels },
    timesMs,
    values: timesMs.map(() => value),
  });
  const ofPods = Object.entries(namespaces).flatMap(([namespace, [own, ...pods]]) => [
    steady('kube_namespace_labels', { namespace, ...own }),
    ...pods.flatMap(seriesOfPod).flatMap((one) => {
      const { __name__: metric, pod = '' } = one.labels;
      const labels = {
        ...one.labels,
        namespace,
        ...(metric === 'kube_pod_info' && pod.startsWith('urgent') && { priority_class: 'high' }),
      };
      const restarts = steady('', { ...labels, __name__: 'kube_pod_container_status_restarts_total' }, 0);
      return metric === 'kube_pod_container_info'
        ? [{ ...one, labels: { ...labels, image: 'x' } }, restarts]
        : { ...one, labels };
    }),
  ]);
  const ofNode = [
    ...['capacity', 'allocatable'].map((name, i) =>
      steady(`kube_node_status_${name}`, { node: 'n1', resource: 'memory' }, mi(16_000 - 500 * i)),
    ),
    // It was tight yesterday.
    {
      ...steady('container_memory_working_set_bytes', { node: 'n1', id: '/' }),
      values: timesMs.map((_, i) => mi(i === 400 ? 15_700 : 6500)),
    },
  ];
  // The last samples are repeated every half minute, or the store would seem to be behind.
  const offsetsMs = (i: number): number[] =>
    Array.from({ length: i < timesMs.length - 6 ? 1 : 10 }, (_, n) => n * 30_000);
  return [...ofPods, ...ofNode].map(({ labels, values }) => ({
    labels,
    timesMs: timesMs.flatMap((timeMs, i) => offsetsMs(i).map((ms) => timeMs + ms + untilMs - nowMs)),
    values: values.flatMap((value, i) => offsetsMs(i).map(() => value)),
  }));
}
