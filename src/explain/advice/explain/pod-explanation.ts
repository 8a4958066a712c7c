import { requestText, sentences } from '../../../base/foundation/words.ts';
import { rankFields } from '../../../base/kubelet/place.ts';
import { explainQosClass } from '../../../base/kubelet/qos.ts';
import type { PodDetail } from '../../../rank/cluster/pods/pod-detail.ts';
import { withoutRepeatedClasses } from '../../../rank/cluster/pods/priority.ts';
import { orderWarning } from '../../../rank/cluster/problems/order-doubts.ts';
import { lacksThreshold } from '../../../rank/ranking/memory-eviction.ts';
import type { Basis, FoundPod, RankedNode, RankedPod } from '../../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { arePeaksKnown, historyProgress } from '../../../rank/ranking/window-coverage.ts';
import type { WorkloadSummary } from '../../../rank/ranking/workload-size.ts';
import { exceptionText } from '../../sizing/exceptions.ts';
import { growthText } from '../../sizing/growth-text.ts';
import { limitToRaise } from '../../sizing/limit-to-raise.ts';
import { describeKernelPlace } from '../nodes/kernel-victim.ts';
import {
  comparedValues,
  evictableOf,
  findNeighbors,
  findPod,
  isRanked,
  type NodeOrder,
  nameOf,
  rankNodeAgain,
} from '../nodes/node-order.ts';
import { podActions, whyNoRequest } from '../planner/actions.ts';
import { findCounterfactuals } from '../remedies/counterfactuals.ts';
import { summaryOfPod } from '../remedies/covering-request.ts';
import { uncertainRankText } from '../words/uncertain-rank.ts';
import { explainDistance, pageCacheNote } from './distance.ts';
import { explainResources, type MemoryQosChoice } from './resources.ts';
import { summarize } from './summary.ts';

export interface ExplanationExtras {
  /** The containers of the pod, or why they are unknown. */
  readonly detail?: PodDetail | { readonly unavailable: string } | undefined;
  /** Settings of the kubelet's MemoryQoS feature, if known. */
  readonly memoryQos?: MemoryQosChoice | undefined;
}

export type PodExplanation = ReturnType<typeof explainPod>;

/** Why a pod has its rank, and what would change it. */
export function explainPod(
  snapshot: Snapshot,
  { ranked, node }: FoundPod,
  { detail: found, memoryQos }: ExplanationExtras = {},
) {
  const detail = hasHiddenResources(ranked, found) ? { unavailable: hiddenResources } : found;
  const isKnown = detail !== undefined && !('unavailable' in detail);
  const now = isRanked(node) ? rankNodeAgain(node, 'now') : undefined;
  const hasPeaks = isRanked(node) && arePeaksKnown(snapshot);
  const { isPast = false } = snapshot;
  return {
    summary: lacksThreshold(node)
      ? describeKernelPlace({ ranked, node }, isPast)
      : sentences(
          summarize(ranked, node, now, { isPast }),
          ranked.now.rank !== undefined && uncertainRankText([{ ranked, node }]),
        ).join(' '),
    now: explainBasis({ ranked, node }, 'now', now, isPast),
    peak: explainBasis({ ranked, node }, 'peak', hasPeaks ? rankNodeAgain(node, 'peak') : undefined, isPast),
    distance: explainDistance(ranked, node, now, isPast),
    actions: isKnown
      ? podActions({ ranked, node }, snapshot, detail.spec, detail.bounds)
      : podActions({ ranked, node }, snapshot),
    whyNoRequest: whyNoRequest({ ranked, node }, snapshot, isKnown ? detail.spec : undefined),
    counterfactuals: findCounterfactuals(ranked, node, snapshot),
    resources: isKnown ? explainResources({ ranked, node }, detail, memoryQos) : undefined,
    // What may make this explanation wrong or incomplete.
    cautions: [
      ...cautionsFor(ranked, node, snapshot),
      ...(isKnown || detail === undefined ? [] : [detail.unavailable]),
    ],
  };
}

const hiddenResources =
  'It has pod-level resources (spec.resources), which kube-state-metrics does not export; see them with kubectl.';

/** True if its containers don't explain the QoS class of the pod: then it has pod-level resources. */
function hasHiddenResources({ pod }: RankedPod, detail: ExplanationExtras['detail']): boolean {
  if (detail === undefined || 'unavailable' in detail || !detail.isQosClassReported) return false;
  return (
    pod.requestBytes === undefined &&
    pod.qosClass !== undefined &&
    pod.qosClass !== 'BestEffort' &&
    explainQosClass(detail.spec).qosClass === 'BestEffort'
  );
}

export type BasisExplanation = ReturnType<typeof explainBasis>;

function explainBasis(
  { ranked, node }: FoundPod,
  basis: Basis,
  order: NodeOrder | undefined,
  isPast: boolean,
) {
  const { group, rank, usageBytes } = ranked[basis];
  const entry = order && findPod(order, ranked);
  const evictable = order && evictableOf(order);
  const tied = rank === undefined ? [] : (evictable ?? []).filter(({ standing }) => standing.rank === rank);
  return {
    basis,
    group,
    ...rankFields(rank),
    rankedPods: evictable?.length,
    usageBytes,
    values: entry && comparedValues(entry.candidate),
    neighbors: order && entry && !lacksThreshold(node) ? findNeighbors(order, entry, isPast) : [],
    tiedWith: tied.filter((one) => one !== entry).map(({ candidate }) => nameOf(candidate)),
  };
}

function cautionsFor(ranked: RankedPod, node: RankedNode, snapshot: Snapshot): readonly string[] {
  const { windowCoverageRatio, problems } = snapshot;
  // An unknown class of any pod on the node affects the rank of this one.
  const classes = node.pods.map(({ pod }) => pod.priorityClass);
  const subjects = new Set([...classes, nameOf(ranked.pod), node.node.name]);
  const own = problems.filter(({ subject }) => subjects.has(subject));
  return sentences(
    isRanked(node) &&
      !node.complete &&
      `Some pods of this node are missing from the data, so it may be ${lacksThreshold(node) ? 'killed' : 'evicted'} later than shown.`,
    ...workloadCautions(summaryOfPod(ranked, snapshot)),
    orderWarning(node.node.orderDoubts),
    pageCacheNote(node),
    (snapshot.peakCoverageRatio ?? windowCoverageRatio) < 1 && describeCoverage(snapshot),
    ...withoutRepeatedClasses(own, snapshot.priorities).map(
      ({ message, remedy }) => `${message} (${remedy})`,
    ),
  );
}

/** Cautions from the review of the pod's workload, which the advice for one pod would otherwise contradict. */
function workloadCautions(summary: WorkloadSummary | undefined): readonly string[] {
  if (summary === undefined) return [];
  const { leak, recommendedRequestBytes = 0 } = summary;
  const limitBytes = limitToRaise(summary);
  return sentences(
    leak !== undefined &&
      `Its workload ${growthText(leak)}, so a higher priority would only evict other pods.`,
    summary.exception !== undefined &&
      `Its workload has an exception, which advice for one pod may exceed: ${exceptionText(summary)}`,
    limitBytes !== undefined &&
      `The review recommends a request of ${requestText(recommendedRequestBytes)}, which needs a higher limit than its ${requestText(limitBytes)}.`,
  );
}

function describeCoverage(snapshot: Snapshot): string {
  const ratio = snapshot.peakCoverageRatio ?? snapshot.windowCoverageRatio;
  if (ratio === 0) return 'Peaks are unknown: they need the history in a Prometheus.';
  if (!arePeaksKnown(snapshot)) return `Peaks are unknown: ${historyProgress(ratio)}.`;
  return `The peaks cover only ${Math.floor(ratio * 100)}% of the window so far, so they may be too low.`;
}
