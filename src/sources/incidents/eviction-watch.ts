import { evictedReason } from '../../base/kubelet/eviction-evidence.ts';
import { earliest } from '../../base/kubelet/place.ts';
import { PrometheusError } from '../../base/prometheus/failures.ts';
import { hasSignal } from '../../explain/incidents/evictions.ts';
import { rankWithout } from '../../explain/incidents/past-eviction.ts';
import type { ScrapedEviction } from '../../explain/incidents/pod-end.ts';
import { mayBeSamePod } from '../../explain/incidents/pod-end.ts';
import { generationKey, joinKey } from '../../rank/cluster/names/keys.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import type { Backend } from '../../rank/inputs/queries/ask-in-parts.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import { createEvictionSearch, type EvictionSearch } from './eviction-search.ts';
import { createEvictionSigns, type EvictionSigns } from './eviction-signs.ts';

/** Higher ranks count as `later`. */
const lastRank = 3;
/** How long to wait for the scrape of the kubelet's counter. */
const longestWaitMs = 180_000;

/** A pod that its kubelet ended, and when that was noticed. */
interface NoticedEnd {
  readonly pod: Pod;
  /** The pod's node, as the previous refresh ranked it. */
  readonly node: RankedNode;
  /** All pods of the node that ended since that refresh. */
  readonly gone: readonly Pod[];
  /** Whether it has the reason Evicted. */
  readonly isProven: boolean;
  readonly afterMs: number;
  readonly atMs: number;
}

/** Resolves to one value of the label `rank` for each eviction to count. */
export type EvictionWatch = (before: Snapshot | undefined, timeMs: number) => Promise<readonly string[]>;

const idOf = (pod: Pod): string => joinKey(pod.cluster, pod.namespace, pod.name, pod.uid);

/**
 * Finds pods evicted since the last refresh, with their rank at that time among the remaining pods. This shows how well
 * evictrank predicts evictions on the user's own cluster.
 */
export function createEvictionWatch(
  { client, scope }: Backend,
  readSigns: EvictionSigns = createEvictionSigns({ client, scope }),
  findEvictions: EvictionSearch = createEvictionSearch({ client, scope }, readSigns),
): EvictionWatch {
  const keys = scope.labels.ksm;
  let known: { readonly ids: ReadonlySet<string>; readonly timeMs: number } | undefined;
  /** The newest and the oldest snapshot since the last successful query. A pod that ended in between is only in the older one. */
  let earlier: readonly Snapshot[] = [];
  let waiting: readonly NoticedEnd[] = [];

  /**
   * Returns the ranks of the waiting pods whose eviction signal is known by now. The signal decides which order the rank is from.
   */
  async function takeSettled(nowMs: number): Promise<readonly string[]> {
    if (waiting.length === 0) return [];
    const history = await findEvictions(nowMs).catch(ignoreFailure);
    const ranks: string[] = [];
    const left: NoticedEnd[] = [];
    for (const ended of waiting) {
      const eviction = history?.evictions.find(
        (one) =>
          one.node === ended.node.node.name &&
          one.beforeMs > ended.afterMs - longestWaitMs &&
          mayBeSamePod(one, ended.pod),
      );
      if (eviction !== undefined && hasSignal(eviction)) ranks.push(rankLabel(ended, eviction));
      else if (nowMs - ended.atMs < longestWaitMs) left.push(ended);
      // A rejected pod has the reason Evicted too, but never ran.
      else if ((ended.isProven && ended.pod.isRunning) || eviction !== undefined) ranks.push('unknown');
    }
    waiting = left;
    return ranks;
  }

  return async (before: Snapshot | undefined, timeMs: number): Promise<readonly string[]> => {
    if (before !== undefined && before !== earlier[0]) earlier = [before, ...earlier.slice(-1)];
    const listed = (await readSigns(timeMs).catch(ignoreFailure))?.filter(({ labels }) => labels.reason);
    if (listed === undefined) return [];
    const ids = new Set(listed.map((sample) => generationKey(sample, keys)));
    // The first query only sets the baseline, because the evictions that it lists are old.
    const old = known ?? { ids, timeMs };
    known = { ids, timeMs };
    const fresh = new Set([...ids].filter((id) => !old.ids.has(id)));
    const proven = new Set(
      listed
        .filter(({ labels }) => labels.reason === evictedReason)
        .map((sample) => generationKey(sample, keys)),
    );
    const found = earlier.flatMap((snapshot) => findPods(fresh, snapshot));
    earlier = [];
    const ended = [...Map.groupBy(found, ({ pod }) => idOf(pod)).values()]
      .flatMap((one) => one.slice(0, 1))
      .map((one) => ({
        ...one,
        isProven: proven.has(idOf(one.pod)),
        afterMs: old.timeMs,
        atMs: timeMs,
      }));
    waiting = [...waiting, ...ended];
    return takeSettled(timeMs);
  };
}

function findPods(
  ids: ReadonlySet<string>,
  before: Snapshot,
): readonly Pick<NoticedEnd, 'pod' | 'node' | 'gone'>[] {
  if (ids.size === 0) return [];
  return before.nodes.flatMap((node) => {
    const gone = node.pods.map(({ pod }) => pod).filter((pod) => ids.has(idOf(pod)));
    return gone.map((pod) => ({ pod, node, gone }));
  });
}

function rankLabel({ node, gone }: NoticedEnd, eviction: ScrapedEviction): string {
  const rank = earliest(rankWithout(gone, eviction, node));
  if (rank === undefined) return 'unknown';
  return rank > lastRank ? 'later' : String(rank);
}

/** Ignores a failed query. The next refresh tries again. */
function ignoreFailure(error: unknown): undefined {
  if (error instanceof PrometheusError) return undefined;
  throw error;
}
