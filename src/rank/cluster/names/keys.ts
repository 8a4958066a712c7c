import type { Sample } from '../../../base/prometheus/client.ts';
import type { LabelKeys } from '../../inputs/queries/scope.ts';

type Labelled = Pick<Sample, 'labels'>;

// Kubernetes names can't contain NUL.
const separator = '\0';

/** Joins parts into a Map key. Undefined counts as ''. */
export function joinKey(...parts: readonly (string | undefined)[]): string {
  return parts.join(separator);
}

export function clusterOf(sample: Labelled, keys: LabelKeys): string | undefined {
  return keys.cluster === undefined ? undefined : (sample.labels[keys.cluster] ?? '');
}

/** Clusters with samples of an input; contains only undefined if no cluster label is configured. */
export function clustersOf(input: {
  readonly samples: readonly Labelled[];
  readonly keys: LabelKeys;
}): ReadonlySet<string | undefined> {
  if (input.keys.cluster === undefined) return new Set(input.samples.length === 0 ? [] : [undefined]);
  return new Set(input.samples.map((sample) => clusterOf(sample, input.keys)));
}

/** Identifies one generation of a pod. */
export function generationKey({ labels }: Labelled, keys: LabelKeys): string {
  return joinKey(clusterOf({ labels }, keys), labels[keys.namespace], labels[keys.pod], labels[keys.uid]);
}

/** Identifies a pod by name, so a recreated pod has the same key. Undefined if a label is missing. */
export function podKey(sample: Labelled, keys: LabelKeys): string | undefined {
  const namespace = sample.labels[keys.namespace];
  const pod = sample.labels[keys.pod];
  if (namespace === undefined || pod === undefined) return undefined;
  // Faster than joinKey: the largest clusters need this a million times.
  return `${keys.cluster === undefined ? '' : (sample.labels[keys.cluster] ?? '')}${separator}${namespace}${separator}${pod}`;
}
