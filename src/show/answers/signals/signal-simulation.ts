/** What the kubelet evicts if nodes use more disk space, inodes or process IDs. */

import { UsageError } from '../../../base/foundation/errors.ts';
import type { Scenario } from '../../../explain/advice/simulation/scenario.ts';
import { evictedAt } from '../../../explain/advice/threats/simulate-signal.ts';
import type { RankedNode } from '../../../rank/ranking/ranked-node.ts';
import { rowOf } from '../../../rank/ranking/signal-row.ts';
import { type PlaceRow, placeRow } from './disk-and-pids.ts';
import { type SignalName, signalChoice, signalNamed } from './signal-choice.ts';

export interface SignalSimulation {
  readonly evictions: readonly PlaceRow[];
  readonly unknownNodes: readonly string[];
}

/** How much more is used, by pods or outside them. @throws UsageError if the scenario changes anything else. */
export function extraUsageOf(scenario: Scenario): number {
  const { threshold, minimumReclaim, pods = [], extraPodUsageBytes = 0, extraNodeUsageBytes = 0 } = scenario;
  if (threshold !== undefined || minimumReclaim !== undefined || pods.length > 0) {
    throw new UsageError(
      '--pod, --threshold and --minimum-reclaim work only for memory: with this signal, give only a quantity',
    );
  }
  return extraPodUsageBytes + extraNodeUsageBytes;
}

/** @throws UsageError if no node can be simulated. */
export function simulateSignal(
  nodes: readonly RankedNode[],
  name: SignalName,
  extra: number,
): SignalSimulation {
  const choice = signalChoice(name);
  const unknownNodes: string[] = [];
  const evictions = nodes.flatMap((ranked) => {
    const { signal, order, headroom, untilEviction, minimumReclaim } = rowOf(ranked, choice(ranked));
    if (order === undefined || headroom === undefined) unknownNodes.push(ranked.node.name);
    if (order === undefined || untilEviction === undefined) return [];
    return evictedAt(order, untilEviction - extra, minimumReclaim).map((place) =>
      placeRow(ranked, signal, place),
    );
  });
  if (unknownNodes.length === nodes.length) {
    throw new UsageError(
      `this source has no headroom for ${signalNamed(name)}: use kubectl evictrank on the running cluster`,
    );
  }
  return { evictions, unknownNodes };
}
