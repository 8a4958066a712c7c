import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import type { Source } from '../../../sources/source.ts';
import type { CommandContext } from './command-context.ts';
import { withRunOptions } from './named-commands.ts';
import { kubectlFlags, repeatedSettings } from './repeated-flags.ts';
import { fileFlags, type SourceOptions } from './source-options.ts';

/** The options of kubectl that printed commands repeat, so that they reach the cluster that was read. Secrets are left out. */
export function printedFlags(source: Source): readonly string[] {
  return withoutSecrets(givenFlags(source));
}

function withoutSecrets(flags: readonly string[]): readonly string[] {
  return flags
    .filter((flag) => !flag.startsWith('--token='))
    .map((flag) => flag.replace(/^(--server=(?:\w+:\/\/)?)[^/]*@/, '$1'));
}

/** Adds the options that printed commands repeat. */
export function withTarget(
  snapshot: Snapshot,
  source: Source,
  { given = {}, clock, presentMs }: CommandContext,
): Snapshot {
  // A relative time would mean another moment when the printed command runs.
  const moment =
    presentMs === undefined ? [] : [`--at=${new Date(clock()).toISOString().replace('.000', '')}`];
  return {
    ...snapshot,
    sourceKind: source.kind,
    kubectlFlags: printedFlags(source),
    ownFlags: [...moment, ...repeatedSettings(given)],
  };
}

/**
 * Returns a function that completes the commands that sentences name. Those read a cluster or a Prometheus, so they get no files.
 * It runs for each cell of a table, so the options are worked out only for a text that has a command.
 */
export function commandCompleter(given: SourceOptions): (text: string) => string {
  return (text) => {
    if (!text.includes('evictrank ') && !text.includes('kubectl ')) return text;
    const ownFlags = fileFlags(given).length > 0 ? [] : repeatedSettings(given);
    return withRunOptions(text, { kubectlFlags: withoutSecrets(kubectlFlags(given)), ownFlags });
  };
}

function givenFlags(source: Source): readonly string[] {
  if (source.kind === 'live') return source.flags;
  return source.kind === 'prometheus' ? (source.kubectlFlags ?? []) : [];
}
