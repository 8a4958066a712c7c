/** Reads which containers are near a memory limit: their own, or that of their pod. */
import pLimit from 'p-limit';
import { sortBy } from '../../base/foundation/sort.ts';
import { isSharedLimit, type LimitInForce, limitInForce } from '../../base/kubelet/limit-in-force.ts';
import { type ByteRange, heldMemory } from '../../base/kubelet/memory-kinds.ts';
import type { Sample } from '../../base/prometheus/client.ts';
import { joinKey, podKey } from '../../rank/cluster/names/keys.ts';
import { type NearMemoryLimit, nearLimitRatio } from '../../rank/cluster/pods/memory-limits.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import { kindsAndLimitsQuery, podKindsAndLimitsQuery } from '../../rank/inputs/containers/limit-queries.ts';
import { askByName, askSamples } from '../../rank/inputs/queries/ask-in-parts.ts';
import { fieldsIn } from '../../rank/inputs/queries/memory-kinds.ts';
import type { QueryScope } from '../../rank/inputs/queries/scope.ts';
import { type ContainerGrowth, isWarmUp, watchedRatio } from '../../rank/ranking/limit-growth.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import { growthAt, type Runs, splitAtStarts } from './container-runs.ts';
import { type LimitQuestion, type LimitScan, type LimitScanner, scanLimits } from './limit-scan.ts';
import { containerKey } from './node-growth.ts';
import { readUsualLevel } from './usual-level.ts';

/** The pod names of one query are limited to this many bytes, because the query repeats them nine times. */
const namesBytes = 1_500;
const podsAtOnce = 4;

/** @throws PrometheusError */
export async function readNearLimits(
  question: LimitQuestion,
  scanOf: LimitScanner = scanLimits,
): Promise<ReadonlyMap<RankedNode, readonly NearMemoryLimit[]>> {
  const { scope, nodes } = question;
  const scan = await scanOf(question);
  const ask = (pods: readonly string[], queryOf: typeof kindsAndLimitsQuery): Promise<readonly Sample[]> =>
    askByName(pods, (some) => askSamples('near_limits', queryOf(scope, some), question), namesBytes);
  const rows = await Promise.all([
    ask(scan.pods, kindsAndLimitsQuery),
    ask(scan.wholePods, podKindsAndLimitsQuery),
  ]);
  const byPod = Map.groupBy(rows.flat(), (row) => podKey(row, scope.labels.ksm) ?? '');
  const names = new Set(scan.pods);
  const watched = nodes.flatMap((node) =>
    node.pods.flatMap(({ pod }) => (names.has(pod.name) && pod.isRunning ? { node, pod } : [])),
  );
  const near = await pLimit(podsAtOnce).map(watched, ({ pod }) => {
    const podRows = byPod.get(joinKey(pod.cluster, pod.namespace, pod.name)) ?? [];
    return nearLimitsOf(pod, readCgroups(podRows, scan, question), scan, question);
  });
  const found = new Map<RankedNode, NearMemoryLimit[]>();
  for (const [i, { node }] of watched.entries())
    for (const limit of near[i] ?? []) found.getOrInsertComputed(node, () => []).push(limit);
  return found;
}

/** The cgroup of a container or pod, now. */
interface Cgroup extends LimitInForce, ByteRange {
  readonly key: string;
  /** Empty for the pod. */
  readonly container: string;
  readonly anonymousBytes: number;
  /** The amount that is recorded in its runs: held memory if the page cache is known, or else anonymous memory. */
  readonly runBytes: number;
  readonly hasOwnLimit: boolean;
  readonly runs: Runs | undefined;
}

/** Builds the cgroups of one pod from its rows, and appends each current sample to its run. */
function readCgroups(rows: readonly Sample[], scan: LimitScan, question: LimitQuestion): Cgroup[] {
  const keys = question.scope.labels.ksm;
  return [...Map.groupBy(rows, (row) => containerKey(row, keys))].flatMap(([key, containerRows]) => {
    const runs = scan.runs.get(key);
    const lives = [...Map.groupBy(containerRows, ({ labels }) => labels.id ?? '')].flatMap(([id, ofRun]) => {
      const kinds = fieldsIn(ofRun);
      const held = heldMemory(kinds);
      return held === undefined ? [] : [{ held, kinds, run: runs?.get(id || undefined) }];
    });
    // Take the smallest run, because the series of a killed container may still be fresh.
    const [current] = sortBy(lives, ({ held }) => held.leastBytes);
    if (current === undefined) return [];
    const { rssBytes: anonymousBytes = 0, activeCacheBytes } = current.kinds;
    const runBytes = activeCacheBytes === undefined ? anonymousBytes : current.held.mostBytes;
    current.run?.push([question.timeMs, runBytes]);
    const { enforcedBytes, wantedBytes } = fieldsIn(containerRows);
    return {
      ...{ key, container: containerRows[0]?.labels[keys.container] ?? '', anonymousBytes, runBytes, runs },
      ...current.held,
      ...limitInForce(enforcedBytes, wantedBytes),
      hasOwnLimit: wantedBytes !== undefined,
    };
  });
}

/**
 * One entry for each container that is near a limit. The pod's limit applies to its largest container, if it leaves less room.
 */
async function nearLimitsOf(
  pod: Pod,
  cgroups: readonly Cgroup[],
  scan: LimitScan,
  question: LimitQuestion,
): Promise<NearMemoryLimit[]> {
  const containers = sortBy(
    cgroups.filter(({ container }) => container !== ''),
    ({ leastBytes }) => -leastBytes,
  );
  const whole = sharedCgroup(cgroups, containers);
  const near: NearMemoryLimit[] = [];
  for (const [i, container] of containers.entries()) {
    const cgroup = i === 0 && whole !== undefined && roomOf(whole) <= roomOf(container) ? whole : container;
    const { limitBytes, wantedLimitBytes, leastBytes, mostBytes, anonymousBytes } = cgroup;
    if (limitBytes === undefined) continue;
    const measured = growthAt(cgroup.runs, question.timeMs, limitBytes, mostBytes - cgroup.runBytes);
    // Against the pod's limit, the memory of the other containers is added to this container's usual level.
    const othersBytes = cgroup.runBytes - container.runBytes;
    const usualBytes =
      measured && (await usualLevelOf({ pod, cgroup: container, growth: measured }, scan, question));
    const growth =
      measured && !isWarmUp(measured, usualBytes && usualBytes + othersBytes) ? measured : undefined;
    if (leastBytes < (growth === undefined ? nearLimitRatio : watchedRatio) * limitBytes) continue;
    near.push({
      ...{ namespace: pod.namespace, pod: pod.name, uid: pod.uid, container: container.container },
      ...{ anonymousBytes, heldBytes: leastBytes, mostHeldBytes: mostBytes, limitBytes, wantedLimitBytes },
      isPodLimit: cgroup === whole || undefined,
      secondsLeft: growth?.secondsLeft,
      mostSecondsLeft: growth?.mostSecondsLeft,
    });
  }
  return near;
}

const roomOf = ({ limitBytes = Infinity, leastBytes }: Cgroup): number => limitBytes - leastBytes;

/** The cgroup of the pod, unless its limit is just the sum of its containers' limits. */
function sharedCgroup(cgroups: readonly Cgroup[], containers: readonly Cgroup[]): Cgroup | undefined {
  const whole = cgroups.find(({ container }) => container === '');
  const limits = containers.map(({ hasOwnLimit, limitBytes }) => (hasOwnLimit ? limitBytes : undefined));
  if (whole?.limitBytes === undefined || !isSharedLimit(whole.limitBytes, limits)) return undefined;
  const runs = containers.map((one) => one.runs);
  return { ...whole, runs: splitAtStarts(whole.runs, runs) };
}

interface GrowingContainer {
  readonly pod: Pod;
  readonly cgroup: Cgroup;
  readonly growth: ContainerGrowth;
}

async function usualLevelOf(
  { pod, cgroup: { key, container }, growth: { sinceMs } }: GrowingContainer,
  { usualLevels }: LimitScan,
  question: LimitQuestion,
): Promise<number | undefined> {
  if (!usualLevels.has(key))
    usualLevels.set(key, await readUsualLevel({ pod, container, sinceMs }, question));
  return usualLevels.get(key);
}

export function podNames(rows: readonly Pick<Sample, 'labels'>[], { labels }: QueryScope): string[] {
  return [...new Set(rows.flatMap((row) => row.labels[labels.ksm.pod] ?? []))];
}
