/**
 * A cluster on an ordinary day, unlike the demo: its nine nodes are healthy, names are long, 17 of its 69 pods have no
 * request, and only one application has a priority. All names and amounts are made up.
 */
// cspell:ignore highmem fluentbit pdcsi cainjector
import { daily } from '../../demo/cluster/curves.ts';
import type { DemoCluster, DemoNode, DemoPod } from '../../demo/cluster/description.ts';
import { buildNode } from '../../demo/cluster/node.ts';
import type { ContainerSpec } from '../../demo/cluster/pod.ts';
import { hourMs, mi, minuteMs } from '../../demo/cluster/units.ts';
import { podsOf } from '../../demo/cluster/workload.ts';
import { type NameStyle, type NodePlace, nodeNamers } from './node-names.ts';

export type OrdinaryNode = DemoNode & NodePlace;

export interface OrdinaryCluster extends DemoCluster {
  readonly nodes: readonly OrdinaryNode[];
}

interface Traits {
  /** The default is Deployment. Each pod of a StatefulSet has a zonal disk. */
  readonly kind?: 'DaemonSet' | 'StatefulSet';
  readonly pool?: string;
  readonly priorityClass?: string;
  /** How many hours ago the first pod was killed at its limit. */
  readonly killHours?: readonly number[];
  /** Each pod also has this container, with steady usage. */
  readonly sidecar?: { readonly name: string; readonly request: number; readonly usage: number };
  /** The first pod grows for 40 minutes until each of these times. */
  readonly runaway?: Runaway;
}

interface Runaway {
  readonly peak: number;
  readonly hoursAgo: readonly number[];
  /** One more pod runs away instead, and is evicted at the first of the times. */
  readonly isEvicted?: boolean;
}

/** Amounts are in MiB, and 0 means that one is not set. */
export type WorkloadRow = readonly [
  path: string,
  replicas: number,
  request: number,
  limit: number,
  peak: number,
  traits?: Traits,
];

const agent: Traits = { kind: 'DaemonSet', priorityClass: 'system-node-critical' };
const database: Traits = { kind: 'StatefulSet', pool: 'highmem' };

export const ordinaryWorkloadRows: readonly WorkloadRow[] = [
  ['kube-system/fluentbit-gke', 0, 200, 500, 60, agent],
  ['kube-system/pdcsi-node', 0, 20, 100, 14, agent],
  ['monitoring/kube-prometheus-stack-prometheus-node-exporter', 0, 0, 0, 18, { kind: 'DaemonSet' }],
  ['databases/orders-postgresql', 3, 8192, 8192, 6900, database],
  ['databases/elasticsearch-master', 3, 8192, 8192, 4700, database],
  ['databases/sessions-redis-master', 1, 1024, 2048, 1350, { kind: 'StatefulSet' }],
  ['monitoring/prometheus-kube-prometheus-stack-prometheus', 1, 0, 0, 2900, { kind: 'StatefulSet' }],
  ['storefront-production/product-catalog-service', 6, 3072, 4096, 820],
  ['storefront-production/recommendation-engine-api', 4, 4096, 6144, 1500],
  ['storefront-production/storefront-web-frontend', 4, 1024, 2048, 430],
  ['payments-production/payment-gateway-adapter', 3, 1024, 1024, 860, { priorityClass: 'business-critical' }],
  ['payments-production/order-fulfillment-worker', 3, 256, 1024, 640],
  ['payments-production/invoice-pdf-renderer', 2, 256, 512, 380, { killHours: [120, 72, 9] }],
  ['storefront-staging/product-catalog-service', 1, 3072, 4096, 410],
  ['ingress-nginx/ingress-nginx-controller', 2, 90, 0, 240],
  ['kube-system/kube-dns', 2, 110, 210, 45, { priorityClass: 'system-cluster-critical' }],
  ['monitoring/kube-prometheus-stack-grafana', 1, 0, 0, 310],
  ['monitoring/kube-prometheus-stack-kube-state-metrics', 1, 0, 0, 45],
  ['monitoring/kube-prometheus-stack-operator', 1, 0, 0, 38],
  ['cert-manager/cert-manager', 1, 0, 0, 42],
  ['cert-manager/cert-manager-cainjector', 1, 0, 0, 80],
  ['argocd/argocd-repo-server', 1, 0, 0, 220],
  ['argocd/argocd-server', 1, 0, 0, 70],
];

function buildNodes(style: NameStyle): readonly OrdinaryNode[] {
  return Array.from({ length: 9 }, (_, index) => {
    const isLarge = index >= 6;
    const place = { index, pool: isLarge ? 'highmem' : 'default', zone: `europe-west1-${'bcd'[index % 3]}` };
    const spec = {
      name: nodeNamers[style](place),
      capacityBytes: mi(isLarge ? 32_100 : 16_000),
      allocatableBytes: mi(isLarge ? 28_400 : 13_300),
      system: (): number => mi(900),
    };
    return { ...buildNode(spec, `10.132.0.${index + 2}`), ...place };
  });
}

function runawayBytes({ peak, hoursAgo }: Runaway, fromNowMs: number): number {
  const minutesLeft = hoursAgo
    .map((hours) => (-hours * hourMs - fromNowMs) / minuteMs)
    .filter((minutes) => minutes > 0);
  // It stays at its peak for the last four minutes, so that a sample has it.
  return mi(Math.round(peak * Math.min(1, (40 - Math.min(40, ...minutesLeft)) / 36)));
}

function containerOf(row: WorkloadRow, key: string, index: number, nowMs: number): ContainerSpec {
  const [, , request, limit, peak, { killHours = [], runaway } = {}] = row;
  const peakBytes = mi(peak) * (1 - 0.02 * index);
  const calm = daily(0.8 * peakBytes, peakBytes, 18, key);
  const usual = (fromNowMs: number): number =>
    Math.max(calm(fromNowMs), runaway && index === 0 ? runawayBytes(runaway, fromNowMs) : 0);
  const killsMs = index === 0 ? killHours.map((hours) => nowMs - hours * hourMs) : [];
  const isBeforeKill = (timeMs: number): boolean =>
    killsMs.some((atMs) => atMs > timeMs && atMs - timeMs <= 10 * minuteMs);
  return {
    ...(request > 0 && { request: mi(request), cpuRequest: 0.1 }),
    ...(limit > 0 && { limit: mi(limit) }),
    // The curve counts from now, so that the numbers don't depend on the time of day.
    usage: (timeMs) => (isBeforeKill(timeMs) ? mi(limit - 5) : usual(timeMs - nowMs)),
    restarts: killsMs.map((atMs) => ({ atMs, reason: 'OOMKilled' })),
  };
}

export interface OrdinaryOptions {
  readonly nowMs: number;
  readonly style?: NameStyle;
  readonly workloads?: readonly WorkloadRow[];
}

export function buildOrdinaryCluster({
  nowMs,
  style = 'gke',
  workloads = ordinaryWorkloadRows,
}: OrdinaryOptions): OrdinaryCluster {
  const nodes = buildNodes(style);
  const daemonNodes = nodes.map(({ name }) => name);
  const loads = nodes.map((node) => ({ node, requested: 0 }));
  const pods = workloads.flatMap((row): readonly DemoPod[] => {
    const [path, replicas, request, , , { kind, pool = 'default', priorityClass, sidecar, runaway } = {}] =
      row;
    const [namespace = '', name = ''] = path.split('/');
    const emptiest = loads.filter(({ node }) => node.pool === pool).sort((a, b) => a.requested - b.requested);
    const place = (index: number): string | undefined => {
      const host = emptiest[index % emptiest.length];
      // The scheduler counts 200Mi for a pod without a request.
      if (host) host.requested += request || 200;
      return host?.node.name;
    };
    const containers = (key: string, index: number): ContainerSpec[] => [
      containerOf(row, key, index, nowMs),
      ...(sidecar ? [{ name: sidecar.name, request: mi(sidecar.request), usage: mi(sidecar.usage) }] : []),
    ];
    const evictedHours = runaway?.isEvicted ? runaway.hoursAgo[0] : undefined;
    const spec = {
      kind: kind ?? 'Deployment',
      namespace,
      name,
      replicas: evictedHours === undefined ? replicas : replicas + 1,
      priorityClass,
      containers,
    } as const;
    return podsOf(spec, place, { nowMs, daemonNodes }).map((pod, index) =>
      index === 0 && evictedHours !== undefined
        ? { ...pod, end: { atMs: nowMs - evictedHours * hourMs, phase: 'Failed', reason: 'Evicted' } }
        : pod,
    );
  });
  return { nowMs, nodes, pods, priorityClasses: { 'business-critical': 100_000 }, autoscalers: [] };
}
