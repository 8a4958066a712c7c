import type { LabelRequirement } from '../../../base/kubernetes/label-selector.ts';
import { matchesSelector } from '../../../plan/placement/selectors.ts';
import { joinKey, podKey } from '../../../rank/cluster/names/keys.ts';
import type { Pod } from '../../../rank/cluster/pods/pod.ts';
import { collectLabeledPods } from '../../../rank/inputs/workloads/pod-labels.ts';
import type { PodLabels } from '../../../sources/pods/object-labels.ts';
import type { Source } from '../../../sources/source.ts';
import { type CommandContext, CommandError } from '../options/command-context.ts';
import { withBackend } from '../reading/prometheus-source.ts';

/** @throws CommandError if the source has no such labels */
export async function labelFilter(
  wanted: readonly LabelRequirement[],
  {
    source,
    context,
    labelsOf,
  }: { source: Source; context: CommandContext; labelsOf: ((pod: Pod) => PodLabels) | undefined },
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
