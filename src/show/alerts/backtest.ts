import { NotFoundError } from '../../base/foundation/errors.ts';
import { hourMs } from '../../base/foundation/time.ts';
import type { RankFields } from '../../base/kubelet/place.ts';
import { leadsOrder, rankFields } from '../../base/kubelet/place.ts';
import { hasSignal, isForMemory } from '../../explain/incidents/evictions.ts';
import { assumedSignalCaveat } from '../../explain/incidents/history-wording.ts';
import { rankBefore } from '../../explain/incidents/past-eviction.ts';
import type { ScrapedEviction } from '../../explain/incidents/pod-end.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import { nodeBefore } from '../../sources/incidents/past-eviction.ts';
import { findEndHistory } from '../../sources/incidents/series-ends.ts';
import { refreshOnce } from '../../sources/refresh-once.ts';
import type { RefreshParts } from '../../sources/refresh-parts.ts';
import {
  type EvictionList,
  type EvictionRow,
  evictionListOf,
  evictionRow,
} from '../answers/incidents/past.ts';
import { written } from '../answers/schema.ts';
import { type FiredAlert, type ReplayRange, replayAlert } from './replay.ts';

/** It has the pod's rank just before its eviction. */
export type BacktestRow = EvictionRow &
  RankFields & {
    /** Null if no alert would have fired before. */
    readonly alertLeadSeconds: number | null;
  };

export interface Backtest extends Pick<EvictionList, 'unattributed' | 'caveats'> {
  /** The evictions for lack of memory. */
  readonly evictions: readonly BacktestRow[];
  readonly rankedFirst: number;
  readonly warnedOf: number;
  readonly medianLeadSeconds: number | undefined;
  /** How many alerts are old enough to be judged. */
  readonly alerts: number;
  readonly falseAlerts: readonly FiredAlert[];
}

/** Few nodes are replayed at once, because a replay keeps a node's measurements of every minute in memory. */
const nodesAtOnce = 8;

/** Compares past evictions with the order just before them, and with the alerts that would have fired. */
export async function backtest(parts: RefreshParts, range: ReplayRange): Promise<Backtest> {
  const { nowMs } = range;
  const history = await findEndHistory(parts, range);
  const { evictions } = history;
  const ofMemory = evictions.filter(isForMemory);
  const counted = history.unattributed.filter(isForMemory);
  const { unattributed, caveats } = written<EvictionList>(
    evictionListOf({ ...history, evictions: ofMemory, unattributed: counted }),
  );
  const assumed = ofMemory.filter((one) => !hasSignal(one)).length;
  if (assumed > 0) caveats.push(assumedSignalCaveat(assumed));
  const before = await Promise.all(
    ofMemory.map(async (eviction) => ({
      eviction,
      timeMs: eviction.afterMs,
      ranked: (await nodeBefore(eviction, parts, nowMs).catch(ignoreNotFound))?.ranked,
    })),
  );
  const { nodes } = await refreshOnce(parts, nowMs);
  // Nodes that no longer exist are known only from their evictions.
  const all = [
    ...before.flatMap(({ ranked, timeMs }) => (ranked === undefined ? [] : { ranked, timeMs })),
    ...nodes.map((ranked) => ({ ranked, timeMs: nowMs })),
  ];
  const each = new Map(all.map((one) => [joinKey(one.ranked.node.cluster, one.ranked.node.name), one]));
  const alerts: FiredAlert[] = [];
  for (const waiting = [...each.values()]; waiting.length > 0;) {
    const some = waiting.splice(0, nodesAtOnce);
    alerts.push(...(await Promise.all(some.map((one) => replayAlert(one, parts, range)))).flat());
  }
  const [alertsOn, evictionsOn] = [nodeLookup(alerts), nodeLookup(evictions)];
  const rows = before.map(({ eviction, ranked }) => {
    const alert = alertsOn(eviction).find((one) => precedes(one, eviction));
    return written<BacktestRow>({
      ...evictionRow(eviction),
      ...rankFields(ranked && rankBefore(eviction, evictionsOn(eviction), ranked)),
      alertLeadSeconds: alert && (eviction.afterMs - alert.fromMs) / 1000,
    });
  });
  // An eviction may still follow an alert that has just begun.
  const judged = alerts.filter(({ fromMs }) => fromMs < nowMs - horizonMs);
  const happened = [...ofMemory, ...counted.map((one) => ({ ...one, afterMs: one.afterMs ?? one.beforeMs }))];
  const happenedOn = nodeLookup(happened);
  const falseAlerts = judged.filter(
    (alert) => !happenedOn(alert).some((eviction) => precedes(alert, eviction)),
  );
  const leads = rows.flatMap(({ alertLeadSeconds }) => alertLeadSeconds ?? []).toSorted((a, b) => a - b);
  return {
    evictions: rows,
    rankedFirst: rows.filter(leadsOrder).length,
    warnedOf: leads.length,
    medianLeadSeconds: leads[leads.length >> 1],
    alerts: judged.length,
    falseAlerts,
    unattributed,
    caveats,
  };
}

/** The alert predicts an eviction within an hour, so it counts as a warning until this long after it was last due. */
const horizonMs = hourMs;

/** Whether the alert warned of the eviction. The caller must pass an alert and an eviction of the same node. */
function precedes({ fromMs, untilMs }: FiredAlert, { afterMs }: Pick<ScrapedEviction, 'afterMs'>): boolean {
  return fromMs <= afterMs && afterMs <= untilMs + horizonMs;
}

type OnNode = Pick<ScrapedEviction, 'cluster' | 'node'>;

function nodeLookup<Item extends OnNode>(items: readonly Item[]): (place: OnNode) => readonly Item[] {
  const keyOf = ({ cluster, node }: OnNode): string => joinKey(cluster, node);
  const byNode = Map.groupBy(items, keyOf);
  return (place) => byNode.get(keyOf(place)) ?? [];
}

/** A new node can evict pods before its first scrape. Their rank is unknown. */
function ignoreNotFound(error: unknown): undefined {
  if (error instanceof NotFoundError) return undefined;
  throw error;
}
