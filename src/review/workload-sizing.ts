import type { WorkloadKey } from '../cluster/pod.ts';
import { noSizingFacts, type SizingFacts } from '../cluster/workload.ts';
import type { WorkloadFacts } from '../cluster/workload-facts.ts';
import { quantityOfBytes, quantityToNumber } from '../foundation/quantity.ts';
import {
  type ContainerSpec,
  hasPodLevelResources,
  listContainers,
  type PodSpec,
  type Resources,
} from '../kubelet/pod-spec.ts';
import { computeQosClass } from '../kubelet/qos.ts';
import { containersRequest, podRequest } from '../kubelet/request.ts';
import type { RankedPod, WorkloadSummary } from '../ranking/snapshot.ts';
import type { SizingRule } from '../ranking/workload-summary.ts';
import type { Margin } from '../sizing/margin.ts';
import { memoryOf } from '../sizing/memory-amount.ts';
import { recommendRequest, roundUp, summarizeHourlyPeaks, withMargin } from '../sizing/recommendation.ts';

/** What the review knows in addition to a snapshot. Undefined = unknown. */
export interface ReviewFacts extends WorkloadFacts, SizingFacts {
  readonly source: 'prometheus' | 'snapshot';
  /** Peak of each hour of the window, oldest first; NaN = no data. */
  readonly workloadHours: (workload: WorkloadKey) => readonly number[] | undefined;
  /** The same for each container of the current pods. */
  readonly containerHours: (workload: WorkloadKey) => ReadonlyMap<string, readonly number[]>;
}

export const noFacts: ReviewFacts = {
  ...noSizingFacts,
  source: 'snapshot',
  specOf: () => undefined,
  nodeCpuCores: () => undefined,
  defaultRequestsBytes: () => [],
  waitingPods: [],
  restingWorkloads: [],
  gaps: [
    'Snapshot review: containers, CPU, pending pods and hourly data are not available, so patches, the node estimate and some findings are omitted.',
  ],
  workloadHours: () => undefined,
  containerHours: () => new Map(),
};

export type SummarizedWorkload = Omit<
  WorkloadSummary,
  'peakBytes' | 'recommendedRequestBytes' | 'confidence' | 'abstention'
>;

export interface SizingSettings extends SizingRule {
  /** If false, a container never requests more than its current limit. */
  readonly changesLimits: boolean;
  /** If true, `changesLimits` lowers no limit. */
  readonly onlyRaisesLimits?: boolean | undefined;
  /** If true, workloads that an autoscaler scales on memory get a recommendation, too. */
  readonly includesMemoryAutoscaled?: boolean;
}

export type SizedWorkload = ReturnType<typeof sizeWorkload>;

export function sizeWorkload(
  summary: SummarizedWorkload,
  pods: readonly RankedPod[],
  facts: ReviewFacts,
  settings: SizingSettings,
) {
  const { workload, requestBytes } = summary;
  const recommendation = recommendRequest({
    ...summary,
    ...settings,
    isLeaking: summary.leak !== undefined,
    hasMemoryAutoscaler: summary.hasMemoryAutoscaler && !settings.includesMemoryAutoscaled,
  });
  const observedHours = summary.hourly?.observedHours ?? 0;
  const { changesLimits, onlyRaisesLimits } = settings;
  const need =
    recommendation.abstention === undefined
      ? {
          ...recommendation,
          containerMargin: settings.margin,
          observedHours,
          changesLimits,
          onlyRaisesLimits,
        }
      : undefined;
  const distances = pods.flatMap(({ distanceBytes }) => distanceBytes ?? []);
  const spec = specOf(pods, facts);
  const { containers, podLevel, patched } = sizeSpec(spec, facts.containerHours(workload), need);
  const qosBefore = pods[0]?.pod.qosClass;
  return {
    ...summary,
    pods,
    spec,
    containers,
    podLevel,
    /** The request of one pod with the recommended containers. Limits can make it differ from the recommendation. */
    patchedRequestBytes: need && patched && quantityToNumber(podRequest(patched, 'memory')),
    recommendation,
    confidence: recommendation.confidence,
    /** How much more memory the pods of a node can use, at least, before the first pod of this workload is evicted. */
    evictedAfterBytes: distances.length === 0 ? undefined : distances.reduce((a, b) => Math.min(a, b)),
    /** What the recommendation changes for the current pods. */
    effect:
      need === undefined || requestBytes === undefined
        ? undefined
        : {
            /** Negative = freed, positive = added. */
            // During a rollout, requests differ.
            changeBytes: pods.reduce(
              (sum, { pod }) => sum + need.requestBytes - (pod.requestBytes ?? requestBytes),
              0,
            ),
            podsLeavingFirstGroup: pods.filter(
              ({ pod, now }) =>
                now.group === 'exceeds_request' && (pod.usageBytes ?? Infinity) <= need.requestBytes,
            ).length,
            qosBefore,
            qosAfter: patched === undefined ? qosBefore && classAfter[qosBefore] : computeQosClass(patched),
          },
    hours: facts.workloadHours(workload),
  };
}

/**
 * Undefined if the containers don't add up to the request of the pod: it has pod-level resources that the source
 * doesn't show, and changing its containers has no effect.
 */
function specOf(pods: readonly RankedPod[], facts: ReviewFacts): PodSpec | undefined {
  for (const { pod } of pods) {
    const spec = facts.specOf(pod);
    if (spec !== undefined && quantityToNumber(podRequest(spec, 'memory')) === pod.requestBytes) return spec;
  }
  return undefined;
}

/** QoS class after the change if the containers are unknown. */
const classAfter = { BestEffort: 'Burstable', Burstable: undefined, Guaranteed: 'Guaranteed' } as const;

export type ContainerSizing = ReturnType<typeof sizeContainers>[number];

/** What the whole pod needs, including its overhead. */
interface PodNeed {
  readonly neededBytes: number;
  readonly margin: number;
  /** Applies to the peak of one container. The share of a large pod would be too little for its sidecar. */
  readonly containerMargin?: Margin;
  readonly observedHours: number;
  readonly changesLimits: boolean;
  readonly onlyRaisesLimits?: boolean | undefined;
  /** If it is `limit`, each container requests as much as its limit. If it is `current_request`, none changes. */
  readonly setBy?: string | undefined;
}

interface SizedSpec {
  readonly containers: readonly ContainerSizing[];
  /** Set for pod-level resources, which change instead of the containers. */
  readonly podLevel?: ContainerSizing | undefined;
  readonly patched?: PodSpec;
}

function sizeSpec(
  spec: PodSpec | undefined,
  hours: ReadonlyMap<string, readonly number[]>,
  need: PodNeed | undefined,
): SizedSpec {
  if (spec === undefined) return { containers: [] };
  if (!hasPodLevelResources(spec)) {
    const containers = sizeContainers(spec, hours, need);
    return { containers, patched: applySizing(spec, containers) };
  }
  const asOneContainer = {
    ...spec,
    containers: [{ name: 'pod level', ...spec.resources }],
    initContainers: [],
  };
  const [podLevel] = sizeContainers(asOneContainer, new Map(), need && podLevelNeed(spec, need));
  const patched = { ...spec, resources: withSizing(spec.resources, podLevel) };
  return { containers: sizeContainers(spec, hours, undefined), podLevel, patched };
}

/** The API server rejects a pod-level request or limit below that of the containers. */
function podLevelNeed(spec: PodSpec, need: PodNeed): PodNeed {
  const leastBytes = quantityToNumber(containersRequest(spec, 'memory')) + (memoryOf(spec.overhead) ?? 0);
  const hasLimits = listContainers(spec).some(({ container }) => container.limits?.memory !== undefined);
  return {
    ...need,
    neededBytes: Math.max(need.neededBytes, leastBytes),
    onlyRaisesLimits: hasLimits || need.onlyRaisesLimits,
  };
}

/** After a rollout, the peaks of containers cover less time than those of the pod, and may still be too low. */
const ENOUGH_OF_HOURS = 0.9;

/**
 * Splits what a pod needs among its containers: by their peaks, else by their requests, else evenly. The kubelet compares
 * the sum, and containers rarely peak together, so a margin on each would be too much. But a container whose limit changes
 * gets its own peak and margin, so that the limit doesn't kill it, and no limit is lowered on too little history.
 * @param hours hourly peaks by container name.
 * @param need undefined = nothing is recommended.
 */
export function sizeContainers(
  spec: PodSpec,
  hours: ReadonlyMap<string, readonly number[]>,
  need: PodNeed | undefined,
) {
  const running = listContainers(spec)
    .filter(({ kind }) => kind !== 'init')
    .toSorted((a, b) => Number(b.kind === 'sidecar') - Number(a.kind === 'sidecar'))
    .map(({ container, kind }) => {
      const peaks = summarizeHourlyPeaks(hours.get(container.name) ?? [], undefined);
      return { container, kind, peaks };
    });
  const wantedHours = (need?.observedHours ?? 0) * ENOUGH_OF_HOURS;
  // A single container has the peaks of the pod.
  const isKnown = ({ peaks }: (typeof running)[number]) =>
    running.length === 1 || (peaks !== undefined && peaks.observedHours >= wantedHours);
  const peaks = running.map((one) => (isKnown(one) ? one.peaks?.peakBytes : undefined));
  const weights = peaks.every((bytes) => bytes !== undefined)
    ? peaks
    : running.map(({ container }) => memoryOf(container.requests) ?? 0);
  const sum = weights.reduce((total, weight) => total + weight, 0);
  const ownBytes = need && Math.max(0, need.neededBytes - (memoryOf(spec.overhead) ?? 0));

  return running.map((one, index) => {
    const { container, kind } = one;
    const requestBytes = memoryOf(container.requests);
    const limitBytes = memoryOf(container.limits);
    const { peakBytes, p99Bytes, p95Bytes } = one.peaks ?? {};
    const share = sum === 0 ? 1 / running.length : (weights[index] ?? 0) / sum;
    const ownShareBytes = ownBytes && Math.max(roundUp(ownBytes * share), roundUp(1));
    const isKept = need?.setBy === 'current_request';
    const newBytes = (need?.setBy === 'limit' ? limitBytes : undefined) ?? ownShareBytes;
    const sharedBytes = isKept ? requestBytes : newBytes;
    const limit = limitFor(sharedBytes, requestBytes, limitBytes);
    const movesLimit = need?.changesLimits === true && !isKept;
    const mayLowerLimit = isKnown(one) && need?.onlyRaisesLimits !== true;
    const isLimitHeld =
      limit !== undefined &&
      limit !== limitBytes &&
      (!movesLimit || (limit < (limitBytes ?? 0) && !mayLowerLimit));
    const ownNeedBytes = Math.max(
      withMargin(peakBytes ?? 0, need?.margin ?? 0),
      withMargin(peakBytes ?? 0, need?.containerMargin ?? 0),
    );
    const recommendedRequestBytes =
      sharedBytes === undefined || limit === undefined
        ? sharedBytes
        : movesLimit
          ? Math.max(sharedBytes, ownNeedBytes, isLimitHeld ? (limitBytes ?? 0) : 0)
          : limitBytes;
    return {
      name: container.name,
      isSidecar: kind === 'sidecar',
      requestBytes,
      limitBytes,
      peakBytes,
      p99Bytes,
      p95Bytes,
      recommendedRequestBytes,
      /** Set if the limit has to change with the request. */
      recommendedLimitBytes: movesLimit
        ? limitFor(recommendedRequestBytes, requestBytes, limitBytes)
        : undefined,
      /**
       * True if the request can't change because the limit can't: limits must stay, or too little is known to lower
       * this one.
       */
      isLimitHeld,
    };
  });
}

/** The spec with the recommended requests and limits in place. */
export function applySizing(spec: PodSpec, sizing: readonly ContainerSizing[]): PodSpec {
  const apply = (container: ContainerSpec): ContainerSpec =>
    withSizing(
      container,
      sizing.find(({ name }) => name === container.name),
    );
  return { ...spec, containers: spec.containers.map(apply), initContainers: spec.initContainers.map(apply) };
}

function withSizing<Owner extends Resources>(owner: Owner, sizing: ContainerSizing | undefined): Owner {
  if (sizing?.recommendedRequestBytes === undefined) return owner;
  const { recommendedRequestBytes, recommendedLimitBytes } = sizing;
  const memory = recommendedLimitBytes && quantityOfBytes(recommendedLimitBytes);
  return {
    ...owner,
    requests: { ...owner.requests, memory: quantityOfBytes(recommendedRequestBytes) },
    ...(memory ? { limits: { ...owner.limits, memory } } : {}),
  };
}

/** A limit equal to its request stays equal, because the QoS class depends on it. A limit below its request is invalid. */
function limitFor(
  recommended: number | undefined,
  requestBytes: number | undefined,
  limitBytes: number | undefined,
): number | undefined {
  if (recommended === undefined || limitBytes === undefined) return undefined;
  return limitBytes === requestBytes || limitBytes < recommended ? recommended : undefined;
}
