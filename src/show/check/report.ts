import type { MemoryThreshold } from '../../base/config/schemas.ts';
import { dayMs } from '../../base/foundation/time.ts';
import { buildCluster, type JoinSettings } from '../../rank/cluster/build.ts';
import { hasNoPods } from '../../rank/cluster/join/nodes.ts';
import { clusterNames } from '../../rank/cluster/names/names.ts';
import type { Node } from '../../rank/cluster/nodes/cluster.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import { clockProblems } from '../../rank/cluster/problems/clock-problems.ts';
import { podSpecsRemedy } from '../../rank/cluster/problems/order-doubts.ts';
import type { InputProblem, ProblemKind } from '../../rank/cluster/problems/problem.ts';
import { evaluationTime, lagProblems, lagSeconds } from '../../rank/cluster/problems/store-lag.ts';
import { renamingProblems } from '../../rank/cluster/problems/store-problems.ts';
import { withEvidence } from '../../rank/inputs/audit/evidence.ts';
import { type InputId, inputCatalogue, inputIds } from '../../rank/inputs/catalogue/catalogue.ts';
import { allOfObjects, factCatalogue, type Unchecked } from '../../rank/inputs/facts/catalogue.ts';
import { factRows } from '../../rank/inputs/facts/rows.ts';
import { askNewestState } from '../../rank/inputs/ledger/store-time.ts';
import type { InputSpec } from '../../rank/inputs/queries/source.ts';
import {
  type CollectedInput,
  type CollectedInputs,
  collectInputs,
} from '../../rank/inputs/refresh/collect.ts';
import { evictionProblems } from '../../rank/ranking/eviction-problems.ts';
import { thresholdLookup, thresholdProblems } from '../../rank/ranking/node-thresholds.ts';
import type { RefreshParts } from '../../sources/refresh-parts.ts';
import { measureLag } from '../../sources/store-time.ts';
import { allowListFlag, type LabelSettings } from '../../sources/workloads/allow-list.ts';
import { countIfRead } from './counts.ts';
import { findUnchecked } from './facts.ts';
import {
  type Finding,
  findCollector,
  findMissingJobs,
  findMissingMetrics,
  isProblem,
  metricsOf,
  type Probing,
} from './findings.ts';
import { findHistoryLimits } from './history.ts';
import { findNewerKubelets } from './kubelet-versions.ts';
import { notChecked } from './not-checked.ts';
import { countCovered, reportSources } from './sources.ts';
import { countStoredDays, shortLookBack } from './stored-days.ts';
import { checkLabels, findUnexportedLabels } from './workload-labels.ts';

export type CheckReport = Awaited<ReturnType<typeof checkInputs>>;
export type InputReport = CheckReport['inputs'][number];

/**
 * Reads every input and lists what is missing, and the remedies.
 * @param listsSources also queries the sources that are not used.
 * @throws PrometheusError
 */
export async function checkInputs(
  given: Probing,
  settings: JoinSettings &
    Pick<RefreshParts, 'kubeletThresholds'> &
    Pick<LabelSettings, 'teamLabel'> & {
      readonly windowMs?: number;
      readonly lookBackMs?: number;
      readonly backendName?: string | undefined;
    },
  threshold: MemoryThreshold,
  listsSources = false,
) {
  const nowMs = given.evaluatedAtMs;
  const lagFailures: unknown[] = [];
  const onFailure = (error: unknown): void => void lagFailures.push(error);
  const newest = await askNewestState({ ...given, timeMs: nowMs, onFailure });
  const timeMs = evaluationTime(nowMs, newest);
  const collected = await withEvidence((question) => collectInputs(inputIds, question))({ ...given, timeMs });
  const probing = { ...given, evaluatedAtMs: timeMs, scope: collected.scope };
  const cluster = buildCluster(collected, settings);
  const kubelets = await settings.kubeletThresholds?.read(
    cluster.nodes.map(({ name }) => name),
    probing.evaluatedAtMs,
  );
  const running = cluster.nodes.flatMap(({ pods }) => pods.filter(({ isRunning }) => isRunning));
  const usageMetric = collected.rows.pod_usage.source?.metric;
  const lag = await measureLag(
    { ...probing, timeMs, onFailure },
    { nowMs, newest, pods: running, usageMetric },
  );
  const knownPods = running.length > 0 || listsPods(collected) ? running : undefined;
  const knownNodes = listsNodes(collected) ? cluster.nodes : undefined;
  const sources = listsSources
    ? await Promise.all(inputIds.map((id) => reportSources(id, collected, knownPods, probing)))
    : [];
  const inputs = inputIds.map((id, i) => {
    const { outcome, source, samples } = collected.rows[id];
    const { cost, remedy, whenEmpty } = inputCatalogue[id];
    return {
      id,
      outcome,
      source: source?.metric,
      series: countIfRead(outcome, samples.length),
      /** Undefined for inputs that only some pods or nodes have. */
      coverage: coverageOf(collected.rows[id], running, knownNodes ?? []),
      sources: sources[i],
      /** Whether every cluster has it. */
      isRequired: whenEmpty === 'problem',
      cost,
      remedy,
    };
  });
  const [{ collector, unchecked }, missingJobs, labels] = await Promise.all([
    findCollector(probing).then(
      (found) => ({ collector: found, unchecked: [] }),
      (error: unknown) => ({
        collector: undefined,
        unchecked: notChecked('collector', 'scrape jobs')(error),
      }),
    ),
    findMissingJobs(probing, collected),
    checkLabels(settings.teamLabel, probing),
  ]);
  // If a root cause is found, it replaces the findings that may only follow from it. Those in `independent` are still reported.
  const causes = [
    ...cluster.problems.filter(({ kind }) => rootCauses.includes(kind)).map(problemFinding),
    ...missingJobs,
  ];
  const isWorthSearching = running.length > 0 && causes.length === 0;
  const factFailures: Finding[] = [];
  const { lookBackMs } = settings;
  const [uncheckedFacts, storedDays, ...missing] = isWorthSearching
    ? await Promise.all([
        findUnchecked(probing, settings.windowMs ?? 7 * dayMs, running).catch((error: unknown) => {
          factFailures.push(...notChecked('facts', 'the facts of a review')(error));
        }),
        lookBackMs === undefined
          ? undefined
          : countStoredDays(probing, lookBackMs).catch((error: unknown) => {
              factFailures.push(...notChecked('look_back', 'the days in the store')(error));
              return undefined;
            }),
        findMissingMetrics(probing, collected, collector).catch(notChecked('metrics', 'optional metrics')),
        findHistoryLimits(probing, collector),
        findUnexportedLabels(probing).catch(notChecked('labels', 'pod labels')),
      ])
    : [];
  // If the store has no samples at all, the findings about missing inputs explain more than one about lag would.
  const late = newest.size === 0 ? [] : lagProblems(lag);
  const independent = [
    ...clockProblems(collected),
    ...late,
    ...cluster.problems.filter(({ kind }) => kind === 'input_failed' || kind === 'clusters_mixed'),
  ];
  const consequences = [
    ...[...late, ...cluster.problems].map(problemFinding),
    ...evictionProblems(cluster.nodes, thresholdLookup(threshold, kubelets)).map(problemFinding),
    ...findNewerKubelets(cluster.nodes),
    ...(kubelets === undefined ? [] : thresholdProblems(kubelets, cluster.nodes).map(problemFinding)),
    ...missing.flat(),
    ...(storedDays === undefined ? [] : shortLookBack(storedDays, lookBackMs ?? 0)),
    ...factFailures,
  ];
  const isFixedBySettings = ({ missingMetrics = [] }: Pick<Finding, 'missingMetrics'>): boolean =>
    missingMetrics.some((metric) => collector?.leavesOut.test(metric));
  const found = [
    ...(causes.length > 0 ? [...independent.map(problemFinding), ...causes] : consequences),
    ...renamingProblems(collected, 'scheduler').map(problemFinding),
    ...unchecked,
    ...labels.findings,
    ...lagFailures.flatMap(notChecked('store', 'the times of the newest samples')),
  ];
  // An allow-list that has the sign of whole collection also has the metrics that it stands for.
  const vouches = collector?.settings().includes('lease') === true;
  const isSupplied = ({ fact, metrics = [], step }: Unchecked): boolean =>
    step === undefined &&
    (isFixedBySettings({ missingMetrics: metrics }) ||
      (vouches && factCatalogue[fact].needs.some(({ shownBy }) => shownBy === allOfObjects)));
  const supplied = new Set(uncheckedFacts?.filter(isSupplied).map(({ fact }) => fact));
  const facts =
    uncheckedFacts &&
    factRows(uncheckedFacts).map((row) => (supplied.has(row.id) ? { ...row, step: settingsStep } : row));
  const needsSettings = found.some(isFixedBySettings) || supplied.size > 0;
  const findings = found.map((finding) =>
    isFixedBySettings(finding) ? { ...finding, remedy: settingsStep } : finding,
  );
  return {
    /** Empty without a cluster label. */
    clusters: clusterNames(cluster.nodes),
    runningPods: knownPods?.length,
    nodes: knownNodes?.length,
    collector: collector?.name,
    /** The kind of the store, in words. */
    backend: settings.backendName,
    /** How many days of the look-back the store has; undefined = unknown. */
    storedDays,
    /** The age of the store's newest samples; undefined = unknown. */
    storeLagSeconds: lagSeconds(lag),
    /** A warning about what the series cannot show even if all inputs are complete. */
    blindSpot: settings.podSpecs === undefined ? withoutPodSpecs : undefined,
    inputs,
    /** Undefined if a problem kept them from being checked. */
    facts: facts || undefined,
    findings: [...findings.filter(isProblem), ...findings.filter((finding) => !isProblem(finding))],
    /** Settings for the collector that add missing metrics. */
    settings:
      collector !== undefined && needsSettings
        ? { place: collector.place, text: collector.settings(labels.allowList) }
        : undefined,
    /** The option with which kube-state-metrics exports the labels of pools, teams and opt-outs. */
    labelAllowList: allowListFlag(labels.allowList),
    /** False if the labels are exported already. */
    needsLabelAllowList: labels.isListNeeded,
  };
}

const settingsStep = 'add the settings below';

const rootCauses: readonly ProblemKind[] = ['labels_renamed', 'names_unsupported'];

const withoutPodSpecs = `Series do not show every pending resize or pod-level request, so the order can be wrong without a warning. If pods use them, ${podSpecsRemedy}.`;

/** Whether the inputs would show a running pod if there were one. */
function listsPods(collected: CollectedInputs): boolean {
  const { pods, pod_phase } = collected.rows;
  return hasNoPods(collected) || (pods.outcome === 'ok' && pod_phase.outcome === 'ok');
}

/** Whether the inputs list all nodes. Without any of these three, only the nodes that have pods are known. */
function listsNodes({ rows }: CollectedInputs): boolean {
  return [rows.node_info, rows.node_capacity, rows.node_allocatable].some(({ outcome }) => outcome === 'ok');
}

/** Inputs that every running pod has. */
const podInputs: ReadonlySet<InputId> = new Set(['pods', 'pod_phase', 'pod_qos', 'pod_usage']);
const nodeInputs: Partial<Record<InputId, keyof Node>> = {
  node_capacity: 'capacityBytes',
  node_allocatable: 'allocatableBytes',
  node_working_set: 'workingSetBytes',
};

/** How many of the running pods, or of the nodes, have an input that all of them should have. */
function coverageOf(
  { id, outcome, samples, keys }: CollectedInput,
  running: readonly Pod[],
  nodes: readonly Node[],
) {
  const fact = nodeInputs[id];
  if (fact === undefined && !podInputs.has(id)) return undefined;
  const total = fact === undefined ? running.length : nodes.length;
  if (total === 0) return undefined;
  return {
    of: fact === undefined ? 'pods' : 'nodes',
    covered: countIfRead(
      outcome,
      fact === undefined
        ? countCovered(samples, keys, running)
        : nodes.filter((node) => node[fact] !== undefined).length,
    ),
    total,
    isExpectedFull: true,
  };
}

/** The kinds of problems that make ranks wrong or missing. For an empty or failed input, its `onFailure` decides instead. */
const wrongRanks: readonly ProblemKind[] = [
  'priority_class_unmapped',
  'pod_request_unknown',
  'order_uncertain',
  'pod_specs_unread',
  'node_without_usage',
  'label_missing',
  'sources_disagree',
  'clusters_mixed',
  'store_lags',
  ...rootCauses,
];

export function problemFinding({ kind, subject, message, remedy }: InputProblem): Finding {
  const spec: InputSpec | undefined = (inputCatalogue as Readonly<Record<string, InputSpec>>)[subject];
  const isInput = kind === 'input_empty' || kind === 'input_failed';
  const matters = isInput ? spec?.onFailure === 'abort' : wrongRanks.includes(kind);
  return {
    // A problem with the series of kube-scheduler is only a note, because kube-state-metrics also reports requests.
    severity: matters && subject !== 'scheduler' ? 'problem' : 'note',
    subject,
    message,
    remedy,
    // This metric of kube-scheduler would provide the unknown requests.
    ...(kind === 'pod_request_unknown' && { missingMetrics: ['kube_pod_resource_request'] }),
    ...(kind === 'input_empty' && spec !== undefined && { missingMetrics: metricsOf(spec) }),
  };
}
