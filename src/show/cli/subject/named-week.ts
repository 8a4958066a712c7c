/**
 * Joins the history of a named pod or workload (its "week") with the current state from the kubelets, so that its screen never
 * contradicts the list of dangers that `evictrank` prints.
 */

import { quantityToNumber } from '../../../base/foundation/quantity.ts';
import type { Resources } from '../../../base/kubelet/pod-spec.ts';
import { type Danger, recentMs } from '../../../explain/dangers/danger.ts';
import { recentKillsOf } from '../../../explain/dangers/end-dangers.ts';
import { findDangers } from '../../../explain/dangers/list.ts';
import { mergeKills } from '../../../explain/incidents/kills.ts';
import type { PodEnd } from '../../../explain/incidents/pod-end.ts';
import { isSameAmount } from '../../../explain/sizing/memory-amount.ts';
import { ownerNameOf } from '../../../rank/cluster/names/role.ts';
import type { Pod } from '../../../rank/cluster/pods/pod.ts';
import { ownerKeyText, workloadKeyText } from '../../../rank/cluster/workloads/workload.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { isHistoryKnown } from '../../../rank/ranking/window-coverage.ts';
import type { WorkloadSummary } from '../../../rank/ranking/workload-size.ts';
import { DiscoveryError } from '../../../sources/discovery/discover.ts';
import type { Loaded } from '../../../sources/source.ts';
import { MissingWeekError } from '../reading/first-answer.ts';

/**
 * False if the cluster has no Prometheus that the user may read. The history then doesn't count as missing, and the advice is
 * based on current usage.
 */
export function hasPrometheus({ added }: Loaded): boolean {
  const failure = added?.failure;
  return !(failure instanceof DiscoveryError) || failure.isOutage;
}

/** @throws MissingWeekError */
export function requireWeek(snapshot: Snapshot): void {
  const failure = snapshot.problems.find(({ kind }) => kind === 'window_query_failed');
  if (failure !== undefined && !isHistoryKnown(snapshot))
    throw new MissingWeekError(failure.message, { remedy: failure.remedy });
}

/** The entries of the list of dangers that name a pod or its workload. */
export interface NamedDangers {
  readonly all: readonly Danger[];
  /** The dangers that the workload causes, and its OOM kills. */
  readonly ofWorkload: readonly Danger[];
}

type NamedPod = Danger['hit'][number];

/** @param isOfWorkload false to list only what names this pod, and the kills of its workload. */
export function namedDangers(pod: Pod, isOfWorkload: boolean, present: Loaded): NamedDangers {
  const { snapshot, recentEnds = present.kills } = present;
  const isPod = (one: NamedPod | undefined): boolean =>
    one?.namespace === pod.namespace && one.name === pod.name;
  const isReplica = (one: NamedPod | undefined): boolean =>
    isPod(one) ||
    (one?.namespace === pod.namespace &&
      one.workload?.kind === pod.workload.kind &&
      [pod.workload.name, ownerNameOf(pod.workload.name)].includes(one.workload.name));
  const isNamed = isOfWorkload ? isReplica : isPod;
  const isKill = ({ kind, hit }: Danger): boolean => kind === 'oom_killed' && isReplica(hit[0]);
  const listed = findDangers({ ...snapshot, recentEnds }).filter(({ when }) => when !== 'steady');
  return {
    all: listed.filter((one) => isKill(one) || isNamed(one.cause.pod) || isNamed(one.hit[0])),
    ofWorkload: listed.filter((one) => isKill(one) || isReplica(one.cause.pod)),
  };
}

interface RevisedWeek {
  readonly snapshot: Snapshot;
  /** True if the advice from the history doesn't cover what is happening now, so that the screen must show the current state. */
  readonly isOvertaken: boolean;
}

/**
 * Revises a workload's summary, because the scraped history lacks the newest kills and usage. A lower request is not advised
 * while the workload causes a danger, has been OOM-killed recently, or uses more than that request.
 */
export function withPresentFacts(
  week: Loaded,
  pod: Pod,
  dangers: NamedDangers,
  present: Loaded,
): RevisedWeek {
  const { snapshot } = week;
  const key = ownerKeyText(pod);
  const summary = snapshot.workloads.find(({ workload }) => workloadKeyText(workload) === key);
  if (summary === undefined) return { snapshot, isOvertaken: false };
  const { requestBytes = 0, recommendedRequestBytes = Infinity, oomKills = 0 } = summary;
  const usageBytes = highestReplicaUsage(key, snapshot);
  const newKills = countNewKills(pod, week, present);
  // The question about an earlier peak names a lower amount than the recommended one.
  const lowestBytes = snapshot.plan?.get(key)?.heldCut?.requestBytes ?? recommendedRequestBytes;
  const withholdsCut =
    lowestBytes < requestBytes && (dangers.ofWorkload.length > 0 || usageBytes > lowestBytes);
  const endangersNode = dangers.ofWorkload.some(({ workload }) => workload === undefined);
  const isOvertaken = withholdsCut || endangersNode || (newKills > 0 && oomKills === 0);
  const newLimits = changedLimits(summary, key, present);
  const revised: WorkloadSummary = {
    ...(isOvertaken ? withPeakOf(summary, usageBytes) : summary),
    ...(newKills > 0 && { oomKills: oomKills + newKills, areKillsFixed: undefined }),
    ...(withholdsCut && { recommendedRequestBytes: undefined }),
    ...newLimits,
  };
  const workloads = snapshot.workloads.map((one) => (one === summary ? revised : one));
  const isOutdated = withholdsCut || newLimits !== undefined;
  const plan = snapshot.plan && new Map([...snapshot.plan].filter(([one]) => !isOutdated || one !== key));
  return { snapshot: { ...snapshot, workloads, plan }, isOvertaken };
}

/** The limits of the running pods, if Prometheus has not scraped them yet. The amounts advised for the old limits then don't apply. */
function changedLimits(
  { workload: { cluster }, limitBytes: scrapedBytes, killedContainers }: WorkloadSummary,
  key: string,
  { kubernetes }: Loaded,
): Partial<WorkloadSummary> | undefined {
  const replicas = [...(kubernetes?.resources.values() ?? [])]
    .flat()
    .filter(({ pod }) => ownerKeyText({ ...pod, cluster }) === key)
    .map(({ object: { spec } }) => [
      ...spec.containers,
      ...spec.initContainers.filter(({ isSidecar }) => isSidecar),
    ]);
  const limitOf = ({ limits }: Resources): number =>
    (limits?.memory && quantityToNumber(limits.memory)) || Infinity;
  const bytes = Math.min(
    ...replicas.map((containers) => containers.reduce((sum, one) => sum + limitOf(one), 0)),
  );
  if (scrapedBytes === undefined || replicas.length === 0 || isSameAmount(bytes, scrapedBytes))
    return undefined;
  const killed = killedContainers?.map((one) => {
    const own = replicas.flat().filter(({ name }) => name === one.name);
    return {
      ...one,
      isLimitRaised: own.every((container) => limitOf(container) > (one.limitBytes ?? Infinity)),
    };
  });
  return {
    limitBytes: bytes === Infinity ? undefined : bytes,
    limitPeak: undefined,
    recommendedRequestBytes: undefined,
    abstention: 'history_late',
    killedContainers: killed,
    isLimitRaised: killed?.every(({ isLimitRaised }) => isLimitRaised),
  };
}

function highestReplicaUsage(key: string, { nodes }: Snapshot): number {
  const replicas = nodes.flatMap(({ pods }) => pods.filter(({ pod }) => ownerKeyText(pod) === key));
  return replicas.reduce((most, { pod }) => Math.max(most, pod.usageBytes ?? 0), 0);
}

function countNewKills(pod: Pod, { snapshot, history }: Loaded, { kills = [] }: Loaded): number {
  const scraped = history?.killsSince?.(snapshot.evaluatedAtMs - recentMs) ?? [];
  const countOf = (recentEnds: readonly PodEnd[]): number =>
    recentKillsOf(pod, { ...snapshot, recentEnds }).length;
  return countOf(mergeKills(scraped, kills)) - countOf(scraped);
}

function withPeakOf(summary: WorkloadSummary, peakBytes: number): WorkloadSummary {
  const { hourly } = summary;
  if (hourly === undefined || hourly.peakBytes >= peakBytes) return summary;
  return { ...summary, peakBytes, hourly: { ...hourly, peakBytes } };
}
