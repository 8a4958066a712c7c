/** A cluster whose kubelets can be ahead of its last scrape. Its Prometheus also has another cluster with the same names. */

import type { ServerResponse } from 'node:http';
import { dirname } from 'node:path';
import { onTestFinished } from 'vitest';
import { requireTool } from '../../../demo/tools.ts';
import { stores } from '../../base/kubernetes/chart-services.ts';
import { sendJson } from '../../base/prometheus/wire-server.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { forwardQuery, startRecordedApi } from './recorded-api.ts';
import { type SessionResult, startSession } from './session.ts';

const [mi, gi] = [2 ** 20, 2 ** 30];
const lastScrapeMs = fixedMoment();
const nowMs = lastScrapeMs + 20_000;
const createdAtMs = lastScrapeMs - 3 * 86_400_000;
export const capacityMi = 16_384;
export const systemMi = 500;
/** The exporter of a node counts less than its kubelet. */
const uncountedMi = 300;

export interface TestPod {
  /** The name of its StatefulSet, in the namespace `shop`. */
  readonly name: string;
  readonly node: string;
  readonly requestMi: number;
  readonly usedMi: number;
  readonly limitMi?: number;
  /** Its growth per minute in the last hour. */
  readonly risingMi?: number;
  /** How much less it used so many minutes before the last scrape. */
  readonly lessMi?: (minutesAgo: number) => number;
  /** These three are only for pods that have changed since the last scrape. */
  readonly isNew?: boolean;
  readonly isKilled?: boolean;
  /** It has started after its kubelet took the stats. */
  readonly isUnmeasured?: boolean;
}

export interface TestNode {
  readonly name: string;
  /** Of its disk of 100 GiB, and how much that loses per minute. */
  readonly freeGi?: number;
  readonly fillingGi?: number;
  readonly isSilent?: boolean;
}

export interface ClusterState {
  readonly nodes: readonly TestNode[];
  readonly pods: readonly TestPod[];
}

const uidOf = ({ name, isNew }: TestPod): string => `${name}-${isNew ? 'new' : 'old'}`;
const usedAgo = ({ usedMi, risingMi = 0, lessMi }: TestPod, minutes: number): number =>
  usedMi - risingMi * Math.min(60, minutes) - (lessMi?.(minutes) ?? 0);

type Row = readonly [metric: string, labels: object, value: number | ((minutesAgo: number) => number)];

function nodeRows({ name: node, freeGi = 80, fillingGi = 0 }: TestNode, all: readonly TestPod[]): Row[] {
  const pods = all.filter((pod) => pod.node === node);
  const ofPods = (ago: number): number => pods.reduce((sum, pod) => sum + usedAgo(pod, ago), 0);
  const mount = { node, mountpoint: '/', device: 'sda', fstype: 'ext4' };
  return [
    ['kube_node_info', { node }, 1],
    ['kube_node_status_capacity', { node, resource: 'memory' }, capacityMi * mi],
    ['kube_node_status_allocatable', { node, resource: 'memory' }, (capacityMi - 100) * mi],
    ['node_memory_working_set_bytes', { node }, (ago) => (systemMi - uncountedMi + ofPods(ago)) * mi],
    ['node_filesystem_size_bytes', mount, 100 * gi],
    ['node_filesystem_avail_bytes', mount, (ago) => (freeGi + fillingGi * Math.min(60, ago)) * gi],
  ];
}

function podRows(one: TestPod): Row[] {
  const { name, node, requestMi, limitMi } = one;
  const named = { namespace: 'shop', pod: `${name}-0` };
  const own = { ...named, uid: uidOf(one) };
  const memory = { ...own, container: 'app', resource: 'memory' };
  const container = { ...named, node, container: 'app', image: 'app' };
  const used = (ago: number): number => usedAgo(one, ago) * mi;
  return [
    ['kube_pod_info', { ...own, node, created_by_kind: 'StatefulSet', created_by_name: name }, 1],
    ['kube_pod_start_time', own, createdAtMs / 1000],
    ['kube_pod_created', own, createdAtMs / 1000],
    ['kube_pod_status_phase', { ...own, phase: 'Running' }, 1],
    ['kube_pod_container_info', { ...own, container: 'app' }, 1],
    ['kube_pod_container_status_restarts_total', { ...own, container: 'app' }, 0],
    ['kube_pod_container_resource_requests', memory, requestMi * mi],
    ...(limitMi ? [['kube_pod_container_resource_limits', memory, limitMi * mi] as const] : []),
    ['pod_memory_working_set_bytes', { ...named, node }, used],
    ['container_memory_working_set_bytes', container, used],
    ['container_memory_rss', container, used],
  ];
}

/** Has some days of the cluster `prod`. In `dev`, every pod uses 10 MiB. */
export function startScrapes({ nodes, pods }: ClusterState, days = 2): Promise<TestPrometheus> {
  const ago = Array.from({ length: days * 1440 + 1 }, (_, i) => days * 1440 - i).filter(
    (one) => one <= 120 || one % 4 === 0,
  );
  const timesMs = ago.map((minutes) => lastScrapeMs - minutes * 60_000);
  const seriesOf = (cluster: string, own: readonly TestPod[]) =>
    [...nodes.flatMap((node) => nodeRows(node, own)), ...own.flatMap(podRows)].map(
      ([__name__, labels, value]) => ({
        labels: { __name__, cluster, ...labels },
        timesMs,
        values: ago.map((minutes) => (typeof value === 'number' ? value : value(minutes))),
      }),
    );
  const others = pods.map((pod) => ({
    ...pod,
    usedMi: 10,
    risingMi: 0,
    lessMi: () => 0,
    isNew: true,
    name: `${pod.name}-dev`,
  }));
  return startPrometheusWith([...seriesOf('prod', pods), ...seriesOf('dev', others)]);
}

const amount = (mebibytes: number | undefined) => (mebibytes ? { memory: `${mebibytes}Mi` } : undefined);
const timeText = (ms: number): string => new Date(ms).toISOString();

function podObject(pod: TestPod) {
  const { name, node, requestMi, limitMi, isNew, isKilled } = pod;
  const terminated = { reason: 'OOMKilled', exitCode: 137, finishedAt: timeText(nowMs - 5_000) };
  return {
    metadata: {
      ...{ namespace: 'shop', name: `${name}-0`, uid: uidOf(pod) },
      ownerReferences: [{ kind: 'StatefulSet', name, controller: true }],
    },
    spec: {
      nodeName: node,
      containers: [{ name: 'app', resources: { requests: amount(requestMi), limits: amount(limitMi) } }],
    },
    status: {
      phase: 'Running',
      startTime: timeText(isNew ? nowMs - 10_000 : createdAtMs),
      containerStatuses: [{ name: 'app', state: { running: {} }, lastState: isKilled ? { terminated } : {} }],
    },
  };
}

function summaryOf({ name, freeGi = 80 }: TestNode, all: readonly TestPod[]): object {
  const pods = all.filter(({ node, isUnmeasured }) => node === name && !isUnmeasured);
  const memory = (usedMi: number) => ({ workingSetBytes: usedMi * mi, rssBytes: usedMi * mi });
  const usedMi = pods.reduce((sum, pod) => sum + pod.usedMi, systemMi);
  const fs = { capacityBytes: 100 * gi, availableBytes: freeGi * gi, inodes: 1e6, inodesFree: 9e5 };
  return {
    node: {
      nodeName: name,
      memory: {
        ...memory(usedMi),
        availableBytes: (capacityMi - usedMi) * mi,
        time: timeText(nowMs - 15_000),
      },
      fs,
      runtime: { imageFs: fs },
    },
    pods: pods.map((pod) => ({
      podRef: { namespace: 'shop', name: `${pod.name}-0`, uid: uidOf(pod) },
      memory: memory(pod.usedMi),
      containers: [{ name: 'app', memory: memory(pod.usedMi) }],
    })),
  };
}

/** Undefined for a kubelet that doesn't answer. */
function documentAt(path: string, { nodes, pods }: ClusterState): object | undefined {
  const { pathname, searchParams } = new URL(path, 'http://api');
  const [, name, question] = /nodes\/([^/]+)\/proxy\/(.*)/.exec(pathname) ?? [];
  const node = nodes.find((one) => one.name === name);
  if (node?.isSilent) return undefined;
  const evictionHard = { 'memory.available': '100Mi', 'nodefs.available': '10%' };
  if (node) return question === 'configz' ? { kubeletconfig: { evictionHard } } : summaryOf(node, pods);
  const [, onNode] = /spec.nodeName=([^,]+)/.exec(searchParams.get('fieldSelector') ?? '') ?? [];
  const status = { capacity: amount(capacityMi), allocatable: amount(capacityMi - 100) };
  const lists: Record<string, readonly [kind: string, items: readonly object[]]> = {
    services: ['Service', [stores.stack]],
    nodes: ['Node', nodes.map((one) => ({ metadata: { name: one.name }, status }))],
    pods: ['Pod', pods.filter((pod) => pod.node === (onNode ?? pod.node)).map(podObject)],
    priorityclasses: ['PriorityClass', [{ metadata: { name: 'high' }, value: 1 }]],
    events: ['Event', []],
  };
  const [kind = '', items = []] = lists[pathname.split('/').at(-1) ?? ''] ?? [];
  return { kind: `${kind}List`, metadata: {}, items };
}

/** Calls `answer` to let the query through. */
export type QueryGate = (query: string, answer: () => void, response: ServerResponse) => void;

/** Runs a command on a terminal. */
type RunCommand = (...words: string[]) => Promise<SessionResult>;

export async function startKubelets(
  state: ClusterState,
  { url }: TestPrometheus,
  gate: QueryGate = (_query, answer) => answer(),
): Promise<RunCommand> {
  const PATH = `${dirname(requireTool('kubectl'))}:${process.env.PATH}`;
  const environment: Record<string, string> = { PATH, NO_COLOR: '1' };
  const session = startSession({ environment, nowMs, isTerminal: true, columns: 120 });
  onTestFinished(session.end);
  const { kubeconfig } = await startRecordedApi(session, (response, { path = '' }) => {
    if (path.includes('/api/v1/query'))
      return gate(decodeURIComponent(path), () => forwardQuery(path, url, response), response);
    const document = documentAt(path, state);
    sendJson(response, document ?? {}, document ? 200 : 502);
  });
  environment.KUBECONFIG = kubeconfig;
  return (...words) => session.run(...words, '--window.duration=2d');
}
