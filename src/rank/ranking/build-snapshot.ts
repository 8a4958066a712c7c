import type { DiskThreshold } from '../../base/config/disk-settings.ts';
import type { Config } from '../../base/config/options.ts';
import type { Steps } from '../../base/foundation/steps.ts';
import type { KubeletThresholds } from '../../base/kubernetes/kubelet-thresholds.ts';
import type { Cluster } from '../cluster/nodes/cluster.ts';
import { importantFirst } from '../cluster/pods/pod.ts';
import { inputIds } from '../inputs/catalogue/catalogue.ts';
import type { CollectedInputs } from '../inputs/refresh/collect.ts';
import type { PodHistory } from '../ledger/pod-history.ts';
import { diskAndPidLimitsOf } from './disk-and-pid-thresholds.ts';
import { givenDiskLimits } from './disk-threshold-setting.ts';
import { evictionProblems } from './eviction-problems.ts';
import { type ThresholdOf, thresholdLookup, thresholdProblems } from './node-thresholds.ts';
import { rankNode } from './rank-node.ts';
import type { RankedNode } from './ranked-node.ts';
import type { InputState, PriorityCount, Ranking, Snapshot } from './snapshot.ts';
import { coverageOf, isHistoryKnown } from './window-coverage.ts';

export type SnapshotSettings = ReturnType<typeof snapshotSettings>;

export function snapshotSettings(config: Config) {
  return {
    threshold: config.kubeletMemoryThreshold,
    ...(config.kubeletDiskThresholds.length > 0 && { diskThresholds: config.kubeletDiskThresholds }),
    windowMs: config.windowMs,
    requestMargin: config.reviewMargin,
    ...(config.reviewKeepLimits && { keepsLimits: true }),
    ...(config.reviewRaiseLimits && { raisesLimits: true }),
    ...(config.settingsFile && { settingsFile: config.settingsFile }),
    lookBackSeconds: config.reviewLookBackMs / 1000,
    ...(config.reviewExceptions.length > 0 && { exceptions: config.reviewExceptions }),
    hasClusterLabel: config.clusterLabel !== undefined,
  };
}

export interface SnapshotParts {
  readonly cluster: Cluster;
  readonly history: PodHistory;
  readonly inputs: readonly InputState[];
  /** Thresholds read from the kubelets; undefined = only the settings are used. */
  readonly kubelets?: KubeletThresholds | undefined;
}

/** Builds the `Ranking` part of a snapshot. It yields to the event loop, because it takes seconds on the largest clusters. */
export function* rankCluster(
  { cluster, history, inputs, kubelets }: SnapshotParts,
  { threshold, diskThresholds, windowMs, hasClusterLabel }: SnapshotSettings,
): Steps<Ranking> {
  const thresholdOf = thresholdLookup(threshold, kubelets);
  const nodes = yield* rankNodes(cluster, history, thresholdOf, diskThresholds);
  const ofThresholds = [
    ...(kubelets === undefined ? [] : thresholdProblems(kubelets, cluster.nodes)),
    ...evictionProblems(cluster.nodes, thresholdOf),
  ];
  return Object.freeze({
    evaluatedAtMs: cluster.evaluatedAtMs,
    windowSeconds: windowMs / 1000,
    ...coverageOf(history),
    hasClusterLabel,
    nodes: Object.freeze(nodes),
    priorities: Object.freeze(countPriorities(nodes)),
    inputs: Object.freeze(inputs),
    problems: Object.freeze([...cluster.problems, ...ofThresholds, ...history.problems]),
  });
}

/** A snapshot whose workloads have not been sized yet. */
export function unsized(
  ranking: Ranking,
  { requestMargin, keepsLimits, raisesLimits, lookBackSeconds, exceptions, settingsFile }: SnapshotSettings,
): Snapshot {
  return Object.freeze({
    ...ranking,
    requestMargin,
    ...(keepsLimits && { keepsLimits }),
    ...(raisesLimits && { raisesLimits }),
    lookBackSeconds,
    ...(settingsFile && { settingsFile }),
    ...(exceptions && { exceptions }),
    workloads: [],
  });
}

/** Nodes per step, about 20 ms. */
const nodesAtOnce = 250;

/** Ranks the pods of every node by current usage and by peak. */
function* rankNodes(
  { nodes }: Cluster,
  history: PodHistory,
  thresholdOf: ThresholdOf,
  diskThresholds: readonly DiskThreshold[] | undefined,
): Steps<RankedNode[]> {
  const hasPeaks = isHistoryKnown(coverageOf(history));
  const ranked: RankedNode[] = [];
  for (const node of nodes) {
    if (ranked.length % nodesAtOnce === 0) yield;
    const kubelet = thresholdOf(node);
    const peaks = hasPeaks
      ? node.pods.map((pod) => (pod.hasTwoValues ? undefined : history.ofPod(pod)))
      : undefined;
    const known = kubelet.diskAndPids === undefined ? givenDiskLimits(node, diskThresholds) : kubelet;
    const limits = { ...kubelet, ...diskAndPidLimitsOf(node, known) };
    const pastNodes = history.pastNodesOf?.(node);
    ranked.push(rankNode(pastNodes ? { ...node, pastNodes } : node, peaks, limits));
  }
  return ranked;
}

/** The state of every input row, as shown in the status. */
export function inputStates({ rows }: CollectedInputs): InputState[] {
  return inputIds
    .filter((id) => !rows[id].isUnread)
    .map((id) => {
      const { outcome, source, samples, error } = rows[id];
      return { id, outcome, source: source?.metric, series: samples.length, error: error?.message };
    });
}

export function countPriorities(nodes: readonly RankedNode[]): PriorityCount[] {
  const counts: { priority: number | undefined; priorityClass: string | undefined; pods: number }[] = [];
  for (const { pods } of nodes) {
    for (const { pod } of pods) {
      const { priority, priorityClass } = pod;
      const known = counts.find((one) => one.priority === priority && one.priorityClass === priorityClass);
      if (known === undefined) counts.push({ priority, priorityClass, pods: 1 });
      else known.pods++;
    }
  }
  return counts.sort((a, b) => importantFirst(a, b) || b.pods - a.pods);
}
