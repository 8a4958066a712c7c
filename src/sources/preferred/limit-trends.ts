/** The kubelets say how much a container holds. Prometheus says whether it grows, or has been near its limit before. */

import { quantityToNumber } from '../../base/foundation/quantity.ts';
import type { KubernetesCluster, PodResources } from '../../rank/cluster/kubernetes-cluster.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import { limitsInStats } from '../../rank/cluster/pods/container-memory.ts';
import { heldOf, type NearMemoryLimit, nearLimitRatio } from '../../rank/cluster/pods/memory-limits.ts';
import { watchedRatio } from '../../rank/ranking/limit-growth.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import { isUsualLevel, readRuns } from '../outlook/container-runs.ts';
import { type LimitQuestion, scanLimits, scanSideBySide } from '../outlook/limit-scan.ts';
import { readNearLimits } from '../outlook/near-limits.ts';

/** The share of its room at the last scrape that a steady container still has. */
const minSteadyShare = 0.5;

/** The containers near their limits, for each node that has any. @throws PrometheusError */
export async function readLimitTrends(
  kubernetes: KubernetesCluster | undefined,
  question: LimitQuestion,
): Promise<ReadonlyMap<RankedNode, readonly NearMemoryLimit[]>> {
  const resourcesOf = ({ node }: RankedNode): readonly PodResources[] =>
    kubernetes?.resources.get(node.name) ?? [];
  const busy = question.nodes.filter(({ pods }) => pods.length > 0);
  const originals = new Map(busy.map((ranked) => [withPodLimits(ranked, resourcesOf(ranked)), ranked]));
  const nodes = [...originals.keys()];
  const scraped = await readNearLimits(
    { ...question, nodes },
    nodes.length > 1 ? scanSideBySide : scanLimits,
  );
  const trends = [...originals].map(([one, ranked]) => {
    const measured = resourcesOf(ranked).flatMap(({ object, stats }) => limitsInStats(object, stats, 0));
    return { ranked, near: withTrends(ranked.node.nearMemoryLimits ?? [], measured, scraped.get(one) ?? []) };
  });
  // The last scrape of a container that swings may be low, so its history decides whether it has jumped.
  const unsure = trends.flatMap(({ near }) => near.filter(mayHaveJumped));
  const runs = await readRuns([...new Set(unsure.map(({ pod }) => pod))], question);
  function withHistory(limit: NearMemoryLimit): NearMemoryLimit {
    const own = runs.get(joinKey(joinKey(undefined, limit.namespace, limit.pod), limit.container));
    const isUsual =
      mayHaveJumped(limit) && isUsualLevel(own, question.timeMs, heldOf(limit), limit.limitBytes);
    return isUsual ? { ...limit, isGrowthUnknown: undefined } : limit;
  }
  return new Map(
    trends.flatMap(({ ranked, near }) =>
      near.length === 0 ? [] : [[ranked, near.map(withHistory)] as const],
    ),
  );
}

function mayHaveJumped({ isGrowthUnknown, isPodLimit }: NearMemoryLimit): boolean {
  return isGrowthUnknown === true && !isPodLimit;
}

/** The history of a pod's own cgroup is read only if the pod has a limit of its own. */
function withPodLimits(ranked: RankedNode, resources: readonly PodResources[]): RankedNode {
  const limits = new Map(resources.map(({ pod, object }) => [pod, object.spec.resources?.limits?.memory]));
  const pods = ranked.pods.map((one) => {
    const limit = limits.get(one.pod);
    return limit === undefined ? one : { ...one, pod: { ...one.pod, cgroupLimit: quantityToNumber(limit) } };
  });
  return { ...ranked, pods };
}

/**
 * @param near the containers that the kubelet shows near a limit. Their growth stays unknown unless Prometheus has seen them there.
 * @param measured all containers with a limit, according to the kubelet.
 */
function withTrends(
  near: readonly NearMemoryLimit[],
  measured: readonly NearMemoryLimit[],
  scraped: readonly NearMemoryLimit[],
): NearMemoryLimit[] {
  const known = measured.flatMap((now) => {
    const seen = scraped.find((one) => isSameContainer(one, now));
    return (seen && withTrend(now, seen)) ?? [];
  });
  return [...known, ...near.filter((one) => !known.some((other) => isSameContainer(one, other)))];
}

function isSameContainer(a: NearMemoryLimit, b: NearMemoryLimit): boolean {
  return a.namespace === b.namespace && a.pod === b.pod && a.container === b.container;
}

/** Undefined if the container is far from its limit now, as after a restart or a resize. */
function withTrend(now: NearMemoryLimit, seen: NearMemoryLimit): NearMemoryLimit | undefined {
  const { limitBytes, anonymousBytes, mostHeldBytes = Infinity } = now;
  // Only Prometheus can tell shared memory from page cache.
  const sharedBytes = heldOf(seen) - seen.anonymousBytes;
  const heldBytes = Math.max(heldOf(now), Math.min(anonymousBytes + sharedBytes, mostHeldBytes));
  if (heldBytes < (seen.secondsLeft === undefined ? nearLimitRatio : watchedRatio) * limitBytes)
    return undefined;
  const unsureBytes = (seen.mostHeldBytes ?? heldOf(seen)) - heldOf(seen);
  const shareLeft = Math.max(0, limitBytes - heldBytes) / Math.max(1, seen.limitBytes - heldOf(seen));
  const atSameRate = (seconds: number | undefined): number | undefined =>
    seconds && Math.round(seconds * shareLeft);
  return {
    ...now,
    heldBytes,
    mostHeldBytes: Math.min(heldBytes + unsureBytes, mostHeldBytes),
    wantedLimitBytes: seen.limitBytes === limitBytes ? seen.wantedLimitBytes : undefined,
    secondsLeft: atSameRate(seen.secondsLeft),
    mostSecondsLeft: atSameRate(seen.mostSecondsLeft),
    // A container that has just lost most of its room is not steady, however flat its past is.
    isGrowthUnknown: (seen.secondsLeft === undefined && shareLeft < minSteadyShare) || undefined,
  };
}
