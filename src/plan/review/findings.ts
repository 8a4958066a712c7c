import { readableBytes } from '../../base/foundation/byte-text.ts';
import type { WaitingPod } from '../../rank/cluster/workloads/workload-facts.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import type { PriorityCount } from '../../rank/ranking/snapshot.ts';

export interface Finding<Id extends string = string> {
  readonly id: Id;
  readonly title: string;
  readonly numbers: string;
  readonly remedy: string;
}

/** One row of a table of findings. */
export interface FindingRule<Subject> {
  readonly title: string;
  /** Undefined or false if there is nothing to report. */
  readonly find: (subject: Subject) => Pick<Finding, 'numbers' | 'remedy'> | undefined | false;
  /** If one of these is found, this one is not reported. */
  readonly explainedBy?: readonly string[];
}

export function findAll<Id extends string, Subject>(
  rules: Readonly<Record<Id, FindingRule<Subject>>>,
  subject: Subject,
): Finding<Id>[] {
  const found = (Object.entries(rules) as [Id, FindingRule<Subject>][]).flatMap(([id, rule]) => {
    const says = rule.find(subject);
    return says ? [{ id, title: rule.title, ...says }] : [];
  });
  const ids = new Set<string>(found.map(({ id }) => id));
  return found.filter(({ id }) => !(rules[id].explainedBy ?? []).some((other) => ids.has(other)));
}

export function percent(ratio: number): string {
  const value = ratio * 100;
  return `${value > 0 && value < 10 ? value.toFixed(1) : Math.round(value)}%`;
}

const memoryFields = [
  'capacityBytes',
  'allocatableBytes',
  'requestsBytes',
  'workingSetBytes',
  'podsBytes',
] as const;

/** Memory of one node or of all nodes: `workingSetBytes` is what the whole node uses, `podsBytes` what its pods use. */
export type NodeMemory = Readonly<Record<(typeof memoryFields)[number], number | undefined>>;

/** Pods that are starting or ending have no stats. If more than this share has none, the usage of the pods is unknown. */
const FEW_WITHOUT_STATS = 0.1;

export function memoryOfNode({ node, requestsBytes, pods }: RankedNode): NodeMemory {
  const { capacityBytes, allocatableBytes, workingSetBytes } = node;
  const known = pods.flatMap(({ pod }) => pod.usageBytes ?? []);
  const isKnown = node.hasUsageData && pods.length - known.length <= pods.length * FEW_WITHOUT_STATS;
  const podsBytes = isKnown ? known.reduce((sum, bytes) => sum + bytes, 0) : undefined;
  return { capacityBytes, allocatableBytes, requestsBytes, workingSetBytes, podsBytes };
}

/** Sums over the nodes with complete data, so that the sums can be compared. */
export function sumMemory(memories: readonly NodeMemory[]): NodeMemory {
  const whole = memories.filter(isWhole);
  const sums = memoryFields.map((field) => [
    field,
    whole.length === 0 ? undefined : whole.reduce((sum, memory) => sum + (memory[field] ?? 0), 0),
  ]);
  return Object.fromEntries(sums) as NodeMemory;
}

export function isWhole(memory: NodeMemory): boolean {
  return Object.values(memory).every((bytes) => bytes !== undefined);
}

interface NodeSubject extends NodeMemory {
  /** What system services use, if they are what fills the memory. */
  readonly outsideBytes: number | undefined;
}

const FULL_RATIO = 0.9;
const IDLE_BY_USE = 0.5;
const EMPTY_BY_REQUESTS = 0.7;

/** Findings about a node, or about the cluster as a whole. */
export const nodeFindings = {
  scheduling_problem: {
    title: 'no new pods fit, but memory is free',
    find: ({ allocatableBytes, requestsBytes, podsBytes }) => {
      const requests = ratio(requestsBytes, allocatableBytes);
      const use = ratio(podsBytes, allocatableBytes);
      if (!(requests >= FULL_RATIO) || !(use <= IDLE_BY_USE)) return undefined;
      return {
        numbers: `requests ${percent(requests)} of allocatable, but uses ${percent(use)}`,
        remedy: 'lower requests that are too high',
      };
    },
  },
  eviction_problem: {
    title: 'memory is used up, but new pods still fit',
    find: ({ allocatableBytes, capacityBytes, requestsBytes, workingSetBytes, outsideBytes }) => {
      const requests = ratio(requestsBytes, allocatableBytes);
      const use = ratio(workingSetBytes, capacityBytes);
      if (!(use >= FULL_RATIO) || !(requests <= EMPTY_BY_REQUESTS)) return undefined;
      const outside = outsideBytes === undefined ? '' : `, ${readableBytes(outsideBytes)} outside pods`;
      const step =
        outsideBytes === undefined
          ? 'raise requests that are exceeded'
          : 'find what uses memory outside pods';
      return {
        numbers: `requests ${percent(requests)} of allocatable, yet ${percent(use)} of its memory is used${outside}`,
        remedy: `the scheduler still places pods there: ${step}, or reserve more for the system (systemReserved, kubeReserved)`,
      };
    },
  },
} as const satisfies Record<string, FindingRule<NodeSubject>>;

interface ClusterSubject {
  /** The number of evictable pods for each known priority. */
  readonly priorities: readonly (PriorityCount & { readonly priority: number })[];
  /** Evictable pods whose class has an unknown value. */
  readonly unmappedPods: number;
  readonly waitingPods: readonly WaitingPod[];
  readonly largestAllocatableBytes: number;
}

/** If more pods than this have the highest class, it doesn't protect them from each other. */
const INFLATION_RATIO = 0.5;

export const clusterFindings = {
  priority_inflation: {
    title: 'priority inflation',
    find: ({ priorities, unmappedPods }) => {
      const all = priorities.reduce((sum, { pods }) => sum + pods, unmappedPods);
      const [highest, ...lower] = priorities.toSorted((a, b) => b.priority - a.priority || b.pods - a.pods);
      if (highest === undefined || lower.length === 0 || highest.pods <= all * INFLATION_RATIO) {
        return undefined;
      }
      // The default priority is the highest if a few placeholders have a negative one, which is their purpose.
      if (highest.priority <= 0) return undefined;
      // Pods of unknown classes may have a higher priority than the default.
      if (unmappedPods > 0 && highest.priorityClass === undefined) return undefined;
      const name = highest.priorityClass ?? 'no class';
      return {
        numbers: `${highest.pods} of ${all} evictable pods (${percent(highest.pods / all)}) have the highest ${unmappedPods > 0 ? 'known ' : ''}priority, ${highest.priority} (${name})`,
        remedy:
          'use the highest class only for pods that must survive: if most pods have it, it protects none',
      };
    },
  },
  request_above_any_node: {
    title: 'request above any node',
    find: ({ waitingPods, largestAllocatableBytes }) => {
      const tooLarge = waitingPods.filter(({ requestBytes }) => requestBytes > largestAllocatableBytes);
      if (tooLarge.length === 0) return undefined;
      const names = tooLarge.map(
        ({ namespace, name, requestBytes }) => `${namespace}/${name} (${readableBytes(requestBytes)})`,
      );
      return {
        numbers: `${names.join(', ')}: the largest node has ${readableBytes(largestAllocatableBytes)} allocatable`,
        remedy: 'it waits for a larger node: lower the request or add one',
      };
    },
  },
} as const satisfies Record<string, FindingRule<ClusterSubject>>;

/** NaN if either is unknown, so that every comparison is false. */
function ratio(part: number | undefined, whole: number | undefined): number {
  return part === undefined || whole === undefined || whole === 0 ? Number.NaN : part / whole;
}
