/** Evictions and OOM kills that have just happened. */

import { count, enumerate } from '../../base/foundation/words.ts';
import { killCause } from '../../base/kubelet/kill-cause.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import { ownerNameOf } from '../../rank/cluster/names/role.ts';
import type { Pod, WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import { killCauseNames, killSentence } from '../advice/words/kill-wording.ts';
import { endedFor } from '../incidents/ended-for.ts';
import { isEviction, momentOf, newestFirst, type PodEnd } from '../incidents/pod-end.ts';
import { type Cause, type Danger, recentMs, unknownCause, type WatchedSnapshot } from './danger.ts';
import { being, doing } from './problem.ts';

/** Returns one danger for each node that evicted pods, and one for each workload that was OOM-killed. */
export function endDangers({ recentEnds = [], evaluatedAtMs }: WatchedSnapshot): readonly Danger[] {
  const recent = recentEnds.filter((end) => isRecent(end, evaluatedAtMs)).sort(newestFirst);
  const evictions = Map.groupBy(recent.filter(isEviction), ({ cluster, node }) => joinKey(cluster, node));
  const kills = Map.groupBy(
    recent.filter(({ cause }) => cause === 'oom_killed'),
    (end) => workloadKeyText(workloadOf(end)),
  );
  return [
    ...[...evictions.values()].map(evictedDanger),
    ...[...kills.values()].map(killedDanger).map(withShortage),
  ];
}

/** Returns one danger for each workload and node, with the kills on that node. The list has one for all nodes of a workload. */
export function killsOnNodes({ recentEnds = [], evaluatedAtMs }: WatchedSnapshot): readonly Danger[] {
  const kills = recentEnds.filter((end) => end.cause === 'oom_killed' && isRecent(end, evaluatedAtMs));
  const groups = Map.groupBy(kills.sort(newestFirst), (end) =>
    joinKey(end.node, workloadKeyText(workloadOf(end))),
  );
  return [...groups.values()].map(killedDanger).map(withShortage);
}

const unknownFiller: Cause = { ...unknownCause, sentence: 'What filled the node is unknown.' };

const isDueToNode = ({ cause, node, kill = {} }: PodEnd): boolean =>
  cause === 'oom_killed' && node !== undefined && killCause(kill) === 'node';

/**
 * Returns one danger for each node that ran out of memory, with the kills that this caused. The list has these kills under their
 * workloads, so only the views of nodes show these dangers.
 */
export function outOfMemoryDangers({ recentEnds = [], evaluatedAtMs }: WatchedSnapshot): readonly Danger[] {
  const kills = recentEnds
    .filter((end) => isDueToNode(end) && isRecent(end, evaluatedAtMs))
    .sort(newestFirst);
  return [...Map.groupBy(kills, ({ cluster, node }) => joinKey(cluster, node)).values()].map((ends) => {
    const { pod, sentence } = ends[0]?.shortage ?? {};
    return {
      kind: 'oom_killed',
      ...afterTheFact(ends),
      ...doing('ran out of memory'),
      cause: sentence ? { type: 'node', name: killCauseNames.node, pod, sentence } : unknownFiller,
    };
  });
}

/** Names what filled the node, if the last kill was due to that. The cause's type and name stay those of the kill. */
function withShortage(danger: Danger): Danger {
  const shortage = danger.ends[0]?.shortage;
  if (shortage === undefined) return danger;
  const { cause } = danger;
  return {
    ...danger,
    cause: { ...cause, pod: shortage.pod, sentence: `${cause.sentence} ${shortage.sentence}` },
  };
}

/** The recent OOM kills of a pod's workload. A kill whose workload is unknown counts for the pod of that name. */
export function recentKillsOf(pod: Pod, { recentEnds = [], evaluatedAtMs }: WatchedSnapshot): PodEnd[] {
  // The ledger knows the owner of a killed pod, but not always its role.
  const isOwn = ({ name, workload }: PodEnd): boolean =>
    name === pod.name ||
    (workload?.kind === pod.workload.kind &&
      [pod.workload.name, ownerNameOf(pod.workload.name)].includes(workload.name));
  return recentEnds
    .filter((end) => end.cause === 'oom_killed' && isRecent(end, evaluatedAtMs))
    .filter(
      (end) => (end.cluster ?? pod.cluster) === pod.cluster && end.namespace === pod.namespace && isOwn(end),
    )
    .sort(newestFirst);
}

/** An end without a time doesn't count as recent, because it may be of any age. */
export function isRecent(end: PodEnd, nowMs: number): boolean {
  return (momentOf(end) ?? 0) > nowMs - recentMs;
}

export function lastEndMs({ ends: [last] }: Danger): number | undefined {
  return last && momentOf(last);
}

/** Includes the evictions whose pods are unknown. */
export function countEnds(ends: readonly PodEnd[]): number {
  return ends.reduce((most, { countOnNode = 0 }) => Math.max(most, countOnNode), ends.length);
}

export function workloadOf({
  cluster,
  namespace,
  name,
  workload = { kind: 'Pod', name },
}: PodEnd): WorkloadKey {
  return { cluster, namespace, ...workload };
}

function afterTheFact(ends: readonly PodEnd[]): Pick<Danger, 'cluster' | 'node' | 'when' | 'hit' | 'ends'> {
  const { cluster, node } = ends[0] as PodEnd;
  const hit = [...new Map(ends.map((end) => [joinKey(end.namespace, end.name), end])).values()];
  return { cluster, node, when: 'past', hit, ends };
}

/** The resources for which pods were evicted, such as `memory and disk space`. Empty if unknown. */
export function evictedFor(ends: readonly PodEnd[]): string {
  return enumerate([...new Set(ends.flatMap((end) => endedFor(end) ?? []))]);
}

function evictedDanger(ends: readonly PodEnd[]): Danger {
  const isProven = ends.some(({ evidence }) => evidence !== 'probable');
  const name = evictedFor(ends);
  const cause: Cause = { type: 'node', name, sentence: `The kubelet evicted for ${name}.` };
  return {
    kind: 'evicted',
    ...afterTheFact(ends),
    ...doing(`${isProven ? '' : 'probably '}evicted ${count(countEnds(ends), 'pod')}`),
    cause: name === '' ? unknownCause : cause,
  };
}

function killedDanger(ends: readonly PodEnd[]): Danger {
  const last = ends[0] as PodEnd;
  const { kill = {}, container } = last;
  const type = killCause(kill);
  const sentence = `The kernel killed container ${container}${isDueToNode(last) ? ` on ${last.node}` : ''}. ${killSentence(kill)}`;
  return {
    kind: 'oom_killed',
    ...afterTheFact(ends),
    workload: workloadOf(last),
    ...being(ends.length === 1 ? 'OOM-killed' : `OOM-killed ${ends.length} times in the last hour`, 'was'),
    cause: { type, name: killCauseNames[type], amount: kill.usedBytes, sentence },
  };
}
