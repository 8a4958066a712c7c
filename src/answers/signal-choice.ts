/** Nodes judged by one chosen signal instead of their worst. */
import { describeSignal } from '../advice/pressure-state.ts';
import type { RankedNode } from '../ranking/snapshot.ts';
import { type RowSignal, urgencyOf, verdictOf } from '../ranking/worst-signal.ts';
import type { Unwritten } from './schema.ts';
import { byUrgency, nodeSignalOf, type SignalFacts } from './signals.ts';

export type SignalChoice = (ranked: RankedNode) => RowSignal;
export type ChosenFacts = Pick<SignalFacts, 'signal' | 'state' | 'sentence' | 'nextPod'>;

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
        headroom: ranked.signals[signal]?.headroom ?? Number.MAX_VALUE,
      };
    })
    .sort((a, b) => a.urgency - b.urgency || a.headroom - b.headroom)
    .map(({ ranked }) => ranked);
}
