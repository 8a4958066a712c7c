/**
 * How much more memory the pods of a node can use before the first eviction, and what an eviction frees.
 *
 * The kubelet watches two memory signals (`makeSignalObservations` in pkg/kubelet/eviction/helpers.go): the available
 * memory of the machine, and what is left of the memory limit of all pods. It evicts if either is below the hard
 * threshold of memory.available.
 */
import { wholeValue } from '../foundation/quantity.ts';
import type { KubeletRules } from './kubelet-version.ts';
import { type Signal, type ThresholdValue, thresholdQuantity } from './threshold.ts';
import type { PodToRank } from './unknown-priority.ts';

export type MemorySignal = Extract<Signal, 'memory.available' | 'allocatableMemory.available'>;

/** Memory left until each signal meets its threshold; negative = met, undefined = unknown. */
export interface Headroom {
  /** `memory.available`: includes memory used outside of pods. */
  readonly nodeBytes: number | undefined;
  /** `allocatableMemory.available`: only pods count. */
  readonly podsBytes: number | undefined;
}

/** Memory of a node. Unknown values are undefined. */
export interface NodeMemory {
  readonly capacityBytes: number | undefined;
  /** `status.allocatable`. */
  readonly allocatableBytes: number | undefined;
  /** Reserved for huge pages and not part of `status.allocatable`; undefined = none. */
  readonly hugePagesBytes: number | undefined;
  readonly workingSetBytes: number | undefined;
  readonly availableBytes: number | undefined;
  readonly podsWorkingSetBytes: number | undefined;
  /** Memory limit of the cgroup of all pods. Only the Summary API has it. */
  readonly podsLimitBytes: number | undefined;
}

/** Computes memory.available for sources that don't report it. */
export function availableMemory(
  { capacityBytes, workingSetBytes, hugePagesBytes = 0 }: Partial<NodeMemory>,
  { subtractsHugePages }: Pick<KubeletRules, 'subtractsHugePages'>,
): number | undefined {
  const unusedBytes = subtract(capacityBytes, workingSetBytes);
  return subtract(unusedBytes, subtractsHugePages ? hugePagesBytes : 0);
}

/** What the kubelet subtracts from the capacity for reservations and its hard threshold (`GetNodeAllocatableReservation`). */
export function withheldMemory({
  capacityBytes,
  allocatableBytes,
  hugePagesBytes = 0,
}: Partial<NodeMemory>): number | undefined {
  return subtract(capacityBytes, add(allocatableBytes, hugePagesBytes));
}

/** The hard threshold of memory.available in bytes; undefined if it or the capacity it depends on is unknown. */
export function memoryThreshold(
  { capacityBytes, availableBytes, workingSetBytes }: Partial<NodeMemory>,
  threshold?: ThresholdValue,
): number | undefined {
  // The kubelet applies a percentage to available + working set (thresholdsMet in pkg/kubelet/eviction/helpers.go).
  const isObserved = availableBytes !== undefined && workingSetBytes !== undefined;
  return thresholdAmount(threshold, isObserved ? availableBytes + workingSetBytes : capacityBytes);
}

/** @param limitsPods whether the kubelet watches allocatableMemory.available, which is the default. */
export function headroomOf(memory: NodeMemory, threshold?: ThresholdValue, limitsPods = true): Headroom {
  const {
    availableBytes,
    allocatableBytes,
    hugePagesBytes = 0,
    podsLimitBytes,
    podsWorkingSetBytes,
  } = memory;
  // The kubelet has already subtracted its own threshold from `status.allocatable`. For the cgroup limit, the threshold
  // may only be assumed, so it is the second choice.
  const usableBytes =
    allocatableBytes === undefined
      ? subtract(podsLimitBytes, thresholdAmount(threshold, podsLimitBytes))
      : allocatableBytes + hugePagesBytes;
  return {
    nodeBytes: subtract(availableBytes, memoryThreshold(memory, threshold)),
    podsBytes: limitsPods ? subtract(usableBytes, podsWorkingSetBytes) : undefined,
  };
}

/** A threshold in the unit of its signal; undefined if it or the capacity it depends on is unknown. */
export function thresholdAmount(threshold?: ThresholdValue, capacity?: number): number | undefined {
  if (threshold === undefined || (capacity === undefined && 'percentage' in threshold)) return undefined;
  return Number(wholeValue(thresholdQuantity(threshold, capacity ?? 0)));
}

/** The signal that meets its threshold first. */
export interface NearestThreshold {
  readonly bytes: number;
  readonly signal: MemorySignal;
  /** True: memory.available is unknown and may be nearer. */
  readonly isUpperBound: boolean;
}

/**
 * The smaller headroom: how much more memory the pods can use before the first eviction. Undefined if both are unknown.
 * If only `podsBytes` is unknown, the kubelet doesn't watch that signal.
 */
export function nearestThreshold({ nodeBytes, podsBytes }: Headroom): NearestThreshold | undefined {
  const isUpperBound = nodeBytes === undefined;
  if (podsBytes !== undefined && podsBytes < (nodeBytes ?? Number.POSITIVE_INFINITY)) {
    return { bytes: podsBytes, signal: 'allocatableMemory.available', isUpperBound };
  }
  return isUpperBound ? undefined : { bytes: nodeBytes, signal: 'memory.available', isUpperBound };
}

/** A pod and the memory that its eviction frees. */
export interface MemoryCandidate extends PodToRank {
  /** Anonymous and known shared memory; undefined = no source has it, so all usage is assumed to be freed. */
  readonly rss?: number | undefined;
  /** False: no container is running, so there is nothing to free. */
  readonly isRunning: boolean;
}

/** Only anonymous and shared memory is certain to be freed. The page cache of files that outlive the pod stays. */
export function leastFreed({ usage = 0, rss = usage }: Pick<MemoryCandidate, 'usage' | 'rss'>): number {
  return Math.min(usage, rss);
}

/** The most that an eviction can free. It is Infinity for a running pod whose usage is unknown. */
export function mostFreed({ usage, isRunning }: MemoryCandidate): number {
  return usage ?? (isRunning ? Number.POSITIVE_INFINITY : 0);
}

/** This and `subtract` return undefined if either amount is unknown. */
export function add(a: number | undefined, b: number | undefined): number | undefined {
  return a === undefined || b === undefined ? undefined : a + b;
}

export function subtract(a: number | undefined, b: number | undefined): number | undefined {
  return a === undefined || b === undefined ? undefined : a - b;
}
