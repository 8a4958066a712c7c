/** Reconstructs the memory that a node would have needed after an eviction, had it kept its pods. */

import { highest } from '../advice/node-memory.ts';
import { nameOf } from '../advice/node-order.ts';
import type { Shortage } from '../advice/planner/trial.ts';
import { groupBy } from '../foundation/maps.ts';
import { hourMs } from '../inputs/hours.ts';
import type { NodeHour } from '../inputs/node-hour.ts';
import { leastFreed, nearestThreshold, subtract } from '../kubelet/headroom.ts';
import { timesUntil } from '../prometheus/range-until.ts';
import type { RankedNode, RankedPod } from '../ranking/snapshot.ts';
import { isForMemory } from './evictions.ts';
import type { ScrapedEviction } from './pod-end.ts';

const minuteMs = 60_000;
/** An incident is over when its node has evicted no pod for this long. */
const calmMs = 30 * minuteMs;
/** Bounds the queries for a node that evicts pods all day. */
const longestMs = 6 * hourMs;

export interface IncidentPeriod {
  readonly startMs: number;
  /** Whole minutes after the start. */
  readonly endMs: number;
  /** False if the period was cut off, at the present or for its length. */
  readonly isOver: boolean;
  /** Oldest first. */
  readonly evictions: readonly ScrapedEviction[];
}

export interface Incident extends IncidentPeriod {
  /** Samples that cover the period. One hour ends at its start, which may be between two whole minutes. */
  readonly hours: readonly NodeHour[];
}

/** From the last scrape before an eviction until its node stopped evicting for memory. */
export function incidentPeriod(
  first: ScrapedEviction,
  all: readonly ScrapedEviction[],
  nowMs: number,
): IncidentPeriod {
  const startMs = first.afterMs;
  const latestMs = Math.min(nowMs, startMs + longestMs);
  const later = all
    .filter((one) => one.node === first.node && one.cluster === first.cluster && isForMemory(one))
    .filter(({ beforeMs, afterMs }) => beforeMs > startMs && afterMs <= latestMs)
    .toSorted((a, b) => a.beforeMs - b.beforeMs);
  let overMs = first.beforeMs + calmMs;
  const evictions: ScrapedEviction[] = [];
  for (const one of later) {
    if (one.afterMs > overMs) break;
    evictions.push(one);
    overMs = Math.max(overMs, one.beforeMs + calmMs);
  }
  const minutes = Math.max(0, Math.floor((Math.min(overMs, latestMs) - startMs) / minuteMs));
  return { startMs, endMs: startMs + minutes * minuteMs, isOver: overMs <= latestMs, evictions };
}

/** The ends of the hours that cover a period after its start. */
export function hoursOf({ startMs, endMs }: IncidentPeriod): readonly number[] {
  return Array.from({ length: Math.ceil((endMs - startMs) / hourMs) }, (_, i) => endMs - i * hourMs);
}

/** Scrapes miss short peaks. But the last eviction proves that the earlier ones had not freed enough. */
export function provenShortage({ evictions }: Incident, { pods, headroom }: RankedNode): Shortage {
  const times = new Map(evictions.map((one) => [nameOf(one), one.beforeMs]));
  const timeOf = ({ pod }: RankedPod): number => times.get(nameOf(pod)) ?? 0;
  const freedBytes = pods
    .filter(({ pod }) => times.has(nameOf(pod)))
    .toSorted((a, b) => timeOf(a) - timeOf(b))
    .slice(0, -1)
    .reduce((sum, { pod }) => sum + leastFreed({ usage: pod.usageBytes, rss: pod.rssBytes }), 0);
  return { extraPodUsageBytes: (nearestThreshold(headroom)?.bytes ?? 0) + freedBytes + 1 };
}

/**
 * One for the start, each whole minute, and the end. An evicted pod keeps its highest usage, and its replacement never starts.
 * @param node at the start of the incident.
 */
export function sampledShortages(
  { startMs, endMs, hours, evictions }: Incident,
  node: RankedNode,
): readonly Shortage[] {
  const keys = hours[0]?.keys;
  if (keys === undefined) return [];
  const times = [...new Set([startMs, ...timesUntil({ startMs, endMs, stepMs: minuteMs })])];
  const seriesOfPods = groupBy(
    hours.flatMap(({ pods }) => pods),
    ({ labels }) => `${labels[keys.namespace]}/${labels[keys.pod]}`,
  );
  const ofPods = new Map([...seriesOfPods].map(([name, series]) => [name, highest(series, times)]));
  const sumAt = (names: readonly string[], minute: number): number =>
    names.reduce((sum, name) => sum + (ofPods.get(name)?.[minute] ?? 0), 0);
  const together = highest(
    hours.flatMap(({ allPods }) => allPods),
    times,
  );
  const outside = highest(
    hours.flatMap((hour) => hour.node),
    times,
  ).map((bytes, minute) => subtract(bytes, together[minute] ?? sumAt([...ofPods.keys()], minute)));
  const evicted = new Set(evictions.map(nameOf));
  const accounted = new Set([
    ...node.pods.map(({ pod }) => nameOf(pod)),
    ...evictions.flatMap(({ namespace, replacement: name }) => (name ? nameOf({ namespace, name }) : [])),
  ]);
  const arrived = [...ofPods].flatMap(([name, [first]]) =>
    accounted.has(name) || first !== undefined ? [] : name,
  );
  const usageAt = ({ pod }: RankedPod, minute: number): number | undefined => {
    const values = ofPods.get(nameOf(pod));
    if (values === undefined || pod.usageBytes === undefined) return values?.[minute] ?? pod.usageBytes;
    if (!evicted.has(nameOf(pod))) return values[minute] ?? 0;
    return Math.max(pod.usageBytes, ...values.slice(0, minute + 1).map((bytes) => bytes ?? 0));
  };
  return times.map((_time, minute) => ({
    usage: new Map(node.pods.map((ranked) => [ranked, usageAt(ranked, minute)])),
    extraPodUsageBytes: sumAt(arrived, minute),
    extraNodeUsageBytes:
      node.headroom.nodeBytes === undefined ? 0 : (subtract(outside[minute], outside[0]) ?? 0),
  }));
}
