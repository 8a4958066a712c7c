/** This file has the steps that refresh.ts runs, in their order. Each calls the layer that does the work, and records its duration. */

import { finishInTurns } from '../base/foundation/steps.ts';
import type { Witness } from '../base/prometheus/witness.ts';
import { noHistory } from '../explain/sizing/history.ts';
import { joinCluster } from '../rank/cluster/build.ts';
import { nodeFinder } from '../rank/cluster/join/nodes.ts';
import type { Cluster } from '../rank/cluster/nodes/cluster.ts';
import { type AuditedCollector, type AuditedInputs, withEvidence } from '../rank/inputs/audit/evidence.ts';
import { inputIds } from '../rank/inputs/catalogue/catalogue.ts';
import type { Question } from '../rank/inputs/queries/ask-in-parts.ts';
import { type CollectedInputs, collectInputs, collectNodeInputs } from '../rank/inputs/refresh/collect.ts';
import { withOwnUsage } from '../rank/inputs/refresh/own-usage.ts';
import { withListedOwners } from '../rank/inputs/workloads/listed-owners.ts';
import { jobNamesOf } from '../rank/inputs/workloads/owner-inputs.ts';
import { askOperatorContainers } from '../rank/inputs/workloads/role-inputs.ts';
import type { PodHistory } from '../rank/ledger/pod-history.ts';
import { inputStates, rankCluster, type SnapshotSettings, unsized } from '../rank/ranking/build-snapshot.ts';
import type { Snapshot } from '../rank/ranking/snapshot.ts';
import type { LedgerRefresh } from './ledger/reading.ts';
import { witnessOf } from './ledger/witness.ts';
import type { RefreshParts } from './refresh-parts.ts';
import { createStageTimes, type StageTimes } from './refresh-stages.ts';
import type { JoinedCluster, ScrapedCluster } from './scraped-cluster.ts';
import { findStoreTime, type StoreTime, withStoreLag } from './store-time.ts';
import { requirePods } from './unusable-inputs.ts';

export interface Refresh {
  readonly parts: RefreshParts;
  readonly time: StoreTime;
  readonly stages: StageTimes;
}

/** Chooses the moment that all queries are about. That is now, unless the newest samples in Prometheus are much older. */
export async function beginRefresh(parts: RefreshParts, nowMs: number): Promise<Refresh> {
  return { parts, time: await findStoreTime(parts, nowMs), stages: parts.stages ?? createStageTimes() };
}

/** Step 1 queries the current series, and audits them. */
export function collectSeries({ parts, time, stages }: Refresh): Promise<AuditedInputs> {
  const question = { client: parts.client, scope: parts.scope, timeMs: time.evaluatedAtMs };
  return stages.measure('collect', () =>
    collectorOf(parts)(question, (series, corrected) => completeSeries(series, corrected, parts)),
  );
}

/** Corrects the usage of new pods, and adds the containers of operators' pods and the owners that only the API knows. */
async function completeSeries(
  series: CollectedInputs,
  question: Question,
  { askRoles = askOperatorContainers }: RefreshParts,
): Promise<CollectedInputs> {
  const { pods, job_owner: jobs } = series.rows;
  const { scope } = question;
  const [corrected, containers, samples] = await Promise.all([
    withOwnUsage(series, question),
    askRoles(question, pods.samples),
    scope.list && withListedOwners(jobs.samples, jobNamesOf(pods.samples), scope),
  ]);
  const added = { pods: { ...pods, containers }, job_owner: samples ? { ...jobs, samples } : jobs };
  return { ...corrected, rows: { ...corrected.rows, ...added } };
}

function collectorOf({ node, collect }: RefreshParts): AuditedCollector {
  if (node !== undefined) return withEvidence((question) => collectNodeInputs(node, question), node);
  return collect ?? withEvidence((question) => collectInputs(inputIds, question));
}

/**
 * Step 2 turns the series into nodes with pods.
 * @throws UnusableInputsError if the series that describe pods are missing.
 */
export async function joinSeries(series: AuditedInputs, { parts, stages }: Refresh): Promise<JoinedCluster> {
  const { scope, podSpecs, priorityClasses, priorityClassFailure, present } = parts;
  requirePods(series, scope.matchers);
  const known = { priorityClasses, priorityClassFailure, podSpecs, diskPaths: scope.diskPaths };
  const scraped = await stages.measure('join', () => finishInTurns(joinCluster(series, known)));
  return {
    // If the kubelets were asked directly, their newer pods replace the scraped ones.
    cluster: present?.inCluster(scraped) ?? scraped,
    scope: series.scope,
    inputs: inputStates(series),
    usageMetric: series.rows.pod_usage.source?.metric,
    findNode: nodeFinder(series.rows.node_info, series.rows.node_names),
  };
}

/** No series has the eviction thresholds, so the kubelets are asked if the caller has access. The lag is measured on the joined pods. */
export async function withThresholdsAndLag(
  joined: JoinedCluster,
  { parts, time }: Refresh,
): Promise<ScrapedCluster> {
  const { nodes } = joined.cluster;
  const names = nodes.map(({ name }) => name);
  const [kubelets, lag] = await Promise.all([
    parts.kubeletThresholds?.read(names, time.evaluatedAtMs),
    time.lagAfter({ ...joined, pods: nodes.flatMap((node) => node.pods) }),
  ]);
  return { ...joined, kubelets, lag };
}

interface Week {
  /** The history has each pod's hourly peaks. */
  readonly history: PodHistory;
  /** The week was read for these pods, and with this delay of the samples in Prometheus. */
  readonly readFor: LedgerRefresh;
}

/** Step 3 reads the hours that are missing in the ledger, which keeps the week between refreshes. */
export async function readWeek(toRank: ScrapedCluster, parts: RefreshParts): Promise<Week> {
  const { cluster, usageMetric, lag } = toRank;
  const { ledger, readWindow, settings, stages = createStageTimes() } = parts;
  const { evaluatedAtMs } = cluster;
  const pods = cluster.nodes.flatMap((node) => node.pods);
  const readFor = { evaluatedAtMs, pods, usageMetric, lag };
  const withoutWeek = { nodes: cluster.nodes.length, rank: () => rankWithoutWeek(toRank, settings) };
  await stages.measure('window', () => readWindow?.(readFor, withoutWeek) ?? ledger?.advance(readFor));
  return { history: ledger?.podHistory(evaluatedAtMs) ?? noHistory, readFor };
}

/** Step 4 ranks the pods of each node, by current usage and by peak. The snapshot also says how old its samples are. */
export async function rankPods(
  toRank: ScrapedCluster,
  { history, readFor }: Week,
  { settings, stages = createStageTimes() }: RefreshParts,
): Promise<Snapshot> {
  const snapshot = await stages.measure('rank', () => rankWith(history, toRank, settings));
  return withStoreLag(snapshot, readFor.lag);
}

/** Ranks the pods by their current usage alone. */
export function rankWithoutWeek(toRank: ScrapedCluster, settings: SnapshotSettings): Promise<Snapshot> {
  return rankWith(noHistory, toRank, settings);
}

async function rankWith(
  history: PodHistory,
  { cluster, inputs, kubelets }: ScrapedCluster,
  settings: SnapshotSettings,
): Promise<Snapshot> {
  const ranking = await finishInTurns(rankCluster({ cluster, history, inputs, kubelets }, settings));
  // Recommended requests are an extra, so the snapshot has none yet.
  return unsized(ranking, settings);
}

/** The extras need these facts from the steps, in addition to the snapshot. */
export interface FactsForExtras
  extends Pick<JoinedCluster, 'findNode' | 'scope'>,
    Pick<Cluster, 'initNeedBytes'> {
  /** This query must return a series. An extra adds it to its own, to tell "nothing happened" from lost data. */
  readonly witness: Witness | undefined;
}

export function factsForExtras({ cluster, findNode, scope }: JoinedCluster, week: Week): FactsForExtras {
  const witness = witnessOf({ scope }, week.readFor);
  return { findNode, scope, initNeedBytes: cluster.initNeedBytes, witness };
}
