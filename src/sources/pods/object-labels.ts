import type { Pod } from '../../rank/cluster/pods/pod.ts';
import { keptScheduling } from '../../rank/ranking/kept-scheduling.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import type { Loaded } from '../source.ts';

export type PodLabels = Readonly<Record<string, string>>;

/** Undefined for a snapshot that is redacted or was taken from a Prometheus. */
function keptLabels({ nodes }: Snapshot): ((pod: Pod) => PodLabels) | undefined {
  if (!nodes.some(({ scheduling }) => scheduling?.pods.some(({ labels }) => labels !== undefined)))
    return undefined;
  const facts = keptScheduling(nodes);
  return (pod) => facts.ofPod(pod).labels ?? {};
}

/** Undefined if the source has neither objects of pods nor their labels. */
export function objectLabels({
  snapshot,
  kubernetes,
}: Pick<Loaded, 'snapshot' | 'kubernetes'>): ((pod: Pod) => PodLabels) | undefined {
  if (kubernetes === undefined) return keptLabels(snapshot);
  const labels = new Map(
    [...kubernetes.resources.values()].flat().map(({ pod, object }) => [pod, object.labels]),
  );
  return (pod) => labels.get(pod) ?? {};
}
