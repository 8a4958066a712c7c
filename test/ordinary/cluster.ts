/**
 * A cluster on an ordinary day, unlike the demo: its nine nodes are healthy, names are long, 17 of its 70 pods have no
 * request, and only one application has a priority. Some workloads get new pods every day, and one of them peaks at night.
 * All names and amounts are made up.
 */
// cspell:ignore highmem fluentbit pdcsi cainjector
import { daily } from '../../demo/cluster/curves.ts';
import type { DemoCluster, DemoNode, DemoPod } from '../../demo/cluster/description.ts';
import { buildNode } from '../../demo/cluster/node.ts';
import type { ContainerSpec } from '../../demo/cluster/pod.ts';
import { dayMs, hourMs, mi, minuteMs } from '../../demo/cluster/units.ts';
import { type DeploymentSpec, podsOf } from '../../demo/cluster/workload.ts';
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
  /** All pods were replaced this many hours ago, and at that time on each earlier day. */
  readonly dailyRolloutHours?: number;
  /** Each pod uses this much for an hour of every night. The last one ended 13 hours ago. */
  readonly nightlyPeak?: number;
  /** Replaces the daily rollouts. A release with this peak ran for five hours, and was rolled back a day ago. */
  readonly rolledBackPeak?: number;
  /** Replaces the daily rollouts. This was the request until a rollout two hours ago. */
  readonly earlierRequest?: number;
}

interface Runaway {
  readonly peak: number;
  readonly hoursAgo: readonly number[];
  /** One more pod runs away instead, and is evicted at the first of the times. */
  readonly isEvicted?: boolean;
}

/** Amounts are in MiB. */
export interface WorkloadRow extends Traits {
  readonly path: string;
  /** The default is 1. A DaemonSet has a pod on each node. */
  readonly replicas?: number;
  readonly request?: number;
  readonly limit?: number;
  readonly peak: number;
}

const agent: Traits = { kind: 'DaemonSet', priorityClass: 'system-node-critical' };
const database: Traits = { kind: 'StatefulSet', pool: 'highmem' };

export const ordinaryWorkloadRows: readonly WorkloadRow[] = [
  { path: 'kube-system/fluentbit-gke', request: 200, limit: 500, peak: 60, ...agent },
  { path: 'kube-system/pdcsi-node', request: 20, limit: 100, peak: 14, ...agent },
  { path: 'monitoring/kube-prometheus-stack-prometheus-node-exporter', peak: 18, kind: 'DaemonSet' },
  { path: 'databases/orders-postgresql', replicas: 3, request: 8192, limit: 8192, peak: 6900, ...database },
  {
    path: 'databases/elasticsearch-master',
    replicas: 3,
    request: 8192,
    limit: 8192,
    peak: 4700,
    ...database,
  },
  { path: 'databases/sessions-redis-master', request: 1024, limit: 2048, peak: 1350, kind: 'StatefulSet' },
  { path: 'monitoring/prometheus-kube-prometheus-stack-prometheus', peak: 2900, kind: 'StatefulSet' },
  {
    path: 'storefront-production/product-catalog-service',
    replicas: 6,
    request: 3072,
    limit: 4096,
    peak: 820,
    dailyRolloutHours: 5,
  },
  {
    path: 'storefront-production/recommendation-engine-api',
    replicas: 4,
    request: 4096,
    limit: 6144,
    peak: 1500,
  },
  {
    path: 'storefront-production/storefront-web-frontend',
    replicas: 4,
    request: 1024,
    limit: 2048,
    peak: 430,
    dailyRolloutHours: 20,
  },
  {
    path: 'payments-production/payment-gateway-adapter',
    replicas: 3,
    request: 1024,
    limit: 1024,
    peak: 860,
    priorityClass: 'business-critical',
  },
  { path: 'payments-production/order-fulfillment-worker', replicas: 3, request: 256, limit: 1024, peak: 640 },
  {
    path: 'payments-production/invoice-pdf-renderer',
    replicas: 2,
    request: 256,
    limit: 512,
    peak: 380,
    killHours: [120, 72, 9],
  },
  { path: 'storefront-staging/product-catalog-service', request: 3072, limit: 4096, peak: 410 },
  { path: 'ingress-nginx/ingress-nginx-controller', replicas: 2, request: 90, peak: 240 },
  {
    path: 'kube-system/kube-dns',
    replicas: 2,
    request: 110,
    limit: 210,
    peak: 45,
    priorityClass: 'system-cluster-critical',
  },
  { path: 'monitoring/kube-prometheus-stack-grafana', peak: 310 },
  { path: 'monitoring/kube-prometheus-stack-kube-state-metrics', peak: 45 },
  { path: 'monitoring/kube-prometheus-stack-operator', peak: 38 },
  { path: 'cert-manager/cert-manager', peak: 42 },
  { path: 'cert-manager/cert-manager-cainjector', peak: 80 },
  { path: 'argocd/argocd-repo-server', peak: 220 },
  { path: 'argocd/argocd-server', peak: 70 },
  {
    path: 'catalog-production/supplier-feed-importer',
    request: 256,
    peak: 115,
    nightlyPeak: 1024,
    dailyRolloutHours: 7,
  },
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

const isNight = (fromNowMs: number): boolean => (14 * hourMs + fromNowMs + 30 * dayMs) % dayMs < hourMs;

function containerOf(row: WorkloadRow, key: string, index: number, nowMs: number): ContainerSpec {
  const { request = 0, limit = 0, peak, killHours = [], runaway, nightlyPeak = 0 } = row;
  const peakBytes = mi(peak) * (1 - 0.02 * index);
  const calm = daily(0.8 * peakBytes, peakBytes, 18, key);
  const usual = (fromNowMs: number): number =>
    Math.max(
      calm(fromNowMs),
      isNight(fromNowMs) ? mi(nightlyPeak) : 0,
      runaway && index === 0 ? runawayBytes(runaway, fromNowMs) : 0,
    );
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

type Rollouts = NonNullable<DeploymentSpec['rollouts']>;

function containersOf(row: WorkloadRow, nowMs: number): DeploymentSpec['containers'] {
  const { sidecar } = row;
  return (key, index) => [
    containerOf(row, key, index, nowMs),
    ...(sidecar ? [{ name: sidecar.name, request: mi(sidecar.request), usage: mi(sidecar.usage) }] : []),
  ];
}

function rolloutsOf(row: WorkloadRow, nowMs: number): Rollouts {
  const { dailyRolloutHours, rolledBackPeak, earlierRequest } = row;
  const rollout = (agoHours: number, before: Partial<WorkloadRow> = {}): Rollouts[number] => ({
    agoHours,
    containersBefore: containersOf({ ...row, ...before }, nowMs),
  });
  if (earlierRequest !== undefined) return [rollout(2, { request: earlierRequest })];
  if (rolledBackPeak !== undefined)
    return [rollout(29), { ...rollout(24, { peak: rolledBackPeak }), isRollback: true }];
  if (dailyRolloutHours === undefined) return [];
  return [6, 5, 4, 3, 2, 1, 0].map((days) => rollout(dailyRolloutHours + 24 * days));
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
    const { path, replicas = 1, request, kind, pool = 'default', priorityClass, runaway } = row;
    const [namespace = '', name = ''] = path.split('/');
    const emptiest = loads.filter(({ node }) => node.pool === pool).sort((a, b) => a.requested - b.requested);
    const placed = new Set<number>();
    const place = (index: number): string | undefined => {
      const host = emptiest[index % emptiest.length];
      // The scheduler counts 200Mi for a pod without a request. A pod of a rollout takes the place of its predecessor.
      if (host && !placed.has(index)) host.requested += request || 200;
      placed.add(index);
      return host?.node.name;
    };
    const evictedHours = runaway?.isEvicted ? runaway.hoursAgo[0] : undefined;
    const spec = {
      kind: kind ?? 'Deployment',
      namespace,
      name,
      replicas: evictedHours === undefined ? replicas : replicas + 1,
      priorityClass,
      containers: containersOf(row, nowMs),
      rollouts: rolloutsOf(row, nowMs),
    } as const;
    return podsOf(spec, place, { nowMs, daemonNodes }).map((pod, index) =>
      index === 0 && evictedHours !== undefined
        ? { ...pod, end: { atMs: nowMs - evictedHours * hourMs, phase: 'Failed', reason: 'Evicted' } }
        : pod,
    );
  });
  return { nowMs, nodes, pods, priorityClasses: { 'business-critical': 100_000 }, autoscalers: [] };
}
