import type { Target } from '../advice/remedies/commands.ts';
import type { Source } from '../sources/source.ts';
import type { CommandContext } from './command-context.ts';

/** The options of kubectl that printed commands repeat, so that they reach the cluster that was read. Without secrets. */
export function printedFlags(source: Source): readonly string[] {
  return givenFlags(source)
    .filter((flag) => !flag.startsWith('--token='))
    .map((flag) => flag.replace(/^(--server=(?:\w+:\/\/)?)[^/]*@/, '$1'));
}

/** The options that choose a Prometheus. A URL loses its user, password and query. */
export function sourceFlagsOf(given: Readonly<Record<string, unknown>>): readonly string[] {
  return ['config.file', 'prometheus.url', 'prometheus.service', 'prometheus.selector'].flatMap((name) => {
    const value = given[name];
    if (typeof value !== 'string') return [];
    return `--${name}=${name === 'prometheus.url' ? value.replace(/^(\w+:\/\/)?.*@/s, '$1').replace(/[?#].*/s, '') : value}`;
  });
}

/** For a command of evictrank itself, which must read the same Prometheus. */
export function ownTarget(
  { kubectlFlags = [] }: Target,
  { sourceFlags = [] }: Pick<CommandContext, 'sourceFlags'>,
): Target {
  return { kubectlFlags: [...sourceFlags, ...kubectlFlags] };
}

function givenFlags(source: Source): readonly string[] {
  if (source.kind === 'live') return source.flags;
  return source.kind === 'prometheus' ? (source.kubectlFlags ?? []) : [];
}
