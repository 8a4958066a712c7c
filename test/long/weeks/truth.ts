/** What happens in a week, and what follows from it. Nothing here comes from `src`. */
import { dayMs, gi, hourMs, minuteMs } from '../../../demo/cluster/units.ts';
import { isDuring, type Period } from '../simulation/truth.ts';

/** The cluster changes and is scraped at this interval, which is the longest that Prometheus' lookback covers. */
export const stepMs = 5 * minuteMs;

export const resourceNames = ['memory', 'cpu', 'gpu'] as const;
export type ResourceName = (typeof resourceNames)[number];
export type Resources = Readonly<Record<ResourceName, number>>;

export const nodeSize: Resources = { memory: gi(15), cpu: 8, gpu: 0 };

/** A time in which a workload is over its request. It ends with the fix. */
export interface Excess extends Period {
  readonly firesWithinMs: number;
  /** It reaches twice the request, and has breaks. */
  readonly isRecurring?: boolean;
}

export interface Workload extends Period {
  readonly kind: 'Deployment' | 'StatefulSet' | 'CronJob' | 'EphemeralRunner';
  readonly name: string;
  readonly team: string;
  /** Without it, the workload must never alert. */
  readonly excess?: Excess;
  replicasAt(atMs: number): number;
  /** Another number replaces the pods. */
  releaseAt(atMs: number): number;
  requestsAt(atMs: number): Resources;
  usageAt(atMs: number, pod: Pod): number;
}

export interface Node {
  readonly name: string;
  /** The value of its pool label. */
  readonly group: string;
  readonly fromMs: number;
  untilMs: number;
  cordonedMs: number;
}

export interface Pod {
  readonly workload: Workload;
  readonly replica: number;
  readonly release: number;
  readonly requests: Resources;
  readonly node: Node;
  readonly fromMs: number;
  untilMs: number;
}

/** A replaced node group stays the same pool here, although its nodes get another label. */
export interface PoolPlan {
  readonly name: string;
  readonly size: Resources;
  readonly isTainted: boolean;
  readonly autoscaler?: 'karpenter' | 'cluster-autoscaler';
  /** Whether each week has the same sums as the one before. */
  readonly repeats: boolean;
  /** In a plan, without those that the autoscaler adds. */
  readonly nodes: readonly Node[];
  readonly workloads: readonly Workload[];
  /** What the seed chose, for the text of a failure. */
  readonly traits: readonly string[];
}

export interface Pool extends PoolPlan {
  readonly pods: readonly Pod[];
}

export const always: Period = { fromMs: -Infinity, untilMs: Infinity };

export const hourOfDay = (atMs: number): number => (atMs % dayMs) / hourMs;
export const isWeekday = (atMs: number): boolean => new Date(atMs).getUTCDay() % 6 !== 0;
/** Nine hours. */
export const isDaytime = (atMs: number): boolean => hourOfDay(atMs) >= 8 && hourOfDay(atMs) < 17;
export const isOfficeTime = (atMs: number): boolean => isDaytime(atMs) && isWeekday(atMs);

/** Such as `Mon, 02 Mar 14:10`. */
export const timeText = (atMs: number): string =>
  new Date(atMs).toUTCString().replace(/ \d{4}( \d\d:\d\d).*/, '$1');

/** The multiples of the interval within a period. */
export function timesIn({ fromMs, untilMs }: Period, intervalMs: number = stepMs): number[] {
  const timesMs: number[] = [];
  for (let atMs = Math.ceil(fromMs / intervalMs) * intervalMs; atMs < untilMs; atMs += intervalMs)
    timesMs.push(atMs);
  return timesMs;
}

export function overlap(first: Period, second: Period): Period {
  return { fromMs: Math.max(first.fromMs, second.fromMs), untilMs: Math.min(first.untilMs, second.untilMs) };
}

export function usableNodes(nodes: readonly Node[], atMs: number): Node[] {
  return nodes.filter((node) => isDuring(node, atMs) && atMs < node.cordonedMs);
}

export function requestedAt(pods: readonly Pod[], resource: ResourceName, atMs: number): number {
  return pods.reduce((total, pod) => total + (isDuring(pod, atMs) ? pod.requests[resource] : 0), 0);
}

export function staysWithinRequests({ pods }: Pool, period: Period): boolean {
  return pods.every((pod) =>
    timesIn(overlap(pod, period)).every((atMs) => pod.workload.usageAt(atMs, pod) <= pod.requests.memory),
  );
}

/** The pools on which the pods of this one may run. */
export function reachOf(pool: Pool, all: readonly Pool[]): readonly Pool[] {
  return pool.isTainted ? [pool] : all.filter(({ isTainted }) => !isTainted);
}
