import type { RankedPod } from '../ranking/snapshot.ts';
import type { Loaded, Source } from '../sources/source.ts';
import type { CommandContext } from './command-context.ts';
import { load } from './load-source.ts';

/**
 * A running cluster is first read only for the node of a pod. If the pod needs a higher request, all nodes of its namespace
 * are read, because the request must cover its replicas too. Undefined if that is unnecessary.
 */
export async function loadReplicas(
  { pod, now }: RankedPod,
  source: Source,
  context: CommandContext,
): Promise<Loaded | undefined> {
  if (source.kind !== 'live' || now.group !== 'exceeds_request' || pod.workload.kind === 'Pod')
    return undefined;
  return await load(source, context, { scope: { pod: `${pod.namespace}/` } });
}
