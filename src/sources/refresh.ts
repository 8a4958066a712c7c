import { EvictrankError } from '../base/foundation/errors.ts';
import { finishInTurns } from '../base/foundation/steps.ts';
import type { KubeletThresholdReader } from '../base/kubernetes/kubelet-thresholds.ts';
import type { PodSpecs } from '../base/kubernetes/pod-specs.ts';
import type { Sample } from '../base/prometheus/client.ts';
import { isUnanswered, PrometheusError } from '../base/prometheus/failures.ts';
import type { Witness } from '../base/prometheus/witness.ts';
import { noHistory } from '../explain/sizing/history.ts';
import { joinCluster } from '../rank/cluster/build.ts';
import { clockProblems } from '../rank/cluster/clock-problems.ts';
import type { Cluster } from '../rank/cluster/cluster.ts';
import { missingSeries } from '../rank/cluster/missing-series.ts';
import { type FindNode, hasNoPods, nodeFinder } from '../rank/cluster/nodes.ts';
import type { Pod } from '../rank/cluster/pod.ts';
import { type InputProblem, problem } from '../rank/cluster/problem.ts';
import {
  evaluationTime,
  lagProblems,
  lagSeconds,
  type StoreLag,
  storeLagOf,
  witnessPods,
} from '../rank/cluster/store-lag.ts';
import { openTelemetryProblems, renamingProblems } from '../rank/cluster/store-problems.ts';
import { type AuditedCollector, withEvidence } from '../rank/inputs/audit/evidence.ts';
import { allExtraInputIds, inputIds } from '../rank/inputs/catalogue/catalogue.ts';
import {
  askNewestState,
  askNewestUsage,
  type LagQuestion,
  type NewestSamples,
} from '../rank/inputs/ledger/store-time.ts';
import type { Backend, Question } from '../rank/inputs/queries/ask-in-parts.ts';
import { renamedLabels } from '../rank/inputs/queries/renamed-labels.ts';
import type { QueryScope } from '../rank/inputs/queries/scope.ts';
import { podUsageSources } from '../rank/inputs/queries/usage-sources.ts';
import { type CollectedInputs, collectInputs, collectNodeInputs } from '../rank/inputs/refresh/collect.ts';
import { withOwnUsage } from '../rank/inputs/refresh/own-usage.ts';
import { askOperatorContainers } from '../rank/inputs/workloads/role-inputs.ts';
import { inputStates, rankCluster, type SnapshotSettings } from '../rank/ranking/build-snapshot.ts';
import type { InputState, Snapshot } from '../rank/ranking/snapshot.ts';
import type { SnapshotExtra } from './extras/snapshot-extra.ts';
import type { LedgerReader } from './ledger/reader.ts';
import type { LedgerRefresh } from './ledger/reading.ts';
import { witnessOf } from './ledger/witness.ts';
import { createStageTimes, type StageTimes } from './refresh-stages.ts';

/** The cluster before its history is read. */
interface Present {
  readonly nodes: number;
  rank(): Promise<Snapshot>;
}

export interface RefreshParts extends Backend {
  /** Collects the inputs of all nodes; omitted = queries each input once. */
  readonly collect?: AuditedCollector;
  /** Reads the containers that tell the roles of operators' pods apart; omitted = waits for the query. */
  readonly askRoles?: (question: Question, pods: readonly Sample[]) => Promise<readonly Sample[]>;
  /** Only this node; undefined = all. */
  readonly node?: string | undefined;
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
  /** True for a time in the past, of which the store has all samples. */
  readonly isPast?: boolean;
  /** True if the caller has an earlier snapshot, which is better than one that an outage has cut short. */
  readonly hasLastData?: boolean;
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
 * Collects at one evaluation time, joins, advances the ledger, and ranks. That time is `nowMs`, unless the store is far behind.
 * @throws PrometheusError naming the query that failed, or UnusableInputsError. The caller then keeps its last snapshot.
 */
export async function refreshCore(parts: RefreshParts, nowMs: number): Promise<Core> {
  const { client, ledger, settings, stages = createStageTimes() } = parts;
  const newest = parts.isPast
    ? undefined
    : await askNewestState({ client, scope: parts.scope, timeMs: nowMs });
  const evaluatedAtMs = newest === undefined ? nowMs : evaluationTime(nowMs, newest);
  const { cluster, inputs, usageMetric, findNode, scope } = await collectAndJoin(
    { ...parts, stages },
    evaluatedAtMs,
  );
  const names = cluster.nodes.map(({ name }) => name);
  const kubelets = await parts.kubeletThresholds?.read(names, evaluatedAtMs);
  const pods = cluster.nodes.flatMap((node) => node.pods);
  // With a single node, don't measure the lag of usage: one kubelet's samples say nothing about the store.
  const measured = { pods: parts.node === undefined ? pods : [], usageMetric };
  // If an input failed, and the cheap query for the lag gets no answer either, an outage has begun.
  const onFailure = (error: PrometheusError): void => {
    if (parts.hasLastData && isUnanswered(error) && inputs.some(isLostToCore)) throw error;
  };
  const lag =
    newest &&
    (await measureLag({ client, scope, timeMs: evaluatedAtMs, onFailure }, { nowMs, newest, ...measured }));
  const refresh = { evaluatedAtMs, pods, usageMetric, lag };
  const present: Present = {
    nodes: names.length,
    rank: () => finishInTurns(rankCluster({ cluster, history: noHistory, inputs, kubelets }, settings)),
  };
  await stages.measure('window', () => parts.readWindow?.(refresh, present) ?? ledger?.advance(refresh));
  const history = ledger?.podHistory(evaluatedAtMs) ?? noHistory;
  const ranked = await stages.measure('rank', () =>
    finishInTurns(rankCluster({ cluster, history, inputs, kubelets }, settings)),
  );
  const clusters = [...new Set(cluster.nodes.map((node) => node.cluster ?? ''))];
  const snapshot =
    lag === undefined
      ? ranked
      : {
          ...ranked,
          storeLagSeconds: lagSeconds(lag),
          clustersOfUnknownLag: clusters.filter((name) => !lag.newestMs.has(name)),
          problems: [...lagProblems(lag, clusters), ...ranked.problems],
        };
  return {
    snapshot,
    findNode,
    scope,
    initNeedBytes: cluster.initNeedBytes,
    witness: witnessOf({ scope }, refresh),
  };
}

function isLostToCore({ id, outcome }: InputState): boolean {
  return outcome === 'failed' && !allExtraInputIds.some((one) => one === id);
}

interface LagClues {
  readonly nowMs: number;
  /** From `askNewestState`. */
  readonly newest: NewestSamples;
  readonly pods: readonly Pod[];
  readonly usageMetric: string | undefined;
}

/** Measures the lag of both usage and kube-state-metrics, because they may reach the store by different routes. */
export async function measureLag(
  question: LagQuestion,
  { nowMs, newest, pods, usageMetric }: LagClues,
): Promise<StoreLag> {
  const usage = podUsageSources.find(({ metric }) => metric === usageMetric);
  const names = witnessPods(pods);
  return storeLagOf(
    nowMs,
    newest,
    names.length > 0 ? await askNewestUsage(question, usage, names) : new Map(),
  );
}

interface Joined {
  readonly cluster: Cluster;
  readonly inputs: readonly InputState[];
  readonly usageMetric: string | undefined;
  readonly findNode: FindNode;
  readonly scope: QueryScope;
}

/** A separate function, so that the samples, a million on the largest clusters, are freed once they are joined. */
async function collectAndJoin(
  {
    client,
    scope,
    node,
    collect = withEvidence((question) => collectInputs(inputIds, question)),
    askRoles = askOperatorContainers,
    podSpecs,
    priorityClasses,
    priorityClassFailure,
    stages,
  }: RefreshParts & { readonly stages: StageTimes },
  evaluatedAtMs: number,
): Promise<Joined> {
  const question = { client, scope, timeMs: evaluatedAtMs };
  const collector = node === undefined ? collect : withEvidence((own) => collectNodeInputs(node, own), node);
  const inputs = await stages.measure('collect', async () => {
    const byName = await collector(question);
    const asked = { ...question, scope: byName.scope };
    const [own, containers] = await Promise.all([
      withOwnUsage(byName, asked),
      askRoles(asked, byName.rows.pods.samples),
    ]);
    return { ...own, rows: { ...own.rows, pods: { ...own.rows.pods, containers } } };
  });
  requirePods(inputs, scope.matchers);
  const cluster = await stages.measure('join', () =>
    finishInTurns(
      joinCluster(inputs, {
        priorityClasses,
        priorityClassFailure,
        podSpecs,
        diskPaths: scope.diskPaths,
      }),
    ),
  );
  return {
    cluster,
    scope: inputs.scope,
    inputs: inputStates(inputs),
    usageMetric: inputs.rows.pod_usage.source?.metric,
    findNode: nodeFinder(inputs.rows.node_info, inputs.rows.node_names),
  };
}

/** The inputs must be wrong. The last snapshot is kept, because an empty cluster would look safe. */
export class UnusableInputsError extends EvictrankError {
  override readonly name = 'UnusableInputsError';
  readonly problems: readonly InputProblem[];

  constructor(message: string, { remedy, problems }: { remedy: string; problems: readonly InputProblem[] }) {
    super(message, { remedy });
    this.problems = problems;
  }
}

/** The problems with the inputs that made a refresh fail. */
export function problemsBehind(error: unknown): readonly InputProblem[] {
  if (error instanceof UnusableInputsError) return error.problems;
  if (!(error instanceof PrometheusError) || error.kind !== 'invalid_value') return [];
  const message = `${error.message}. All samples of this refresh were dropped`;
  return [problem('samples_dropped', { subject: 'refresh', message, remedy: error.remedy ?? 'see the log' })];
}

function requirePods(inputs: CollectedInputs, matchers: string | undefined): void {
  if (hasNoPods(inputs)) return;
  const { rows } = inputs;
  const hasNoNames =
    renamedLabels(rows.renamed_labels.samples, 'ksm').includes('pod') && rows.pods.keys.pod === 'pod';
  const [cause] = [
    ...(hasNoNames ? renamingProblems(inputs, 'ksm') : []),
    ...(rows.pods.outcome === 'ok' ? [] : openTelemetryProblems(inputs)),
  ];
  if (cause !== undefined) {
    throw new UnusableInputsError(cause.message, { remedy: cause.remedy, problems: [cause] });
  }
  if (rows.pods.outcome === 'ok' && rows.pod_phase.outcome === 'ok') return;
  const { message, remedy } = missingSeries(inputs, matchers);
  throw new UnusableInputsError(message, { remedy, problems: clockProblems(inputs) });
}
