/** The OOM score of a pod from the stats of its containers. */
import { oomScorer } from '../../../base/kubelet/kernel-memory.ts';
import type { KubeletRules } from '../../../base/kubelet/kubelet-version.ts';
import { oomScoreBytes, scoredTotalBytes } from '../../../base/kubelet/oom-score.ts';
import { listContainers } from '../../../base/kubelet/pod-spec.ts';
import { computeQosClass } from '../../../base/kubelet/qos.ts';
import type { KubernetesPod } from '../../../base/kubernetes/objects.ts';
import type { PodStats } from '../../../base/kubernetes/stats-summary.ts';

interface ScoringNode {
  readonly memoryCapacityBytes: number | undefined;
  /** Limit of the cgroup of all pods. */
  readonly podsLimitBytes: number | undefined;
  readonly rules: KubeletRules;
}

/** Undefined if no container has stats, or the node's memory is unknown. */
export function highestOomScore(
  object: KubernetesPod,
  stats: PodStats | undefined,
  node: ScoringNode,
): number | undefined {
  if (stats === undefined || !node.memoryCapacityBytes) return undefined;
  const totalBytes = scoredTotalBytes(node.memoryCapacityBytes, node);
  const { spec, qosClass = computeQosClass(spec) } = object;
  const adjustmentOf = oomScorer(spec, { ...object, qosClass, isStatic: object.isOwnedByNode }, node);
  const scores = listContainers(spec).flatMap(({ container, kind }) => {
    const memory = stats.containers.find(({ name }) => name === container.name)?.memory;
    const memoryBytes = memory?.rssBytes || memory?.workingSetBytes;
    const oomScoreAdj = adjustmentOf(container, kind);
    if (!memoryBytes || oomScoreAdj === undefined) return [];
    return [oomScoreBytes({ memoryBytes, oomScoreAdj }, totalBytes)];
  });
  return scores.length === 0 ? undefined : scores.reduce((a, b) => Math.max(a, b));
}
