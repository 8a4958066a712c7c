/** Builds the row of each signal of a node, all by the same rules. */
import type { FilesystemLayout } from '../../base/kubelet/disk-usage.ts';
import { DISK_AND_PID_SIGNALS, SIGNALS } from '../../base/kubelet/threshold.ts';
import { isRunningOut, trendOf } from './near-eviction.ts';
import type { RankedNode, RankedPod } from './ranked-node.ts';
import type { OrderOf, Reach } from './signal-order.ts';
import {
  diskOrPidReading,
  memoryReading,
  type NodeWithoutRows,
  type SignalReading,
} from './signal-readings.ts';
import type { NodeState, PodInOrder, RowSignal, SignalAmounts, SignalRow, SignalRows } from './signal-row.ts';
import { tightAmount } from './signal-state.ts';

/** Computes the rows. They refer to the node's pods, so call it again after replacing those. */
export function withSignalRows(ranked: NodeWithoutRows): RankedNode {
  const { diskAndPids } = ranked.node;
  const others = diskAndPids === undefined ? [] : DISK_AND_PID_SIGNALS;
  const readings = [memoryReading(ranked), ...others.map((signal) => diskOrPidReading(ranked, signal))];
  const signals: Partial<Record<RowSignal, SignalRow>> = {};
  for (const reading of readings) {
    const sharing = readings.filter(({ amounts }) =>
      sharesOrder(amounts.signal, reading.amounts.signal, diskAndPids?.layout),
    );
    signals[reading.amounts.signal] = rowFrom(reading, sharing, ranked);
  }
  return { ...ranked, signals: signals as SignalRows };
}

/** The node ranked for a given layout of its filesystems, instead of the detected one. */
export function withLayout(ranked: RankedNode, layout: FilesystemLayout): RankedNode {
  const diskAndPids = { observations: {}, ...ranked.node.diskAndPids, layout };
  return withSignalRows({ ...ranked, node: { ...ranked.node, diskAndPids } });
}

/** On a single filesystem, nodefs and imagefs measure the same space, so the higher threshold starts the evictions. */
function sharesOrder(a: RowSignal, b: RowSignal, layout: FilesystemLayout | undefined): boolean {
  return a === b || (layout === 'single' && SIGNALS[a].resource === SIGNALS[b].resource);
}

function rowFrom(
  reading: SignalReading,
  sharing: readonly SignalReading[],
  ranked: NodeWithoutRows,
): SignalRow {
  const { amounts } = reading;
  const isOff = amounts.threshold === 0 && amounts.softHeadroom === undefined;
  let untilEviction: number | undefined;
  for (const {
    amounts: { threshold, headroom },
  } of sharing)
    if (threshold && headroom !== undefined) untilEviction = Math.min(untilEviction ?? headroom, headroom);
  const first = sharing.find((one) => one.amounts.threshold && one.amounts.headroom === untilEviction);
  const minimumReclaim = (first && ranked.minimumReclaims?.[first.amounts.signal]) ?? 0;
  const order = new OrderOnDemand(reading.orderOf, ranked.pods, { untilEviction, minimumReclaim });
  return Object.assign(order, amounts, { isOff, state: stateOf(reading, isOff) });
}

/**
 * Computes the order at each read. Storing the orders for disk and process IDs of all nodes would take a seventh of a snapshot.
 */
class OrderOnDemand {
  readonly untilEviction: number | undefined;
  readonly minimumReclaim: number;
  readonly #orderOf: OrderOf | undefined;
  readonly #pods: readonly RankedPod[];

  constructor(orderOf: OrderOf | undefined, pods: readonly RankedPod[], reach: Reach) {
    this.untilEviction = reach.untilEviction;
    this.minimumReclaim = reach.minimumReclaim;
    this.#orderOf = orderOf;
    this.#pods = pods;
  }

  get order(): readonly PodInOrder[] | undefined {
    return this.#orderOf?.(this.#pods, this);
  }
}

/** An upper bound or doubtful data can show danger, but never that all is fine. */
function stateOf({ amounts, isDoubted, isContradicted }: SignalReading, isOff: boolean): NodeState {
  const { headroom, size, isUpperBound } = amounts;
  if (headroom === undefined) return 'unknown';
  if (headroom < 0) return isOff || isContradicted ? 'tight' : 'evicting';
  if (size === undefined) return 'unknown';
  if (isTight(amounts, size)) return 'tight';
  return isUpperBound || isDoubted ? 'unknown' : 'fine';
}

function isTight(amounts: SignalAmounts, size: number): boolean {
  const trend = trendOf(amounts);
  return trend !== undefined && (isRunningOut(trend) || trend.headroom < tightAmount(size));
}
