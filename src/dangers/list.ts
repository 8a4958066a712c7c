/** The one list of dangers: the threats of all nodes and pods, folded by subject, with the ends of the last hour. */
import { judgeNode } from '../advice/judge-node.ts';
import { findSystemUse } from '../advice/system-use.ts';
import { joinKey } from '../cluster/keys.ts';
import { workloadText } from '../cluster/workload.ts';
import { compareValues } from '../foundation/sort.ts';
import { compareText } from '../foundation/text.ts';
import { trendOf } from '../ranking/near-eviction.ts';
import type { RankedNode, Snapshot } from '../ranking/snapshot.ts';
import { worstSignal } from '../ranking/worst-signal.ts';
import { type Danger, dangerKinds, dangerTimes, type WatchedSnapshot } from './danger.ts';
import { endDangers, lastEndMs } from './end-dangers.ts';
import { limitDangers } from './limit-dangers.ts';
import { nodeDanger } from './node-dangers.ts';

/** Entries after these get no step, and are only counted. */
export const mostDetailed = 500;

/** Sorted by time to impact. No entry and no place in the order depends on the window, which not every command reads. */
export function findDangers(snapshot: WatchedSnapshot): readonly Danger[] {
  const systemUseOf = findSystemUse(snapshot.nodes);
  const current = [
    ...snapshot.nodes.flatMap((node) =>
      judgeNode(node).map((threat) => nodeDanger(node, threat, systemUseOf)),
    ),
    ...limitDangers(snapshot.nodes),
  ].sort(soonestFirst);
  return withEnds(current, endDangers(snapshot)).sort(soonestFirst);
}

/** Nodes that have no entry only because data is missing or out of date. */
export function unknownNodes({ nodes }: Snapshot): readonly RankedNode[] {
  return nodes.filter((ranked) => {
    const { state } = worstSignal(ranked);
    if (ranked.node.lastShortage !== undefined) return false;
    return state === 'unknown' || (state === 'fine' && ranked.node.notReady !== undefined);
  });
}

/** Until the first threshold, hard or soft. */
export function memoryLeft({ signals }: RankedNode): number | undefined {
  return trendOf(signals['memory.available'])?.headroom;
}

/** One problem is one entry: ends join the danger that is still causing them. */
function withEnds(current: readonly Danger[], past: readonly Danger[]): Danger[] {
  const open = new Map(past.map((one) => [subjectKey(one), one]));
  const joined = current.map((danger): Danger => {
    const isCausing = danger.workload === undefined ? danger.when === 'now' : danger.kind === 'memory_limit';
    const ended = isCausing ? open.get(subjectKey(danger)) : undefined;
    if (ended === undefined || !mayBeDueTo(ended, danger)) return danger;
    open.delete(subjectKey(danger));
    return afterKill(danger, ended.ends);
  });
  return [...joined, ...open.values()];
}

/** An eviction for disk space is not due to a shortage of memory. One without a known signal may be. */
function mayBeDueTo({ kind, ends }: Danger, current: Danger): boolean {
  const isOfMemory = current.kind === 'memory';
  return (
    kind !== 'evicted' ||
    ends.some(({ signal }) => signal === undefined || /memory/i.test(signal) === isOfMemory)
  );
}

/** A kill shows that staying near the limit is not harmless. */
export function afterKill(danger: Danger, ends: Danger['ends']): Danger {
  return { ...danger, ends, when: danger.when === 'steady' ? 'any_time' : danger.when };
}

function subjectKey({ cluster, node, workload }: Danger): string {
  return workload === undefined ? joinKey(cluster, node) : workloadText(workload);
}

function soonestFirst(a: Danger, b: Danger): number {
  return (
    dangerTimes.indexOf(a.when) - dangerTimes.indexOf(b.when) ||
    (a.secondsLeft ?? 0) - (b.secondsLeft ?? 0) ||
    (a.when === 'past' ? compareValues(lastEndMs(a), lastEndMs(b), true) : 0) ||
    dangerKinds.indexOf(a.kind) - dangerKinds.indexOf(b.kind) ||
    // How far a threshold is passed changes with each eviction, and would shuffle the top of the list.
    (a.when === 'now' ? 0 : compareValues(a.leftRatio, b.leftRatio, false)) ||
    compareText(subjectKey(a), subjectKey(b))
  );
}
