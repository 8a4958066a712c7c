/**
 * Counts OOM kills in two ways: those of the last hour, and those since this process started, as a counter in which `increase()`
 * finds each kill once.
 */

import { type KillCause, killCause } from '../../base/kubelet/kill-cause.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import type { WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { PodEnd } from '../incidents/pod-end.ts';
import { recentMs } from './danger.ts';
import { workloadOf } from './end-dangers.ts';

type KillsByCause = Readonly<Record<KillCause, number>>;

const noKills: KillsByCause = { limit: 0, node: 0, unknown: 0 };

export interface KillCount {
  readonly workload: WorkloadKey;
  readonly container: string;
  /** The kills since this process started. */
  readonly byCause: KillsByCause;
  /** The kills of the last hour. They come from the store alone, so they don't depend on when evictrank ran. */
  readonly lastHour: KillsByCause;
  /** When its series appeared, and when it last had a kill. */
  readonly sinceMs: number;
  readonly killedAtMs: number;
}

export interface KillCounts {
  /** The time of this instance's first refresh. */
  readonly startMs: number | undefined;
  readonly counts: readonly KillCount[];
  /** The recent kills that were counted, with their times. */
  readonly counted: ReadonlyMap<string, number>;
}

export const noKillCounts: KillCounts = { startMs: undefined, counts: [], counted: new Map() };

/**
 * A kill is counted this long after it happened, when the samples that may show its cause have arrived. The instance that runs at
 * that time counts it.
 */
const settleMs = 3 * 60_000;
/** A new series stays at 0 for two scrapes, because `increase()` can't see a rise to its first sample. */
const zeroMs = 2 * 60_000;
/** A series is dropped after this long without a kill. It starts at 0 again with the next one. */
const keptMs = 25 * 3_600_000;

/** @param kills the kills of the last hour, newest first. */
export function countKills(before: KillCounts, kills: readonly PodEnd[], nowMs: number): KillCounts {
  const { startMs = nowMs } = before;
  const keyOf = ({ workload, container }: Pick<KillCount, 'workload' | 'container'>): string =>
    joinKey(workloadKeyText(workload), container);
  const kept = before.counts.filter(({ killedAtMs }) => killedAtMs > nowMs - keptMs);
  const counts = new Map(kept.map((one) => [keyOf(one), { ...one, lastHour: noKills }]));
  const counted = new Map([...before.counted].filter(([, atMs]) => atMs > nowMs - 2 * recentMs));
  const seen = new Map<string, number>();
  for (const end of kills.toReversed()) {
    const { beforeMs: atMs = 0, container = '', kill = {} } = end;
    // Skip a kill without an earlier scrape, which may be of any age, or without a workload, which would get the wrong series.
    if (end.afterMs === undefined || end.workload === undefined) continue;
    const subject = { workload: workloadOf(end), container };
    const earlierCount = counts.get(keyOf(subject)) ?? {
      ...subject,
      byCause: noKills,
      lastHour: noKills,
      sinceMs: nowMs,
      killedAtMs: atMs,
    };
    // Identify a kill by its minute and its position in it, because a kill that is read again may only be dated to the minute.
    const minute = joinKey(keyOf(subject), end.name, String(Math.ceil(atMs / 60_000)));
    seen.set(minute, (seen.get(minute) ?? 0) + 1);
    const key = joinKey(minute, String(seen.get(minute)));
    const isOwn = atMs + settleMs > startMs && !counted.has(key);
    const isDue = isOwn && nowMs >= Math.max(atMs + settleMs, earlierCount.sinceMs + zeroMs);
    if (isDue) counted.set(key, atMs);
    const cause = killCause(kill);
    counts.set(keyOf(subject), {
      ...earlierCount,
      byCause: { ...earlierCount.byCause, [cause]: earlierCount.byCause[cause] + Number(isDue) },
      lastHour: { ...earlierCount.lastHour, [cause]: earlierCount.lastHour[cause] + 1 },
      killedAtMs: Math.max(earlierCount.killedAtMs, atMs),
    });
  }
  return { startMs, counts: [...counts.values()], counted };
}
