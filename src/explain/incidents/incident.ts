/** Reconstructs the memory that a node would have needed after an eviction, had it kept its pods. */

import { hourMs, minuteMs } from '../../base/foundation/time.ts';
import { leastFreed, nearestThreshold, subtract } from '../../base/kubelet/headroom.ts';
import { heldMemory } from '../../base/kubelet/memory-kinds.ts';
import { timesUntil } from '../../base/prometheus/range-until.ts';
import type { NodeHour } from '../../rank/inputs/incidents/node-hour.ts';
import type { RankedNode, RankedPod } from '../../rank/ranking/ranked-node.ts';
import { type NodeTotals, sumUpNode } from '../advice/causes/node-sums.ts';
import { nameOf } from '../advice/nodes/node-order.ts';
import type { Shortage } from '../advice/planner/trial.ts';
import { isForMemory } from './evictions.ts';
import { mayBeSamePod, type ScrapedEviction } from './pod-end.ts';

/** An incident is over when its node has evicted no pod for this long. */
export const calmMs = 30 * minuteMs;
/** This long after an eviction, every series has a newer sample. */
const aftermathMs = 2 * minuteMs;
/** Bounds the queries for a node that evicts pods all day. */
const longestMs = 6 * hourMs;

interface IncidentPeriod {
  readonly startMs: number;
  /** The end is a whole number of minutes after the start. */
  readonly endMs: number;
  /** False if the period was cut off, because it reached the present or its maximum length. */
  readonly isOver: boolean;
  /** Oldest first. */
  readonly evictions: readonly ScrapedEviction[];
}

export interface Incident extends IncidentPeriod {
  /** Samples that cover the period. One hour ends at its start, which may be between two whole minutes. */
  readonly hours: readonly NodeHour[];
}

/** Returns the period from the last scrape before an eviction until its node stopped evicting for memory. */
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

export function evictionOf({ pod }: RankedPod, { evictions }: IncidentPeriod): ScrapedEviction | undefined {
  return evictions.find((one) => mayBeSamePod(pod, one));
}

/**
 * Returns the shortage that the evictions prove. Scrapes miss short peaks, but the last eviction shows that the earlier ones had
 * not freed enough.
 */
export function provenShortage(incident: Incident, { pods, headroom }: RankedNode): Shortage {
  const timeOf = (ranked: RankedPod): number => evictionOf(ranked, incident)?.beforeMs ?? 0;
  const freedBytes = pods
    .filter((ranked) => evictionOf(ranked, incident) !== undefined)
    .toSorted((a, b) => timeOf(a) - timeOf(b))
    .slice(0, -1)
    .reduce(
      (sum, { pod }) => sum + leastFreed({ usage: pod.usageBytes, rss: heldMemory(pod)?.leastBytes }),
      0,
    );
  return { extraPodUsageBytes: (nearestThreshold(headroom)?.bytes ?? 0) + freedBytes + 1 };
}

interface SampledShortage extends Shortage {
  readonly atMs: number;
  readonly usage: ReadonlyMap<RankedPod, number | undefined>;
  readonly extraNodeUsageBytes: number;
  /** The memory used outside pods; undefined if it is unknown. */
  readonly outsideBytes: number | undefined;
}

/**
 * Returns one shortage each for the incident's start, every whole minute, and its end. An evicted pod keeps its highest usage,
 * and its replacement never starts. Samples that add up to more than the node's capacity are left out.
 * @param node the node at the start of the incident.
 */
export function sampledShortages(incident: Incident, node: RankedNode): readonly SampledShortage[] {
  const { startMs, endMs, hours, evictions } = incident;
  if (hours.length === 0) return [];
  const times = [...new Set([startMs, ...timesUntil({ startMs, endMs, stepMs: minuteMs })])];
  const { ofPods, totals } = sumUpNode(hours, times);
  const evicted = new Set(node.pods.filter((ranked) => evictionOf(ranked, incident) !== undefined));
  const accounted = new Set([
    ...node.pods.map(({ pod }) => nameOf(pod)),
    ...evictions.flatMap(({ namespace, replacement: name }) => (name ? nameOf({ namespace, name }) : [])),
  ]);
  const arrived = [...ofPods].flatMap(([name, values]) =>
    accounted.has(name) || values[0] !== undefined ? [] : [values],
  );
  const usageAt = (ranked: RankedPod, minute: number): number | undefined => {
    const { pod } = ranked;
    const values = ofPods.get(nameOf(pod));
    if (values === undefined || pod.usageBytes === undefined) return values?.[minute] ?? pod.usageBytes;
    if (!evicted.has(ranked)) return values[minute] ?? 0;
    return Math.max(pod.usageBytes, ...values.slice(0, minute + 1).map((bytes) => bytes ?? 0));
  };
  const restBytes = subtract(totals[0]?.nodeBytes, totals[0]?.podsBytes);
  const outsideBefore =
    node.headroom.nodeBytes === undefined || restBytes === undefined ? undefined : Math.max(0, restBytes);
  return totals.flatMap(({ podsBytes = 0, outsideBytes }, minute) =>
    podsBytes > (node.node.capacityBytes ?? podsBytes)
      ? []
      : {
          atMs: times[minute] ?? startMs,
          usage: new Map(node.pods.map((ranked) => [ranked, usageAt(ranked, minute)])),
          extraPodUsageBytes: arrived.reduce((sum, values) => sum + (values[minute] ?? 0), 0),
          extraNodeUsageBytes: subtract(outsideBytes, outsideBefore) ?? 0,
          outsideBytes,
        },
  );
}

/** Memory that the node used at the start of the incident, and that neither the samples of its pods nor its services explain. */
export function unexplainedBytes({ startMs, endMs, hours }: Incident): number {
  const around = { startMs: startMs - 10 * minuteMs, endMs: Math.min(endMs, startMs + 10 * minuteMs) };
  const times = [...new Set([startMs, ...timesUntil({ ...around, stepMs: minuteMs })])].sort((a, b) => a - b);
  const { totals } = sumUpNode(hours, times);
  const start = times.indexOf(startMs);
  const isKnown = ({ outsideBytes }: NodeTotals): boolean => outsideBytes !== undefined;
  const nearest = [totals.slice(0, start + 1).findLast(isKnown), totals.slice(start).find(isKnown)];
  const known = nearest.flatMap((one) => one?.outsideBytes ?? []);
  const rests = totals.map(({ nodeBytes, podsBytes }) => subtract(nodeBytes, podsBytes));
  const outsideBytes =
    known.length > 0 ? Math.max(...known) : Math.min(...rests.filter((bytes) => bytes !== undefined));
  return Math.max(0, (rests[start] ?? 0) - Math.max(0, outsideBytes));
}

/** The first samples after an eviction. Later ones may show another shortage. */
export function justAfter(
  { beforeMs }: ScrapedEviction,
  shortages: readonly SampledShortage[],
): readonly SampledShortage[] {
  return shortages.filter(({ atMs }) => atMs >= beforeMs && atMs <= beforeMs + aftermathMs);
}

/** Memory outside of pods does not count for the allocatable signal. */
export function mayBeCausedOutsidePods({ signal }: ScrapedEviction): boolean {
  return signal !== 'allocatableMemory.available';
}
