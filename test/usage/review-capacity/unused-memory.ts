/** A cluster in which most unused memory is held back, each part for another reason. Amounts are in MiB. */

import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import type { PodSpec } from '../../../demo/cluster/pod.ts';
import { dayMs, gi, hourMs, mi } from '../../../demo/cluster/units.ts';
import { clusterOf } from '../../support/cluster.ts';
import { ago, nowMs, release, storeOf } from './month.ts';

const nodes = ['n1', 'n2', 'n4', 'n5'];
const names = (stem: string, length: number) =>
  Array.from({ length }, (_, i) => `${stem}-${'abcdefghijklmnopqrstuvwxyz'[i]}`);

/** The load test ran from 10:00 to 12:00 UTC. */
export const loadTestMs = Math.floor(ago(20) / dayMs) * dayMs + 10 * hourMs;
const loadTested = (timeMs: number) =>
  mi(timeMs > loadTestMs && timeMs <= loadTestMs + 2 * hourMs ? 3400 : 1500);

const containers = {
  ...Object.fromEntries(
    names('shop/web', 7).map((id) => [id, { request: mi(4096), limit: mi(6144), usage: mi(1500) }]),
  ),
  ...Object.fromEntries(
    names('billing/jvm', 10).map((id) => [id, { request: mi(4096), limit: mi(4096), usage: mi(900) }]),
  ),
  ...Object.fromEntries(
    names('tools/fine', 26).map((id) => [id, { request: mi(576), limit: mi(1024), usage: mi(500) }]),
  ),
  ...Object.fromEntries(
    names('search/short', 4).map((id) => [id, { request: mi(256), limit: mi(2048), usage: mi(700) }]),
  ),
  'shop/orders': { request: mi(4096), limit: mi(6144), usage: loadTested },
  // A part of this cut is proven.
  'shop/cart': { request: mi(8192), limit: mi(10_240), usage: loadTested },
};

export function manifestOf(id: string, { request, limit } = { request: mi(4096), limit: mi(6144) }) {
  return `apiVersion: apps/v1
kind: Deployment
metadata: { name: ${id.split('/')[1]}, namespace: ${id.split('/')[0]} }
spec:
  template:
    spec:
      containers:
        - name: app
          image: app
          resources:
            requests:
              memory: ${request / mi(1)}Mi
            limits:
              memory: ${limit / mi(1)}Mi
`;
}

export const manifests = Object.fromEntries(
  Object.entries(containers).map(([id, amounts]) => [`${id}.yaml`, manifestOf(id, amounts)]),
);

/** The operator makes the StrimziPodSet `events-connect` from it. */
export const kafkaConnect = `apiVersion: kafka.strimzi.io/v1
kind: KafkaConnect
metadata: { name: events, namespace: kafka }
spec:
  replicas: 1
  bootstrapServers: events-kafka-bootstrap:9092
  resources:
    requests:
      memory: 4096Mi
    limits:
      memory: 6144Mi
`;

/** Edits are written at the first moment, and deployed at the second. */
export const [writtenMs, deployedMs] = [ago(0.1), ago(0.09)];

/** Replaces the pod by one with another request. */
function rolledOut(pod: PodSpec, request: number | undefined): PodSpec[] {
  if (request === undefined) return [pod];
  const renamed = (name: string) => name.replace('7f6c5b8d94', '5d8b7c6f49');
  const next = {
    ...pod,
    name: renamed(pod.name),
    incarnation: 'edited',
    owner: pod.owner && { ...pod.owner, name: renamed(pod.owner.name) },
    containers: pod.containers.map((one) => ({ ...one, request: mi(request) })),
    createdMs: deployedMs,
  };
  return [{ ...pod, deletedMs: deployedMs }, next];
}

const connect = { kind: 'StrimziPodSet', name: 'events-connect' };
const guaranteed = { request: mi(2048), limit: mi(2048), cpuRequest: 1, cpuLimit: 1, usage: mi(500) };

/** @param requests the deployed edits, by the namespace and name of the workload. */
export function* unusedMemory(labels = {}, requests: Readonly<Record<string, number>> = {}) {
  const pods = [
    ...Object.entries(containers).map(([id, one], i) =>
      release(id, 0, { containers: [one], node: nodes[i % 4] ?? '' }),
    ),
    { ...release('kafka/events', 1000), name: 'events-connect-0', owner: connect, workload: connect },
    release('data/cache', 0, { containers: [guaranteed], from: 3 }),
    release('shop/young', 500, { from: 0.5 }),
    release('shop/yesterday', 500, { from: 1.2 }),
  ].flatMap((pod) => rolledOut(pod, requests[`${pod.namespace}/${pod.workload?.name}`]));
  // The length of a peak is known only with the other series of its pod.
  const tested = pods.filter(({ name }) => /^(orders|cart)-/.test(name));
  const cluster = clusterOf({
    nowMs,
    nodes: nodes.map((name) => ({ name, capacityBytes: gi(64) })),
    pods: tested,
  });
  const earlier = { startMs: ago(22), endMs: ago(7.3), externalLabels: labels };
  for (const one of seriesOf(cluster, earlier))
    if (/^kube_(pod|replicaset)_/.test(one.labels.__name__ ?? '')) yield one;
  yield* storeOf({ labels, pods, nodes, nodeGi: 64, from: 22 });
}

/** `data/db` uses far more than it requests, so its node has no memory for the pods that a cut of `shop/api` would let in. */
export function crowdedNode(labels = {}) {
  const pods = [
    release('shop/api', 0, { containers: [{ request: mi(8192), limit: mi(10_240), usage: mi(1000) }] }),
    release('data/db', 0, { containers: [{ request: mi(512), usage: mi(9000) }] }),
  ];
  return storeOf({ labels, pods, nodes: ['n1', 'n2'], nodeGi: 16, from: 8 });
}
