/** A trace as the series of a cluster, so that any tool that reads Prometheus can size it. */
import { mebibyte } from '../../src/base/foundation/byte-units.ts';
import type { Labels, Series } from '../../src/base/prometheus/client.ts';
import type { TraceSamples } from './trace.ts';

const dayMinutes = 24 * 60;
const podsPerNode = 20;
const nodeBytes = 512 * 1024 * mebibyte;
const memory = { resource: 'memory', unit: 'byte' };

/** The first week, moved to end at `endMs`. Each series is a Deployment with one pod that requests the peak of its first day. */
export function* seriesOfTrace({ minutes, series }: TraceSamples, endMs: number): Generator<Series> {
  const week = minutes.filter((minute) => minute < 7 * dayMinutes);
  const firstDay = week.filter((minute) => minute < dayMinutes);
  const lastMinute = week.at(-1) ?? 0;
  const timesMs = week.map((minute) => endMs - (lastMinute - minute) * 60_000);
  const constant = (metric: string, labels: Labels, value = 1): Series => ({
    labels: { __name__: metric, job: 'kube-state-metrics', ...labels },
    timesMs,
    values: timesMs.map(() => value),
  });

  for (const [i, samples] of series.entries()) {
    const node = `node-${Math.floor(i / podsPerNode)}`;
    if (i % podsPerNode === 0) {
      yield constant('kube_node_info', { node, kubelet_version: 'v1.34.0' });
      yield constant('kube_node_status_capacity', { node, ...memory }, nodeBytes + 1024 * mebibyte);
      yield constant('kube_node_status_allocatable', { node, ...memory }, nodeBytes);
    }
    const [namespace, name] = ['trace', `series-${i + 1}`];
    const replicaset = `${name}-5d8f7c9b6`;
    const pod = { namespace, pod: `${replicaset}-x2k4q`, uid: name };
    const container = { ...pod, container: 'app' };
    const requestBytes = Math.max(
      16 * mebibyte,
      ...samples.slice(0, firstDay.length).filter(Number.isFinite),
    );
    yield constant('kube_pod_info', {
      ...pod,
      node,
      created_by_kind: 'ReplicaSet',
      created_by_name: replicaset,
    });
    yield constant('kube_pod_owner', { ...pod, ...ownedBy('ReplicaSet', replicaset) });
    yield constant('kube_replicaset_owner', { namespace, replicaset, ...ownedBy('Deployment', name) });
    yield constant('kube_pod_status_phase', { ...pod, phase: 'Running' });
    yield constant('kube_pod_container_info', container);
    yield constant('kube_pod_container_status_running', container);
    yield constant('kube_pod_container_resource_requests', { ...container, node, ...memory }, requestBytes);
    // Without any series of limits, they would be unknown.
    yield constant('kube_pod_container_resource_limits', {
      ...container,
      node,
      resource: 'cpu',
      unit: 'core',
    });

    const usage = {
      timesMs: timesMs.filter((_, column) => Number.isFinite(samples[column])),
      values: samples.slice(0, week.length).filter(Number.isFinite),
    };
    const labels = {
      __name__: 'container_memory_working_set_bytes',
      job: 'kubelet',
      namespace,
      pod: pod.pod,
      node,
    };
    const id = `/kubepods/burstable/pod${pod.uid}`;
    yield { ...usage, labels: { ...labels, id } };
    yield { ...usage, labels: { ...labels, id: `${id}/app`, container: 'app', image: 'app' } };
  }
}

function ownedBy(kind: string, name: string): Labels {
  return { owner_kind: kind, owner_name: name, owner_is_controller: 'true' };
}
