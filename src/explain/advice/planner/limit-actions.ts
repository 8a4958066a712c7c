/** What to do about a container that was killed at its memory limit, or is close to it. */

import { quantityOfBytes, quantityToNumber } from '../../../base/foundation/quantity.ts';
import { requestText } from '../../../base/foundation/words.ts';
import {
  type ContainerSpec,
  hasPodLevelResources,
  listContainers,
  type PodSpec,
} from '../../../base/kubelet/pod-spec.ts';
import { podRequest } from '../../../base/kubelet/request.ts';
import { type NamespaceBounds, noBounds } from '../../../rank/cluster/pods/namespace-bounds.ts';
import type { Pod } from '../../../rank/cluster/pods/pod.ts';
import type { FoundPod } from '../../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import type { WorkloadSummary } from '../../../rank/ranking/workload-size.ts';
import { canReview, inItsCluster, kubectl, workloadWords } from '../../commands/spelling.ts';
import { wasKilled } from '../../sizing/gate.ts';
import { growthStep } from '../../sizing/growth-text.ts';
import { injectorOf } from '../../sizing/injected-containers.ts';
import { limitToRaise } from '../../sizing/limit-to-raise.ts';
import { memoryOf } from '../../sizing/memory-amount.ts';
import { exceededBounds } from '../../sizing/namespace-gate.ts';
import type { PlanEntry } from '../../sizing/plan-entry.ts';
import {
  type Action,
  cautions,
  ifValid,
  raiseLimit,
  restartWorkload,
  rollingKinds,
} from '../remedies/commands.ts';
import { summaryOfPod, workloadOfPod } from '../remedies/covering-request.ts';
import { limitToSet } from '../remedies/kill-fix.ts';
import { nearestLimitDanger } from '../threats/near-limit.ts';
import { plannedActions, plannedRaise, roomWarnings } from './planned-raise.ts';
import { outgrowsNode } from './raise-room.ts';

/** The containers of a pod, and the quotas and limit ranges of its namespace. */
interface KnownSpec {
  readonly spec: PodSpec;
  readonly bounds?: NamespaceBounds | undefined;
}

/**
 * Offers a restart for a container that grows, and a higher limit if the review recommends one. Growth that may be a leak gets no
 * higher limit.
 */
export function limitActions(found: FoundPod, snapshot: Snapshot, known?: KnownSpec): readonly Action[] {
  const { pod } = found.ranked;
  if (snapshot.isPast || pod.isDoubted) return [];
  const danger = nearestLimitDanger(found);
  const summary = summaryOfPod(found.ranked, snapshot);
  const isLeaking = summary?.leak !== undefined;
  const restart = isLeaking
    ? `restarts its pods before the kernel kills them. Take a heap dump first, and ${growthStep}`
    : `if it leaks: restarts its pods before the kernel kills them. ${cautions.restart}`;
  if (danger?.wantedLimitBytes !== undefined) return makeRoom(pod, danger.wantedLimitBytes, snapshot);
  const needsLimit = danger !== undefined || (summary !== undefined && wasKilled(summary));
  return [
    ...(needsLimit && !isLeaking ? higherLimit(found, snapshot, known) : []),
    ...(danger?.secondsLeft === undefined
      ? []
      : restartWorkload(pod, restart, snapshot).map((action) => ({ ...action, caution: cautions.restart }))),
  ];
}

/** The kubelet defers a resize until the requests on the node leave room for it. */
function makeRoom({ cluster, node }: Pod, wantedBytes: number, snapshot: Snapshot): readonly Action[] {
  return ifValid([node], {
    command: inItsCluster({ words: ['describe', 'node', node], cluster }, snapshot),
    effect: `shows the requests on its node. The resize to ${requestText(wantedBytes)} waits for room there: move another pod away, or lower its request`,
  });
}

interface Raise {
  readonly container: string;
  readonly fromBytes: number;
  readonly bytes: number;
}

function higherLimit(found: FoundPod, snapshot: Snapshot, known?: KnownSpec): readonly Action[] {
  const { ranked } = found;
  const { summary, replicas } = workloadOfPod(ranked, snapshot);
  const { entry } = plannedRaise(found, snapshot) ?? {};
  if (summary === undefined || summary.earlierNeed || (entry && holdsRaiseBack(entry))) return [];
  if (entry?.killFix) {
    const { requestBytes } = entry.killFix;
    if (known === undefined) return askReview(ranked.pod, requestBytes, snapshot);
    const effect = `raises its limit, and its request to ${requestText(requestBytes)} per pod; restarts its pods`;
    return plannedActions(found, entry, effect, snapshot);
  }
  const raise = known && (ofOnlyContainer(summary, known.spec) ?? afterKill(summary, known.spec, snapshot));
  // The plan has not tried a higher limit, unless that ends kills. Only a limit that no patch reaches gets a command here.
  const isForReview = entry !== undefined && summary.killedByHand === undefined;
  if (known === undefined || raise === undefined || isForReview) {
    const { recommendedRequestBytes: bytes } = summary;
    // Refer to the review, because splitting the amount needs the peaks of each container, which only the review has.
    const isSplit = bytes !== undefined && limitToRaise(summary) !== undefined && !summary.sparedBytes;
    return isSplit ? askReview(ranked.pod, bytes, snapshot) : [];
  }
  const { cluster, namespace, workload } = ranked.pod;
  const { container, fromBytes, bytes } = raise;
  const after = withMemory(known.spec, raise);
  const newRequestBytes = quantityToNumber(podRequest(after, 'memory'));
  if (outgrowsNode(found, snapshot, newRequestBytes)) return [];
  const exceeded = exceededBounds([
    {
      cluster,
      namespace,
      subject: `${workload.kind}/${workload.name}`,
      bounds: known.bounds ?? noBounds,
      requestsBytes: replicas.map(({ pod }) => pod.requestBytes ?? newRequestBytes),
      newRequestBytes,
      specs: { before: known.spec, after },
    },
  ]);
  const effect = `raises its limit from ${requestText(fromBytes)} to the recommended ${requestText(bytes)}, and its request too; restarts its pods`;
  return raiseLimit(
    ranked.pod,
    { container, bytes, effect, exceeded: [...exceeded, ...roomWarnings(snapshot)] },
    snapshot,
  );
}

function holdsRaiseBack({ status, heldRaiseNote, isRefused }: PlanEntry): boolean {
  return (
    status === 'unsafe' || status === 'set_elsewhere' || heldRaiseNote !== undefined || isRefused === true
  );
}

/** Returns the raise for a pod with only one container, which gets the whole amount that is recommended for the pod. */
function ofOnlyContainer(summary: WorkloadSummary, spec: PodSpec): Raise | undefined {
  const [only] = spec.containers;
  const [fromBytes, bytes] = [limitToRaise(summary), summary.recommendedRequestBytes];
  const isAlone =
    listContainers(spec).length === 1 && !hasPodLevelResources(spec) && !memoryOf(spec.overhead);
  return only && isAlone && fromBytes && bytes ? { container: only.name, fromBytes, bytes } : undefined;
}

/** Returns the raise for the container that was killed at its limit, if the workload's template sets that limit. */
function afterKill(summary: WorkloadSummary, spec: PodSpec, { requestMargin }: Snapshot): Raise | undefined {
  const [killed] = summary.killedContainers ?? [];
  if (killed?.limitBytes === undefined || killed.isLimitRaised || killed.byHand === 'pod_limit')
    return undefined;
  const { name: container, limitBytes: fromBytes } = killed;
  const isSized = killed.byHand !== undefined || (summary.sparedBytes && summary.abstention === undefined);
  if (!isSized || hasPodLevelResources(spec) || injectorOf(container) !== undefined) return undefined;
  return {
    container,
    fromBytes,
    bytes: limitToSet(container, fromBytes, { summary, margin: requestMargin }),
  };
}

function withMemory(spec: PodSpec, { container, bytes }: Raise): PodSpec {
  const memory = quantityOfBytes(bytes);
  const raised = (listed: ContainerSpec): ContainerSpec =>
    listed.name === container
      ? { ...listed, requests: { ...listed.requests, memory }, limits: { ...listed.limits, memory } }
      : listed;
  return {
    ...spec,
    containers: spec.containers.map(raised),
    initContainers: spec.initContainers.map(raised),
  };
}

function askReview(
  { cluster, namespace, workload }: Pod,
  bytes: number,
  snapshot: Snapshot,
): readonly Action[] {
  if (!rollingKinds.has(workload.kind) || !canReview(snapshot)) return [];
  const object = `${workload.kind.toLowerCase()}/${workload.name}`;
  return ifValid([namespace, workload.name], {
    command: kubectl(
      [
        'evictrank',
        'review',
        ...workloadWords(object, { cluster, namespace }, snapshot),
        '--patch',
        '--raise-limits',
      ],
      snapshot,
    ),
    effect: `prints the request and limit of each container, for the recommended ${requestText(bytes)} per pod`,
  });
}
