/** The state of a node at a past time, worded so that it is not taken for the present. */

import { isEvictionOff } from '../ranking/memory-eviction.ts';
import { pressureSourceOf } from '../ranking/signal-rows.ts';
import { isHeadroomUpperBound } from '../ranking/signal-state.ts';
import type { RankedNode } from '../ranking/snapshot.ts';
import { isThresholdOff, nextPodFor, type RowSignal } from '../ranking/worst-signal.ts';
import { nameOf } from './node-order.ts';
import { describeGrowth } from './node-outlook.ts';
import { largestUser, mountText } from './pressure-state.ts';
import { amountText } from './signal-wording.ts';
import { enumerate, sentences } from './wording.ts';

export function describePast(ranked: RankedNode, signal: RowSignal): string {
  return sentences(describePastConditions(ranked), describePastSignal(ranked, signal)).join(' ');
}

export function describePastSignal(ranked: RankedNode, signal: RowSignal): string {
  const next = nextPodFor(ranked, signal);
  const largest =
    signal === 'memory.available' ? undefined : largestUser(ranked.signals[signal]?.order ?? []);
  return sentences(
    describePastHeadroom(ranked, signal),
    signal === 'memory.available' && describeGrowth(ranked, true),
    next !== undefined && `The next pod was ${nameOf(next)}.`,
    largest?.usage !== undefined &&
      `The largest was ${nameOf(largest.pod)} (${amountText(largest.usage, signal)}).`,
  ).join(' ');
}

export function describePastConditions({ node, alerts }: RankedNode): string | undefined {
  const { notReady, conditions = [] } = node;
  const facts = sentences(
    notReady && 'The node was not ready.',
    conditions.length > 0 && `The node reported ${enumerate(conditions)}.`,
    alerts && `Firing then: ${enumerate(alerts)}.`,
  );
  return facts.join(' ') || undefined;
}

function describePastHeadroom(ranked: RankedNode, signal: RowSignal): string {
  const isMemory = signal === 'memory.available';
  const { headroom: hard, softHeadroom } = ranked.signals[signal] ?? {};
  const soft = isMemory ? ranked.softThreshold?.headroomBytes : softHeadroom;
  const headroom = soft ?? hard;
  if (headroom === undefined) return 'Its headroom at that time is unknown.';
  const subject = isMemory ? 'memory' : signal;
  const left = `${amountText(Math.max(0, headroom), signal)}${isMemory && isHeadroomUpperBound(ranked) ? ' or less' : ''} was left`;
  if (isMemory ? isEvictionOff(ranked) : isThresholdOff(ranked, signal))
    return `${left}, with no ${subject} threshold.`;
  const isAssumed = !isMemory && pressureSourceOf(ranked, signal) === 'default';
  const threshold = `its ${isAssumed ? 'assumed ' : ''}${soft === undefined ? '' : 'soft '}${subject} threshold${isMemory ? '' : mountText(ranked, signal)}`;
  return headroom < 0
    ? `It was ${amountText(-headroom, signal)} below ${threshold}.`
    : `${left} until ${threshold}.`;
}
