/** Judges a node: which of its signals are in danger, when they would end a pod, and which pod that would be. */

import { conditionOf } from '../../../base/kubelet/conditions.ts';
import { isRankOpen } from '../../../base/kubelet/place.ts';
import { firstKilled } from '../../../rank/ranking/kernel-order.ts';
import { isNearEviction, isRunningOut, trendOf } from '../../../rank/ranking/near-eviction.ts';
import type { RankedNode } from '../../../rank/ranking/ranked-node.ts';
import { rowOf, type SignalRow } from '../../../rank/ranking/signal-row.ts';
import { rivalsOf } from '../../../rank/ranking/uncertain-order.ts';
import { isDanger, type SignalVerdict, verdictsByCondition } from '../../../rank/ranking/worst-signal.ts';
import { isSteady } from './need-for-action.ts';
import { evictedAt } from './simulate-signal.ts';
import type { NodeThreat } from './threat.ts';

/** A ranked node never changes, so each is judged once. */
const judged = new WeakMap<RankedNode, readonly NodeThreat[]>();

/** Returns the node's threats: at most one each for memory, disk and process IDs, in that order. */
export function judgeNode(ranked: RankedNode): readonly NodeThreat[] {
  const threats =
    judged.get(ranked) ??
    verdictsByCondition(ranked)
      .filter((verdict) => isDanger(verdict.state) || hangs(ranked, verdict))
      .map((verdict) => threatOf(ranked, verdict));
  judged.set(ranked, threats);
  return threats;
}

/** Whether a node stopped reporting while it was short of memory. That is the worst state, although no signal measures it. */
function hangs({ node }: RankedNode, { signal }: SignalVerdict): boolean {
  return signal === 'memory.available' && node.lastShortage !== undefined;
}

function threatOf(ranked: RankedNode, verdict: SignalVerdict): NodeThreat {
  const { signal, state } = verdict;
  if (hangs(ranked, verdict))
    return { cause: signal, state, when: 'now', left: undefined, leftRatio: undefined, hit: [] };
  const row = rowOf(ranked, signal);
  const left = trendOf(row)?.headroom;
  return {
    cause: signal,
    state,
    ...timeOf(ranked, row),
    left,
    leftRatio: left === undefined || !row.size ? undefined : left / row.size,
    ...firstToEnd(ranked, row),
  };
}

/**
 * For disk and process IDs, the node's own pressure condition counts too: their thresholds are often only assumed, and a node
 * with that condition rejects new pods.
 */
function isUnderPressure({ node }: RankedNode, { signal, state }: SignalRow): boolean {
  const isReported = signal !== 'memory.available' && node.conditions?.includes(conditionOf(signal)) === true;
  return state === 'evicting' || isReported;
}

function timeOf(ranked: RankedNode, row: SignalRow): Pick<NodeThreat, 'when' | 'secondsLeft'> {
  if (isUnderPressure(ranked, row)) return { when: 'now' };
  if (row.softHeadroom !== undefined && row.softHeadroom < 0) return { when: 'soon' };
  const trend = trendOf(row);
  const { expected = 0, recent = expected } = trend?.growth ?? {};
  const isHeadingThere = trend !== undefined && (trend.isCollected ? isNearEviction : isRunningOut)(trend);
  if (isHeadingThere && trend.headroom >= 0 && expected > 0)
    return { when: 'soon', secondsLeft: Math.round((3600 * trend.headroom) / recent) };
  return { when: isSteady(ranked, row) ? 'steady' : 'any_time' };
}

/** The pods that end first. If the kubelet has no threshold for the signal, the kernel's OOM killer chooses. */
function firstToEnd(
  ranked: RankedNode,
  row: SignalRow,
): Pick<NodeThreat, 'hit' | 'otherHit' | 'isOrderOpen'> {
  if (row.isOff) {
    const killed = row.signal === 'memory.available' ? firstKilled(ranked) : undefined;
    return killed === undefined ? { hit: [] } : { hit: [killed.pod], otherHit: killed.other };
  }
  const { order = [] } = row;
  const due = row.state === 'evicting' ? evictedAt(order, row.untilEviction ?? 0, row.minimumReclaim) : [];
  const first = due.length > 0 ? due : order.slice(0, 1).filter(({ now }) => now.rank || isRankOpen(now));
  // The list ends where a pod of unknown priority may be evicted in place of another.
  const others = first.map((place) => rivalsOf(order, place).find((other) => !first.includes(other)));
  const [other] = others;
  const hit = first.filter((_, i) => i === 0 || others[i] === undefined).map(({ pod }) => pod);
  return other === undefined ? { hit } : { hit, otherHit: other.pod, isOrderOpen: true };
}
