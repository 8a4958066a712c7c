import type { DemoCluster } from '../../demo/cluster/description.ts';
import { buildNode, type NodeSpec } from '../../demo/cluster/node.ts';
import { buildPod, type PodSpec } from '../../demo/cluster/pod.ts';

/**
 * A small cluster, described only by what matters to the test. `seriesOf` in `demo/cluster/cluster-series.ts` creates its
 * series, and `startPrometheusWith` writes them to a real Prometheus.
 */
export function clusterOf(spec: {
  readonly nowMs: number;
  readonly nodes: readonly NodeSpec[];
  readonly pods: readonly PodSpec[];
  readonly priorityClasses?: Readonly<Record<string, number>>;
}): DemoCluster {
  const priorityClasses = spec.priorityClasses ?? {};
  return {
    nowMs: spec.nowMs,
    nodes: spec.nodes.map((node, i) => buildNode(node, `10.0.0.${i + 1}`)),
    pods: spec.pods.map((pod) => {
      const priority = pod.priority ?? priorityClasses[pod.priorityClass ?? ''];
      return buildPod({ ...pod, ...(priority === undefined ? {} : { priority }) }, spec.nowMs);
    }),
    priorityClasses,
    autoscalers: [],
  };
}
