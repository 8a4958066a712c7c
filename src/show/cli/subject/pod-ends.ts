import { describeError } from '../../../base/foundation/errors.ts';
import { PrometheusError } from '../../../base/prometheus/failures.ts';
import { type Kill, mergeKills, type ScrapedKill } from '../../../explain/incidents/kills.ts';
import { isEviction, mayBeSamePod, newestFirst, type PodEnd } from '../../../explain/incidents/pod-end.ts';
import { joinKey } from '../../../rank/cluster/names/keys.ts';
import { ownerNameOf } from '../../../rank/cluster/names/role.ts';
import { workloadMatcher } from '../../../rank/cluster/names/workload-name.ts';
import type { Pod } from '../../../rank/cluster/pods/pod.ts';
import { ownerKeyText, workloadKeyText } from '../../../rank/cluster/workloads/workload.ts';
import { listWorkloadEvictions } from '../../../sources/incidents/eviction-list.ts';
import { findKills } from '../../../sources/incidents/kill-list.ts';
import { prefixOfPod } from '../../../sources/ledger/selection.ts';
import type { PrometheusSource } from '../../../sources/source.ts';
import type { CommandContext } from '../options/command-context.ts';
import { historyContext, type LoadedSource } from '../reading/load-source.ts';
import { withBackend } from '../reading/prometheus-source.ts';

const searchedMs = 7 * 86_400_000;

/** Returns the last OOM kill of each of these containers. If no record of a kill is found, its time and cause are unknown. */
export async function readLastKills(
  pod: Pod,
  containers: readonly string[],
  { source, loaded }: LoadedSource,
  context: CommandContext,
): Promise<readonly PodEnd[]> {
  if (containers.length === 0) return [];
  const { cluster, namespace, name } = pod;
  const isWanted = (end: PodEnd): boolean => mayBeSamePod(end, { cluster, namespace, name });
  const nowMs = context.clock();
  const search = { namespace, name, sinceMs: nowMs - searchedMs, nowMs };
  const reported = (loaded.kills ?? []).filter(isWanted);
  const ends: readonly PodEnd[] =
    source.kind === 'prometheus'
      ? await withBackend(source, context, (backend) =>
          findKills(backend, search, { isWanted }).then(
            ({ kills }) => withNewerKills(kills, reported),
            (error: unknown) => {
              // If the query fails, only the kills that Kubernetes reports are used, so the cause may stay unknown.
              if (error instanceof PrometheusError) return reported;
              throw error;
            },
          ),
        )
      : reported;
  const { uid, node, workload } = pod;
  const unrecorded = { cluster, namespace, name, uid, node, afterMs: undefined, beforeMs: undefined };
  return containers.map((container) => ({
    ...(ends.find((one) => one.container === container) ?? {
      ...unrecorded,
      container,
      cause: 'oom_killed',
      evidence: 'status',
    }),
    workload,
  }));
}

/** Adds the kills that Kubernetes reports but Prometheus has not scraped yet. The newest kill comes first. */
function withNewerKills(scraped: readonly Kill[], reported: readonly Kill[]): readonly Kill[] {
  return reported.length === 0 ? scraped : mergeKills(scraped.filter(isScrapedKill), reported);
}

const isScrapedKill = (kill: Kill): kill is ScrapedKill => kill.isScraped === true;

/** The name that finds the ends of all pods of its workload, or of all runs of its family. */
function sharedNameOf(pod: Pod, { snapshot }: LoadedSource['loaded']): string {
  const key = ownerKeyText(pod);
  const family = snapshot.workloads.find(({ workload }) => workloadKeyText(workload) === key)?.family;
  const { kind, name } = family ?? pod.workload;
  return `${pod.namespace}/${kind}/${ownerNameOf(name)}`;
}

/** The last kill of any pod of its workload, if the history has it. */
export async function readWorkloadKill(
  pod: Pod,
  { source, loaded }: LoadedSource,
  context: CommandContext,
): Promise<readonly PodEnd[]> {
  if (source.kind !== 'prometheus') return [];
  const nowMs = context.clock();
  const { cluster, namespace } = pod;
  const name = sharedNameOf(pod, loaded);
  const search = { namespace, name, sinceMs: nowMs - searchedMs, nowMs };
  const records = { isWanted: (end: PodEnd) => end.cluster === cluster, isOnlyLast: true };
  try {
    const { kills } = await withBackend(source, context, (backend) => findKills(backend, search, records));
    const reported = (loaded.kills ?? []).filter(workloadMatcher(name));
    return reported.length === 0 ? kills : withNewerKills(kills, reported).slice(0, 1);
  } catch (error) {
    if (error instanceof PrometheusError) return [];
    throw error;
  }
}

/** Lists the evictions of a pod's workload, and possibly others. @throws PrometheusError */
export type EvictionLister = (pod: Pod) => Promise<readonly PodEnd[]>;

/**
 * Pods with the same name prefix share one search. It is a long chain of queries, so a caller can start it before it has
 * chosen the pod.
 */
export function evictionLister(source: PrometheusSource, context: CommandContext): EvictionLister {
  const searches = new Map<string, Promise<readonly PodEnd[]>>();
  return (pod) => {
    const { namespace, prefix } = prefixOfPod(pod);
    return searches.getOrInsertComputed(joinKey(namespace, prefix), () => {
      const nowMs = context.clock();
      const search = { namespace, pod, sinceMs: nowMs - searchedMs, nowMs };
      return listWorkloadEvictions(source, search, historyContext(context));
    });
  };
}

/** Returns the evictions of the pod's workload, newest first, or undefined if they cannot be read. */
export async function readEvictions(
  pod: Pod,
  { source, loaded }: LoadedSource,
  list: EvictionLister | undefined,
  context: CommandContext,
): Promise<readonly PodEnd[] | undefined> {
  const { cluster } = pod;
  const isNamed = workloadMatcher(sharedNameOf(pod, loaded));
  const isOwn = (end: PodEnd): boolean => (end.cluster ?? cluster) === cluster && isNamed(end);
  if (source.kind !== 'prometheus') return loaded.ends?.filter(isEviction).filter(isOwn);
  try {
    return (await (list ?? evictionLister(source, context))(pod)).filter(isOwn).sort(newestFirst);
  } catch (error) {
    if (!(error instanceof PrometheusError)) throw error;
    context.note(`its evictions are unknown: ${describeError(error)}`);
    return undefined;
  }
}
