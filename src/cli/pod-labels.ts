import { joinKey, podKey } from '../cluster/keys.ts';
import type { Pod } from '../cluster/pod.ts';
import { UsageError } from '../foundation/errors.ts';
import { collectLabeledPods } from '../inputs/pod-labels.ts';
import type { Source } from '../sources/source.ts';
import { type CommandContext, CommandError } from './command-context.ts';
import { withBackend } from './prometheus-source.ts';

/** `app=payments,tier=web`. @throws UsageError */
export function readSelector(text = ''): ReadonlyMap<string, string> {
  const parts = text === '' ? [] : text.split(',').map((part) => /^([^=!\s]+)==?([^=\s]*)$/.exec(part));
  if (parts.includes(null)) throw new UsageError(`--selector ${text} must be written KEY=VALUE,KEY=VALUE`);
  return new Map(parts.map((part) => [part?.[1] ?? '', part?.[2] ?? '']));
}

export type Labels = Readonly<Record<string, string>>;

/** @throws CommandError if the source has no such labels */
export async function labelFilter(
  wanted: ReadonlyMap<string, string>,
  {
    source,
    context,
    labelsOf,
  }: { source: Source; context: CommandContext; labelsOf: ((pod: Pod) => Labels) | undefined },
): Promise<(pod: Pod) => boolean> {
  if (wanted.size === 0) return () => true;
  if (labelsOf) return (pod) => [...wanted].every(([name, value]) => labelsOf(pod)[name] === value);
  const remedy = 'use --namespace, --workload or --min-priority';
  if (source.kind !== 'prometheus') throw new CommandError('a snapshot has no labels of pods', { remedy });
  const { samples, keys } = await withBackend(source.config, context.terminal, async (backend) => ({
    samples: await collectLabeledPods(wanted, { ...backend, timeMs: context.clock() }),
    keys: backend.scope.labels.ksm,
  }));
  if (samples === undefined) {
    const names = [...wanted.keys()].join(',');
    throw new CommandError(`Prometheus has no pods with the labels ${names}`, {
      remedy: `start kube-state-metrics with --metric-labels-allowlist=pods=[${names}], or ${remedy}`,
    });
  }
  const found = new Set(samples.map((sample) => podKey(sample, keys)));
  return ({ cluster, namespace, name }) => found.has(joinKey(cluster, namespace, name));
}
