import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import type { Source } from '../../sources/source.ts';
import type { CommandContext } from './command-context.ts';
import { repeatedSettings } from './source-options.ts';

/** The options of kubectl that printed commands repeat, so that they reach the cluster that was read. Secrets are left out. */
export function printedFlags(source: Source): readonly string[] {
  return givenFlags(source)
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

function givenFlags(source: Source): readonly string[] {
  if (source.kind === 'live') return source.flags;
  return source.kind === 'prometheus' ? (source.kubectlFlags ?? []) : [];
}
