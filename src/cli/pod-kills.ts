import { killSentence } from '../advice/kill-wording.ts';
import type { Pod } from '../cluster/pod.ts';
import { formatMoment } from '../foundation/time.ts';
import { mayBeSamePod, momentOf, type PodEnd } from '../history/pod-end.ts';
import { PrometheusError } from '../prometheus/failures.ts';
import { findKills } from '../sources/history/kill-list.ts';
import type { Loaded, Source } from '../sources/source.ts';
import type { CommandContext } from './command-context.ts';
import { withBackend } from './prometheus-source.ts';

const searchedMs = 7 * 86_400_000;

/** What `pod` says about the containers of a running pod whose last end was an OOM kill. */
export async function describeKills(
  pod: Pod,
  containers: readonly string[],
  { source, loaded, context }: { source: Source; loaded: Loaded; context: CommandContext },
): Promise<string[]> {
  if (containers.length === 0) return [];
  const { cluster, namespace, name } = pod;
  const isWanted = (end: PodEnd): boolean => mayBeSamePod(end, { cluster, namespace, name });
  const nowMs = context.clock();
  const search = { namespace, name, sinceMs: nowMs - searchedMs, nowMs };
  const ends: readonly PodEnd[] =
    source.kind === 'prometheus'
      ? await withBackend(source, context, (backend) =>
          findKills(backend, search, { isWanted }).then(
            ({ kills }) => kills,
            (error: unknown) => {
              // The cause is then left open.
              if (error instanceof PrometheusError) return [];
              throw error;
            },
          ),
        )
      : (loaded.ends ?? []).filter(isWanted);
  return containers.map((container) => {
    const last = ends.find((one) => one.container === container);
    const atMs = last && momentOf(last);
    const when = atMs === undefined ? '' : ` at ${formatMoment(atMs)}`;
    return `Container ${container} was OOM-killed${when}, which is not an eviction. ${killSentence(last?.kill ?? {})} For the evidence, run evictrank evictions ${namespace}/${name}.`;
  });
}
