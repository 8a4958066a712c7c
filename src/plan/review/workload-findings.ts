import { formatMebibytes, readableBytes } from '../../base/foundation/byte-text.ts';
import { mebibyte } from '../../base/foundation/byte-units.ts';
import { count } from '../../base/foundation/words.ts';
import { timesText } from '../../explain/advice/words/wording.ts';
import { asNote, choiceText } from '../../explain/decisions/decision-text.ts';
import { otherDaysText, rareEventText } from '../../explain/decisions/rare-peak.ts';
import { capOf } from '../../explain/sizing/gate.ts';
import { growthStep } from '../../explain/sizing/growth-text.ts';
import { isEnoughForCut, minRunDays } from '../../explain/sizing/hourly-peaks.ts';
import { coveredDaysText } from '../../explain/sizing/look-back-text.ts';
import { withMargin } from '../../explain/sizing/margin.ts';
import { abstentions } from '../../explain/sizing/recommendation.ts';
import { timeOverText } from '../../explain/sizing/time-over.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import type { RankedPod } from '../../rank/ranking/ranked-node.ts';
import { type ClassSubject, classFindings } from './class-findings.ts';
import type { clusterFindings, Finding, FindingRule, nodeFindings } from './findings.ts';
import { explainKills } from './kill-findings.ts';
import { coveredPeakOf, limitToRaiseOf } from './workload-amounts.ts';
import { decisionAbout, type SizedWorkload } from './workload-sizing.ts';

interface WorkloadSubject extends SizedWorkload, Pick<ClassSubject, 'defaultRequestsBytes'> {
  /** Pods of a lower QoS class on the workload's nodes that are within their request and yet evicted later. */
  readonly outlivedBy: number;
  readonly nodeSizes: ReturnType<typeof needsByNodeSize>;
}

/** A request is worth lowering if it is this many times the recommended one, and `worthwhileBytes` are freed. */
const overRequestedRatio = 1.5;
const worthwhileBytes = 64 * mebibyte;
/** Exceeding the request less often than this is a spike, which the recommendation covers anyway. */
const overRequestTimeRatio = 0.05;
/** If half of all hours stay below this share of the peak, an average misses the need. */
const spikyRatio = 0.5;

/** Every finding about a workload, one row each. Static pods have none: they are sized on their node. */
export const workloadFindings = {
  leak_trend: {
    title: 'leak',
    find: ({ leak, oomKills, requestBytes, recommendation }) =>
      leak !== undefined && {
        numbers: `grows by ${readableBytes(leak.growthBytesPerHour)} an hour, ${oomKills ? `OOM-killed ${timesText(oomKills)}` : `restarted ${timesText(leak.resets)} per pod`} in the window${requestBytes === undefined ? '' : `; request ${readableBytes(requestBytes)}`}`,
        remedy:
          recommendation.requestBytes === undefined
            ? `${growthStep}; until then, set a limit, so that the pod restarts in time`
            : `${growthStep}; until then, request as much as its limit, ${formatMebibytes(recommendation.requestBytes)}, so that no other pod is evicted because of it`,
      },
  },
  no_request: {
    title: 'no request',
    find: (subject) =>
      subject.requestBytes === 0 && {
        numbers: `uses up to ${sizeOf(subject.hourly?.peakBytes)} and requests nothing, so any usage exceeds its request`,
        remedy: requestText(subject),
      },
  },
  oom_killed: {
    title: 'OOM-killed',
    find: (subject) => {
      const { oomKills = 0, hourly, recommendation, requestBytes } = subject;
      if (oomKills === 0 || subject.areKillsFixed) return undefined;
      const { cause, remedy } = explainKills(subject);
      const isKept =
        recommendation.requestBytes !== undefined && recommendation.requestBytes === requestBytes;
      const request =
        isKept || recommendation.abstention === 'pod_limit' ? 'keep the request' : requestText(subject);
      return {
        numbers: `killed ${timesText(oomKills)}${cause}; peak ${sizeOf(hourly?.peakBytes)}`,
        remedy:
          recommendation.abstention === 'template_changed'
            ? request
            : `${subject.earlierNeed ? '' : remedy}${request}`,
      };
    },
    explainedBy: ['leak_trend'],
  },
  above_cap: {
    title: 'above its cap',
    find: (subject) => {
      const { hourly, requestBytes = 0, recommendation } = subject;
      const capBytes = capOf(subject) ?? Infinity;
      const peakBytes = hourly?.peakBytes ?? 0;
      const isDue = (recommendation.requestBytes ?? 0) > requestBytes;
      return (
        peakBytes > capBytes && {
          numbers: `peak ${readableBytes(peakBytes)}, but its request is capped at ${formatMebibytes(capBytes)}`,
          remedy: `${isDue ? `${requestText({ ...subject, effect: undefined })}; ` : ''}the kubelet evicts pods over their request first: raise the cap, or make it use less`,
        }
      );
    },
  },
  under_requested: {
    title: 'under-requested',
    find: (subject) => {
      const { requestBytes = 0, hourly } = subject;
      // Hours above an earlier, lower request don't count if today's request covers them.
      const overRatio = hourly?.uncoveredRatio ?? hourly?.timeOverRequestRatio ?? 0;
      return (
        requestBytes > 0 &&
        (subject.usualPeakBytes ?? hourly?.peakBytes ?? 0) > requestBytes &&
        overRatio >= overRequestTimeRatio && {
          numbers: `over its request of ${readableBytes(requestBytes)} ${hourly?.excessTimeRatio === undefined ? '' : 'for '}${timeOverText({ ...hourly, timeOverRequestRatio: overRatio })}, up to ${sizeOf(hourly?.peakBytes)}`,
          remedy: requestText(subject, limitToRaiseOf(subject)),
        }
      );
    },
    explainedBy: ['leak_trend', 'oom_killed', 'above_cap'],
  },
  over_requested: {
    title: 'over-requested',
    find: (subject) => {
      const { requestBytes = 0, recommendation, effect } = subject;
      const [recommended, freedBytes] = [recommendation.requestBytes, -(effect?.changeBytes ?? 0)];
      return (
        recommended !== undefined &&
        requestBytes > recommended * overRequestedRatio &&
        freedBytes >= worthwhileBytes && {
          numbers: `requests ${readableBytes(requestBytes)} and used at most ${sizeOf(coveredPeakOf(subject))} in ${coveredDaysText(subject)}`,
          remedy: `request ${formatMebibytes(recommended)}; frees ${readableBytes(freedBytes)}`,
        }
      );
    },
    explainedBy: ['above_cap'],
  },
  differs_by_node: {
    title: 'differs by node pool',
    find: ({ nodeSizes, margin, hourly }) => {
      const needs = nodeSizes.map(({ peakBytes }) => {
        // Assume that each pool has the same ratio of median to peak as the whole workload.
        const scaledHours = hourly && {
          ...hourly,
          medianBytes: (hourly.medianBytes * peakBytes) / hourly.peakBytes,
        };
        return withMargin(peakBytes, margin, scaledHours);
      });
      const spareBytes = nodeSizes.reduce(
        (sum, { pods }, i) => sum + ((needs[0] ?? 0) - (needs[i] ?? 0)) * pods,
        0,
      );
      const peaks = nodeSizes.map(
        (size) => `${readableBytes(size.peakBytes)} on nodes of ${readableBytes(size.capacityBytes)}`,
      );
      return (
        spareBytes >= worthwhileBytes && {
          numbers: `peaks at ${peaks.join(', ')}`,
          remedy: `one request for all wastes ${readableBytes(spareBytes)}: run a separate workload on each node pool, with requests of ${needs.map(formatMebibytes).join(', ')}`,
        }
      );
    },
  },
  fills_limit: {
    title: 'fills its limit',
    find: ({ leak, recommendation, limitBytes, oomKills }) =>
      leak === undefined &&
      recommendation.abstention === undefined &&
      recommendation.setBy === 'limit' && {
        numbers: `stays close to its limit of ${sizeOf(limitBytes)}${oomKills === 0 ? ' without being killed' : ''}, as a JVM or a cache does`,
        remedy:
          'its usage does not show its need: request as much as its limit; to save memory, reduce its heap or cache first, then request and limit',
      },
  },
  one_spike: {
    title: 'one spike',
    find: (subject) =>
      subject.usualPeakBytes !== undefined &&
      (subject.rarePeak !== undefined ||
        (!subject.recommendation.abstention && subject.recommendation.setBy === 'one_spike')) && {
        numbers: `${rareEventText(subject)}; ${otherDaysText(subject.usualPeakBytes)}`,
        remedy: choiceOf(subject) ?? 'find out why it grew',
      },
  },
  guaranteed_low_priority: {
    title: 'Guaranteed but evicted early',
    find: ({ pods: [first], outlivedBy }) =>
      outlivedBy > 0 && {
        numbers: `with priority ${first?.pod.priority}, it is evicted before ${count(outlivedBy, 'pod')} of a lower QoS class on its nodes`,
        remedy: 'the QoS class does not protect it: raise its priority if these pods must survive',
      },
  },
  spiky: {
    title: 'spiky',
    find: ({ hourly, largeRaise }) =>
      hourly !== undefined &&
      hourly.medianBytes < hourly.peakBytes * spikyRatio && {
        numbers: `half of the hours peak at ${readableBytes(hourly.medianBytes)} or less, the highest at ${readableBytes(hourly.peakBytes)}`,
        remedy: largeRaise
          ? 'a request for its peak would be partly unused in most hours'
          : 'size it by its peak: an average or a low percentile misses its need',
      },
    explainedBy: ['leak_trend', 'oom_killed', 'one_spike', 'short_history'],
  },
  short_history: {
    title: 'short history',
    find: ({ hourly }) =>
      hourly !== undefined &&
      !isEnoughForCut(hourly) && {
        numbers: `${count(hourly.observedHours, 'hour')} with data`,
        remedy:
          hourly.runDays === undefined
            ? 'do not lower its request until 24 hours have data'
            : `do not lower its request until it has run on ${minRunDays} days`,
      },
  },
  ...classFindings,
} as const satisfies Record<string, FindingRule<WorkloadSubject>>;

function choiceOf(subject: WorkloadSubject): string | undefined {
  const decision = decisionAbout(subject);
  return decision && asNote(choiceText(decision));
}

function sizeOf(bytes: number | undefined): string {
  return bytes === undefined ? 'an unknown amount' : readableBytes(bytes);
}

function requestText(subject: WorkloadSubject, limitBytes?: number): string {
  const { recommendation, effect, largeRaise } = subject;
  const { requestBytes: bytes, abstention } = recommendation;
  const decision = largeRaise && decisionAbout(subject);
  if (decision) return asNote([...decision.facts.slice(1), choiceText(decision)].join(' '));
  if (abstention === 'too_large_for_nodes') return `${abstentions[abstention]}: use larger nodes`;
  if (abstention === 'impossible_peak' || abstention === 'template_changed') return abstentions[abstention];
  if (bytes === undefined) return 'no request can be recommended yet';
  const leaving = effect?.podsLeavingFirstGroup ?? 0;
  const gain = `; ${count(leaving, 'pod')} will then be within the request`;
  const limit =
    limitBytes === undefined ? '' : ` and raise the limit, which is only ${formatMebibytes(limitBytes)}`;
  return `request ${formatMebibytes(bytes)}${limit}${leaving === 0 ? '' : gain}`;
}

type FindingId = keyof typeof workloadFindings | keyof typeof nodeFindings | keyof typeof clusterFindings;

/** The most urgent findings come first: what kills or evicts pods, then what wastes memory, then what is good to know. */
const kindsByUrgency = {
  eviction_problem: 'danger',
  oom_killed: 'danger',
  leak_trend: 'danger',
  request_above_any_node: 'danger',
  no_request: 'danger',
  under_requested: 'danger',
  above_cap: 'danger',
  guaranteed_low_priority: 'danger',
  scheduling_problem: 'waste',
  over_requested: 'waste',
  differs_by_node: 'waste',
  fills_limit: 'note',
  priority_inflation: 'note',
  one_spike: 'note',
  injected_class: 'note',
  limit_range_class: 'note',
  spiky: 'note',
  short_history: 'note',
} as const satisfies Record<FindingId, 'danger' | 'waste' | 'note'>;

const idsByUrgency = Object.keys(kindsByUrgency);

/** Position in the order of urgency, 0 first. */
export function urgencyOf({ id }: Finding): number {
  return idsByUrgency.indexOf(id);
}

/** Whether the finding is about pods that are killed or evicted. */
export function isDanger({ id }: Finding): boolean {
  return kindsByUrgency[id as FindingId] === 'danger';
}

/** Whether the finding is about memory that is requested, but not needed. */
export function isWaste({ id }: Finding): boolean {
  return kindsByUrgency[id as FindingId] === 'waste';
}

/** Peaks within one node pool differ by less than this factor. */
const apartRatio = 1.5;

/**
 * Tells node pools apart by the memory of their nodes. Agents often need more on larger nodes, so one request for all of
 * them is too much for the small ones.
 * @returns the largest need first; empty unless the pods on each size use clearly more than those on the next.
 */
export function needsByNodeSize(pods: readonly RankedPod[], capacityOf: (pod: Pod) => number | undefined) {
  const sizes = Map.groupBy(pods, ({ pod }) => String(Math.round((capacityOf(pod) ?? 0) / 2 ** 30)));
  const needs = [...sizes].map(([size, podsOfSize]) => {
    const peaks = podsOfSize.map(({ peak }) => peak.usageBytes ?? Number.NaN);
    return {
      capacityBytes: Number(size) * 2 ** 30,
      pods: podsOfSize.length,
      lowestBytes: peaks.reduce((a, b) => Math.min(a, b)),
      peakBytes: peaks.reduce((a, b) => Math.max(a, b)),
    };
  });
  needs.sort((a, b) => b.peakBytes - a.peakBytes);
  const isApart = needs.every(
    ({ capacityBytes, pods: podCount, lowestBytes }, i) =>
      capacityBytes > 0 && podCount > 1 && lowestBytes >= (needs[i + 1]?.peakBytes ?? 0) * apartRatio,
  );
  return needs.length > 1 && isApart ? needs : [];
}
