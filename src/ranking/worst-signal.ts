/** The state of a node as a whole: that of its worst signal, or of a condition that it reports. */
import type { Pod } from '../cluster/pod.ts';
import { conditionOf, PRESSURE_CONDITIONS, type PressureCondition } from '../kubelet/conditions.ts';
import { PRESSURE_SIGNALS, type PressureSignal } from '../kubelet/threshold.ts';
import { alertConditions } from './firing-alerts.ts';
import { isEvictionOff } from './memory-eviction.ts';
import type { Place, SignalRows } from './signal-rows.ts';
import { type NodeState, nodeStates } from './signal-state.ts';
import type { RankedNode } from './snapshot.ts';

/** `memory.available` stands for both memory signals. */
export type RowSignal = keyof SignalRows;

export interface SignalVerdict {
  readonly signal: RowSignal;
  readonly state: NodeState;
}

export function isDanger(state: NodeState): boolean {
  return state === 'evicting' || state === 'tight';
}

/** 0 for `evicting`, 1 for `tight`, 2 for the rest. */
export function urgencyOf(state: NodeState): number {
  return Math.min(nodeStates.indexOf(state), 2);
}

/** Memory, unless another signal is in greater danger: the kubelet also handles memory first. */
export function worstSignal(ranked: RankedNode): SignalVerdict {
  return verdictsByCondition(ranked).reduce((worst, one) =>
    urgencyOf(one.state) < urgencyOf(worst.state) ? one : worst,
  );
}

/** Memory, disk and process IDs. */
export function verdictsByCondition(ranked: RankedNode): readonly SignalVerdict[] {
  return PRESSURE_CONDITIONS.map((condition) => verdictOf(ranked, signalBehind(ranked, condition)));
}

/** A condition or an alert outlasts the shortage, so by itself it only makes a node tight. */
export function verdictOf({ signals, node, alerts }: RankedNode, signal: RowSignal): SignalVerdict {
  const state = signals[signal]?.state ?? 'unknown';
  const condition = conditionOf(signal);
  const isReported =
    node.conditions?.includes(condition) || alerts?.some((name) => alertConditions[name] === condition);
  return { signal, state: isReported && !isDanger(state) ? 'tight' : state };
}

const diskSignals = PRESSURE_SIGNALS.filter((signal) => conditionOf(signal) === 'DiskPressure');

function signalBehind(ranked: RankedNode, condition: PressureCondition): RowSignal {
  if (condition === 'MemoryPressure') return 'memory.available';
  return condition === 'PIDPressure' ? 'pid.available' : nearestSignal(ranked, diskSignals);
}

/** The signal in the worst state, then with the smallest share of its capacity left, then the first. */
export function nearestSignal(
  { node, signals }: RankedNode,
  among: readonly PressureSignal[],
): PressureSignal {
  const urgency = (signal: PressureSignal): number => urgencyOf(signals[signal]?.state ?? 'unknown');
  const shareLeft = (signal: PressureSignal): number => {
    const headroom = signals[signal]?.softHeadroom ?? signals[signal]?.headroom;
    const capacity = node.pressure?.observations[signal]?.capacity;
    return headroom === undefined || !capacity ? Number.MAX_VALUE : headroom / capacity;
  };
  return among.reduce((nearest, one) =>
    (urgency(one) - urgency(nearest) || shareLeft(one) - shareLeft(nearest)) < 0 ? one : nearest,
  );
}

/** Undefined if it is unknown, or if the kubelet evicts nothing for the signal. */
export function nextPodFor(ranked: RankedNode, signal: RowSignal): Pod | undefined {
  const isOff = signal === 'memory.available' ? isEvictionOff(ranked) : isThresholdOff(ranked, signal);
  const order: readonly Place[] | undefined = ranked.signals[signal]?.order;
  return isOff ? undefined : order?.find(({ now }) => now.rank === 1)?.pod;
}

export function isThresholdOff(ranked: RankedNode, signal: PressureSignal): boolean {
  return ranked.pressureThresholds?.[signal] === 0 && ranked.softPressureThresholds?.[signal] === undefined;
}
