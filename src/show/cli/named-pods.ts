/** Whether a running pod or workload is explained from Prometheus, which has its week, or from the kubelets, which are fresher. */

import { namesWorkload } from '../../explain/advice/names/named-workload.ts';
import { podOrWorkloadMatcher } from '../../rank/cluster/names/workload-name.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import type { Loaded, PrometheusSource } from '../../sources/source.ts';
import { forHistory } from './first-answer.ts';

export function nodesOf(named: string, { nodes }: Snapshot): readonly RankedNode[] {
  const isNamed = podOrWorkloadMatcher(named);
  return nodes.filter(({ pods }) => pods.some(({ pod }) => isNamed(pod)));
}

/** While one of its nodes evicts for memory, the present matters more. */
export function needsWeek(named: string, ofKubelets: Snapshot): boolean {
  const nodes = nodesOf(named, ofKubelets);
  return nodes.length > 0 && nodes.every(({ signals }) => signals['memory.available'].state !== 'evicting');
}

/** Undefined if the kubelets answer. */
export function sourceOfWeek(named: string, loaded: Loaded): PrometheusSource | undefined {
  const { snapshot, apart, fallback } = loaded;
  if (apart === undefined) return undefined;
  const { stored, kubelets } = apart;
  if (!needsWeek(named, kubelets.snapshot) || nodesOf(named, stored).length === 0) return undefined;
  // A workload has no answer without its week, so that is waited for.
  if (namesWorkload(stored, named)) return forHistory(loaded);
  // The screen of a single pod has its place on the node, so it agrees with that node's screen.
  const isFromKubelet = (node: RankedNode): boolean => snapshot.nodes.includes(node);
  return nodesOf(named, kubelets.snapshot).some(isFromKubelet) ? undefined : fallback;
}
