/** Writes a cluster as kubectl would, with only the fields that evictrank reads. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BenchPod } from '../cluster.ts';
import { hostnameLabel, podObject, podSpec, workloadOf } from '../pod-object.ts';
import type { CrowdedCluster, CrowdedNode } from './crowded-cluster.ts';

export function writeClusterFiles({ pods, nodes }: CrowdedCluster, folder: string): void {
  const writeList = (name: string, items: readonly object[]): void =>
    writeFileSync(join(folder, name), JSON.stringify({ apiVersion: 'v1', items, kind: 'List' }));
  writeList('pods.json', pods.map(podObject));
  writeList('nodes.json', nodes.map(nodeObject));
  const evicted = nodes.flatMap((node) => (node.isInDanger ? node.pods.slice(-3) : []));
  writeList('events.json', evicted.map(evictionEvent));
  const workloads = [...new Map(pods.map((pod) => [pod.createdBy.name, pod])).values()];
  writeList('manifests.json', workloads.filter((_, i) => i % 10 === 0).map(manifest));
  writeFileSync(
    join(folder, 'summaries.json'),
    nodes.map((node) => JSON.stringify(summary(node))).join('\n'),
  );
}

function manifest(pod: BenchPod): object {
  const { kind, name } = workloadOf(pod);
  return {
    apiVersion: 'apps/v1',
    kind,
    metadata: { namespace: pod.namespace, name },
    spec: { template: { metadata: { labels: { app: name } }, spec: podSpec(pod) } },
  };
}

function nodeObject({ name, zone, capacityBytes, allocatableBytes }: CrowdedNode): object {
  const resources = (bytes: number): object => ({ cpu: '32', memory: String(bytes), pods: '110' });
  return {
    kind: 'Node',
    metadata: { name, labels: { [hostnameLabel]: name, 'topology.kubernetes.io/zone': zone } },
    spec: {},
    status: { capacity: resources(capacityBytes), allocatable: resources(allocatableBytes) },
  };
}

function summary(node: CrowdedNode): object {
  const memory = (workingSetBytes: number, limitBytes: number): object => ({
    workingSetBytes,
    availableBytes: Math.max(0, limitBytes - workingSetBytes),
  });
  return {
    node: {
      nodeName: node.name,
      memory: memory(node.workingSetBytes, node.capacityBytes),
      systemContainers: [{ name: 'pods', memory: memory(node.podsBytes, node.allocatableBytes) }],
    },
    pods: node.pods.map(({ namespace, name, uid, levelBytes }) => ({
      podRef: { namespace, name, uid },
      memory: { workingSetBytes: levelBytes, rssBytes: levelBytes },
    })),
  };
}

/** Of the pod that this one replaced. */
function evictionEvent({ namespace, name, uid, node }: BenchPod): object {
  return {
    kind: 'Event',
    metadata: { namespace, name: `${name}.1` },
    involvedObject: { kind: 'Pod', namespace, name, uid: `before-${uid}` },
    reason: 'Evicted',
    message: 'The node was low on resource: memory. Threshold quantity: 100Mi, available: 51200Ki. ',
    source: { component: 'kubelet', host: node },
    lastTimestamp: new Date().toISOString(),
  };
}
