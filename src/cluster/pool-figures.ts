/** What is known about the capacity of a pool. The page imports this, so it must import no parser. */
export const poolVerdicts = {
  under_requested: 'under-requested',
  full: 'full',
  over_requested: 'over-requested',
  balanced: 'balanced',
  reserved: 'reserved',
} as const;

export type PoolVerdict = keyof typeof poolVerdicts;

/** Sums over the nodes of one moment. */
export interface BusiestTime {
  readonly atMs: number;
  readonly nodes: number;
  readonly allocatableBytes: number;
  readonly requestedBytes: number;
  readonly usageBytes: number;
}

/** The busiest moment of each hour, oldest first. Null = unknown. */
export interface CapacityWeek {
  /** When the first hour began. */
  readonly startMs: number;
  readonly stepMs: number;
  readonly allocatableBytes: readonly (number | null)[];
  readonly requestedBytes: readonly (number | null)[];
  readonly usageBytes: readonly (number | null)[];
}

export const spareLimitKinds = [
  // With one more node lost, these requests would not fit.
  'memory',
  'cpu',
  'pods',
  'device',
  // The pods used more memory than would be left.
  'usage',
  // The pods fit, but a node that gets them evicts pods.
  'overload',
  // The other nodes are cordoned, tainted, not ready or without data.
  'no_host',
  'last_node',
  'counted_to_10',
  // The reasons why there is no count.
  'scales',
  'dedicated_node',
  'nothing_moves',
  'unknown',
] as const;

/** Why no more nodes are spare, or why there is no count. */
export interface SpareLimit {
  readonly kind: (typeof spareLimitKinds)[number];
  /** For `device`, as kube-state-metrics names it: `nvidia_com_gpu`. */
  readonly resource?: string | undefined;
  /** For `overload`: the node, and what it uses outside of pods, if that is unusually much. */
  readonly node?: string | undefined;
  readonly systemBytes?: number | undefined;
  /** Set if an earlier moment limits the count. */
  readonly atMs?: number | undefined;
}

/** The memory of a pool, or of a cluster without its reserved pools. `answers/pools.ts` describes the fields. */
export interface Capacity {
  readonly nodes: number;
  readonly allocatableBytes: number | undefined;
  readonly requestedBytes: number;
  readonly unknownRequests: number;
  readonly usageBytes: number | undefined;
  readonly plannedBytes: number | undefined;
  readonly peakRatio: number | undefined;
  readonly peakAccuracy: 'measured' | 'estimated' | 'at_least' | undefined;
  /** The highest share of the allocatable memory that was requested, apart from a single moment. */
  readonly peakRequestedRatio?: number | undefined;
  /** When requests and usage together were highest. */
  readonly busiest?: BusiestTime | undefined;
  /** When usage was furthest above the requests. Only for the verdict `under_requested`. */
  readonly mostOverRequests?: BusiestTime | undefined;
  readonly week?: CapacityWeek | undefined;
  /** When its history begins, if that is within the window. */
  readonly sinceMs?: number | undefined;
  /** They are part of `nodes` and `allocatableBytes`, but no room for the pods of other nodes. */
  readonly cordonedNodes?: number | undefined;
  readonly cordonedBytes?: number | undefined;
  /** Spare now and throughout the window. Without `busiest`, only the present is known. */
  readonly spareNodes: number | undefined;
  readonly plannedSpareNodes: number | undefined;
  readonly spareLimit?: SpareLimit | undefined;
  readonly spareNodesNow?: number | undefined;
  readonly plannedSpareNodesNow?: number | undefined;
  readonly evictions: number | undefined;
  readonly fillsFirst: 'memory' | 'cpu' | 'pods' | 'devices' | undefined;
  readonly isAutoscaled: boolean;
  readonly verdict: PoolVerdict | undefined;
}

/** What the plan changes for the pods of a workload in one pool. Negative = freed. */
export interface PoolChange {
  readonly namespace: string;
  readonly workload: string;
  readonly changeBytes: number;
}

export interface LargestChanges {
  readonly largestDecrease?: PoolChange | undefined;
  readonly largestIncrease?: PoolChange | undefined;
}

export interface PoolCapacity extends Capacity, LargestChanges {
  readonly pool: string;
  /** True if no label names it, so that it may be several pools of similar nodes. */
  readonly isGuessed?: boolean | undefined;
  readonly nodeNames?: readonly string[] | undefined;
}

export interface ClusterCapacity extends Capacity {
  readonly cluster?: string;
  /** The pool that limits `spareNodes`. */
  readonly tightestPool?: string | undefined;
  /** The largest first. */
  readonly pools: readonly PoolCapacity[];
}

/** Counting stops here: a higher count would not change the advice, and takes longer to simulate. */
export const mostSpareNodes = 10;
