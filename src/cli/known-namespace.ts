import { nearestName } from '../advice/nearest-name.ts';
import { enumerate } from '../advice/wording.ts';
import { NotFoundError } from '../foundation/errors.ts';
import { compareText } from '../foundation/text.ts';
import type { Snapshot } from '../ranking/snapshot.ts';
import { readNamespaces } from '../sources/namespaces.ts';
import type { Source } from '../sources/source.ts';
import type { CommandContext } from './command-context.ts';
import { sourceContext } from './load-source.ts';

interface Namespaced {
  readonly namespace: string;
}

/**
 * Keeps a mistyped namespace from looking like good news. One that exists, or may exist, is no error.
 * @param seen what the command has read. The source is queried only if the namespace is not among these.
 * @throws NotFoundError
 */
export async function requireNamespace(
  wanted: string | undefined,
  seen: readonly Namespaced[],
  source: Source,
  context: CommandContext,
): Promise<void> {
  if (!wanted || seen.some(({ namespace }) => namespace === wanted)) return;
  const isServer = source.kind === 'live' || source.kind === 'prometheus';
  const listed = isServer
    ? await readNamespaces(source, sourceContext(context))
    : seen.map(({ namespace }) => namespace);
  const names = [...new Set(listed)].sort(compareText);
  if (names.length === 0 || names.includes(wanted)) return;
  const nearest = nearestName(wanted, names);
  throw new NotFoundError(
    isServer ? `namespace ${wanted} not found` : `no pods found in namespace ${wanted}`,
    {
      remedy: nearest === undefined ? `known namespaces: ${enumerate(names)}` : `did you mean ${nearest}?`,
    },
  );
}

export function workloadsIn({ workloads }: Snapshot): readonly Namespaced[] {
  return workloads.map(({ workload }) => workload);
}
