import type { Source } from '../sources/source.ts';

/** The options of kubectl that printed commands repeat, so that they reach the cluster that was read. Without secrets. */
export function printedFlags(source: Source): readonly string[] {
  return givenFlags(source)
    .filter((flag) => !flag.startsWith('--token='))
    .map((flag) => flag.replace(/^(--server=(?:\w+:\/\/)?)[^/]*@/, '$1'));
}

function givenFlags(source: Source): readonly string[] {
  if (source.kind === 'live') return source.flags;
  return source.kind === 'prometheus' ? (source.kubectlFlags ?? []) : [];
}
