/** What is known about the capacity of a pool. The page imports this, so it must import no parser. */
export const poolVerdicts = {
  under_requested: 'under-requested',
  full: 'full',
  over_requested: 'over-requested',
  balanced: 'balanced',
  reserved: 'reserved',
} as const;

export type PoolVerdict = keyof typeof poolVerdicts;

/** The totals of all nodes at the moment `atMs`. */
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
  /** The past moment whose load limits the count. It is undefined if the present load does. */
  readonly atMs?: number | undefined;
}

/** The memory of a pool, or of a cluster without its reserved pools. `show/answers/pools/pools.ts` describes the fields. */
export interface Capacity {
  readonly nodes: number;
  readonly allocatableBytes: number | undefined;
  readonly requestedBytes: number;
  readonly unknownRequests: number;
  readonly usageBytes: number | undefined;
  readonly plannedBytes: number | undefined;
  readonly peakRatio: number | undefined;
  readonly peakAccuracy: 'measured' | 'estimated' | 'at_least' | undefined;
  /**
   * The highest share of the allocatable memory that was requested. A past spike in one sample is ignored.
   */
  readonly peakRequestedRatio?: number | undefined;
  /** The moment at which the sum of requests and usage was highest. */
  readonly busiest?: BusiestTime | undefined;
  /** When usage was furthest above the requests. Only for the verdict `under_requested`. */
  readonly mostOverRequests?: BusiestTime | undefined;
  readonly week?: CapacityWeek | undefined;
  /** The time at which the history begins, if that is within the window. */
  readonly sinceMs?: number | undefined;
  /** Cordoned nodes count in `nodes` and `allocatableBytes`, but they cannot take the pods of other nodes. */
  readonly cordonedNodes?: number | undefined;
  readonly cordonedBytes?: number | undefined;
  /**
   * How many nodes are spare both now and throughout the window. Without a history, it covers only the
   * present.
   */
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

export const removalLimitKinds = [
  // A rehearsal with one more node failed.
  'requests',
  'overload',
  'stateful_set',
  'placement',
  // No other node may be removed.
  'last_nodes',
  'earlier_usage',
  'three_replicas',
  'needed_nodes',
  'control_plane',
  'reserved',
  'scales',
  'held_raises',
  'waiting_pods',
  // Evidence is missing.
  'short_history',
  'gaps',
  'took_over',
  'grew',
  'pod_limit',
  'unknown_zones',
  'unknown_volume_node',
  'unknown_driver',
  'changed_template',
  'late_samples',
  'earlier_unread',
  'missing_data',
] as const;

/** Why no more nodes can be removed. */
export interface RemovalLimit {
  readonly kind: (typeof removalLimitKinds)[number];
  /** The resource that runs out, for `requests`. */
  readonly resource?: string;
  /** The node that fills up, for `overload`. */
  readonly node?: string;
  /** The pod, workload or claim that the reason is about, as `namespace/name`. */
  readonly holder?: string | undefined;
  /** The storage drivers that may keep data on nodes, for `unknown_driver`. */
  readonly drivers?: readonly string[];
  /** The reason why each remaining node stays, for `needed_nodes`. */
  readonly needs?: readonly NodeNeed[];
  /** The whole days of history, for `short_history`. */
  readonly days?: number;
  /** True if the rehearsal failed only with the requests that the plan would set. */
  readonly isAfterPlan?: boolean;
}

export function isEvidenceMissing({ kind }: RemovalLimit): boolean {
  return removalLimitKinds.indexOf(kind) >= removalLimitKinds.indexOf('short_history');
}

/**
 * Returns whether the number of removable nodes is known. A pool without a spare node can't remove any, so
 * its number is known even if other evidence is missing.
 */
export function isRemovalKnown(limit: RemovalLimit, spareNodes: number | null | undefined): boolean {
  return spareNodes === 0 || !isEvidenceMissing(limit);
}

/**
 * A node with several reasons to stay gets the first in this list. The reasons about stored data come first,
 * because an operator may overrule the others.
 */
export const keepReasons = [
  'local_volume',
  'unused_volume',
  'volume_server',
  'host_path',
  'empty_dir',
  'unknown_volume',
  'protected_node',
  'protected_pod',
  'disruption_budget',
  'no_owner',
] as const;

/** A node that must stay. */
export interface KeptNode {
  readonly node: string;
  /** The pod that keeps it, as `namespace/name`. For `unused_volume` and `volume_server`, it is the claim, and for `protected_node`, the node. */
  readonly holder: string;
  readonly reason: (typeof keepReasons)[number];
}

export type NodeNeed = KeptNode['reason'] | 'control_plane' | 'zone';

export interface Removal {
  /** The names of the nodes, in the order to drain them. */
  readonly nodes: readonly string[];
  /**
   * `afterPlan` names all nodes that can be removed once the plan is rolled out, and `afterPlanBytes` is
   * their allocatable memory.
   */
  readonly afterPlan: readonly string[];
  readonly afterPlanBytes: number;
  readonly kept?: readonly KeptNode[];
  /**
   * This is set if it is unknown which nodes hold the data of a volume, so that even a drained node may hold
   * some.
   */
  readonly unplaced?: RemovalLimit | undefined;
  /** The offer depends on these facts, which are unchecked. */
  readonly conditions?: readonly ('pools' | 'budgets')[];
  /** The resources that the Kubernetes API did not list. Undefined if it was not asked. */
  readonly unlisted?: readonly string[] | undefined;
  /**
   * The length of the longest gap in the history, if it is long. The rehearsal assumes that these hours were
   * like the same hours of other days.
   */
  readonly gapHours?: number | undefined;
  /** The workloads with an undecided large raise, as `namespace/name`, if no node can be removed only because of those. */
  readonly undecided?: readonly string[] | undefined;
  /** The workload whose peak gets room without a patch, if no node can be removed only because of that. */
  readonly keptFor?: string | undefined;
  /** The offer leaves room for the highest usage of this many days. */
  readonly knownDays?: number | undefined;
  /** Set if the usage of a day before the window keeps nodes that could go otherwise. */
  readonly earlierPeak?: { readonly usedBytes: number; readonly atMs: number; readonly keptNodes: number };
  /** How many nodes the pool had in the rehearsal, without the drained ones. */
  readonly ofNodes: number;
  readonly limit: RemovalLimit;
  /**
   * Printed kubectl commands take `kubectlFlags` to reach the pool's cluster. Printed evictrank commands also
   * repeat the settings in `ownFlags`.
   */
  readonly kubectlFlags?: readonly string[];
  readonly ownFlags?: readonly string[];
}

/** The step that would let a pool without a spare node survive the failure of a node. */
export type FailureRemedy =
  | { readonly kind: 'plan' | 'repair' | 'other_pools' | 'uncordon' }
  /** `limit` is what the pool lacks after the plan. */
  | { readonly kind: 'add_node' | 'add_nodes'; readonly limit?: SpareLimit }
  /** The large raises of these workloads would make lower requests safe. Each name has its namespace. */
  | { readonly kind: 'decide'; readonly names: readonly string[] }
  /**
   * `flags` are the options that the review needs to lower the requests. The list is empty if no patch can
   * change those requests.
   */
  | {
      readonly kind: 'lower_requests';
      readonly flags: readonly string[];
      readonly jobNames?: readonly string[];
    };

export interface FullNode {
  readonly name: string;
  /** The node's lowest headroom in the window. */
  readonly headroomBytes: number;
  readonly isFilledBySystem?: boolean;
}

export interface UnscheduledPod {
  /** The name starts with the namespace. */
  readonly name: string;
  readonly requestBytes: number;
  /** A pod lacks `memory` if no node has enough left, and a `larger_node` if even an empty one would be too small. */
  readonly lacks: 'memory' | 'larger_node' | 'unknown';
}

export interface PoolCapacity extends Capacity, LargestChanges {
  readonly pool: string;
  /** True if no label names it, so that it may be several pools of similar nodes. */
  readonly isGuessed?: boolean | undefined;
  readonly nodeNames?: readonly string[] | undefined;
  /** The cordoned nodes of a fixed pool that have no pod left to move. */
  readonly drainedNodes?: readonly string[];
  /**
   * True if its nodes run the control plane in static pods. On k3s, the control plane is a system service
   * instead.
   */
  readonly hasStaticControlPlane?: boolean;
  readonly failureRemedy?: FailureRemedy | undefined;
  readonly hasHeldRaises?: boolean;
  /** True if its figures for the time after the changes hold only if its cluster has its own manifests. */
  readonly needsOwnManifests?: boolean;
  /**
   * The lowest node count of an autoscaled pool, if it spent most of the window at that count with nodes to
   * spare.
   */
  readonly idleMinimum?: number | undefined;
  /** True if it is a single node that stayed nearly empty throughout the window. */
  readonly isOversized?: boolean;
  /** The removal is undefined until it has been rehearsed. */
  readonly removal?: Removal | undefined;
}

/** Returns undefined if the pool scales by itself, or if evidence is missing. */
export function knownRemoval({ removal, isAutoscaled }: PoolCapacity): Removal | undefined {
  return removal && !isAutoscaled && !isEvidenceMissing(removal.limit) ? removal : undefined;
}

export interface ClusterCapacity extends Capacity {
  readonly cluster?: string;
  /** The pool that limits `spareNodes`. */
  readonly tightestPool?: string | undefined;
  /** Why the busiest time is unknown, if a query has failed or not ended. */
  readonly historyFailure?: string | undefined;
  readonly fullNodes?: readonly FullNode[];
  /** How many nodes seem to run pods that are not listed, if any does. */
  readonly nodesWithUnknownPods?: number | undefined;
  /** The pods that have waited ten minutes for a node. Undefined = unknown. */
  readonly waitingPods?: readonly UnscheduledPod[] | undefined;
  /** The largest pool comes first. */
  readonly pools: readonly PoolCapacity[];
}

/** Counting stops here: a higher count would not change the advice, and takes longer to simulate. */
export const maxSpareNodes = 10;
