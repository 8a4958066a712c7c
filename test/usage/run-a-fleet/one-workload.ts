/** The workload `shop/api` in several clusters. Amounts are in MiB. */
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import { seriesOfPod } from '../../sources/revised-cluster.ts';

export const request = 1024;

/** The label `fleet` separates the stories, and must stay in every query. */
export function fleetOf(
  fleet: string,
  usages: Record<string, number>,
  lastSeenHoursAgo: Record<string, number> = {},
): WrittenSeries[] {
  return Object.entries(usages).flatMap(([cluster, use]) => {
    const pod = seriesOfPod({
      name: 'api-7f6c5b8d94-x2k4p',
      owner: 'ReplicaSet/api-7f6c5b8d94',
      to: lastSeenHoursAgo[cluster] ?? -1,
      containers: { app: { request, use } },
    });
    const requests = pod.filter(({ labels }) => labels.__name__ === 'kube_pod_container_resource_requests');
    const more = requests.flatMap(({ labels, timesMs, values }) => [
      {
        labels: { ...labels, __name__: 'kube_pod_container_resource_limits' },
        timesMs,
        values: values.map((bytes) => 2 * bytes),
      },
      {
        labels: { ...labels, __name__: 'kube_pod_container_status_restarts_total' },
        timesMs,
        values: values.map(() => 0),
      },
      { labels: { __name__: 'kube_node_info', node: 'n1' }, timesMs, values: values.map(() => 1) },
    ]);
    return [...pod, ...more].map((series) => ({
      ...series,
      labels: { ...series.labels, fleet, ...(cluster && { cluster }) },
    }));
  });
}
