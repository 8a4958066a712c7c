import { groupBy } from '../foundation/maps.ts';
import { compareText } from '../foundation/text.ts';
import type { CpuSamples } from '../inputs/catalogue/scheduling-inputs.ts';
import type { CollectedInput, CollectedInputs } from '../inputs/refresh/collect.ts';
import type { Taint } from '../kubernetes/scheduling-rules.ts';
import type { Sample } from '../prometheus/client.ts';
import type { NodeRestrictions } from './cluster.ts';
import { clusterOf, clustersOf, generationKey, joinKey } from './keys.ts';
import { amountOf, restrictionScheduling, type SchedulingFacts } from './scheduling.ts';

function byNode({
  samples,
  keys,
}: Pick<CollectedInput, 'samples' | 'keys'>): ReadonlyMap<string, readonly Sample[]> {
  return groupBy(samples, (sample) => joinKey(clusterOf(sample, keys), sample.labels[keys.node]));
}

function taintsOf(samples: readonly Sample[] = []): readonly Taint[] {
  return samples
    .map(({ labels: { key = '', value, effect = '' } }) => ({ key, value, effect }))
    .sort((a, b) => compareText(a.key, b.key) || compareText(a.effect, b.effect));
}

/** If no node of a cluster has a taint, the metric may have been dropped, so its taints are unknown. */
export function restrictionLookup({
  rows,
}: CollectedInputs): (cluster: string | undefined, node: string) => NodeRestrictions | undefined {
  const maxPods = byNode(rows.node_max_pods);
  const cordons = byNode(rows.node_cordons);
  const taints = byNode(rows.node_taints);
  const withTaints = clustersOf(rows.node_taints);
  if (maxPods.size + cordons.size + taints.size === 0) return () => undefined;
  return (cluster, node) => {
    const key = joinKey(cluster, node);
    return {
      maxPods: maxPods.get(key)?.[0]?.value,
      isCordoned: cordons.get(key)?.some(({ value }) => value > 0),
      taints: withTaints.has(cluster) ? taintsOf(taints.get(key)) : undefined,
    };
  };
}

export function nodesWithCpu({ keys, allocatable }: Omit<CpuSamples, 'requests'>): SchedulingFacts['ofNode'] {
  const ofNodes = byNode({ samples: allocatable, keys });
  return (node) => {
    const known = restrictionScheduling.ofNode(node);
    const cores = ofNodes.get(joinKey(node.cluster, node.name))?.[0]?.value;
    if (cores === undefined) return known;
    return { ...known, allocatable: new Map(known.allocatable).set('cpu', amountOf('cpu', cores)) };
  };
}

/** The restrictions of nodes, and CPU. */
export function schedulingWithCpu({ keys, allocatable, requests }: CpuSamples): SchedulingFacts {
  // The CPU of a node says nothing without the requests of its pods.
  if (requests.length === 0) return restrictionScheduling;
  const ofPods = new Map(requests.map((sample) => [generationKey(sample, keys), sample.value]));
  return {
    ofNode: nodesWithCpu({ keys, allocatable }),
    ofPod({ cluster, namespace, name, uid }) {
      const cores = ofPods.get(joinKey(cluster, namespace, name, uid)) ?? 0;
      return { requests: new Map([['cpu', amountOf('cpu', cores)]]) };
    },
  };
}
