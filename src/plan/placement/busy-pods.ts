/**
 * Puts a pool's model at its busiest hour, which depends on the changes: a raise counts in the hours in which its workload had
 * many pods. The requests that no counted pod explains are turned into pods that a trial can place.
 */

import { sortBy } from '../../base/foundation/sort.ts';
import { hourAt } from '../../base/foundation/time.ts';
import {
  type Amounts,
  type Changes,
  isRestricted,
  type ModelPod,
  memoryIn,
  type PoolModel,
  podsOf,
} from '../rehearsal/model.ts';
import {
  countsCut,
  type HourlyPods,
  hourlyPods,
  type PoolHour,
  type VaryingWorkload,
} from './hourly-pods.ts';
import { lastingMoments, type Moment, podsAt, requestedOf } from './pool-moments.ts';
import { total } from './pool-sums.ts';

/**
 * After a removal, the pool must still fit everything that pods requested in the window. A rollout needs room only for today's
 * pods and for those that come and go.
 */
export type Purpose = 'rollout' | 'removal';

interface PoolPast {
  readonly past: readonly Moment[];
  readonly now: Moment;
  readonly varying: readonly VaryingWorkload[];
}

/** The stored history keeps each amount in 32 bits, so a difference below this share of a sum is rounding noise. */
const noiseRatio = 1e-5;
/** Requests that were seen this often count even if each time was a single sample. */
const recurringSamples = 3;
/** If samples are further apart, a single one may be all that is seen of a job. */
const fineStepMs = 5 * 60_000;

export function atBusiest(present: PoolModel, whole: PoolPast, purpose: Purpose): PoolModel {
  const week = purpose === 'rollout' ? withoutLargerPool(whole) : whole;
  const varying = week.varying.filter((workload) => !isBound(workload));
  const { extra, hours } = busyTimes(present, week, purpose);
  const noiseBytes = noiseRatio * requestedOf(week.now);
  // A removal is permanent, so the jobs that happen to run right now count like the jobs of any other time in the window.
  const isRun = (pod: ModelPod): boolean => purpose === 'removal' && pod.isShortLived === true;

  function modelWith(changes: Changes): PoolModel {
    const all = hours.map(hourlyPods(varying, changes));
    const busiest = all.reduce((most, one) =>
      one.changedBytes > most.changedBytes + noiseBytes ? one : most,
    );
    const others = withMoreLargePods(all, busiest, largeShares(varying, changes, present));
    return { ...withUsageOf(week.past, modelOf(busiest)), otherHours: others.map(modelOf) };
  }

  function modelOf({ counts, restBytes }: HourlyPods): PoolModel {
    const gone = new Set<ModelPod>();
    const [added, idlePods]: [ModelPod[], ModelPod[]] = [[], []];
    for (const [i, workload] of varying.entries()) {
      const count = counts[i] as number;
      const staying = workload.pods.filter(
        (pod, place) => pod.isRequestUnknown || isRestricted(pod) || (place < count && !isRun(pod)),
      );
      for (const pod of workload.pods) gone.add(pod);
      for (const pod of staying) gone.delete(pod);
      const pod = nextPodOf(workload, extra, count);
      // More pods than the pool has nodes can't have kept apart in it.
      const anywhere = { ...pod, workload: { ...pod.workload, antiAffinity: undefined } };
      for (let placed = staying.length; placed < count; placed++)
        added.push({ ...(pod.workload.antiAffinity && placed >= present.nodes.length ? anywhere : pod) });
      if (count + staying.length === 0) idlePods.push(pod);
    }
    const nodes = present.nodes.map((node) => ({ ...node, pods: node.pods.filter((pod) => !gone.has(pod)) }));
    const sumOf = (pods: readonly ModelPod[], i: number): number =>
      total(pods, ({ requests }) => requests[i]);
    const rest = extra
      .map((amount, i) => Math.max(0, amount + sumOf([...gone], i) - sumOf(added, i)))
      .with(0, restBytes > noiseBytes ? restBytes : 0);
    const busyPods = sortBy([...added, ...restPods(rest, present)], ({ requests }) => -memoryIn(requests));
    return { ...present, nodes, busyPods, idlePods };
  }

  const keys = new Set(varying.map(({ key }) => key));
  const withChanges = (changes: Changes): PoolModel | undefined =>
    [...changes.keys()].some((key) => keys.has(key)) ? modelWith(changes) : undefined;
  return { ...modelWith(new Map()), withChanges };
}

const isBound = ({ pods }: VaryingWorkload): boolean => pods[0]?.workload.isBound === true;

/** A pod that takes less of a node than this fits wherever the sums leave room. */
const largeShare = 0.1;

/** Returns the share of the smallest node that a pod of each workload takes, or 0 if the pod is small. */
function largeShares(
  varying: readonly VaryingWorkload[],
  changes: Changes,
  { nodes, resources }: PoolModel,
): readonly number[] {
  const smallest = resources.map((_, i) =>
    nodes.reduce((least, { allocatable }) => Math.min(least, allocatable[i] || Infinity), Infinity),
  );
  return varying.map(({ key, requestBytes, pods }) => {
    const bytes = Math.max(requestBytes, changes.get(key)?.requestBytes ?? 0);
    const requests = pods[0]?.requests.with(0, bytes) ?? [bytes];
    const share = Math.max(...requests.map((amount, i) => amount / (smallest[i] as number)));
    return share > largeShare ? share : 0;
  });
}

/**
 * Returns the hour with the largest pods, and the present, unless an hour that is already tried has all their large pods.
 * @param all the present comes first.
 */
function withMoreLargePods(
  all: readonly HourlyPods[],
  busiest: HourlyPods,
  shares: readonly number[],
): readonly HourlyPods[] {
  const weightOf = ({ counts }: HourlyPods): number =>
    shares.reduce((sum, share, i) => sum + share ** 2 * (counts[i] as number), 0);
  const heaviestFirst = sortBy(
    sortBy(all, ({ changedBytes }) => -changedBytes),
    (one) => -weightOf(one),
  );
  const tried = [busiest];
  for (const hour of [heaviestFirst[0], all[0]] as HourlyPods[]) {
    const lacksPods = ({ counts }: HourlyPods): boolean =>
      shares.some((share, i) => share > 0 && (counts[i] as number) < (hour.counts[i] as number));
    if (tried.every(lacksPods)) tried.push(hour);
  }
  return tried.slice(1);
}

/**
 * If the pool once ran more than its current nodes can hold, this drops the moments in which it was larger. That load has left
 * with its nodes, and counting it would hold back every raise, even one that ends OOM kills.
 */
function withoutLargerPool(week: PoolPast): PoolPast {
  const { past, now } = week;
  const wasLarger = ({ allocatableBytes }: Moment): boolean =>
    allocatableBytes > now.allocatableBytes * (1 + noiseRatio);
  const hasShrunk = past.some(
    (moment) => wasLarger(moment) && (moment.requests?.memory ?? 0) > now.allocatableBytes,
  );
  return hasShrunk ? { ...week, past: past.filter((moment) => !wasLarger(moment)) } : week;
}

interface BusyTimes {
  /** How much more than today the pool requested. Each resource has its own maximum, which may be at a different time. */
  readonly extra: Amounts;
  /** The present comes first. */
  readonly hours: readonly PoolHour[];
}

function busyTimes({ resources }: PoolModel, { past, now, varying }: PoolPast, purpose: Purpose): BusyTimes {
  const sampled = past.filter(({ requests }) => requests);
  const isFine = sampled.some(({ atMs }, i) => (sampled[i + 1]?.atMs ?? Infinity) - atMs <= fineStepMs);
  const lasting = isFine ? lastingMoments(sampled) : sampled;
  function extras(moments: readonly Moment[], resource: string): Float64Array {
    const amountAt = ({ requests }: Moment): number => requests?.[resource] ?? 0;
    let base = amountAt(now);
    return Float64Array.from(moments, (moment) => {
      // If the pool requested more without having more pods, requests have been lowered since then, and that room is free.
      if (purpose === 'rollout' && moment.requests?.pods && podsAt(moment) <= podsAt(now))
        base = Math.max(amountAt(now), amountAt(moment));
      return amountAt(moment) - base;
    });
  }
  const extra = resources.map((resource) => {
    const [held, seen] = [extras(lasting, resource).sort(), extras(sampled, resource).sort()];
    const most = Math.max(held.at(-1) ?? 0, seen.at(-recurringSamples) ?? 0);
    return most > noiseRatio * (now.requests?.[resource] ?? 0) ? most : 0;
  });
  const extraBytes = extras(sampled, 'memory');
  const bound = varying.filter(isBound);
  // The pods of a newer DaemonSet or node were in no sum then, so they took no other pod's place.
  const newerPods = (hour: number): number =>
    total(bound, ({ pods, podsIn }) => Math.max(0, pods.length - podsIn(hour)));
  const byHour = Map.groupBy([...sampled.entries()], ([, { atMs }]) => String(hourAt(atMs)));
  const hours = Array.from(byHour, ([hour, moments]): PoolHour => {
    const most = (amountOf: (moment: Moment) => number): number =>
      Math.max(...moments.map(([, moment]) => amountOf(moment)));
    return {
      hour: Number(hour),
      lastingBytes: Math.min(memoryIn(extra), Math.max(...moments.map(([i]) => extraBytes[i] as number))),
      mostBytes: most(requestedOf) - requestedOf(now),
      mostPods: isFine && most(podsAt) > 0 ? most(podsAt) - podsAt(now) + newerPods(Number(hour)) : Infinity,
    };
  });
  return { extra, hours: [{ hour: undefined, lastingBytes: 0, mostBytes: 0, mostPods: 0 }, ...hours] };
}

/**
 * Returns a pod like today's. Of a workload without pods, only the memory is known, so its pod gets the same share of the other
 * extra resources as it has of the extra memory.
 */
function nextPodOf(workload: VaryingWorkload, extra: Amounts, count: number): ModelPod {
  const { key, requestBytes, peakBytes, pods } = workload;
  const share = Math.min(1 / Math.max(1, count), requestBytes / (memoryIn(extra) || 1));
  const requests = pods[0]?.requests ?? extra.map((amount) => Math.floor(amount * share)).with(2, 1);
  // A guess from the places of today's few pods says too little about more of them.
  const rule = pods[0]?.workload.antiAffinity;
  const antiAffinity = rule?.isGuessed ? undefined : rule;
  return {
    workload: countsCut(workload) ? { ...pods[0]?.workload, key, antiAffinity } : { key },
    requests: requests.with(0, requestBytes),
    peakBytes,
    isNeverCut: !countsCut(workload),
  };
}

/** Splits the amounts evenly among pods of no workload. */
function restPods(extra: Amounts, today: PoolModel): readonly ModelPod[] {
  if (extra.every((amount) => amount === 0)) return [];
  const movable = podsOf(today).filter(({ workload }) => !workload.isBound && !workload.antiAffinity);
  const largestOf = (sizes: readonly Amounts[], i: number): number =>
    sizes.reduce((most, size) => Math.max(most, size[i] ?? 0), 0);
  const nodeSizes = today.nodes.map(({ allocatable }) => allocatable);
  const podSizes = movable.map(({ requests }) => requests);
  const [, , extraPods = 0] = extra;
  const isCounted =
    extraPods >= 1 && extra.every((amount, i) => amount / extraPods <= largestOf(nodeSizes, i));
  // Without a plausible count, the pods are as large as today's largest, but at least a tenth of a node.
  const counts = extra.map(
    (amount, i) => amount / (Math.max(largestOf(podSizes, i), largestOf(nodeSizes, i) / 10) || Infinity),
  );
  const count = Math.ceil(isCounted ? extraPods : Math.max(1, extraPods, ...counts));
  const requests = extra.map((amount) => amount / count);
  const peakBytes = extraPods < 1 ? 0 : memoryIn(requests);
  return Array.from({ length: count }, () => ({ workload: { key: '' }, requests, peakBytes }));
}

/**
 * If the pool once used more than the sum of these pods' peaks, pods that no longer exist used the rest. This spreads that rest
 * evenly over the pods that can move.
 */
function withUsageOf(past: readonly Moment[], model: PoolModel): PoolModel {
  const usedBytes = past.reduce((most, moment) => Math.max(most, moment.usedBytes), 0);
  const pods = podsOf(model);
  const missingBytes = usedBytes - total(pods, ({ peakBytes }) => peakBytes);
  if (missingBytes <= 0) return model;
  const addedBytes = missingBytes / pods.filter(({ workload }) => !workload.isBound).length;
  const grow = (pod: ModelPod): ModelPod =>
    pod.workload.isBound ? pod : { ...pod, peakBytes: pod.peakBytes + addedBytes };
  const nodes = model.nodes.map((node) => ({ ...node, pods: node.pods.map(grow) }));
  return { ...model, nodes, busyPods: model.busyPods.map(grow) };
}
