/** The nodes that a pool can give up, or why it keeps them, in words. */

import { readableBytes } from '../../../base/foundation/byte-text.ts';
import { formatDate } from '../../../base/foundation/time.ts';
import { count, enumerate, sentences } from '../../../base/foundation/words.ts';
import {
  isEvidenceMissing,
  type KeptNode,
  keepReasons,
  type NodeNeed,
  type PoolCapacity,
  type Removal,
  type RemovalLimit,
} from '../../../rank/cluster/pools/pool-figures.ts';
import { seemsRoomy } from './pool-wording.ts';
import { apiFlag, hasReadApi, maxNamedNodes } from './removal-steps.ts';

/** If the review has already queried the Kubernetes API, it needs more permissions, and `apiFlag` would not help. */
function apiReview({ unlisted = [] }: Removal): string {
  return unlisted.length > 0
    ? `a review with permission to list ${enumerate(unlisted)}`
    : `review ${apiFlag}`;
}

/**
 * Whether the advice must say why no node can be removed. A pool without a spare node is obviously full, so it needs a reason
 * only if the Kubernetes API shows one that the series in Prometheus didn't.
 */
function needsReason(pool: PoolCapacity, removal: Removal): boolean {
  if (pool.nodes === 1) return false;
  if (seemsRoomy(pool) || pool.spareNodes) return true;
  const { kept = [], limit } = removal;
  return hasReadApi(removal) && (kept.length > 0 || (limit.holder ?? limit.drivers) !== undefined);
}

function offerText(removal: Removal): string {
  const { nodes, afterPlan, limit } = removal;
  if (nodes.length === 0) return `No node can be removed before the changes, because ${keepReason(limit)}.`;
  const offer = hasReadApi(removal)
    ? `Drain ${enumerate(nodes, maxNamedNodes)}`
    : `${count(nodes.length, 'node')} can go`;
  const until = afterPlan.length > nodes.length ? ' before the changes' : '';
  return `${offer}, but no more${until}, because ${keepReason(limit)}.`;
}

function earlierPeakText({ earlierPeak }: Removal): string | undefined {
  if (earlierPeak === undefined) return undefined;
  const { usedBytes, atMs, keptNodes } = earlierPeak;
  return `A peak of ${readableBytes(usedBytes)} on ${formatDate(atMs)} keeps ${count(keptNodes, 'node')} that could go otherwise.`;
}

export function removalAdvice(pool: PoolCapacity): readonly string[] {
  const { removal, unknownRequests } = pool;
  if (removal === undefined) return [];
  const { afterPlan, kept = [], gapHours, limit } = removal;
  if (afterPlan.length === 0) {
    if (!removal.earlierPeak && !needsReason(pool, removal)) return [];
    const subject = pool.drainedNodes?.length ? 'No other node' : 'No node';
    const verdict = `${subject} ${isEvidenceMissing(limit) ? 'is offered' : 'can be removed'}`;
    return sentences(
      `${verdict}, because ${keepReason(limit)}.`,
      earlierPeakText(removal),
      ...keptText(kept),
      evidenceStep(removal),
    );
  }
  return sentences(
    offerText(removal),
    earlierPeakText(removal),
    ...keptText(kept),
    unknownRequests > 0 && `The unknown requests of ${count(unknownRequests, 'pod')} are estimated.`,
    gapHours !== undefined &&
      `Its history has a gap of ${gapHours} hours, which are taken to be like the same hours of other days.`,
  );
}

/** Nodes are also drained for repairs, so a drain alone is no evidence that they can be deleted. */
export function deletionText(removal: Removal, them: 'it' | 'them'): string {
  if (!hasReadApi(removal)) return `To check ${them} for data, run ${apiReview(removal)}.`;
  if (removal.unplaced) return `Keep ${them}, because ${keepReason(removal.unplaced)}.`;
  return `If a review named ${them}, and the drain was a week ago, delete ${them}.`;
}

function keptText(kept: readonly KeptNode[]): readonly string[] {
  return keepReasons.flatMap((reason) => {
    const withReason = kept.filter((keptNode) => keptNode.reason === reason);
    if (withReason.length === 0) return [];
    const [nodes, holders] = (['node', 'holder'] as const).map((field) =>
      enumerate(
        withReason.map((keptNode) => keptNode[field]),
        3,
      ),
    );
    const causes: Readonly<Record<KeptNode['reason'], string>> = {
      local_volume: `the data of ${holders} is on a local volume`,
      unused_volume: `the data of the ${withReason.length > 1 ? 'claims' : 'claim'} ${holders} is on a local volume`,
      volume_server: `the data of ${holders} is served from there`,
      host_path: `${holders} may have data in a hostPath`,
      empty_dir: `the data of ${holders} is in an emptyDir`,
      protected_node: 'an annotation forbids autoscalers to scale down there',
      protected_pod: `an annotation forbids autoscalers to evict ${holders}`,
      unknown_volume: `the data of ${holders} may be on a local volume`,
      disruption_budget: `a disruption budget may refuse to evict ${holders}`,
      no_owner: `no controller would recreate ${holders}`,
    };
    return `Keep ${nodes}, because ${causes[reason]}.`;
  });
}

function evidenceStep(removal: Removal): string | undefined {
  const { kind, days, drivers } = removal.limit;
  if (drivers)
    return `If that data is stored outside the cluster, add --review.off-node-drivers=${drivers.join(',')}.`;
  if (kind === 'unknown_volume_node' && hasReadApi(removal))
    return 'Give that volume a node affinity for its node, or delete it if its data is not needed.';
  const run = `Run ${apiReview(removal)}`;
  if (kind === 'short_history' && days)
    return `If ${days > 1 ? `these ${days} days were` : 'that day was'} typical, add --window.duration=${days}d.`;
  if (kind === 'grew') return 'Review again in a day.';
  if (kind === 'unknown_zones') return `${run}, or export the zones of nodes (see evictrank check).`;
  const hasUnreadVolumes = removal.kept?.some(({ reason }) => reason === 'unknown_volume');
  return hasUnreadVolumes || kind === 'unknown_volume_node' || kind === 'three_replicas'
    ? `${run}, which reads that from the cluster.`
    : undefined;
}

const resourceNames: Readonly<Record<string, string>> = { cpu: 'CPU', pods: 'a place within the pod limit' };

function needText(need: NodeNeed): string {
  switch (need) {
    case 'zone':
      return 'is the last of its zone';
    case 'control_plane':
      return 'runs the control plane';
    case 'protected_node':
      return 'is protected';
    case 'protected_pod':
    case 'disruption_budget':
    case 'no_owner':
      return 'has a pod that must stay';
    default:
      return 'may have data';
  }
}

/** Completes "No node can be removed, because". */
export function keepReason({
  kind,
  resource = '',
  node,
  holder,
  drivers = [],
  needs = [],
  isAfterPlan,
}: RemovalLimit): string {
  const step = `${isAfterPlan ? 'with the requests that are planned or wait for a decision, ' : ''}a drain and a failure could`;
  const reasons: Readonly<Record<RemovalLimit['kind'], string>> = {
    requests: `${step} leave pods waiting for ${resourceNames[resource] ?? resource}`,
    overload: `${step} overload ${node}`,
    stateful_set: `the StatefulSet ${holder} runs each pod on a node of its own, and needs another node after a failure`,
    placement: `${step} leave ${holder} without a node that its volumes and placement rules allow`,
    earlier_usage: 'its pods used more in an earlier week',
    last_nodes: 'the pool needs two nodes to survive a failure',
    three_replicas: `the three replicas of ${holder} may each require a node of their own`,
    needed_nodes: `each remaining node ${[...new Set(needs.map(needText))].join(' or ')}`,
    control_plane: 'its nodes run the control plane',
    reserved: 'its nodes are reserved',
    scales: 'it scales by itself',
    held_raises: 'it already lacks room for higher requests that its pods need',
    waiting_pods: 'pods are waiting for memory',
    short_history: 'its history is too short to show its busiest time',
    gaps: 'its history has gaps that may hide its busiest time',
    took_over: "it may have taken over another pool's pods, whose busiest time it has not seen yet",
    grew: 'its pods request more than at this hour of earlier days, so its next busy time is unknown',
    pod_limit: 'it is unknown how close its nodes came to their pod limit',
    unknown_zones: `the volume of ${holder} is in an unknown zone`,
    unknown_volume_node: `the volume ${holder} may have data on any node`,
    unknown_driver: `the storage ${drivers.length > 1 ? 'drivers' : 'driver'} ${enumerate(drivers)} may keep data on any node`,
    changed_template: `the template of ${holder} has amounts that no pod has run with yet`,
    late_samples: 'the newest samples are late, and no request is lowered until they arrive',
    earlier_unread: 'its usage in earlier weeks has not been read',
    missing_data: 'data about its nodes or pods is missing',
  };
  return reasons[kind];
}
