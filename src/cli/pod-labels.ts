import { joinKey, podKey } from '../cluster/keys.ts';
import type { Pod } from '../cluster/pod.ts';
import { collectLabeledPods } from '../inputs/pod-labels.ts';
import type { LabelRequirement } from '../kubernetes/label-selector.ts';
import { matchesSelector } from '../placement/selectors.ts';
import { keptScheduling } from '../ranking/kept-scheduling.ts';
import type { Snapshot } from '../ranking/snapshot.ts';
import type { Loaded, Source } from '../sources/source.ts';
import { type CommandContext, CommandError } from './command-context.ts';
import { withBackend } from './prometheus-source.ts';

export type Labels = Readonly<Record<string, string>>;

/** Undefined for a snapshot that is redacted or was taken from a Prometheus. */
function keptLabels({ nodes }: Snapshot): ((pod: Pod) => Labels) | undefined {
  if (!nodes.some(({ scheduling }) => scheduling?.pods.some(({ labels }) => labels !== undefined)))
    return undefined;
  const facts = keptScheduling(nodes);
  return (pod) => facts.ofPod(pod).labels ?? {};
}

/** Undefined if the source has neither objects of pods nor their labels. */
export function objectLabels({
  snapshot,
  kubernetes,
}: Pick<Loaded, 'snapshot' | 'kubernetes'>): ((pod: Pod) => Labels) | undefined {
  if (kubernetes === undefined) return keptLabels(snapshot);
  const labels = new Map(
    [...kubernetes.resources.values()].flat().map(({ pod, object }) => [pod, object.labels]),
  );
  return (pod) => labels.get(pod) ?? {};
}

/** @throws CommandError if the source has no such labels */
export async function labelFilter(
  wanted: readonly LabelRequirement[],
  {
    source,
    context,
    labelsOf,
  }: { source: Source; context: CommandContext; labelsOf: ((pod: Pod) => Labels) | undefined },
): Promise<(pod: Pod) => boolean> {
  if (wanted.length === 0) return () => true;
  if (labelsOf) return (pod) => matchesSelector(labelsOf(pod), { matchExpressions: [...wanted] });
  const remedy = 'use --namespace, --workload or --min-priority';
  // A running cluster lacks the objects only if its Prometheus was read instead.
  const read = source.kind === 'live' ? source.prometheus : source;
  if (read?.kind !== 'prometheus') throw new CommandError('this snapshot has no labels of pods', { remedy });
  const { samples, keys } = await withBackend(read, context, async (backend) => ({
    samples: await collectLabeledPods(wanted, { ...backend, timeMs: context.clock() }),
    keys: backend.scope.labels.ksm,
  }));
  if (samples === undefined) {
    const names = [...new Set(wanted.map(({ key }) => key))].join(',');
    throw new CommandError(`Prometheus has no pods with the labels ${names}`, {
      remedy: `start kube-state-metrics with --metric-labels-allowlist=pods=[${names}], or ${remedy}`,
    });
  }
  const found = new Set(samples.map((sample) => podKey(sample, keys)));
  return ({ cluster, namespace, name }) => found.has(joinKey(cluster, namespace, name));
}
