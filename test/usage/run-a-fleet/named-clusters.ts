/** Small clusters whose labels change. All have the same names of nodes and pods, so only uids tell them apart. */
import { mi, minuteMs } from '../../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import type { Labels } from '../../../src/base/prometheus/client.ts';

export interface Span {
  readonly fromMs: number;
  readonly untilMs: number;
}

export interface NamedCluster {
  readonly id: string;
  /** When its series had which labels. Spans overlap if two collectors write them. */
  readonly spans: readonly (Span & { readonly labels: Labels })[];
  /** What `shop/db-0` uses, in MiB. It requests 2048Mi. */
  readonly usageAt: (timeMs: number) => number;
  readonly node?: string;
  /** At most six, which is the default. */
  readonly podCount?: number;
  /** By default, each pod has a uid of its own. */
  readonly uidOf?: (pod: string) => string;
}

const stepMs = 4 * minuteMs;
const pods = ['db-0', 'a-1-x', 'b-1-x', 'c-1-x', 'd-1-x', 'e-1-x'];

export function seriesOfNamed(cluster: NamedCluster, period: Span): WrittenSeries[] {
  const { id, node = 'n1', uidOf = (pod) => `${id}-${pod}` } = cluster;
  const bySet = new Map<string, number[]>();
  for (const { fromMs, untilMs, labels } of cluster.spans) {
    const timesMs = bySet.get(JSON.stringify(labels)) ?? [];
    const firstMs = Math.ceil(Math.max(fromMs, period.fromMs) / stepMs) * stepMs + minuteMs;
    for (let ms = firstMs; ms < Math.min(untilMs, period.untilMs); ms += stepMs) timesMs.push(ms);
    if (timesMs.length > 0) bySet.set(JSON.stringify(labels), timesMs);
  }
  return [...bySet].flatMap(([labels, timesMs]) => {
    const one = (__name__: string, own: Labels, valueAt = (_ms: number) => 1): WrittenSeries => ({
      labels: { __name__, ...JSON.parse(labels), ...own },
      timesMs,
      values: timesMs.map(valueAt),
    });
    const ofPods = pods.slice(0, cluster.podCount).flatMap((pod) => {
      const [name, kind] = [{ namespace: 'shop', pod }, pod === 'db-0' ? 'StatefulSet' : 'ReplicaSet'];
      const [own, container] = [{ ...name, uid: uidOf(pod) }, 'app'];
      const usage = (ms: number): number => mi(pod === 'db-0' ? cluster.usageAt(ms) : 100);
      const creator = { created_by_kind: kind, created_by_name: pod.replace(/-\w$/, '') };
      return [
        one('kube_pod_info', { ...own, node, ...creator }),
        one('kube_pod_status_phase', { ...own, phase: 'Running' }),
        one('kube_pod_container_info', { ...own, container }),
        one('kube_pod_container_resource_requests', { ...own, container, resource: 'memory' }, () =>
          mi(2048),
        ),
        one('container_memory_working_set_bytes', { ...name, node }, usage),
        one('container_memory_working_set_bytes', { ...name, node, container, image: 'app' }, usage),
      ];
    });
    const sizes = ['capacity', 'allocatable'].map((size) =>
      one(`kube_node_status_${size}`, { node, resource: 'memory' }, () => mi(32_768)),
    );
    return [one('kube_node_info', { node }), ...sizes, ...ofPods];
  });
}
