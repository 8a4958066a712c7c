/** Where the amounts of each signal come from. The rules that judge them are the same for all, in signal-rows.ts. */
import { hasInputDoubt } from '../cluster/order-doubts.ts';
import type { NodePressure } from '../cluster/pressure-facts.ts';
import { conditionOf } from '../kubelet/conditions.ts';
import type { FilesystemLayout } from '../kubelet/disk-usage.ts';
import { nearestThreshold, subtract, thresholdAmount } from '../kubelet/headroom.ts';
import { PRESSURE_SIGNALS, type PressureSignal, type ThresholdValue } from '../kubelet/threshold.ts';
import { memoryOrder, type OrderOf, orderFor } from './signal-order.ts';
import type { ByPressureSignal, SignalAmounts } from './signal-row.ts';
import { isHeadroomUpperBound, softIfFirst } from './signal-state.ts';
import type { RankedNode } from './snapshot.ts';

/** Everything that the rows follow from. */
export type NodeWithoutRows = Omit<RankedNode, 'signals'>;

export interface Reading {
  readonly amounts: SignalAmounts;
  /** Undefined if the source doesn't tell what the kubelet compares. */
  readonly orderOf: OrderOf | undefined;
  /** The headroom may be wrong or out of date. */
  readonly isDoubted: boolean;
  /** The threshold is a guess, and the node reports no pressure. */
  readonly isContradicted: boolean;
}

export function memoryReading(ranked: NodeWithoutRows): Reading {
  const { node } = ranked;
  return {
    amounts: {
      signal: 'memory.available',
      available: node.availableBytes,
      capacity: node.capacityBytes,
      size: node.capacityBytes ?? node.allocatableBytes ?? 0,
      threshold: ranked.thresholdBytes,
      thresholdSource: ranked.thresholdSource,
      headroom: nearestThreshold(ranked.headroom)?.bytes,
      isUpperBound: isHeadroomUpperBound(ranked),
      softHeadroom: ranked.softThreshold?.headroomBytes,
      growth: ranked.growth,
    },
    orderOf: ranked.complete ? memoryOrder : undefined,
    // Only this headroom depends on the series of pods.
    isDoubted: node.notReady !== undefined || hasInputDoubt(node),
    // Platforms raise the default memory threshold rather than lower it.
    isContradicted: false,
  };
}

export function diskOrPidReading(ranked: NodeWithoutRows, signal: PressureSignal): Reading {
  const { pressure, conditions, notReady, hasUsageData } = ranked.node;
  const { available, capacity } = pressure?.observations[signal] ?? {};
  const threshold = ranked.pressureThresholds?.[signal];
  const headroom = subtract(available, threshold);
  const canBeInferred = settingOf(signal, pressure?.layout) === 'nodefs.available';
  const thresholdSource =
    ranked.pressureSource === 'allocatable' && !canBeInferred ? 'default' : ranked.pressureSource;
  return {
    amounts: {
      signal,
      available,
      capacity,
      size: capacity,
      threshold,
      thresholdSource,
      headroom,
      isUpperBound: false,
      softHeadroom: softIfFirst(subtract(available, ranked.softPressureThresholds?.[signal]), headroom),
      growth: ranked.diskGrowth?.[signal],
    },
    orderOf: hasUsageData && pressure !== undefined ? orderFor(signal, pressure) : undefined,
    isDoubted: notReady !== undefined,
    isContradicted: thresholdSource === 'default' && conditions?.includes(conditionOf(signal)) === false,
  };
}

/** Thresholds in the unit of their signal. A percentage of an unknown capacity is left out. */
export function thresholdAmounts(
  thresholds: ByPressureSignal<ThresholdValue>,
  pressure: NodePressure | undefined,
): ByPressureSignal<number> {
  const amounts: ByPressureSignal<number> = {};
  for (const signal of PRESSURE_SIGNALS) {
    const threshold = thresholds[settingOf(signal, pressure?.layout)];
    const amount = thresholdAmount(threshold, pressure?.observations[signal]?.capacity);
    if (amount !== undefined) amounts[signal] = amount;
  }
  return amounts;
}

/** containerfs has the thresholds of the filesystem that it is on (`UpdateContainerFsThresholds`). */
export function settingOf(signal: PressureSignal, layout: FilesystemLayout | undefined): PressureSignal {
  return signal.replace('containerfs', layout === 'dedicated' ? 'imagefs' : 'nodefs') as PressureSignal;
}
