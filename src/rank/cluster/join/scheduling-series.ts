import { compareText } from '../../../base/foundation/text.ts';
import type { Taint } from '../../../base/kubernetes/scheduling-rules.ts';
import { statePrefix } from '../../../base/kubernetes/scheduling-rules.ts';
import type { Sample } from '../../../base/prometheus/client.ts';
import type { CpuSamples } from '../../inputs/catalogue/scheduling-inputs.ts';
import type { CollectedInput, CollectedInputs } from '../../inputs/refresh/collect.ts';
import { clusterOf, clustersOf, generationKey, joinKey } from '../names/keys.ts';
import type { NodeRestrictions } from '../nodes/cluster.ts';
import { amountOf, restrictionScheduling, type SchedulingFacts } from '../nodes/scheduling.ts';

function byNode({
  samples,
  keys,
}: Pick<CollectedInput, 'samples' | 'keys'>): ReadonlyMap<string, readonly Sample[]> {
  return Map.groupBy(samples, (sample) => joinKey(clusterOf(sample, keys), sample.labels[keys.node]));
}

function taintsOf(samples: readonly Sample[] = []): readonly Taint[] {
  return samples
    .map(({ labels: { key = '', value, effect = '' } }) => ({ key, value, effect }))
    .sort((a, b) => compareText(a.key, b.key) || compareText(a.effect, b.effect));
}

/**
 * Returns a lookup of a node's pod limit, cordon and taints. A cluster without any taint series may have no taints, or may drop
 * that metric. Every node has a series about its cordon, so taints count as known if the cluster has either metric.
 */
export function restrictionLookup({
  rows,
}: CollectedInputs): (cluster: string | undefined, node: string) => NodeRestrictions | undefined {
  const maxPods = byNode(rows.node_max_pods);
  const cordons = byNode(rows.node_cordons);
  const taints = byNode(rows.node_taints);
  const withTaints = new Set(
    rows.node_taints.outcome === 'failed'
      ? []
      : [...clustersOf(rows.node_taints), ...clustersOf(rows.node_cordons)],
  );
  if (maxPods.size + cordons.size + taints.size === 0) return () => undefined;
  return (cluster, node) => {
    const key = joinKey(cluster, node);
    // Azure keeps only the taint that Kubernetes adds to a cordoned node.
    const hasCordonTaint = taints
      .get(key)
      ?.some(({ labels }) => labels.key === `${statePrefix}unschedulable`);
    return {
      maxPods: maxPods.get(key)?.[0]?.value,
      isCordoned: cordons.get(key)?.some(({ value }) => value > 0) ?? (hasCordonTaint || undefined),
      taints: withTaints.has(cluster) ? taintsOf(taints.get(key)) : undefined,
    };
  };
}

function amountsOf(samples: readonly Sample[] = []): [resource: string, amount: number][] {
  return samples.map(({ labels: { resource = 'cpu' }, value }) => [resource, amountOf(resource, value)]);
}

export function nodesWithCpu({ keys, allocatable }: Omit<CpuSamples, 'requests'>): SchedulingFacts['ofNode'] {
  const ofNodes = byNode({ samples: allocatable, keys });
  // A node has none of a device that only other nodes report.
  const none = new Map(amountsOf(allocatable).map(([resource]) => [resource, 0]));
  none.delete('cpu');
  return (node) => {
    const known = restrictionScheduling.ofNode(node);
    const nodeSamples = ofNodes.get(joinKey(node.cluster, node.name));
    if (nodeSamples === undefined) return known;
    return {
      ...known,
      allocatable: new Map([...(known.allocatable ?? []), ...none, ...amountsOf(nodeSamples)]),
    };
  };
}

/** Adds the CPU and devices that nodes have and pods request to the restrictions of nodes. */
export function schedulingWithCpu({ keys, allocatable, requests }: CpuSamples): SchedulingFacts {
  // The CPU of a node says nothing without the requests of its pods.
  if (requests.length === 0) return restrictionScheduling;
  const isCpu = ({ labels: { resource = 'cpu' } }: Sample): boolean => resource === 'cpu';
  const cores = new Map(requests.filter(isCpu).map((sample) => [generationKey(sample, keys), sample.value]));
  const devices = Map.groupBy(
    requests.filter((sample) => !isCpu(sample)),
    (sample) => generationKey(sample, keys),
  );
  return {
    ofNode: nodesWithCpu({ keys, allocatable }),
    ofPod({ cluster, namespace, name, uid }) {
      const key = joinKey(cluster, namespace, name, uid);
      return {
        requests: new Map([['cpu', amountOf('cpu', cores.get(key) ?? 0)], ...amountsOf(devices.get(key))]),
      };
    },
  };
}
