/**
 * The one list of dangers: the threats of all nodes and pods, grouped by subject, plus the evictions and kills of the last hour.
 */

import { compareValues } from '../../base/foundation/sort.ts';
import { compareText } from '../../base/foundation/text.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import { fullName } from '../../rank/cluster/names/names.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import { trendOf } from '../../rank/ranking/near-eviction.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import { worstSignal } from '../../rank/ranking/worst-signal.ts';
import { findSystemUse } from '../advice/causes/system-use.ts';
import { judgeNode } from '../advice/threats/judge-node.ts';
import { type Danger, dangerKinds, dangerTimes, type WatchedSnapshot } from './danger.ts';
import { endDangers, killsOnNodes, lastEndMs, outOfMemoryDangers } from './end-dangers.ts';
import { limitDangers } from './limit-dangers.ts';
import { nodeDanger } from './node-dangers.ts';

/** Only this many entries get a step. The rest are only counted. */
export const maxDetailedDangers = 500;

/** Sorted by time to impact. Neither the entries nor their order depend on the history, because not every command reads it. */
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

/**
 * Groups the list by the full names of nodes, each with its own kills. A kill for which a node ran out of memory is a danger of
 * that node, like an eviction.
 */
export function dangersByNode(snapshot: WatchedSnapshot): ReadonlyMap<string, readonly Danger[]> {
  const outOfMemory = outOfMemoryDangers(snapshot);
  const listed = findDangers(snapshot)
    .filter(({ kind }) => kind !== 'oom_killed')
    .map((danger) => ({
      ...danger,
      ends: danger.ends.filter(({ node = danger.node }) => node === danger.node),
    }));
  const shown = new Set([...listed, ...outOfMemory].flatMap(({ ends }) => ends));
  const others = [
    ...listed,
    ...killsOnNodes(snapshot).filter(({ ends }) => !ends.every((end) => shown.has(end))),
  ];
  return Map.groupBy([...others, ...outOfMemory].sort(soonestFirst), ({ cluster, node: name = '' }) =>
    fullName({ cluster, name }),
  );
}

/** Nodes that have no entry only because data is missing or out of date. */
export function unknownNodes({ nodes }: Snapshot): readonly RankedNode[] {
  return nodes.filter((ranked) => {
    const { state } = worstSignal(ranked);
    if (ranked.node.lastShortage !== undefined) return false;
    return state === 'unknown' || (state === 'fine' && ranked.node.notReady !== undefined);
  });
}

/** The node's memory headroom until the first threshold, hard or soft. */
export function memoryLeft({ signals }: RankedNode): number | undefined {
  return trendOf(signals['memory.available'])?.headroom;
}

/** Merges recent evictions and kills into the danger that is still causing them, so that one problem is one entry. */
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

/** Whether past ends may be due to a current danger. An eviction's signal, if known, must be of the same resource. */
function mayBeDueTo({ kind, ends }: Danger, current: Danger): boolean {
  const agrees = (signal: string): boolean =>
    /memory/i.test(signal) === (current.kind === 'memory') &&
    /^pid/.test(signal) === (current.kind === 'pids');
  return kind !== 'evicted' || ends.some(({ signal }) => signal === undefined || agrees(signal));
}

/**
 * Adds recent ends to a danger. `steady` becomes `any_time`, because a kill shows that staying near the limit is not harmless.
 */
export function afterKill(danger: Danger, ends: Danger['ends']): Danger {
  return { ...danger, ends, when: danger.when === 'steady' ? 'any_time' : danger.when };
}

function subjectKey({ cluster, node, workload }: Danger): string {
  return workload === undefined ? joinKey(cluster, node) : workloadKeyText(workload);
}

function soonestFirst(a: Danger, b: Danger): number {
  return (
    dangerTimes.indexOf(a.when) - dangerTimes.indexOf(b.when) ||
    (a.secondsLeft ?? 0) - (b.secondsLeft ?? 0) ||
    (a.when === 'past' ? compareValues(lastEndMs(a), lastEndMs(b), true) : 0) ||
    dangerKinds.indexOf(a.kind) - dangerKinds.indexOf(b.kind) ||
    // Skip this for `now`: how far a threshold is exceeded changes with each eviction, and would shuffle the top of the list.
    (a.when === 'now' ? 0 : compareValues(a.leftRatio, b.leftRatio, false)) ||
    compareText(subjectKey(a), subjectKey(b))
  );
}
