/**
 * What would have kept an evicted pod through its whole incident.
 *
 * The simulator replays every minute on that node, until nothing was evicted for 30 minutes, for at most six hours. A remedy
 * is not offered if a pod with a higher priority would be evicted instead, or if it would give a Job the highest priority
 * class on its node. After a spike between two scrapes, the replay assumes the smallest shortage that explains the
 * evictions.
 */

import { readableBytes } from '../../base/foundation/byte-text.ts';
import { mebibyte } from '../../base/foundation/byte-units.ts';
import { sortBy } from '../../base/foundation/sort.ts';
import { count, requestText, sentences } from '../../base/foundation/words.ts';
import { nearestThreshold, subtract } from '../../base/kubelet/headroom.ts';
import { importantFirst } from '../../rank/cluster/pods/pod.ts';
import type { FoundPod, RankedNode, RankedPod } from '../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import type { WorkloadSummary } from '../../rank/ranking/workload-size.ts';
import { notableBytes } from '../advice/causes/node-memory.ts';
import { nameOf } from '../advice/nodes/node-order.ts';
import {
  evictedBy,
  insteadText,
  type PodChanges,
  podNames,
  type Shortage,
  shortageThatEvicts,
  type Trial,
  tryChanges,
} from '../advice/planner/trial.ts';
import { fits } from '../advice/remedies/counterfactuals.ts';
import { coveringRequest, highestUsage, workloadOfPod } from '../advice/remedies/covering-request.ts';
import { type Change, otherPriorities, proposeChanges } from '../advice/remedies/proposals.ts';
import { systemRemedy } from '../advice/words/kill-wording.ts';
import { priorityStep } from '../advice/words/uncertain-rank.ts';
import type { Target } from '../commands/spelling.ts';
import { decide, doubtsPeak } from '../decisions/decide.ts';
import { choiceText } from '../decisions/decision-text.ts';
import { growthAdvice } from '../sizing/growth-text.ts';
import { coversDay } from '../sizing/hourly-peaks.ts';
import { largeRaiseOf } from '../sizing/large-raise.ts';
import { dueRaiseBytes } from '../sizing/worth-restart.ts';
import { reportedUsage } from './evicted-pod.ts';
import {
  evictionOf,
  type Incident,
  justAfter,
  mayBeCausedOutsidePods,
  provenShortage,
  sampledShortages,
  unexplainedBytes,
} from './incident.ts';
import type { ScrapedEviction } from './pod-end.ts';
import { growthOf, type ReplayedShortage, worstShortage } from './replayed-shortage.ts';

interface PastRemedies {
  /** Each remedy is enough by itself. The one that removes the cause comes first. */
  readonly remedies: readonly string[];
  /** Sentences on what the replay assumed, and on what did not help. */
  readonly replay: readonly string[];
  /** The worst shortage of the replay, as a scenario for the simulator. */
  readonly replayed?: ReplayedShortage;
}

/** The pod whose growth used up the memory. */
export interface Culprit {
  readonly ranked: RankedPod;
  /** The pod's usage before it grew. */
  readonly fromBytes: number;
}

interface Circumstances {
  /** The snapshot at the start of the incident. */
  readonly snapshot: Snapshot;
  readonly eviction: ScrapedEviction;
  readonly incident: Incident;
  /** True if the evicted pod grew more than anything else on its node. */
  readonly wasGrowing: boolean;
  /** The evicted pod's highest usage shortly before the eviction. */
  readonly seenBytes?: number | undefined;
  /** The pod that caused the shortage, or undefined if the cause is not a pod. */
  readonly culprit?: Culprit | undefined;
  /** The week of the evicted pod's workload until now, if that was read. */
  readonly today?: WorkloadSummary | undefined;
}

const noRoomText = 'The node had no room for that request, so some pods would have run elsewhere.';
const minNamedExcessBytes = 32 * mebibyte;

const lastScrape: Shortage = { extraPodUsageBytes: 0 };

export function planPastRemedies(
  found: FoundPod,
  { snapshot, eviction, incident, wasGrowing, seenBytes = 0, culprit, today }: Circumstances,
): PastRemedies {
  const { ranked, node } = found;
  const smallest = shortageThatEvicts(found);
  if (smallest === undefined) {
    return {
      remedies: [],
      replay: ['Unknown: this eviction cannot be simulated with the data of its node.'],
    };
  }
  if (ranked.now.group === 'no_stats' && !ranked.pod.isRunning) {
    const remedy =
      'A running container. Pods without memory stats are evicted first, whatever their priority.';
    return { remedies: [remedy], replay: [] };
  }
  const sampled = sampledShortages(incident, node);
  const measured = [lastScrape, ...sampled];
  const proven = provenShortage(incident, node);
  const shortages = [smallest, proven, ...measured];
  const missingBytes = missingMemory(found, shortages);
  const isSeen = evictedBy(node, [lastScrape, ...justAfter(eviction, sampled)]).size > 0;
  const isMeasured = isSeen && missingMemory(found, measured) === missingBytes;
  const reportedBytes = reportedUsage(eviction);
  const workload = workloadOfPod(ranked, snapshot);
  const usageBytes = Math.max(
    highestUsage(ranked),
    reportedBytes ?? 0,
    seenBytes,
    ...shortages.map(({ usage }) => usage?.get(ranked) ?? 0),
  );
  const isCovered = usageBytes <= (ranked.pod.requestBytes ?? Number.POSITIVE_INFINITY);
  const requestBytes = isCovered ? undefined : coveringRequest(usageBytes, workload, snapshot.requestMargin);
  // If nothing shows who used up the headroom, it may have been this pod.
  const unexplained = unexplainedBytes(incident);
  const unseenBytes =
    (wasGrowing || unexplained >= notableBytes ? unexplained : 0) + (isSeen ? 0 : growthUntilEviction(node));
  const isUsageKnown =
    reportedBytes !== undefined ||
    unseenBytes <= 0 ||
    (ranked.pod.usageBytes ?? 0) + unseenBytes <= (requestBytes ?? ranked.pod.requestBytes ?? 0);
  const saving = (isUsageKnown ? proposeChanges(ranked, { ...workload, requestBytes }, snapshot) : [])
    .map((change) => {
      const changes = new Map(workload.replicas.map((replica) => [replica, change]));
      return { change, trial: replayChanges(node, shortages, changes, incident) };
    })
    .filter(({ trial }) => trial.saved.includes(ranked));
  const objections = saving.map(({ change, trial }) => objectionTo(change, trial, ranked, snapshot));
  const helpful = saving[objections.indexOf(undefined)];
  const leak = workload.summary?.leak;
  const until = new Date(incident.endMs).toISOString().slice(11, 16);
  const lessSystem =
    isMeasured && mayBeCausedOutsidePods(eviction) ? lessSystemUsage(found, measured) : undefined;
  const isOwnNeed = culprit?.ranked === ranked && isPeakANeed(today);
  const replayed = isMeasured ? measured : shortages;
  const isWithinRequest = isCovered && isUsageKnown && (ranked.pod.requestBytes ?? 0) > 0;
  const lessExcess = isWithinRequest ? withoutExcess(found, replayed, culprit?.ranked) : undefined;
  const lessGrowth =
    culprit && !(lessExcess && culprit.ranked === ranked)
      ? withoutGrowth(found, culprit, replayed, { today, target: snapshot, usageBytes })
      : undefined;
  const grownBytes = Math.max(...shortages.map(growthOf));
  // The growth of pods that peaked at different times can add up to more than the node's capacity. Don't quote it then.
  const isPossible = grownBytes <= (node.node.capacityBytes ?? grownBytes);
  return {
    remedies: sentences(
      !isOwnNeed && lessGrowth,
      lessExcess,
      lessSystem?.remedy,
      helpful && changeText(found, helpful.change, helpful.trial),
      isOwnNeed && lessGrowth,
      isMeasured && lessSystem === undefined && moreMemoryText(missingBytes),
    ),
    replayed: worstShortage(found, shortages),
    replay: sentences(
      leak && `${growthAdvice(leak, workload.summary)} A higher priority would only evict other pods.`,
      !isUsageKnown &&
        'No request or priority is named, because the pod may have used much more than its last sample shows.',
      helpful === undefined && objections[0],
      saving.length === 0 &&
        isUsageKnown &&
        !leak &&
        !workload.summary?.rarePeak &&
        !largeRaiseOf(workload.summary) &&
        'A request that covers its usage was not enough, even with the highest priority class on the node: too little else could be evicted first.',
      helpful?.change.requestBytes !== undefined &&
        'The request covers only the usage on this node up to this incident. evictrank review covers all replicas until today, so it may name another one.',
      lessSystem && `System services would have had to use at least ${requestText(lessSystem.bytes)} less.`,
      wasGrowing && 'The pod itself was growing. The replay assumes that it would have grown no further.',
      !isMeasured && assumedShortageText(missingMemory(found, [smallest, proven])),
      `Replayed until ${until} UTC${isPossible ? `, with up to ${readableBytes(grownBytes)} more memory in use than at the last scrape` : ''}.`,
      !incident.isOver && 'The incident may have continued after that.',
    ),
  };
}

/**
 * Estimates how much a pod can have grown since the last scrape. The kubelet checks only at intervals, so usage can pass the threshold.
 * That excess is assumed to equal the headroom, but it can't be more than the threshold.
 */
function growthUntilEviction({ headroom, thresholdBytes = 0 }: RankedNode): number {
  const bytes = nearestThreshold(headroom)?.bytes ?? 0;
  return bytes + Math.min(bytes, thresholdBytes);
}

/**
 * Judges each minute by itself. A pod that really survived counts as evicted instead if the changes evict it in any minute, even
 * if the replay of the worst minute evicts it without them.
 */
function replayChanges(
  node: RankedNode,
  shortages: readonly Shortage[],
  changes: PodChanges,
  incident: Incident,
): Trial {
  const { saved, evictedInstead } = tryChanges(node, shortages, changes);
  const survivors = shortages
    .flatMap((shortage) => tryChanges(node, [shortage], changes).evictedInstead)
    .filter((ranked) => evictionOf(ranked, incident) === undefined);
  return { saved, evictedInstead: [...new Set([...evictedInstead, ...survivors])] };
}

const batchKinds: ReadonlySet<string> = new Set(['Job', 'CronJob']);

/** Returns the objection to a change that prevents the eviction, or undefined if the change is advisable. */
function objectionTo(
  { priority }: Change,
  { evictedInstead }: Trial,
  ranked: RankedPod,
  snapshot: Snapshot,
): string | undefined {
  const { pod } = ranked;
  if ([ranked, ...evictedInstead].some((one) => one.pod.priority === undefined) && evictedInstead.length > 0)
    return `A higher request or priority might have had more important pods evicted instead, because priorities are unknown. ${priorityStep}`;
  const sacrificed = evictedInstead.filter((other) => importantFirst(other.pod, pod) < 0);
  if (sacrificed.length > 0)
    return `A higher request or priority would have had more important pods evicted instead: ${podNames(sacrificed)}.`;
  const isTop =
    priority !== undefined && otherPriorities(ranked, snapshot).every((other) => other.priority <= priority);
  return isTop && batchKinds.has(pod.workload.kind)
    ? 'Only the highest priority class on the node would have helped, which is too high for a batch job.'
    : undefined;
}

/** Whether the view of the workload advises a request for its peak, instead of asking its owner. */
function isPeakANeed(summary: WorkloadSummary | undefined): boolean {
  if (summary === undefined || summary.rarePeak || summary.leak) return false;
  return coversDay(summary.hourly) && dueRaiseBytes(summary) !== undefined;
}

interface EvictedFacts {
  readonly today: WorkloadSummary | undefined;
  readonly target: Target;
  /** The highest usage that any source shows. */
  readonly usageBytes: number;
}

/**
 * Returns the remedy "stop the culprit's growth". There is none if the pod would have been evicted anyway, or if that takes
 * from a neighbor what it had requested: Kubernetes refuses a limit below the request.
 */
function withoutGrowth(
  { ranked, node }: FoundPod,
  { ranked: grower, fromBytes }: Culprit,
  shortages: readonly Shortage[],
  { today, target, usageBytes }: EvictedFacts,
): string | undefined {
  const toBytes = grower === ranked ? usageBytes : highestIn(shortages, grower);
  const keptBytes = grower === ranked ? fromBytes : Math.max(fromBytes, grower.pod.requestBytes ?? 0);
  if (grower !== ranked && toBytes <= keptBytes) return undefined;
  if (evictedBy(node, keptAt(shortages, new Map([[grower, keptBytes]]))).has(ranked)) return undefined;
  const [before, after] = [keptBytes, toBytes].map((bytes) => readableBytes(bytes));
  if (grower !== ranked || isPeakANeed(today))
    return `Keeping ${nameOf(grower.pod)} at ${before}, as with a memory limit. It grew to ${after}.`;
  const decision = decide(today, { target });
  return doubtsPeak(decision)
    ? `Without its growth from ${before} to ${after}, it would not have been evicted. ${choiceText(decision)}`
    : `Find out why it grew from ${before} to ${after}. Without that growth, it would not have been evicted.`;
}

/**
 * Names the neighbors that were over their request, for a pod that was within its own. The scheduler had given it their memory.
 * @param culprit the pod that the remedy for growth names.
 */
function withoutExcess(
  { ranked, node }: FoundPod,
  shortages: readonly Shortage[],
  culprit: RankedPod | undefined,
): string | undefined {
  const excessOf = (one: RankedPod): number => highestIn(shortages, one) - (one.pod.requestBytes ?? Infinity);
  const over = node.pods.filter(
    (one) => one !== ranked && one !== culprit && excessOf(one) >= minNamedExcessBytes,
  );
  const [most, ...others] = sortBy(over, excessOf, { isDescending: true });
  if (most === undefined) return undefined;
  const { requestBytes = 0 } = most.pod;
  const request = requestBytes > 0 ? `a request of ${requestText(requestBytes)}` : 'no request';
  const more =
    others.length > 0 ? `, and ${count(others.length, 'other pod')} also used more than requested` : '';
  const kept = keptAt(shortages, new Map(over.map((one) => [one, one.pod.requestBytes ?? 0])));
  return sentences(
    `It was within its request, but ${nameOf(most.pod)} used ${readableBytes(highestIn(shortages, most))} with ${request}${more}.`,
    evictedBy(node, kept).has(ranked)
      ? 'The scheduler reserves only what pods request.'
      : 'Without that excess, it would not have been evicted.',
    `Raise ${others.length > 0 ? 'their requests' : 'that request'}.`,
    fits(most, node, highestIn(shortages, most)) === false && noRoomText,
  ).join(' ');
}

const usageIn = ({ usage }: Shortage, one: RankedPod): number => usage?.get(one) ?? one.pod.usageBytes ?? 0;

const highestIn = (shortages: readonly Shortage[], one: RankedPod): number =>
  Math.max(...shortages.map((shortage) => usageIn(shortage, one)));

/** The same shortages, if these pods had used at most these amounts. */
function keptAt(shortages: readonly Shortage[], amounts: ReadonlyMap<RankedPod, number>): Shortage[] {
  return shortages.map((shortage) => ({
    ...shortage,
    usage: new Map([
      ...(shortage.usage ?? []),
      ...[...amounts].map(([one, bytes]) => [one, Math.min(bytes, usageIn(shortage, one))] as const),
    ]),
  }));
}

function changeText({ ranked, node }: FoundPod, change: Change, { evictedInstead }: Trial): string {
  const { requestBytes, priority, priorityClass } = change;
  const { pod } = ranked;
  const parts = sentences(
    requestBytes !== undefined &&
      `memory request of ${requestText(requestBytes)} instead of ${pod.requestBytes ? requestText(pod.requestBytes) : 'none'}`,
    priority !== undefined && `priority of ${priority} (class ${priorityClass}) instead of ${pod.priority}`,
  );
  return sentences(
    `A ${parts.join(', with a ')}.`,
    insteadText(evictedInstead),
    requestBytes !== undefined && fits(ranked, node, requestBytes) === false && noRoomText,
  ).join(' ');
}

interface SystemRelief {
  readonly remedy: string;
  /** The smallest reduction of system usage that would have prevented the eviction. */
  readonly bytes: number;
}

/**
 * The remedy "limit a system service", if system services used notably more than is reserved for them. A larger reservation is
 * not suggested, because it frees nothing on a node that is already full.
 */
function lessSystemUsage(found: FoundPod, shortages: readonly Shortage[]): SystemRelief | undefined {
  const { node, thresholdBytes, headroom } = found.node;
  if (headroom.nodeBytes === undefined) return undefined;
  const reservedBytes = subtract(subtract(node.capacityBytes, node.allocatableBytes), thresholdBytes);
  const outsideBytes = subtract(node.workingSetBytes, node.podsWorkingSetBytes);
  if (reservedBytes === undefined || outsideBytes === undefined) return undefined;
  const mostBytes =
    outsideBytes + Math.max(...shortages.map((shortage) => shortage.extraNodeUsageBytes ?? 0));
  if (mostBytes - reservedBytes < notableBytes || mostBytes > (node.capacityBytes ?? 0)) return undefined;
  const bytes = leastRelief(found, shortages, 'extraNodeUsageBytes', mostBytes - Math.max(0, reservedBytes));
  if (bytes === undefined) return undefined;
  const remedy = `${systemRemedy(node.name)} System services used up to ${readableBytes(mostBytes)}, with ${readableBytes(Math.max(0, reservedBytes))} reserved.`;
  return { remedy, bytes };
}

function missingMemory(found: FoundPod, shortages: readonly Shortage[]): number | undefined {
  if (!evictedBy(found.node, shortages).has(found.ranked)) return 0;
  return leastRelief(found, shortages, 'extraPodUsageBytes', found.node.node.capacityBytes ?? 0);
}

function moreMemoryText(bytes: number | undefined): string | undefined {
  return bytes === undefined ? undefined : `${requestText(bytes)} more memory for pods on the node.`;
}

/** @param missingBytes the missing memory, already rounded up to whole MiB. */
function assumedShortageText(missingBytes = 0): string {
  const leastBytes = missingBytes - mebibyte;
  const amount =
    leastBytes > 0
      ? `Later evictions show that at least ${requestText(leastBytes)} more memory was needed.`
      : 'How much more memory was needed is unknown.';
  return `No sample shows the full shortage, so the replay assumes the smallest one that explains the evictions. ${amount}`;
}

/** By how much every shortage must be smaller to keep the pod, in whole MiB; undefined if `mostBytes` is not enough. */
function leastRelief(
  { ranked, node }: FoundPod,
  shortages: readonly Shortage[],
  part: 'extraNodeUsageBytes' | 'extraPodUsageBytes',
  mostBytes: number,
): number | undefined {
  const isKept = (mebibytes: number): boolean =>
    shortages.every(
      (shortage) =>
        !evictedBy(node, [{ ...shortage, [part]: (shortage[part] ?? 0) - mebibytes * mebibyte }]).has(ranked),
    );
  let [tooLow, enough] = [0, Math.floor(mostBytes / mebibyte)];
  if (!isKept(enough)) return undefined;
  while (enough - tooLow > 1) {
    const middle = Math.floor((tooLow + enough) / 2);
    if (isKept(middle)) enough = middle;
    else tooLow = middle;
  }
  return enough * mebibyte;
}
