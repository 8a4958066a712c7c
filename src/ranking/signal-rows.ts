/** Order, headroom and state of a node: one row for each signal. */

import { hasInputDoubt } from '../cluster/order-doubts.ts';
import type { Pod } from '../cluster/pod.ts';
import type { NodePressure } from '../cluster/pressure-facts.ts';
import { extend } from '../foundation/objects.ts';
import { conditionOf } from '../kubelet/conditions.ts';
import type { FilesystemLayout } from '../kubelet/disk-usage.ts';
import { nearestThreshold, subtract, thresholdAmount } from '../kubelet/headroom.ts';
import type { Standing } from '../kubelet/rank.ts';
import { PRESSURE_SIGNALS, type PressureSignal, type ThresholdValue } from '../kubelet/threshold.ts';
import { isEvictionOff } from './memory-eviction.ts';
import { isRunningOut, marginOf } from './near-eviction.ts';
import type { ThresholdSource } from './node-thresholds.ts';
import {
  type Measure,
  measureOf,
  measureOfTotals,
  type PressurePlace,
  pressureOrder,
} from './pressure-order.ts';
import {
  isHeadroomUpperBound,
  type NodeState,
  signalState,
  tightAmount,
  tightBytes,
} from './signal-state.ts';
import type { PodOnBasis, RankedNode, RankedPod } from './snapshot.ts';

/** What the order of every signal tells about a pod. */
export interface Place {
  readonly pod: Pod;
  readonly now: Pick<PodOnBasis, keyof Standing>;
}

export interface SignalRow<Placed extends Place = Place> {
  /** Bytes, inodes or processes left until the hard threshold; negative = met, undefined = unknown. */
  readonly headroom: number | undefined;
  /** Of disk and process IDs: the same until a soft threshold that is met first. */
  readonly softHeadroom?: number;
  readonly state: NodeState;
  /** In eviction order, protected pods last; undefined = unknown. */
  readonly order: readonly Placed[] | undefined;
}

export type ByPressureSignal<Value> = Partial<Record<PressureSignal, Value>>;

/** A source that knows only memory has only that row. */
export type SignalRows = Readonly<ByPressureSignal<SignalRow<PressurePlace>>> & {
  /** For both memory signals, which share one order: the headroom is the smaller one. */
  readonly 'memory.available': SignalRow<RankedPod>;
};

/** Everything that the rows follow from. */
export type NodeWithoutRows = Omit<RankedNode, 'signals'>;

/** Computes the rows. They refer to the node's pods, so call it again after replacing those. */
export function withSignalRows(ranked: NodeWithoutRows): RankedNode {
  return extend(ranked, { signals: { 'memory.available': memoryRow(ranked), ...pressureRows(ranked) } });
}

/** The node ranked for a given layout of its filesystems, instead of the detected one. */
export function withLayout(ranked: RankedNode, layout: FilesystemLayout): RankedNode {
  const pressure = { observations: {}, ...ranked.node.pressure, layout };
  return withSignalRows({ ...ranked, node: { ...ranked.node, pressure } });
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

/** Where the threshold of a signal comes from. `default` means that it is assumed. */
export function pressureSourceOf(
  { pressureSource, node }: NodeWithoutRows,
  signal: PressureSignal,
): ThresholdSource | undefined {
  const canBeInferred = settingOf(signal, node.pressure?.layout) === 'nodefs.available';
  return pressureSource === 'allocatable' && !canBeInferred ? 'default' : pressureSource;
}

function memoryRow(ranked: NodeWithoutRows): SignalRow<RankedPod> {
  const headroom = nearestThreshold(ranked.headroom)?.bytes;
  const margin = marginOf(ranked);
  const state = signalState({
    // A threshold that is off is never met.
    headroom: headroom !== undefined && isEvictionOff(ranked) ? Math.max(0, headroom) : headroom,
    softHeadroom: ranked.softThreshold?.headroomBytes,
    isUpperBound: isHeadroomUpperBound(ranked) || hasInputDoubt(ranked.node),
    mayBeStale: ranked.node.notReady !== undefined,
    isRunningOut: margin !== undefined && isRunningOut(margin),
    tightBelow: tightBytes(ranked),
  });
  return { headroom, state, order: ranked.complete ? ranked.pods : undefined };
}

function pressureRows(ranked: NodeWithoutRows): ByPressureSignal<SignalRow<PressurePlace>> {
  const { pressure, hasUsageData } = ranked.node;
  const rows: ByPressureSignal<SignalRow<PressurePlace>> = {};
  if (pressure === undefined) return rows;
  const measureFor = pressure.hasOnlyPodTotals ? measureOfTotals : measureOf;
  for (const signal of PRESSURE_SIGNALS) {
    const measure = hasUsageData ? measureFor(signal, pressure.layout) : undefined;
    rows[signal] = new PressureRow(pressureMargins(ranked, signal), ranked.pods, measure);
  }
  return rows;
}

/** Orders the pods when it is asked. Kept for all nodes, that order would be a seventh of a snapshot. */
class PressureRow implements SignalRow<PressurePlace> {
  declare readonly headroom: number | undefined;
  declare readonly softHeadroom?: number;
  declare readonly state: NodeState;
  readonly #pods: readonly RankedPod[];
  readonly #measure: Measure | undefined;

  constructor(margins: Omit<SignalRow, 'order'>, pods: readonly RankedPod[], measure: Measure | undefined) {
    Object.assign(this, margins);
    this.#pods = pods;
    this.#measure = measure;
  }

  get order(): readonly PressurePlace[] | undefined {
    return this.#measure && pressureOrder(this.#pods, this.#measure);
  }
}

function pressureMargins(ranked: NodeWithoutRows, signal: PressureSignal): Omit<SignalRow, 'order'> {
  const { pressure, conditions } = ranked.node;
  const { available, capacity } = pressure?.observations[signal] ?? {};
  const headroom = subtract(available, ranked.pressureThresholds?.[signal]);
  const softHeadroom = subtract(available, ranked.softPressureThresholds?.[signal]);
  const isSoftFirst = headroom !== undefined && softHeadroom !== undefined && softHeadroom < headroom;
  const margins = { headroom, ...(isSoftFirst && { softHeadroom }) };
  const state = signalState({
    headroom,
    softHeadroom: margins.softHeadroom,
    mayBeStale: ranked.node.notReady !== undefined,
    tightBelow: capacity === undefined ? undefined : tightAmount(capacity),
  });
  // An assumed threshold is no evidence of evictions if the node itself reports no pressure.
  const isContradicted =
    pressureSourceOf(ranked, signal) === 'default' && conditions?.includes(conditionOf(signal)) === false;
  return extend(margins, { state: state === 'evicting' && isContradicted ? 'tight' : state });
}
