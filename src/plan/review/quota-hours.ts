/** What a ResourceQuota would hold in each hour of the window. It reports only what today's pods use. */

import { groupBy, valueAt } from '../../base/foundation/maps.ts';
import { growthIn, isJob, type PodRow, podRowOf } from '../../explain/sizing/counted-pods.ts';
import { limitOf, type QuotaHour } from '../../explain/sizing/namespace-gate.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import { type MemoryQuota, mayGovern } from '../../rank/cluster/pods/namespace-bounds.ts';
import type { WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { WorkloadReview } from './review.ts';

/** Returns the present, and then each hour. The list is empty if the quota doesn't count the workload's pods. */
type HoursLookup = (workload: WorkloadReview, quota: MemoryQuota) => readonly QuotaHour[];

const lookups = new WeakMap<readonly WorkloadReview[], HoursLookup>();

export function quotaHoursAmong(all: readonly WorkloadReview[]): HoursLookup {
  return valueAt(lookups, all, () => {
    const placeOf = ({ cluster, namespace }: WorkloadKey): string => joinKey(cluster, namespace);
    const byNamespace = groupBy(all, ({ workload }) => placeOf(workload));
    const tables = new Map<string, ReturnType<typeof quotaTable>>();
    return ({ workload }, quota) =>
      valueAt(tables, joinKey(placeOf(workload), quota.name, quota.resource), () =>
        quotaTable(byNamespace.get(placeOf(workload)) ?? [], quota),
      )(workload);
  });
}

interface Member extends PodRow {
  readonly key: string;
  readonly podsNow: number;
  readonly bytesNow: number;
}

function memberOf(one: WorkloadReview, quota: MemoryQuota): Member | [] {
  const { workload, pods, podCounts } = one;
  const isOfLimits = quota.resource === 'limits.memory';
  const podBytes = isOfLimits ? limitOf(one.spec) : (one.requestBytes ?? 0);
  const bytesNow = pods.reduce((sum, { pod }) => sum + (isOfLimits ? podBytes : (pod.requestBytes ?? 0)), 0);
  if (!mayGovern(quota, workload, pods[0]?.pod)) return [];
  // Series don't show a scope. But a quota doesn't count pods that exceed its usage, or that ran although they exceed it.
  const ranBytes = pods.length === 0 ? podBytes * Math.max(1, ...(podCounts?.hours ?? [])) : 0;
  const isBeyond = bytesNow > (quota.usedBytes ?? Infinity) || ranBytes > quota.hardBytes;
  if (isBeyond && quota.scopes?.length !== 0) return [];
  // A view of one workload has no history of the others. A job among them is then known to run only now.
  const isOnlyNow = isJob(one) && one.hourly === undefined && podCounts === undefined;
  const row = podRowOf({ ...one, requestBytes: podBytes }, isOnlyNow ? 0 : 1);
  return { ...row, key: workloadKeyText(workload), podsNow: pods.length, bytesNow };
}

function quotaTable(
  workloads: readonly WorkloadReview[],
  quota: MemoryQuota,
): (workload: WorkloadKey) => readonly QuotaHour[] {
  const members = workloads.flatMap((one) => memberOf(one, quota));
  const places = new Map(members.map(({ key }, place) => [key, place]));
  const { usedBytes: nowBytes, hardBytes } = quota;
  const restBytes = members.reduce((left, { bytesNow }) => left - bytesNow, nowBytes ?? -Infinity);
  const { firstHour = 0, hours: counts = [0] } = workloads.find((one) => one.podCounts)?.podCounts ?? {};
  const hours = Array.from(counts, (_, i) => sumsAt(members, firstHour + i));

  return (workload) => {
    const place = places.get(workloadKeyText(workload)) ?? -1;
    const own = members[place];
    if (own === undefined) return [];
    // The runs of a job may be too short to be counted.
    const least = Number(own.podsNow === 0 && hours.every(({ pods }) => pods[place] === 0));
    const ofHours = hours.map(({ pods: all, sureBytes, briefBytes, largest }): QuotaHour => {
      const pods = Math.max(least, all[place] as number);
      // If the quota leaves out some of the members, it is unknown which. So only this workload's pods change.
      if (restBytes < 0) {
        const moreBytes = Math.max(0, pods - own.podsNow) * own.requestBytes;
        return { pods, usedBytes: nowBytes === undefined ? undefined : nowBytes + moreBytes };
      }
      const bytes = restBytes + sureBytes + (briefBytes[place] as number) + least * own.requestBytes;
      // Brief pods of several workloads may have followed each other. So only the largest count, if they can have fit.
      const withOther = bytes + (briefBytes[largest.find((other) => other !== place) ?? -1] ?? 0);
      return { pods, usedBytes: withOther > hardBytes ? bytes : withOther };
    });
    return [{ pods: own.podsNow, usedBytes: nowBytes }, ...ofHours];
  };
}

interface HourSums {
  readonly pods: readonly number[];
  /** The amount of the pods that ran for the whole hour. */
  readonly sureBytes: number;
  /** The amount of each member's other pods, and the places of the two largest. */
  readonly briefBytes: readonly number[];
  readonly largest: readonly number[];
}

function sumsAt(members: readonly Member[], hour: number): HourSums {
  const growth = growthIn(members, hour);
  const pods = members.map((row, i) => row.podsIn(hour) + (growth[i] as number));
  let sureBytes = 0;
  const briefBytes = members.map((row, i) => {
    const brief = Math.min(pods[i] as number, row.podsIn(hour) - row.surePodsIn(hour));
    sureBytes += ((pods[i] as number) - brief) * row.requestBytes;
    return brief * row.requestBytes;
  });
  const largest = [...members.keys()]
    .filter((i) => briefBytes[i])
    .sort((a, b) => (briefBytes[b] as number) - (briefBytes[a] as number));
  return { pods, sureBytes, briefBytes, largest: largest.slice(0, 2) };
}
