/** One small cluster, as its exporters and as kubectl would show it. Usage is constant, so peaks add nothing. */
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import type {
  DemoCluster,
  DemoContainer,
  DemoNode,
  DemoPod,
  Resources,
} from '../../../demo/cluster/description.ts';
import { type PodSpec, usageOf } from '../../../demo/cluster/pod.ts';
import { mi, minuteMs } from '../../../demo/cluster/units.ts';
import type { Session } from '../../show/cli/session.ts';
import { clusterOf } from '../../support/cluster.ts';

const templateHash = '7d9f8c6b54';

export function sameCluster(nowMs: number): DemoCluster {
  const api = {
    namespace: 'shop',
    owner: { kind: 'ReplicaSet', name: `api-${templateHash}` },
    workload: { kind: 'Deployment', name: 'api' },
  };
  const logs = {
    namespace: 'ops',
    owner: { kind: 'DaemonSet', name: 'logs' },
    priorityClass: 'high',
    priority: 1000,
  };
  const uses = (usage: number, request: number) => ({ usage: mi(usage), request: mi(request) });
  const createdMs = nowMs - 10 * minuteMs;
  const job = `report-${Math.floor(createdMs / minuteMs)}`;
  const pods: PodSpec[] = [
    { ...api, name: `api-${templateHash}-b2x4z`, node: 'n1', containers: [uses(700, 300)] },
    { ...api, name: `api-${templateHash}-k8m5q`, node: 'n2', containers: [uses(500, 300)] },
    { ...logs, name: 'logs-c7v2w', node: 'n1', containers: [uses(600, 100)] },
    { ...logs, name: 'logs-t9r6p', node: 'n2', containers: [uses(80, 100)] },
    {
      namespace: 'shop',
      name: `${job}-h4n7d`,
      node: 'n1',
      owner: { kind: 'Job', name: job },
      workload: { kind: 'CronJob', name: 'report' },
      containers: [uses(400, 100)],
    },
    {
      namespace: 'shop',
      name: 'db-0',
      node: 'n1',
      owner: { kind: 'StatefulSet', name: 'db' },
      containers: [
        { ...uses(900, 1024), limit: mi(2048) },
        { ...uses(40, 64), role: 'sidecar' },
      ],
    },
    { namespace: 'ops', name: 'debug', node: 'n1', containers: [{ usage: mi(200) }] },
    {
      namespace: 'ops',
      name: 'migrate-w5z8g',
      node: 'n2',
      owner: { kind: 'Job', name: 'migrate' },
      containers: [{ role: 'init', request: mi(600) }, uses(300, 200)],
    },
    {
      namespace: 'kube-system',
      name: 'proxy-n2',
      node: 'n2',
      owner: { kind: 'Node', name: 'n2' },
      containers: [uses(60, 50)],
    },
  ];
  return clusterOf({
    nowMs,
    // The first node is limited by its own memory, the second by that of its pods.
    nodes: [
      { name: 'n1', capacityBytes: mi(4096), allocatableBytes: mi(3700), system: () => mi(1000) },
      { name: 'n2', capacityBytes: mi(4096), allocatableBytes: mi(3000), system: () => mi(300) },
    ],
    pods: pods.map((pod) => ({ ...pod, createdMs })),
  });
}

export function asSeries(cluster: DemoCluster) {
  return seriesOf(cluster, {
    startMs: cluster.nowMs - 10 * minuteMs,
    // Series are stale after five minutes, and the tests may take longer on a busy machine.
    endMs: cluster.nowMs + 8 * minuteMs,
    usageStepMs: minuteMs,
    stateStepMs: minuteMs,
  });
}

/** Writes the files and returns the options that read them. */
export function asObjects(cluster: DemoCluster, { file }: Session): string[] {
  const list = (items: object[]) => ({ apiVersion: 'v1', kind: 'List', items });
  return [
    ...[
      '--pods',
      file('pods.json', list([...cluster.pods.map(podObject), ...cluster.pods.flatMap(jobObjects)])),
    ],
    ...['--nodes', file('nodes.json', list(cluster.nodes.map(nodeObject)))],
    ...['--summary', ...cluster.nodes.map((node) => file(`${node.name}.json`, summaryOf(node, cluster)))],
  ];
}

function podObject({ namespace, name, uid, owner, containers, ...pod }: DemoPod) {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      namespace,
      name,
      uid,
      creationTimestamp: new Date(pod.createdMs).toISOString(),
      labels: owner?.kind === 'ReplicaSet' ? { 'pod-template-hash': templateHash } : {},
      ownerReferences: owner && [{ ...owner, controller: true }],
    },
    spec: {
      nodeName: pod.node,
      priority: pod.priority,
      priorityClassName: pod.priorityClass,
      restartPolicy: owner?.kind === 'Job' ? 'Never' : 'Always',
      containers: containers.filter(({ role }) => role === 'main').map(containerObject),
      initContainers: containers.filter(({ role }) => role !== 'main').map(containerObject),
    },
    status: { phase: 'Running', qosClass: pod.qosClass },
  };
}

function jobObjects({ namespace, owner, workload }: DemoPod) {
  if (owner?.kind !== 'Job') return [];
  const ownerReferences = workload.kind === 'CronJob' ? [{ ...workload, controller: true }] : undefined;
  return [
    { apiVersion: 'batch/v1', kind: 'Job', metadata: { namespace, name: owner.name, ownerReferences } },
  ];
}

function containerObject({ name, role, requests, limits }: DemoContainer) {
  const quantities = ({ memoryBytes }: Resources) => ({ memory: memoryBytes?.toString() });
  return {
    name,
    restartPolicy: role === 'sidecar' ? 'Always' : undefined,
    resources: { requests: quantities(requests), limits: quantities(limits) },
  };
}

function nodeObject({ name, capacityBytes, allocatableBytes }: DemoNode) {
  const status = {
    capacity: { memory: String(capacityBytes) },
    allocatable: { memory: String(allocatableBytes) },
    nodeInfo: { kubeletVersion: 'v1.36.0' },
    conditions: ['MemoryPressure', 'DiskPressure', 'PIDPressure'].map((type) => ({ type, status: 'False' })),
  };
  return { apiVersion: 'v1', kind: 'Node', metadata: { name }, status };
}

function summaryOf(node: DemoNode, { pods: all, nowMs }: DemoCluster) {
  const pods = all
    .filter((pod) => pod.node === node.name)
    .map((pod) => {
      const workingSetBytes = usageOf(pod, nowMs);
      return {
        podRef: { namespace: pod.namespace, name: pod.name, uid: pod.uid },
        memory: { workingSetBytes, rssBytes: Math.floor(workingSetBytes * pod.anonymousShare) },
        containers: pod.containers.flatMap(({ name, usageAt }) =>
          usageAt ? [{ name, memory: { workingSetBytes: usageAt(nowMs) } }] : [],
        ),
      };
    });
  const podsBytes = pods.reduce((sum, { memory }) => sum + memory.workingSetBytes, 0);
  const memoryOf = (workingSetBytes: number, limitBytes: number) => ({
    workingSetBytes,
    availableBytes: limitBytes - workingSetBytes,
  });
  return {
    node: {
      nodeName: node.name,
      memory: memoryOf(podsBytes + node.systemAt(nowMs), node.capacityBytes),
      // The limit of the pods' cgroup is the allocatable memory plus the hard threshold.
      systemContainers: [{ name: 'pods', memory: memoryOf(podsBytes, node.allocatableBytes + mi(100)) }],
    },
    pods,
  };
}
