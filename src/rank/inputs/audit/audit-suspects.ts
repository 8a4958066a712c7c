/** Finds the pods that the sources may disagree about. It uses the results that every refresh has, and sends no query. */
import type { Sample } from '../../../base/prometheus/client.ts';
import type { LabelKeys } from '../queries/scope.ts';
import type { CollectedInputs } from '../refresh/collect.ts';

/** Both lists hold pod names. Most of these pods have just started or ended, but only the audit's queries can tell that. */
interface Suspects {
  /** These pods have usage, but aren't listed as running or pending. */
  readonly unlisted: readonly string[];
  /** These pods are running without usage, on a node where other pods have some. */
  readonly unmeasured: readonly string[];
}

export function findSuspects({ rows }: CollectedInputs): Suspects {
  const { pods, pod_phase, pod_usage } = rows;
  const { keys } = pods;
  const idOf = ({ labels }: Sample): string | undefined => labels[keys.uid] ?? labels[keys.pod];
  const phases = new Map<string | undefined, string | undefined>();
  for (const sample of pod_phase.samples) phases.set(idOf(sample), sample.labels.phase);

  const unclaimed = new Map<string, Set<string>>();
  const namesAround = ({ labels }: Sample, { cluster, namespace }: LabelKeys): Set<string> => {
    const key = cluster === undefined ? labels[namespace] : `${labels[cluster]}/${labels[namespace]}`;
    return unclaimed.getOrInsertComputed(key ?? '', () => new Set());
  };
  for (const sample of pod_usage.samples)
    namesAround(sample, pod_usage.keys).add(sample.labels[pod_usage.keys.pod] ?? '');

  const measuredNodes = new Set<string | undefined>();
  const withoutUsage: Sample[] = [];
  for (const pod of pods.samples) {
    const { [keys.pod]: name = '', [keys.node]: node } = pod.labels;
    const phase = phases.get(idOf(pod)) ?? phases.get(name);
    if (phase === undefined) continue;
    if (namesAround(pod, keys).delete(name)) measuredNodes.add(node);
    else if (phase === 'Running') withoutUsage.push(pod);
  }
  return {
    unlisted: [...unclaimed.values()].flatMap((names) => [...names]),
    unmeasured: withoutUsage
      .filter(({ labels }) => measuredNodes.has(labels[keys.node]))
      .map(({ labels }) => labels[keys.pod] ?? ''),
  };
}
