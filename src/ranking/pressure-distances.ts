/** How much more disk space, inodes or processes a node can give before each pod is evicted. */
import { PRESSURE_SIGNALS, type PressureSignal, SIGNALS } from '../kubelet/threshold.ts';
import type { PressurePlace } from './pressure-order.ts';
import type { RankedNode } from './snapshot.ts';
import { isThresholdOff, nearestSignal } from './worst-signal.ts';

export interface DistantPlace extends PressurePlace {
  /**
   * The headroom once all earlier pods are evicted; negative = this pod is due as well. A lower bound, because the kubelet
   * first removes dead containers and unused images. Undefined if it is unknown, or the pod is never evicted.
   */
  readonly margin: number | undefined;
}

/** Of all signals for the same resource, the nearest to its threshold. */
export function nearestOfResource(ranked: RankedNode, signal: PressureSignal): PressureSignal {
  const alike = PRESSURE_SIGNALS.filter((one) => SIGNALS[one].resource === SIGNALS[signal].resource);
  return nearestSignal(ranked, [signal, ...alike]);
}

/** On a single filesystem, nodefs and imagefs measure the same space, so the higher threshold starts the evictions. */
export function firstMet(ranked: RankedNode, signal: PressureSignal): PressureSignal {
  return ranked.node.pressure?.layout === 'single' ? nearestOfResource(ranked, signal) : signal;
}

/** The pods in eviction order; undefined if that is unknown. */
export function withMargins(ranked: RankedNode, signal: PressureSignal): readonly DistantPlace[] | undefined {
  const limiting = firstMet(ranked, signal);
  const row = ranked.signals[limiting];
  const headroom = isThresholdOff(ranked, limiting) ? undefined : (row?.softHeadroom ?? row?.headroom);
  let freed = 0;
  let freedByEarlierRanks = 0;
  return ranked.signals[signal]?.order?.map((place, i, order) => {
    const { rank } = place.now;
    // Any of several tied pods may be first.
    if (rank !== order[i - 1]?.now.rank) freedByEarlierRanks = freed;
    freed += place.usage ?? 0;
    const isKnown = headroom !== undefined && rank !== undefined;
    return { ...place, margin: isKnown ? headroom + freedByEarlierRanks : undefined };
  });
}

export function distanceOf({ margin }: DistantPlace): number | undefined {
  return margin === undefined ? undefined : Math.max(0, margin);
}
