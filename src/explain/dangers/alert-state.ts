/**
 * The alert state, kept between snapshots: how long dangers have lasted, and which evictions and kills are still to be reported.
 */

import { joinKey } from '../../rank/cluster/names/keys.ts';
import { ownerNameOf } from '../../rank/cluster/names/role.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import { longestLookBackMs, toleratedLagMs } from '../../rank/cluster/problems/store-lag.ts';
import { clustersIn } from '../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import type { UnattributedEvictions } from '../incidents/evictions.ts';
import { withJobName } from '../incidents/kill-sizing.ts';
import { momentOf, newestFirst, type PodEnd } from '../incidents/pod-end.ts';
import { type Countdown, followCountdowns } from './countdowns.ts';
import { recentMs, type WatchedSnapshot } from './danger.ts';
import {
  advanceProgress,
  type EndKind,
  type EndProgress,
  reportedMinutes,
  reportedUntilMs,
} from './end-progress.ts';
import { countKills, type KillCounts, noKillCounts } from './kill-counts.ts';
import { type WatchedNode, watchNodes } from './lasting.ts';

/**
 * How long to wait until the workload of a killed pod is known. It is queried at once, but the query may fail, or the pod's
 * series may arrive late.
 */
const ownerWaitMs = 7 * 60_000;

/** The evictions and kills of the last hour. Undefined = unknown. */
export interface RecentEnds {
  readonly evictions?: readonly PodEnd[] | undefined;
  readonly unattributed?: readonly UnattributedEvictions[] | undefined;
  /** How long before the refresh the evictions were searched for. */
  readonly evictionsAgeMs?: number;
  readonly kills?: readonly PodEnd[] | undefined;
  /** Kills after this time have not been searched for. If it is omitted, kills are known up to the store's newest samples. */
  readonly killsKnownUntilMs?: number | undefined;
}

export interface NodeEvictions {
  readonly cluster: string | undefined;
  readonly node: string;
  /** The number of evictions, including those whose pod is unknown. */
  readonly count: number;
  /** Newest first. */
  readonly ends: readonly PodEnd[];
}

export interface AlertState {
  readonly nodes: readonly WatchedNode[];
  readonly countdowns: readonly Countdown[];
  readonly evictions: readonly NodeEvictions[];
  readonly kills: readonly PodEnd[];
  readonly known: Readonly<Record<EndKind, EndProgress>>;
  readonly killCounts: KillCounts;
}

export const noAlertState: AlertState = {
  nodes: [],
  countdowns: [],
  evictions: [],
  kills: [],
  known: { kills: new Map(), evictions: new Map() },
  killCounts: noKillCounts,
};

export interface ServedSnapshot extends WatchedSnapshot {
  readonly alertState?: AlertState | undefined;
}

/** @param before the alert state of the previous refresh. */
export function withAlertState(
  snapshot: Snapshot,
  ends: RecentEnds,
  before: AlertState = noAlertState,
): ServedSnapshot {
  const { evictions, kills } = ends;
  const nowMs = snapshot.evaluatedAtMs;
  const sinceMs = nowMs - reportedMinutes * 60_000;
  const sampledUntilMs = nowMs - Math.min(longestLookBackMs, 1000 * (snapshot.storeLagSeconds ?? 0));
  const { killsKnownUntilMs = sampledUntilMs } = ends;
  const sampled = snapshot.hasClusterLabel ? clustersIn(snapshot.nodes) : [undefined];
  const refresh = { nowMs, clusters: new Set(sampled.map((cluster) => cluster ?? '')) };
  // A cluster can lag so far that only its nodes are still in the snapshot. The progress of other clusters says nothing about it,
  // so it keeps its own.
  for (const cluster of snapshot.clustersOfUnknownLag ?? []) refresh.clusters.delete(cluster);
  // The reporting time starts when an end becomes known, so an outage, a lagging store or a restart doesn't shorten it.
  const known = {
    kills: advanceProgress(before.known.kills, refresh, kills && killsKnownUntilMs),
    evictions: advanceProgress(
      before.known.evictions,
      refresh,
      evictions && sampledUntilMs - (ends.evictionsAgeMs ?? 0),
    ),
  };
  const killCounts = countKills(before.killCounts, kills ?? [], sampledUntilMs);
  const reportedKills = (kills ?? [])
    // Skip a kill without earlier scrapes, because it may be of any age.
    .filter(
      (kill) => kill.afterMs !== undefined && isAfter(kill, reportedUntilMs(known.kills, kill.cluster) ?? 0),
    )
    // Wait for the workload of a kill, or it would be reported twice: under the pod's name, and then under the workload's.
    .filter((kill) => kill.workload !== undefined || !isAfter(kill, nowMs - ownerWaitMs));
  const alertState: AlertState = {
    nodes: watchNodes(before.nodes, snapshot),
    countdowns: followCountdowns(before.countdowns, snapshot, kills ?? [], killCounts),
    evictions: evictionsSince((cluster) => reportedUntilMs(known.evictions, cluster) ?? sinceMs, ends),
    kills: withOwnersOfRunningPods(reportedKills, snapshot).map((kill) => withJobName(kill, snapshot)),
    known,
    killCounts,
  };
  const recentEnds = (evictions ?? kills) && [...withNodeCounts(ends, nowMs), ...(kills ?? [])];
  const areEndsMissing = !evictions || !kills || sampledUntilMs - killsKnownUntilMs > toleratedLagMs;
  return Object.freeze({ ...snapshot, recentEnds, ...(areEndsMissing && { areEndsMissing }), alertState });
}

/** What an instance serves while its refreshes fail. It can no longer say what has just been evicted, or is still under pressure. */
export function afterFailure(snapshot: ServedSnapshot): ServedSnapshot {
  const { alertState = noAlertState } = snapshot;
  const nodes = alertState.nodes.map((one) => ({ ...one, pressure: undefined }));
  return { ...snapshot, alertState: { ...alertState, nodes, evictions: [] } };
}

/** If the history has no workload for a kill, the present may have it, because a killed pod usually keeps running. */
function withOwnersOfRunningPods(kills: readonly PodEnd[], { nodes }: Snapshot): readonly PodEnd[] {
  const names = new Set(kills.filter(({ workload }) => workload === undefined).map(({ name }) => name));
  if (names.size === 0) return kills;
  const keyOf = ({ cluster, namespace, name }: Pod | PodEnd): string => joinKey(cluster, namespace, name);
  const running = nodes.flatMap(({ pods }) => pods.filter(({ pod }) => names.has(pod.name)));
  const owners = new Map(running.map(({ pod }) => [keyOf(pod), pod.workload]));
  return kills.map((kill) => {
    const owner = kill.workload === undefined ? owners.get(keyOf(kill)) : undefined;
    return owner ? { ...kill, workload: { kind: owner.kind, name: ownerNameOf(owner.name) } } : kill;
  });
}

function isAfter(end: PodEnd, timeMs: number): boolean {
  return (momentOf(end) ?? 0) > timeMs;
}

/** Pods in an eviction loop live too briefly to be scraped, so only the kubelet's counter has their number. */
export function withNodeCounts(ends: RecentEnds, nowMs: number): readonly PodEnd[] {
  const counts = new Map(
    evictionsSince(() => nowMs - recentMs, ends).flatMap(({ count, ends: named }) =>
      count > named.length ? named.map((end) => [end, count] as const) : [],
    ),
  );
  return (ends.evictions ?? []).map((end) =>
    counts.has(end) ? { ...end, countOnNode: counts.get(end) } : end,
  );
}

export function evictionsSince(
  sinceMsOf: (cluster: string | undefined) => number,
  { evictions = [], unattributed = [] }: RecentEnds,
): NodeEvictions[] {
  const keyOf = ({ cluster, node }: Pick<PodEnd, 'cluster' | 'node'>): string => joinKey(cluster, node);
  const named = Map.groupBy(
    evictions.filter((end) => isAfter(end, sinceMsOf(end.cluster))).sort(newestFirst),
    keyOf,
  );
  // The first sample of a counter may have old evictions, so it raises no alert alone.
  const counted = Map.groupBy(
    unattributed.filter(
      (one) => one.beforeMs > sinceMsOf(one.cluster) && (one.afterMs !== undefined || named.has(keyOf(one))),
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
