import { quantityToNumber } from '../../base/foundation/quantity.ts';
import { type Distance, memoryDistance, nearestOf } from '../../base/kubelet/distance.ts';
import type { PodSpec } from '../../base/kubelet/pod-spec.ts';
import type { QosClass } from '../../base/kubelet/qos.ts';
import { computeQosClass } from '../../base/kubelet/qos.ts';
import { podRequest } from '../../base/kubelet/request.ts';
import type { Target } from '../../explain/commands/spelling.ts';
import { decide } from '../../explain/decisions/decide.ts';
import type { Decision, DecisionContext } from '../../explain/decisions/decision.ts';
import { hasOtherAmounts, startsPodsLater } from '../../explain/sizing/changed-template.ts';
import { type ContainerSizing, sizeSpec } from '../../explain/sizing/container-sizing.ts';
import { countedPods } from '../../explain/sizing/counted-pods.ts';
import { killedNeedBytes, mayLowerLimits, wasKilled } from '../../explain/sizing/gate.ts';
import { noWorkloadHistory } from '../../explain/sizing/history.ts';
import { type LargeRaise, largeRaiseOf } from '../../explain/sizing/large-raise.ts';
import type { Margin } from '../../explain/sizing/margin.ts';
import { type Recommendation, withheld } from '../../explain/sizing/recommendation.ts';
import type { RevisionNotes } from '../../explain/sizing/rollbacks.ts';
import type { WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import type { SetterLookup } from '../../rank/cluster/workloads/amount-setters.ts';
import type { WorkloadFacts } from '../../rank/cluster/workloads/workload-facts.ts';
import type { RankedPod } from '../../rank/ranking/ranked-node.ts';
import type { WorkloadSummary } from '../../rank/ranking/workload-size.ts';
import { type CorrectionFacts, correctionsFor } from './corrections.ts';
import { currentSpec } from './current-template.ts';
import type { MeasuredWorkload, SizingRule } from './workload-summary.ts';
import { recommendForWorkload } from './workload-summary.ts';

/** What the review knows in addition to a snapshot. Undefined = unknown. */
export interface ReviewFacts
  extends Omit<WorkloadFacts, 'lacksAmounts' | 'boundsOf' | 'setterOf'>,
    CorrectionFacts {
  readonly source: 'prometheus' | 'snapshot';
  readonly setterOf?: SetterLookup | undefined;
  /** The messages of extras that failed. */
  readonly faults?: readonly string[];
  /** The memory amounts of the workload's last pod. */
  lastSpecOf(workload: WorkloadKey): PodSpec | undefined;
}

export const noFacts: ReviewFacts = {
  source: 'snapshot',
  specOf: () => undefined,
  lastSpecOf: () => undefined,
  createdAtMs: () => undefined,
  nodeCpuCores: () => undefined,
  defaultRequestsBytes: () => [],
  waitingPods: [],
  unchecked: [
    {
      fact: 'review_details',
      reason: 'A snapshot has no containers, CPU, pending pods or hourly data',
      effect: 'Patches, the node estimate and some findings are omitted.',
      step: 'review with Prometheus as the source',
    },
  ],
  failure: undefined,
  historyOf: () => noWorkloadHistory,
};

type SummarizedWorkload = MeasuredWorkload & Partial<Pick<WorkloadSummary, 'abstention'>>;

export interface SizingSettings extends SizingRule {
  /** If false, a container never requests more than its current limit. */
  readonly changesLimits: boolean;
  /** If true, `changesLimits` lowers no limit. */
  readonly onlyRaisesLimits?: boolean | undefined;
  /** If true, a request that equals its limit is lowered alone, unless a pod would lose Guaranteed. */
  readonly keepsLimits?: boolean | undefined;
  /** If true, workloads that an autoscaler scales on memory get a recommendation, too. */
  readonly includesMemoryAutoscaled?: boolean;
}

/** What a recommendation changes for the pods that `countedPods` counts. */
interface SizingEffect {
  /** The change is negative if it frees memory. */
  readonly changeBytes: number;
  readonly podsLeavingFirstGroup: number;
  readonly qosBefore: QosClass | undefined;
  readonly qosAfter: QosClass | undefined;
}

export interface SizedWorkload extends SummarizedWorkload {
  readonly pods: readonly RankedPod[];
  readonly spec: PodSpec | undefined;
  /** False if its QoS class is another one, or unknown. */
  readonly isBurstable: boolean;
  readonly containers: readonly ContainerSizing[];
  /** The sizing of pod-level resources, which change instead of the containers. */
  readonly podLevel: ContainerSizing | undefined;
  /** The request of one pod with the recommended containers. Limits can make it differ from the recommendation. */
  readonly patchedRequestBytes: number | undefined;
  readonly recommendation: Recommendation;
  readonly largeRaise?: LargeRaise | undefined;
  /** The margin setting. `recommendation.margin` is the share that results from it. */
  readonly margin: Margin;
  readonly confidence: Recommendation['confidence'];
  /** How much more memory the pods of a node can use before the first pod of this workload is evicted. */
  readonly evictedAfter: Distance;
  readonly effect: SizingEffect | undefined;
  readonly revisions?: RevisionNotes | undefined;
  /** Peak of each hour of the window, oldest first; NaN = no data. */
  readonly hours: readonly number[] | undefined;
  /** What the review read, for the command in the workload's question. */
  readonly target?: Target;
}

export function sizeWorkload(
  given: SummarizedWorkload,
  pods: readonly RankedPod[],
  facts: ReviewFacts,
  settings: SizingSettings,
): SizedWorkload {
  // An older snapshot has the highest peak among the static pods of a node, which belongs to another request.
  const summary = given.isStatic ? { ...given, peakBytes: undefined, hourly: undefined } : given;
  const { workload, requestBytes, rarePeak } = summary;
  const hasMemoryAutoscaler = !settings.includesMemoryAutoscaled && summary.hasMemoryAutoscaler;
  const isHistoryRead = summary.abstention !== 'history_unread';
  const history = facts.historyOf(workload);
  // A vertical autoscaler gives each pod other amounts than the template has.
  const isChanged =
    startsPodsLater(summary) &&
    facts.templateOf !== undefined &&
    facts.setterOf?.(workload)?.kind !== 'autoscaler' &&
    hasOtherAmounts(facts.templateOf(workload), history.lastSpec, facts.lastSpecOf(workload) !== undefined);
  const recommendation = isChanged
    ? withheld('template_changed')
    : recommendForWorkload({ ...summary, hasMemoryAutoscaler }, settings, isHistoryRead);
  const observedHours = summary.hourly?.observedHours ?? 0;
  const { changesLimits } = settings;
  const { spec, isBurstable, requestsBytes } = templateOf(summary, pods, facts);
  const killed =
    killedNeedBytes(summary) === undefined
      ? []
      : (summary.killedContainers ?? []).filter(({ byHand }) => !byHand);
  // After a rare peak, only the owner's cap lowers a container.
  const onlyRaises = rarePeak !== undefined && !recommendation.abstention && recommendation.setBy !== 'cap';
  const isCut = recommendation.abstention === undefined && recommendation.requestBytes < (requestBytes ?? 0);
  // Earlier weeks are read only for a lower request. If the pod's peak was higher then, a limit needs that of its container too.
  const coversEarlier =
    isCut &&
    (recommendation.setBy !== 'earlier_peak' ||
      (summary.splitInto ?? []).every((name) => summary.lookBack?.containers?.has(name)));
  const need =
    recommendation.abstention === undefined
      ? {
          ...recommendation,
          containerMargin: settings.margin,
          observedHours,
          changesLimits,
          keepsLimits: settings.keepsLimits && isBurstable,
          onlyRaisesLimits: settings.onlyRaisesLimits || !mayLowerLimits(summary) || !coversEarlier,
          earlierPeaks: summary.lookBack?.containers,
          killed: wasKilled(summary) || summary.missingEvidence || onlyRaises ? killed : undefined,
          rareEpisodes: rarePeak?.peakHours.map((hour) => hour - (history.firstHour ?? 0)),
          keepsRequests: onlyRaises && recommendation.requestBytes === requestBytes && killed.length === 0,
          sparedBytes: summary.sparedBytes,
          ...(recommendation.setBy === 'cap' && underCap),
        }
      : undefined;
  const containerHours = history.containerHours?.() ?? new Map();
  const corrections =
    need &&
    correctionsFor(
      workload,
      pods.map(({ pod }) => pod),
      facts,
    );
  const split = sizeSpec(spec, containerHours, need, corrections);
  // If a limit holds one container's raise, lowering the others would cut the pod, and only a cut has been proven.
  const isUnprovenCut = need && !isCut && requestOf(split.patched) < requestOf(spec);
  const { containers, podLevel, patched } = isUnprovenCut
    ? sizeSpec(spec, containerHours, { ...need, killed }, corrections)
    : split;
  const { requestBytes: recommendedRequestBytes, abstention } = recommendation;
  const qosBefore = pods[0]?.pod.qosClass ?? summary.lastQosClass;
  return {
    ...summary,
    pods,
    spec,
    isBurstable,
    containers,
    podLevel,
    patchedRequestBytes: need && patched && requestOf(patched),
    recommendation,
    largeRaise:
      (summary.isUnbounded || summary.earlierNeed) &&
      largeRaiseOf({ ...summary, recommendedRequestBytes, abstention }),
    margin: settings.margin,
    confidence: recommendation.confidence,
    evictedAfter: nearestOf(pods.map(memoryDistance)),
    effect:
      need === undefined || requestBytes === undefined
        ? undefined
        : {
            changeBytes: requestsBytes.reduce(
              (sum: number, bytes = requestBytes) => sum + need.requestBytes - bytes,
              0,
            ),
            podsLeavingFirstGroup: pods.filter(
              ({ pod, now }) =>
                now.group === 'exceeds_request' && (pod.usageBytes ?? Infinity) <= need.requestBytes,
            ).length,
            qosBefore,
            // The template of a pod that has ended lacks the amounts of CPU.
            qosAfter:
              qosBefore &&
              (patched === undefined || pods.length === 0 ? classAfter[qosBefore] : computeQosClass(patched)),
          },
    hours: history.hours,
    revisions: history.revisions,
  };
}

const requestOf = (spec: PodSpec | undefined): number =>
  spec ? quantityToNumber(podRequest(spec, 'memory')) : 0;

/** What a workload would get with a flag that lowers a request that equals its limit. */
export interface Alternative {
  readonly flag: '--keep-limits' | '--limits';
  readonly sized: SizedWorkload;
}

/** Returns no alternatives unless a limit holds a request up. `--limits` can be tried only if high-water marks were read. */
export function alternativesOf(
  sized: SizedWorkload,
  facts: ReviewFacts,
  settings: SizingSettings,
): readonly Alternative[] {
  const { podLevel, containers, pods, isBurstable } = sized;
  if (![podLevel, ...containers].some((part) => part?.isLimitHeld && !part.isRaiseHeld)) return [];
  const tried = (flag: Alternative['flag']): Alternative => {
    const changesLimits = flag === '--limits';
    return {
      flag,
      sized: sizeWorkload(sized, pods, facts, {
        ...settings,
        changesLimits,
        keepsLimits: !changesLimits,
        onlyRaisesLimits: false,
      }),
    };
  };
  return [...(isBurstable ? [tried('--keep-limits')] : []), ...(facts.markOf ? [tried('--limits')] : [])];
}

/**
 * Returns the sizing with `--raise-limits`. The result is undefined unless a limit keeps the request from rising, and the
 * workload was OOM-killed or came close to a limit.
 */
export function withRaisedLimits(
  sized: SizedWorkload,
  facts: ReviewFacts,
  settings: SizingSettings,
): SizedWorkload | undefined {
  const { podLevel, containers, pods } = sized;
  if (!(wasKilled(sized) || sized.limitPeak) || ![podLevel, ...containers].some((part) => part?.isRaiseHeld))
    return undefined;
  return sizeWorkload(sized, pods, facts, { ...settings, changesLimits: true, onlyRaisesLimits: true });
}

/** Overrides for a capped request. The cap may be below the peak, so no limit is lowered, and no margin may exceed the cap. */
const underCap = { margin: 0, containerMargin: 0, onlyRaisesLimits: true, earlierPeaks: undefined } as const;

interface SizedTemplate extends Pick<SizedWorkload, 'spec' | 'isBurstable'> {
  /** The request of each counted pod, because they differ during a rollout. */
  readonly requestsBytes: readonly (number | undefined)[];
}

/** A workload is sized by the template of its newest pod, whether that pod runs or has ended. */
function templateOf(
  summary: SummarizedWorkload,
  pods: readonly RankedPod[],
  facts: ReviewFacts,
): SizedTemplate {
  const requestsBytes = Array.from({ length: countedPods(summary) }, (_, i) => pods[i]?.pod.requestBytes);
  if (pods.length === 0)
    return {
      spec: facts.lastSpecOf(summary.workload),
      requestsBytes,
      isBurstable: summary.lastQosClass === 'Burstable',
    };
  const spec = currentSpec(
    pods.flatMap(({ pod }) => {
      const podSpec = facts.specOf(pod);
      return podSpec === undefined ? [] : { pod, spec: podSpec, createdAtMs: facts.createdAtMs(pod) };
    }),
  );
  return { spec, requestsBytes, isBurstable: pods.every(({ pod }) => pod.qosClass === 'Burstable') };
}

/** QoS class after the change if the containers are unknown. */
const classAfter = { BestEffort: 'Burstable', Burstable: undefined, Guaranteed: 'Guaranteed' } as const;

/** Returns the decision for its owner, with the amounts of this review's settings. */
export function decisionAbout(
  workload: SizedWorkload,
  entry?: DecisionContext['entry'],
): Decision | undefined {
  const { requestBytes: recommendedRequestBytes, abstention } = workload.recommendation;
  const { margin, target, leak, largeRaise, rarePeak } = workload;
  // Most workloads have no decision, and a copy of each would be slow.
  if (!(leak ?? largeRaise ?? rarePeak ?? entry?.killFix ?? entry?.heldCut)) return undefined;
  return decide({ ...workload, recommendedRequestBytes, abstention }, { entry, margin, target });
}
