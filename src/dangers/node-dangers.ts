/** A node that runs short of memory, disk space, inodes or process IDs. */
import { needsAction } from '../advice/need-for-action.ts';
import { amountText } from '../advice/signal-wording.ts';
import { evictedAt } from '../advice/simulate-signal.ts';
import type { SystemUseOf } from '../advice/system-use.ts';
import type { Pod } from '../cluster/pod.ts';
import { conditionOf } from '../kubelet/conditions.ts';
import { SIGNALS, type StarvedResource } from '../kubelet/threshold.ts';
import { firstKilled } from '../ranking/kernel-order.ts';
import { isNearEviction, isRunningOut, trendOf } from '../ranking/near-eviction.ts';
import { type Place, rowOf, type SignalRow } from '../ranking/signal-row.ts';
import type { RankedNode } from '../ranking/snapshot.ts';
import { isDanger, verdictsByCondition } from '../ranking/worst-signal.ts';
import { type Cause, type Danger, type DangerKind, unknownCause } from './danger.ts';
import { diskCause, memoryCause, overCause, pidCause } from './node-causes.ts';
import { being, doing, having, type Problem } from './problem.ts';

interface ResourceWords {
  readonly kind: DangerKind;
  readonly usedUp: Problem;
  /** Follows an amount. */
  readonly left: string;
}

const resources: Readonly<Record<StarvedResource, ResourceWords>> = {
  memory: { kind: 'memory', usedUp: being('out of memory'), left: 'of memory left' },
  'ephemeral-storage': {
    kind: 'disk',
    usedUp: { problem: 'disk full', predicate: 'has a full disk' },
    left: 'of disk left',
  },
  inodes: { kind: 'inodes', usedUp: being('out of inodes'), left: 'left' },
  pids: { kind: 'pids', usedUp: being('out of process IDs'), left: 'left' },
};

export const kindOfSignal = (signal: SignalRow['signal']): DangerKind =>
  resources[SIGNALS[signal].resource].kind;

/** At most one each for memory, disk and process IDs. */
export function nodeDangers(ranked: RankedNode, systemUseOf: SystemUseOf): readonly Danger[] {
  return verdictsByCondition(ranked)
    .filter(({ state }) => isDanger(state))
    .map(({ signal }): Danger => {
      const row = rowOf(ranked, signal);
      const { kind } = resources[SIGNALS[signal].resource];
      // It is built on each read.
      const { order } = row;
      const left = trendOf(row)?.headroom;
      return {
        kind,
        cluster: ranked.node.cluster,
        node: ranked.node.name,
        ...timeOf(ranked, row),
        left,
        leftRatio: left === undefined || !row.size ? undefined : left / row.size,
        ...problemOf(ranked, row),
        cause: causeOf(ranked, { ...row, order }, systemUseOf),
        hit: firstToEnd(ranked, row, order ?? []),
        ends: [],
        place: { node: ranked, signal },
      };
    });
}

function causeOf(ranked: RankedNode, row: SignalRow, systemUseOf: SystemUseOf): Cause {
  if (row.state === 'fine' && ranked.node.diskAndPids?.fastestPod === undefined) return overCause;
  if (row.signal === 'pid.available') return pidCause;
  if (row.signal !== 'memory.available') return diskCause(ranked, row);
  return isDanger(row.state) ? memoryCause(ranked, systemUseOf(ranked)) : unknownCause;
}

/** The thresholds of disk and process IDs are often assumed, so the node's own report counts. It then rejects new pods. */
function isUnderPressure({ node }: RankedNode, { signal, state }: SignalRow): boolean {
  const isReported = signal !== 'memory.available' && node.conditions?.includes(conditionOf(signal)) === true;
  return state === 'evicting' || isReported;
}

function timeOf(ranked: RankedNode, row: SignalRow): Pick<Danger, 'when' | 'secondsLeft'> {
  if (isUnderPressure(ranked, row)) return { when: 'now' };
  if (row.softHeadroom !== undefined && row.softHeadroom < 0) return { when: 'soon' };
  const trend = trendOf(row);
  const hourly = trend?.growth?.expected ?? 0;
  const isHeadingThere = trend !== undefined && (trend.isCollected ? isNearEviction : isRunningOut)(trend);
  if (isHeadingThere && trend.headroom >= 0 && hourly > 0)
    return { when: 'soon', secondsLeft: Math.round((3600 * trend.headroom) / hourly) };
  return { when: isDanger(row.state) && !needsAction(ranked, row) ? 'steady' : 'any_time' };
}

function problemOf(ranked: RankedNode, row: SignalRow): Problem {
  const { signal, state, headroom, softHeadroom } = row;
  const { kind, usedUp, left } = resources[SIGNALS[signal].resource];
  if (state === 'evicting') return usedUp;
  if (softHeadroom !== undefined && softHeadroom < 0) return being(`past its soft ${kind} threshold`);
  if (headroom === undefined || state !== 'tight' || isUnderPressure(ranked, row))
    return doing(`reports ${conditionOf(signal)}`);
  if (headroom < 0) return row.isOff ? usedUp : being(`past the assumed ${kind} threshold`);
  return having(
    `${row.isUpperBound ? 'at most ' : ''}${amountText(softHeadroom ?? headroom, signal)} ${left}`,
  );
}

/** Those that must be evicted to end the shortage, or else the next one. Without a threshold, the kernel chooses. */
function firstToEnd(ranked: RankedNode, row: SignalRow, order: readonly Place[]): readonly Pod[] {
  if (row.isOff) {
    const killed = row.signal === 'memory.available' ? firstKilled(ranked) : undefined;
    return killed === undefined ? [] : [killed];
  }
  const due = row.state === 'evicting' ? evictedAt(order, row.untilEviction ?? 0, row.minimumReclaim) : [];
  return (due.length > 0 ? due : order.filter(({ now }) => now.rank === 1).slice(0, 1)).map(({ pod }) => pod);
}
