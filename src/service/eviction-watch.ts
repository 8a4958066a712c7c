import { generationKey, joinKey } from '../cluster/keys.ts';
import type { Pod } from '../cluster/pod.ts';
import { askSamples } from '../inputs/ask-in-parts.ts';
import { endedByKubelet, reasonMetric } from '../inputs/eviction-series.ts';
import { labelNames, type QueryScope, series } from '../inputs/scope.ts';
import { ofPod } from '../inputs/source.ts';
import { evictedReason } from '../kubelet/eviction-evidence.ts';
import type { PrometheusClient } from '../prometheus/client.ts';
import { PrometheusError } from '../prometheus/failures.ts';
import { maxBy } from '../prometheus/promql.ts';
import type { Snapshot } from '../ranking/snapshot.ts';
import { findEvictions } from '../sources/past.ts';

/** Higher ranks count as `later`. */
const lastRank = 3;
/** How long to wait for the scrape of the kubelet's counter. */
const longestWaitMs = 180_000;

/** A pod that its kubelet ended, and when that was noticed. */
interface EndedPod {
  readonly pod: Pod;
  readonly rank: string;
  readonly atMs: number;
}

const idOf = (pod: Pod): string => joinKey(pod.cluster, pod.namespace, pod.name, pod.uid);

/**
 * Finds pods evicted since the last refresh, with their rank at that time among the remaining pods. This shows how well
 * evictrank predicts evictions on the user's own cluster.
 */
export function createEvictionWatch({ client, scope }: { client: PrometheusClient; scope: QueryScope }) {
  const keys = scope.labels.ksm;
  const query = `${maxBy([...labelNames(keys, ofPod), 'reason'], series(scope, reasonMetric, endedByKubelet))} == 1`;
  let known: ReadonlySet<string> | undefined;
  let waiting: readonly EndedPod[] = [];

  /** A pod without the reason Evicted counts once the history lists it. */
  async function takeConfirmed(nowMs: number): Promise<readonly EndedPod[]> {
    const [oldest] = waiting;
    if (oldest === undefined) return [];
    const sinceMs = oldest.atMs - longestWaitMs;
    const evictions = (await findEvictions({ client, scope }, { sinceMs, nowMs }).catch(ignoreBackend)) ?? [];
    const names = new Set(evictions.map((one) => joinKey(one.cluster, one.namespace, one.name)));
    const confirmed = waiting.filter(({ pod }) => names.has(joinKey(pod.cluster, pod.namespace, pod.name)));
    waiting = waiting.filter((one) => !confirmed.includes(one) && nowMs - one.atMs < longestWaitMs);
    return confirmed;
  }

  return async (before: Snapshot | undefined, timeMs: number): Promise<readonly string[]> => {
    const listed = await askSamples('evicted_pods', query, { client, scope, timeMs }).catch(ignoreBackend);
    if (listed === undefined) return [];
    const ids = new Set(listed.map((sample) => generationKey(sample, keys)));
    // The first answer lists only old evictions.
    const old = known ?? ids;
    known = ids;
    const ended = withRanks(new Set([...ids].filter((id) => !old.has(id))), before, timeMs);
    const proven = new Set(
      listed
        .filter(({ labels }) => labels.reason === evictedReason)
        .map((sample) => generationKey(sample, keys)),
    );
    waiting = [...waiting, ...ended.filter(({ pod }) => !proven.has(idOf(pod)))];
    return [...ended.filter(({ pod }) => proven.has(idOf(pod))), ...(await takeConfirmed(timeMs))].map(
      ({ rank }) => rank,
    );
  };
}

function withRanks(
  ids: ReadonlySet<string>,
  before: Snapshot | undefined,
  atMs: number,
): readonly EndedPod[] {
  if (ids.size === 0) return [];
  return (before?.nodes ?? []).flatMap(({ pods }) =>
    pods
      .filter(({ pod }) => ids.has(idOf(pod)))
      .map(({ pod, now: { rank } }, earlier) => {
        if (rank === undefined) return { pod, atMs, rank: 'unknown' };
        return { pod, atMs, rank: rank - earlier > lastRank ? 'later' : String(Math.max(1, rank - earlier)) };
      }),
  );
}

/** The next refresh tries again. */
function ignoreBackend(error: unknown): undefined {
  if (error instanceof PrometheusError) return undefined;
  throw error;
}
