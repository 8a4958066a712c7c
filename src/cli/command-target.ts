import type { Snapshot } from '../ranking/snapshot.ts';
import type { Source } from '../sources/source.ts';
import type { CommandContext } from './command-context.ts';
import { repeatedSettings } from './source-options.ts';

/** The options of kubectl that printed commands repeat, so that they reach the cluster that was read. Without secrets. */
export function printedFlags(source: Source): readonly string[] {
  return givenFlags(source)
    .filter((flag) => !flag.startsWith('--token='))
    .map((flag) => flag.replace(/^(--server=(?:\w+:\/\/)?)[^/]*@/, '$1'));
}

/** Adds the options that printed commands repeat. Files are not repeated, so their settings aren't either. */
export function withTarget(snapshot: Snapshot, source: Source, { given = {} }: CommandContext): Snapshot {
  const isRemote = source.kind === 'prometheus' || source.kind === 'live';
  return {
    ...snapshot,
    kubectlFlags: printedFlags(source),
    ownFlags: isRemote ? repeatedSettings(given) : [],
  };
}

function givenFlags(source: Source): readonly string[] {
  if (source.kind === 'live') return source.flags;
  return source.kind === 'prometheus' ? (source.kubectlFlags ?? []) : [];
}
