import { expect, test } from 'vitest';
import { gi, hourMs, minuteMs } from '../../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import { nowMs } from '../../rank/ledger/world.ts';
import { store } from '../../sources/pool-store.ts';

/** A node with one pod. Amounts are in GiB. */
interface TestNode {
  readonly node: string;
  readonly size?: number;
  readonly taint?: string;
  /** From and until so many hours ago. */
  readonly life?: readonly [number, number];
  readonly request?: number;
  readonly usage?: (hoursAgo: number) => number;
}

/** No label names a pool, as in kube-prometheus-stack by default. */
function seriesOf({
  node,
  size = 16,
  taint,
  life: [from, until] = [30, 0],
  request = 6,
  usage = () => 5,
}: TestNode): WrittenSeries[] {
  const timesMs = Array.from(
    { length: (from - until) * 15 + 1 },
    (_, i) => nowMs - from * hourMs + i * 4 * minuteMs,
  );
  const series = (name: string, labels: object, value = (_hoursAgo: number) => 1): WrittenSeries => ({
    labels: { __name__: name, ...labels },
    timesMs,
    values: timesMs.map((timeMs) => value((nowMs - timeMs) / hourMs)),
  });
  const pod = { namespace: 'shop', pod: `${node}-0`, uid: node, node };
  const container = { ...pod, container: 'app' };
  return [
    series('kube_node_info', { node }),
    ...(taint ? [series('kube_node_spec_taint', { node, key: taint, effect: 'NoSchedule' })] : []),
    series('kube_node_status_capacity', { node, resource: 'memory' }, () => gi(size)),
    series('kube_node_status_allocatable', { node, resource: 'memory' }, () => gi(size - 1)),
    series('node_memory_working_set_bytes', { node }, (ago) => gi(usage(ago) + 1)),
    series('kube_pod_info', { ...pod, created_by_kind: 'StatefulSet', created_by_name: node }),
    series('kube_pod_status_phase', { ...pod, phase: 'Running' }),
    series('kube_pod_container_info', { ...container, image: 'app' }),
    series('kube_pod_container_resource_requests', { ...container, resource: 'memory' }, () => gi(request)),
    series('container_memory_working_set_bytes', container, (ago) => gi(usage(ago))),
  ];
}

const workers: readonly TestNode[] = [{ node: 'w1' }, { node: 'w2' }, { node: 'w3' }];

test('a tainted group stays fixed next to nodes that come and go', async () => {
  const nodes: readonly TestNode[] = [
    ...workers,
    { node: 'passing1', life: [26, 20] },
    { node: 'passing2', life: [12, 6] },
    { node: 's1', taint: 'system' },
    { node: 's2', taint: 'system' },
  ];
  const answer = await (await store(nodes.flatMap(seriesOf))).review();
  expect(answer).toMatch(/^worker-16Gi: Scales by itself/m);
  expect(answer).toMatch(/^system-16Gi: (?!Scales)/m);
  expect(answer).toMatch(/^An autoscaler runs at least 3 of 5 nodes\./m);
  expect(answer).not.toContain('Keep all nodes');
});

test('a smaller node would do only if a lone node always stayed below a quarter', async () => {
  const lone = { size: 256, request: 40 };
  const nodes: readonly TestNode[] = [
    ...workers,
    { ...lone, node: 'a', taint: 'empty' },
    { ...lone, node: 'b', taint: 'requested', request: 70 },
    { ...lone, node: 'c', taint: 'used', usage: (hoursAgo) => (Math.abs(hoursAgo - 9) < 1 ? 70 : 5) },
    { ...lone, node: 'd', taint: 'young', life: [3, 0] },
  ];
  const answer = await (await store(nodes.flatMap(seriesOf))).review();
  expect(answer.match(/^\S+(?=: .*A smaller node would do, as far as memory goes\.)/gm)).toEqual([
    'empty-256Gi',
  ]);
});
