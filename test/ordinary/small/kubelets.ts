/** The API server and the kubelets of a small cluster answer a real kubectl with the state at one moment. */
// cspell:ignore nodepool
import { dirname } from 'node:path';
import type { DemoContainer, Resources } from '../../../demo/cluster/description.ts';
import { existsAt, runsAt, usageOf } from '../../../demo/cluster/pod.ts';
import { requireTool } from '../../../demo/tools.ts';
import { stores } from '../../base/kubernetes/chart-services.ts';
import { sendJson } from '../../base/prometheus/wire-server.ts';
import { forwardQuery, startRecordedApi } from '../../show/cli/recorded-api.ts';
import type { Session } from '../../show/cli/session.ts';
import { type SmallCluster, type SmallNode, type SmallPod, usageOnNode } from './small-cluster.ts';
import { kubeletVersions } from './small-series.ts';

const timeText = (timeMs: number): string => new Date(timeMs).toISOString();

function quantities({ memoryBytes, cpuCores }: Resources, gpus: number | undefined): object {
  return { memory: memoryBytes?.toString(), cpu: cpuCores?.toString(), 'nvidia.com/gpu': gpus?.toString() };
}

function containerStatus({ name, restarts }: DemoContainer, pod: SmallPod, nowMs: number): object {
  const kills = restarts.filter(({ atMs }) => atMs <= nowMs);
  const killMs = kills.at(-1)?.atMs;
  const ended = (reason: string, exitCode: number, atMs: number): object => ({
    terminated: { reason, exitCode, finishedAt: timeText(atMs) },
  });
  const running = { running: { startedAt: timeText(killMs ?? pod.createdMs) } };
  const { end } = pod;
  const hasEnded = end !== undefined && end.atMs <= nowMs;
  return {
    name,
    restartCount: kills.length,
    state: hasEnded ? ended(end.reason ? 'Error' : 'Completed', end.reason ? 137 : 0, end.atMs) : running,
    lastState: killMs === undefined ? {} : ended('OOMKilled', 137, killMs),
  };
}

function phaseOf({ end }: SmallPod, nowMs: number): object {
  if (end === undefined || end.atMs > nowMs) return { phase: 'Running' };
  if (end.reason === undefined) return { phase: end.phase };
  const message = 'The node was low on resource: memory. ';
  const condition = { type: 'DisruptionTarget', status: 'True', reason: 'TerminationByKubelet', message };
  const conditions = [{ ...condition, lastTransitionTime: timeText(end.atMs) }];
  return { phase: end.phase, reason: end.reason, message, conditions };
}

function podObject(pod: SmallPod, nowMs: number): object {
  const { namespace, name, uid, owner, containers, gpus } = pod;
  const labels = owner?.kind === 'ReplicaSet' ? { 'pod-template-hash': owner.name.split('-').at(-1) } : {};
  return {
    metadata: {
      ...{ namespace, name, uid, labels, creationTimestamp: timeText(pod.createdMs) },
      ownerReferences: owner && [{ ...owner, controller: true }],
    },
    spec: {
      ...{ nodeName: pod.node, priority: pod.priority, priorityClassName: pod.priorityClass },
      containers: containers.map(({ name, image, requests, limits }) => ({
        ...{ name, image },
        resources: { requests: quantities(requests, gpus), limits: quantities(limits, gpus) },
      })),
    },
    status: {
      ...phaseOf(pod, nowMs),
      qosClass: pod.qosClass,
      startTime: timeText(pod.createdMs),
      containerStatuses: containers.map((container) => containerStatus(container, pod, nowMs)),
    },
  };
}

function jobOf({ namespace, owner, workload }: SmallPod): readonly object[] {
  if (owner?.kind !== 'Job') return [];
  return [
    { metadata: { namespace, name: owner.name, ownerReferences: [{ ...workload, controller: true }] } },
  ];
}

function nodeObject(node: SmallNode, { platform }: SmallCluster): object {
  const { name, pool, gpus, cpuCores } = node;
  const size = (memoryBytes: number): object => ({
    ...quantities({ memoryBytes, cpuCores }, gpus),
    pods: '110',
  });
  return {
    metadata: { name, labels: platform === 'gke' ? { 'cloud.google.com/gke-nodepool': pool } : {} },
    spec: { taints: gpus && [{ key: 'nvidia.com/gpu', value: 'present', effect: 'NoSchedule' }] },
    status: {
      capacity: size(node.capacityBytes),
      allocatable: size(node.allocatableBytes),
      nodeInfo: { kubeletVersion: kubeletVersions[platform] },
      conditions: [{ type: 'Ready', status: 'True' }],
    },
  };
}

function summaryOf(node: SmallNode, { pods }: SmallCluster, nowMs: number): object {
  const podsBytes = usageOnNode(node.name, pods, nowMs);
  const within = (totalBytes: number, workingSetBytes: number): object => ({
    workingSetBytes,
    availableBytes: totalBytes - workingSetBytes,
  });
  const memory = (workingSetBytes: number, { anonymousShare }: SmallPod): object => ({
    workingSetBytes,
    rssBytes: Math.floor(anonymousShare * workingSetBytes),
  });
  const fs = { capacityBytes: 1e11, availableBytes: 7e10, inodes: 6e6, inodesFree: 5e6 };
  const podsLimitBytes = Math.min(node.capacityBytes, node.allocatableBytes + thresholdBytes);
  return {
    node: {
      nodeName: node.name,
      memory: within(node.capacityBytes, podsBytes + node.systemAt(nowMs)),
      systemContainers: [{ name: 'pods', memory: within(podsLimitBytes, podsBytes) }],
      fs,
      runtime: { imageFs: fs },
    },
    pods: pods
      .filter((pod) => pod.node === node.name && runsAt(pod, nowMs))
      .map((pod) => ({
        podRef: { namespace: pod.namespace, name: pod.name, uid: pod.uid },
        memory: memory(usageOf(pod, nowMs), pod),
        containers: pod.containers.map(({ name, usageAt }) => ({
          name,
          memory: memory(usageAt?.(nowMs) ?? 0, pod),
        })),
      })),
  };
}

const thresholdBytes = 100 * 2 ** 20;

const hardThresholds = {
  k3s: { 'nodefs.available': '5%', 'imagefs.available': '5%' },
  gke: { 'memory.available': String(thresholdBytes), 'nodefs.available': '10%' },
};

function documentAt(path: string, cluster: SmallCluster, nowMs: number): object {
  const { pathname, searchParams } = new URL(path, 'http://api');
  const nodes = cluster.nodes.filter(({ lifetime }) => lifetime === undefined);
  const [, name, question] = /nodes\/([^/]+)\/proxy\/(.*)/.exec(pathname) ?? [];
  const node = nodes.find((one) => one.name === name);
  if (node && question === 'configz')
    return {
      kubeletconfig: { enforceNodeAllocatable: ['pods'], evictionHard: hardThresholds[cluster.platform] },
    };
  if (node) return summaryOf(node, cluster, nowMs);
  const [, onNode] = /spec.nodeName=([^,]+)/.exec(searchParams.get('fieldSelector') ?? '') ?? [];
  const [, namespace] = /namespaces\/([^/]+)\//.exec(pathname) ?? [];
  const pods = cluster.pods.filter(
    (pod) =>
      existsAt(pod, nowMs) &&
      pod.node === (onNode ?? pod.node) &&
      pod.namespace === (namespace ?? pod.namespace),
  );
  const lists: Record<string, readonly [kind: string, items: readonly object[]]> = {
    services: ['Service', [stores.stack]],
    nodes: ['Node', nodes.map((one) => nodeObject(one, cluster))],
    pods: ['Pod', pods.map((pod) => podObject(pod, nowMs))],
    priorityclasses: [
      'PriorityClass',
      [{ metadata: { name: 'system-node-critical' }, value: 2_000_001_000 }],
    ],
    jobs: ['Job', pods.flatMap(jobOf)],
    cronjobs: ['CronJob', cluster.cronJobs ?? []],
    events: ['Event', []],
  };
  const [kind = '', items = []] = lists[pathname.split('/').at(-1) ?? ''] ?? [];
  return { kind: `${kind}List`, metadata: {}, items };
}

interface KubeletOptions {
  readonly nowMs: number;
  readonly prometheusUrl: string;
  /** The kubeconfig is written to the folder of this session. */
  readonly session: Session;
}

/** Starts the API server until the current test ends. Returns the variables with which a command finds it. */
export async function startApiServer(
  cluster: SmallCluster,
  { nowMs, prometheusUrl, session }: KubeletOptions,
): Promise<Readonly<Record<string, string>>> {
  const { kubeconfig } = await startRecordedApi(session, (response, { path = '' }) => {
    if (!forwardQuery(path, prometheusUrl, response)) sendJson(response, documentAt(path, cluster, nowMs));
  });
  return { KUBECONFIG: kubeconfig, PATH: `${dirname(requireTool('kubectl'))}:${process.env.PATH}` };
}
