/** What a ResourceQuota would hold in each hour of the window. It reports only what today's pods use. */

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
  return lookups.getOrInsertComputed(all, () => {
    const placeOf = ({ cluster, namespace }: WorkloadKey): string => joinKey(cluster, namespace);
    const byNamespace = Map.groupBy(all, ({ workload }) => placeOf(workload));
    const tables = new Map<string, ReturnType<typeof quotaTable>>();
    return ({ workload }, quota) =>
      tables.getOrInsertComputed(joinKey(placeOf(workload), quota.name, quota.resource), () =>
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
  const byKey = new Map(members.map((member) => [member.key, member]));
  const { usedBytes: nowBytes, hardBytes } = quota;
  const restBytes = members.reduce((left, { bytesNow }) => left - bytesNow, nowBytes ?? -Infinity);
  const { firstHour = 0, hours: counts = [0] } = workloads.find((one) => one.podCounts)?.podCounts ?? {};
  const hours = sumsOf(members, firstHour, counts.length);

  return (workload) => {
    const own = byKey.get(workloadKeyText(workload));
    if (own === undefined) return [];
    // The runs of a job may be too short to be counted.
    const least = Number(own.podsNow === 0 && hours.every(({ hour }) => own.podsIn(hour) === 0));
    const ofHours = hours.map((sums): QuotaHour => {
      const [surePods, briefPods] = podsOf(own, sums);
      const pods = surePods + briefPods + least;
      // If the quota leaves out some of the members, it is unknown which. So only this workload's pods change.
      if (restBytes < 0) {
        const moreBytes = Math.max(0, pods - own.podsNow) * own.requestBytes;
        return { pods, usedBytes: nowBytes === undefined ? undefined : nowBytes + moreBytes };
      }
      const bytes = restBytes + sums.sureBytes + (briefPods + least) * own.requestBytes;
      // Brief pods of several workloads may have followed each other. So only the largest count, if they can have fit.
      const [first = 0, second = 0] = sums.briefBytes;
      const withOther = bytes + (first === briefPods * own.requestBytes ? second : first);
      return { pods, usedBytes: withOther > hardBytes ? bytes : withOther };
    });
    return [{ pods: own.podsNow, usedBytes: nowBytes }, ...ofHours];
  };
}

interface HourSums {
  readonly hour: number;
  readonly growth: ReadonlyMap<Member, number | undefined>;
  /** The amount of the pods that ran for the whole hour. */
  sureBytes: number;
  /** The two highest amounts of one member's other pods. */
  briefBytes: readonly number[];
}

function podsOf(member: Member, { hour, growth }: HourSums): readonly [sure: number, brief: number] {
  const counted = member.podsIn(hour);
  const pods = counted + (growth.get(member) ?? 0);
  const brief = Math.min(pods, counted - member.surePodsIn(hour));
  return [pods - brief, brief];
}

function sumsOf(members: readonly Member[], firstHour: number, length: number): readonly HourSums[] {
  const changed = members.filter(({ gainedSince }) => gainedSince);
  const hours = Array.from({ length }, (_, i): HourSums => {
    const pods = growthIn(changed, firstHour + i);
    const growth = new Map(changed.map((member, place) => [member, pods[place]]));
    return { hour: firstHour + i, growth, sureBytes: 0, briefBytes: [] };
  });
  for (const member of members)
    for (const sums of hours) {
      const [surePods, briefPods] = podsOf(member, sums);
      const [bytes, [first = 0, second = 0]] = [briefPods * member.requestBytes, sums.briefBytes];
      sums.sureBytes += surePods * member.requestBytes;
      if (bytes > second) sums.briefBytes = [Math.max(first, bytes), Math.min(first, bytes)];
    }
  return hours;
}
