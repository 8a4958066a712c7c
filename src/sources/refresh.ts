import { finishInTurns } from '../base/foundation/steps.ts';
import type { KubeletThresholdReader } from '../base/kubernetes/kubelet-thresholds.ts';
import type { PodSpecs } from '../base/kubernetes/pod-specs.ts';
import type { Sample } from '../base/prometheus/client.ts';
import type { Witness } from '../base/prometheus/witness.ts';
import { noHistory } from '../explain/sizing/history.ts';
import { joinCluster } from '../rank/cluster/build.ts';
import { type FindNode, nodeFinder } from '../rank/cluster/join/nodes.ts';
import type { Cluster } from '../rank/cluster/nodes/cluster.ts';
import type { Pod } from '../rank/cluster/pods/pod.ts';
import { type AuditedCollector, type AuditedInputs, withEvidence } from '../rank/inputs/audit/evidence.ts';
import { inputIds } from '../rank/inputs/catalogue/catalogue.ts';
import type { Question } from '../rank/inputs/queries/ask-in-parts.ts';
import type { QueryScope } from '../rank/inputs/queries/scope.ts';
import { collectInputs, collectNodeInputs } from '../rank/inputs/refresh/collect.ts';
import { withOwnUsage } from '../rank/inputs/refresh/own-usage.ts';
import { askOperatorContainers } from '../rank/inputs/workloads/role-inputs.ts';
import type { PodHistory } from '../rank/ledger/pod-history.ts';
import { inputStates, rankCluster, type SnapshotSettings, unsized } from '../rank/ranking/build-snapshot.ts';
import type { InputState, Snapshot } from '../rank/ranking/snapshot.ts';
import type { SnapshotExtra } from './extras/snapshot-extra.ts';
import type { KnownPresent } from './known-present.ts';
import type { LedgerReader } from './ledger/reader.ts';
import type { LedgerRefresh } from './ledger/reading.ts';
import { witnessOf } from './ledger/witness.ts';
import { createStageTimes, type StageTimes } from './refresh-stages.ts';
import { findStoreTime, type StoreQuestion, withStoreLag } from './store-time.ts';
import { requirePods } from './unusable-inputs.ts';

/** The cluster before its history is read. */
interface Present {
  readonly nodes: number;
  rank(): Promise<Snapshot>;
}

export interface RefreshParts extends StoreQuestion {
  readonly present?: KnownPresent | undefined;
  /** Collects the inputs of all nodes; omitted = queries each input once. */
  readonly collect?: AuditedCollector;
  /** Reads the containers that tell the roles of operators' pods apart; omitted = waits for the query. */
  readonly askRoles?: (question: Question, pods: readonly Sample[]) => Promise<readonly Sample[]>;
  /** Growth and limits are read only for the nodes of these pods; undefined = all. */
  readonly isAbout?: ((pod: Pod) => boolean) | undefined;
  /** Omitted if neither peaks nor recommended requests are needed. */
  readonly ledger?:
    | Pick<LedgerReader, 'advance' | 'read' | 'podHistory' | 'hasCaughtUp' | 'nodeWeek'>
    | undefined;
  /** Advances the ledger, for a command that first looks at the ranking without peaks. */
  readonly readWindow?: (refresh: LedgerRefresh, present: Present) => Promise<void>;
  readonly priorityClasses: ReadonlyMap<string, number>;
  /** Why the PriorityClasses of the cluster could not be read; undefined if there was no failure. */
  readonly priorityClassFailure?: string | undefined;
  /** Current specs; undefined = only series are used, as for a past time. */
  readonly podSpecs?: PodSpecs | undefined;
  /** Reads thresholds from the kubelets; undefined = the settings are used. */
  readonly kubeletThresholds?: KubeletThresholdReader | undefined;
  /** What a command needs in addition to the basic extras. */
  readonly extras?: readonly SnapshotExtra[];
  readonly teamLabel?: string | undefined;
  readonly settings: SnapshotSettings;
  /** Records how long each stage takes. */
  readonly stages?: StageTimes;
}

/** Each pod's ratio, class, group and rank, and what the extras need in addition. */
interface Core extends Pick<Joined, 'findNode' | 'scope'>, Pick<Cluster, 'initNeedBytes'> {
  readonly snapshot: Snapshot;
  readonly witness: Witness | undefined;
}

/**
 * The four steps of a refresh, all at one time of the store.
 * @throws PrometheusError naming the query that failed, or UnusableInputsError. The caller then keeps its last snapshot.
 */
export async function refreshCore(parts: RefreshParts, nowMs: number): Promise<Core> {
  const { ledger, settings, stages = createStageTimes() } = parts;
  const { evaluatedAtMs, lagAfter } = await findStoreTime(parts, nowMs);

  // 1. Collect the series, and 2. join them into nodes with pods.
  const { cluster, inputs, usageMetric, findNode, scope } = await collectAndJoin(
    parts,
    evaluatedAtMs,
    stages,
  );
  const names = cluster.nodes.map(({ name }) => name);
  const kubelets = await parts.kubeletThresholds?.read(names, evaluatedAtMs);
  const rank = async (history: PodHistory): Promise<Snapshot> =>
    unsized(await finishInTurns(rankCluster({ cluster, history, inputs, kubelets }, settings)), settings);

  // 3. Read the week of these pods.
  const pods = cluster.nodes.flatMap((node) => node.pods);
  const lag = await lagAfter({ pods, inputs, usageMetric, scope });
  const refresh = { evaluatedAtMs, pods, usageMetric, lag };
  const present: Present = { nodes: names.length, rank: () => rank(noHistory) };
  await stages.measure('window', () => parts.readWindow?.(refresh, present) ?? ledger?.advance(refresh));

  // 4. Rank them.
  const history = ledger?.podHistory(evaluatedAtMs) ?? noHistory;
  const snapshot = withStoreLag(await stages.measure('rank', () => rank(history)), lag);
  const witness = witnessOf({ scope }, refresh);
  return { snapshot, findNode, scope, initNeedBytes: cluster.initNeedBytes, witness };
}

/** A separate function, so that the samples, a million on the largest clusters, are freed once they are joined. */
async function collectAndJoin(parts: RefreshParts, timeMs: number, stages: StageTimes): Promise<Joined> {
  const series = await stages.measure('collect', () => collectSeries(parts, timeMs));
  return joinSeries(series, parts, stages);
}

async function collectSeries(
  {
    client,
    scope,
    node,
    collect = withEvidence((question) => collectInputs(inputIds, question)),
    askRoles = askOperatorContainers,
  }: RefreshParts,
  timeMs: number,
): Promise<AuditedInputs> {
  const collector =
    node === undefined ? collect : withEvidence((collection) => collectNodeInputs(node, collection), node);
  const byName = await collector({ client, scope, timeMs });
  const question = { client, scope: byName.scope, timeMs };
  const [collected, containers] = await Promise.all([
    withOwnUsage(byName, question),
    askRoles(question, byName.rows.pods.samples),
  ]);
  const pods = { ...collected.rows.pods, containers };
  return { ...collected, rows: { ...collected.rows, pods } };
}

interface Joined {
  readonly cluster: Cluster;
  readonly inputs: readonly InputState[];
  readonly usageMetric: string | undefined;
  readonly findNode: FindNode;
  readonly scope: QueryScope;
}

async function joinSeries(
  inputs: AuditedInputs,
  { scope, podSpecs, priorityClasses, priorityClassFailure, present }: RefreshParts,
  stages: StageTimes,
): Promise<Joined> {
  requirePods(inputs, scope.matchers);
  const known = { priorityClasses, priorityClassFailure, podSpecs, diskPaths: scope.diskPaths };
  const scraped = await stages.measure('join', () => finishInTurns(joinCluster(inputs, known)));
  return {
    cluster: present?.inCluster(scraped) ?? scraped,
    scope: inputs.scope,
    inputs: inputStates(inputs),
    usageMetric: inputs.rows.pod_usage.source?.metric,
    findNode: nodeFinder(inputs.rows.node_info, inputs.rows.node_names),
  };
}
