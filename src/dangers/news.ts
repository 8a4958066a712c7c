/** What alerts need beyond one snapshot: how long dangers have lasted, and which ends are still to be reported. */
import { joinKey } from '../cluster/keys.ts';
import { groupBy } from '../foundation/maps.ts';
import type { UnattributedEvictions } from '../history/evictions.ts';
import { momentOf, newestFirst, type PodEnd } from '../history/pod-end.ts';
import type { Snapshot } from '../ranking/snapshot.ts';
import type { WatchedSnapshot } from './danger.ts';
import { type WatchedNode, watchNodes } from './lasting.ts';

/** An eviction or a kill is reported for this long. */
export const newsMinutes = 15;

/** The ledger reads the owner of a killed pod at once, but that query may fail, or its series be late. */
const ownerWaitMs = 7 * 60_000;

/** Of the last hour. Undefined = unknown. */
export interface RecentEnds {
  readonly evictions?: readonly PodEnd[] | undefined;
  readonly unattributed?: readonly UnattributedEvictions[] | undefined;
  readonly kills?: readonly PodEnd[] | undefined;
}

export interface NodeEvictions {
  readonly cluster: string | undefined;
  readonly node: string;
  /** Includes those whose pod is unknown. */
  readonly count: number;
  /** Newest first. */
  readonly ends: readonly PodEnd[];
}

export interface News {
  readonly nodes: readonly WatchedNode[];
  readonly evictions: readonly NodeEvictions[];
  readonly kills: readonly PodEnd[];
  /** The refreshes that knew the kills, from the last one that is `newsMinutes` old. */
  readonly killsKnownAtMs: readonly number[];
}

export const noNews: News = { nodes: [], evictions: [], kills: [], killsKnownAtMs: [0] };

export interface ServedSnapshot extends WatchedSnapshot {
  readonly news?: News | undefined;
}

/** @param before the news of the previous refresh. */
export function withNews(snapshot: Snapshot, ends: RecentEnds, before: News = noNews): ServedSnapshot {
  const { evictions, kills } = ends;
  const nowMs = snapshot.evaluatedAtMs;
  const sinceMs = nowMs - newsMinutes * 60_000;
  // A kill during a restart or an outage gets its whole time afterward.
  const reportedUntilMs = before.killsKnownAtMs.findLast((atMs) => atMs <= sinceMs) ?? 0;
  const laterMs = before.killsKnownAtMs.filter((atMs) => atMs > sinceMs && atMs < nowMs);
  const news: News = {
    nodes: watchNodes(before.nodes, snapshot),
    evictions: evictionsSince(sinceMs, ends),
    kills: (kills ?? [])
      // Without earlier scrapes, a kill may be of any age.
      .filter((kill) => kill.afterMs !== undefined && isAfter(kill, reportedUntilMs))
      // Without its workload, a kill would be reported twice, under two names.
      .filter((kill) => kill.workload !== undefined || !isAfter(kill, nowMs - ownerWaitMs)),
    killsKnownAtMs: [reportedUntilMs, ...laterMs, ...(kills === undefined ? [] : [nowMs])],
  };
  return Object.freeze({ ...snapshot, recentEnds: evictions && kills && [...evictions, ...kills], news });
}

function isAfter(end: PodEnd, timeMs: number): boolean {
  return (momentOf(end) ?? 0) > timeMs;
}

export function evictionsSince(
  sinceMs: number,
  { evictions = [], unattributed = [] }: RecentEnds,
): NodeEvictions[] {
  const keyOf = ({ cluster, node }: Pick<PodEnd, 'cluster' | 'node'>): string => joinKey(cluster, node);
  const named = groupBy(evictions.filter((end) => isAfter(end, sinceMs)).sort(newestFirst), keyOf);
  // The first sample of a counter may have old evictions, so it raises no alert alone.
  const counted = groupBy(
    unattributed.filter(
      (one) => one.beforeMs > sinceMs && (one.afterMs !== undefined || named.has(keyOf(one))),
    ),
    keyOf,
  );
  return [...new Set([...named.keys(), ...counted.keys()])].map((key) => {
    const ends = named.get(key) ?? [];
    const rises = counted.get(key) ?? [];
    const { cluster, node = '' } = ends[0] ?? rises[0] ?? {};
    return { cluster, node, ends, count: rises.reduce((sum, { count }) => sum + count, ends.length) };
  });
}
