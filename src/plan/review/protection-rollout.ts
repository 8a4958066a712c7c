/** What it takes to apply a protection plan: patches and nodes. */

import type { Protection } from '../../explain/advice/planner/protection.ts';
import { summarizeHourlyPeaks } from '../../explain/sizing/hourly-peaks.ts';
import { exceededBounds, type Raise } from '../../explain/sizing/namespace-gate.ts';
import {
  explainsRequest,
  highestRequest,
  type MeasuredSpec,
  raiseRequestTo,
} from '../../explain/sizing/request-change.ts';
import { type WorkloadPatch, workloadPatch } from '../../explain/sizing/workload-patch.ts';
import { type BoundsLookup, boundsOfPod } from '../../rank/cluster/pods/namespace-bounds.ts';
import type { WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { RankedPod } from '../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import { groupPods } from '../../rank/ranking/workload-pods.ts';
import { estimateNodes } from '../placement/nodes-needed.ts';
import type { ReviewFacts } from './workload-sizing.ts';

export interface ProtectionPatch {
  readonly change: Protection['changes'][number];
  readonly patch: WorkloadPatch | undefined;
  /** Whether some or all of the change is missing from the patch. */
  readonly isByHand: boolean;
  /** Set if limits allow only this request for each pod, which is less than planned. */
  readonly limitedToBytes: number | undefined;
}

export interface NodesNeeded {
  readonly now: number;
  readonly planned: number;
}

export function protectionPatches(
  { changes }: Protection,
  { nodes }: Snapshot,
  facts: ReviewFacts,
): readonly ProtectionPatch[] {
  const podsOf = groupPods(nodes);
  return changes.map((change) => {
    const { newRequestBytes, newPriorityClass } = change;
    const spec = busiestSpec(change, podsOf.get(workloadKeyText(change)) ?? [], facts);
    const allowedBytes = Math.min(newRequestBytes ?? 0, spec === undefined ? 0 : highestRequest(spec));
    const raised = spec && raiseRequestTo(spec, allowedBytes);
    const patch = workloadPatch(change, {
      ...(newPriorityClass === undefined ? {} : { priorityClassName: newPriorityClass }),
      ...raised?.patch,
    });
    const isByHand = patch === undefined || (newRequestBytes !== undefined && raised === undefined);
    const isLimited = !isByHand && allowedBytes < (newRequestBytes ?? 0);
    return { change, patch, isByHand, limitedToBytes: isLimited ? allowedBytes : undefined };
  });
}

export function boundsExceededByProtection(
  { changes }: Protection,
  { nodes }: Snapshot,
  facts: ReviewFacts,
  boundsOf: BoundsLookup,
): string[] {
  const podsOf = groupPods(nodes);
  const raises = changes.flatMap((change): Raise[] => {
    const { cluster, namespace, kind, name, newRequestBytes } = change;
    if (newRequestBytes === undefined) return [];
    const pods = podsOf.get(workloadKeyText(change)) ?? [];
    const before = busiestSpec(change, pods, facts);
    const after = before && raiseRequestTo(before, Math.min(newRequestBytes, highestRequest(before)))?.spec;
    return [
      {
        cluster,
        namespace,
        subject: `${kind}/${name}`,
        bounds: pods[0] ? boundsOfPod(boundsOf(change), pods[0].pod) : boundsOf(change),
        requestsBytes: pods.map(({ pod }) => pod.requestBytes ?? newRequestBytes),
        newRequestBytes,
        specs: before && after && { before, after },
      },
    ];
  });
  return exceededBounds(raises);
}

/**
 * The spec of the replica that exceeds its request the most, with the peaks of its containers if there is history. That
 * skips replicas that were already resized in place.
 */
function busiestSpec(
  workload: WorkloadKey,
  pods: readonly RankedPod[],
  facts: ReviewFacts,
): MeasuredSpec | undefined {
  const peaks = [...(facts.historyOf(workload).containerHours?.() ?? [])].flatMap(([name, hours]) => {
    const hourly = summarizeHourlyPeaks(hours, undefined);
    return hourly === undefined ? [] : [[name, hourly.peakBytes] as const];
  });
  const excessOf = ({ pod }: RankedPod): number => (pod.usageBytes ?? 0) - (pod.requestBytes ?? 0);
  for (const { pod } of pods.toSorted((a, b) => excessOf(b) - excessOf(a))) {
    const spec = facts.specOf(pod);
    if (spec === undefined || !explainsRequest(spec, pod)) continue;
    return peaks.length === 0 ? spec : { ...spec, containerUsage: new Map(peaks) };
  }
  return undefined;
}

/** Undefined if it cannot be estimated. */
export function nodesNeeded(
  { changes }: Protection,
  { nodes }: Snapshot,
  facts: ReviewFacts,
): NodesNeeded | undefined {
  const podsOf = groupPods(nodes);
  const workloads = changes.map((change) => ({
    pods: podsOf.get(workloadKeyText(change)) ?? [],
    recommendation: { requestBytes: change.newRequestBytes },
  }));
  const estimate = estimateNodes(nodes, workloads, facts);
  if ('unknown' in estimate) return undefined;
  return { now: estimate.now.nodes, planned: estimate.recommended.nodes };
}
