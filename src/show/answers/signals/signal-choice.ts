/** Nodes judged by one chosen signal instead of their worst. */

import { UsageError } from '../../../base/foundation/errors.ts';
import { enumerate } from '../../../base/foundation/words.ts';
import { isDiskOrPidSignal, isSignal, SIGNALS, type Signal } from '../../../base/kubelet/threshold.ts';
import { describeSignal } from '../../../explain/advice/nodes/signal-sentences.ts';
import type { RankedNode } from '../../../rank/ranking/ranked-node.ts';
import { type RowSignal, rowOf, unknownPods } from '../../../rank/ranking/signal-row.ts';
import { firstMet, nearestOfResource, urgencyOf, verdictOf } from '../../../rank/ranking/worst-signal.ts';
import type { Unwritten } from '../schema.ts';
import { byUrgency, nodeSignalOf, type SignalFacts } from './signals.ts';

const shortNames = {
  memory: 'memory.available',
  disk: 'nodefs.available',
  inodes: 'nodefs.inodesFree',
  pid: 'pid.available',
} as const satisfies Record<string, Signal>;

export type SignalName = Signal | keyof typeof shortNames;

export const signalNames: readonly string[] = [...Object.keys(shortNames), ...Object.keys(SIGNALS)];

export function signalNamed(name: SignalName = 'memory'): Signal {
  return isSignal(name) ? name : shortNames[name];
}

export type SignalChoice = (ranked: RankedNode) => RowSignal;

/** `disk` and `inodes` mean the filesystem of each node that is nearest to its threshold. */
export function signalChoice(name: SignalName): SignalChoice {
  const signal = signalNamed(name);
  if (!isDiskOrPidSignal(signal)) return () => 'memory.available';
  return (ranked) => (name === signal ? signal : nearestOfResource(ranked, signal));
}

type ChosenFacts = Pick<SignalFacts, 'signal' | 'state' | 'sentence' | 'nextPod'>;

export function chosenFacts(ranked: RankedNode, signal: RowSignal): Unwritten<ChosenFacts> {
  const { nextPod } = nodeSignalOf(ranked, signal);
  return { ...verdictOf(ranked, signal), sentence: describeSignal(ranked, signal), nextPod };
}

/** Nodes in danger first, then by headroom, unknown last. */
export function nodesInOrder(
  nodes: readonly RankedNode[],
  choice: SignalChoice | undefined,
): readonly RankedNode[] {
  if (choice === undefined) return byUrgency(nodes);
  return nodes
    .map((ranked) => {
      const { signal, state } = verdictOf(ranked, choice(ranked));
      return {
        ranked,
        urgency: urgencyOf(state),
        headroom: rowOf(ranked, signal).headroom ?? Number.MAX_VALUE,
      };
    })
    .sort((a, b) => a.urgency - b.urgency || a.headroom - b.headroom)
    .map(({ ranked }) => ranked);
}

/**
 * Notes on the nodes whose order or distances are missing or assumed.
 * @throws UsageError if no order is known, because an empty table would look like good news.
 */
export function signalGaps(nodes: readonly RankedNode[], choice: SignalChoice): readonly string[] {
  const withPods = nodes.filter(({ pods }) => pods.length > 0);
  const gaps = withPods.flatMap((ranked) =>
    gapsOf(ranked, choice(ranked)).map((gap) => ({ name: ranked.node.name, gap })),
  );
  const [first] = withPods;
  if (first !== undefined && gaps.filter(({ gap }) => gap === noOrder).length === withPods.length) {
    throw new UsageError(
      `this source has no usage by pod for ${choice(first)}: use kubectl evictrank on the running cluster, or files of it`,
    );
  }
  return [...Map.groupBy(gaps, ({ gap }) => gap)].map(
    ([gap, affected]) => `${gap} on ${enumerate(affected.map(({ name }) => name))}`,
  );
}

const noOrder = 'pods are left out, because their order for this signal is unknown';
const someUnknown = 'some pods are left out, because their usage or request is unknown';

function gapsOf(ranked: RankedNode, signal: RowSignal): readonly string[] {
  const { order } = rowOf(ranked, signal);
  if (order === undefined) return [noOrder];
  const ofThreshold = thresholdGap(ranked, firstMet(ranked, signal));
  return [...(unknownPods(order).length > 0 ? [someUnknown] : []), ...(ofThreshold ? [ofThreshold] : [])];
}

function thresholdGap(ranked: RankedNode, signal: RowSignal): string | undefined {
  const { headroom, threshold, thresholdSource, isOff } = rowOf(ranked, signal);
  if (headroom === undefined) return `the headroom of ${signal} is unknown`;
  const isAssumed = thresholdSource === 'default';
  if (threshold === 0) {
    return `the kubelet ${isAssumed ? 'is assumed to have' : 'has'} no ${isOff ? '' : 'hard '}threshold for ${signal}`;
  }
  return isAssumed ? `the default threshold of ${signal} is assumed` : undefined;
}
