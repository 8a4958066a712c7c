import { describeError, NotFoundError } from '../../../base/foundation/errors.ts';
import { compareText } from '../../../base/foundation/text.ts';
import { enumerate } from '../../../base/foundation/words.ts';
import { nearestName } from '../../../explain/advice/names/nearest-name.ts';
import type { WorkloadKey } from '../../../rank/cluster/pods/pod.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { readNamespaces } from '../../../sources/namespaces/namespaces.ts';
import type { Source } from '../../../sources/source.ts';
import type { CommandContext } from '../options/command-context.ts';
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
  throw new NotFoundError(`namespace ${wanted} not found${isServer ? '' : ' in the given files'}`, {
    remedy: nearest === undefined ? `known namespaces: ${enumerate(names)}` : `did you mean ${nearest}?`,
  });
}

/**
 * Like `requireNamespace`, but only adds a note. Lists use it, because scripts expect an empty list and exit code 0, as from
 * `kubectl get`.
 */
export async function suggestNamespace(
  wanted: string | undefined,
  seen: readonly Namespaced[],
  source: Source,
  context: CommandContext,
): Promise<void> {
  try {
    await requireNamespace(wanted, seen, source, context);
  } catch (error) {
    if (!(error instanceof NotFoundError)) throw error;
    context.note(describeError(error));
  }
}

export function workloadsIn({ workloads }: Snapshot): readonly WorkloadKey[] {
  return workloads.map(({ workload }) => workload);
}
