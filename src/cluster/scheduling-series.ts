import { groupBy } from '../foundation/maps.ts';
import type { SchedulingSamples } from '../inputs/scheduling-inputs.ts';
import type { Taint } from '../kubernetes/scheduling-rules.ts';
import type { Sample } from '../prometheus/client.ts';
import { clusterOf, generationKey, joinKey } from './keys.ts';
import { amountOf, type SchedulingFacts } from './scheduling.ts';

function taintOf({ labels: { key = '', value, effect = '' } }: Sample): Taint {
  return { key, value, effect };
}

/** A metric without any series may have been dropped, so its facts are unknown. */
export function seriesScheduling({ keys, ...samples }: SchedulingSamples): SchedulingFacts {
  const byNode = (some: readonly Sample[]): ReadonlyMap<string, readonly Sample[]> =>
    groupBy(some, (sample) => joinKey(clusterOf(sample, keys), sample.labels[keys.node]));
  const cores = new Map(samples.cpuRequests.map((sample) => [generationKey(sample, keys), sample.value]));
  // The CPU of a node says nothing without the requests of its pods.
  const allocatable = byNode(
    samples.allocatable.filter(({ labels }) => labels.resource !== 'cpu' || cores.size > 0),
  );
  const cordons = byNode(samples.cordons);
  const taints = byNode(samples.taints);
  return {
    ofNode({ cluster, name }) {
      const key = joinKey(cluster, name);
      return {
        allocatable: new Map(
          allocatable
            .get(key)
            ?.map(({ labels: { resource = '' }, value }) => [resource, amountOf(resource, value)]),
        ),
        isCordoned: cordons.get(key)?.some(({ value }) => value > 0),
        taints: taints.size === 0 ? undefined : (taints.get(key) ?? []).map(taintOf),
      };
    },
    ofPod({ cluster, namespace, name, uid }) {
      const requested = cores.get(joinKey(cluster, namespace, name, uid)) ?? 0;
      return { requests: new Map([['cpu', amountOf('cpu', requested)]]) };
    },
  };
}
