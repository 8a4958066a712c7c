/** What to do about a node or a pod in danger: commands to copy, each tried in the simulator first. */

import { type NamespaceBounds, noBounds } from '../../cluster/namespace-bounds.ts';
import { hasInputDoubt } from '../../cluster/order-doubts.ts';
import { conditionOf } from '../../kubelet/conditions.ts';
import { type RowSignal, rowOf } from '../../ranking/signal-row.ts';
import type { FoundPod, RankedNode, RankedPod, Snapshot } from '../../ranking/snapshot.ts';
import { isDanger, verdictsByCondition } from '../../ranking/worst-signal.ts';
import { exceededBounds } from '../../sizing/namespace-gate.ts';
import {
  explainsRequest,
  highestRequest,
  type MeasuredSpec,
  raiseRequestTo,
} from '../../sizing/request-change.ts';
import { type Action, cordon, deletePod, listServices, requestActions } from '../commands.ts';
import { fits, placeText } from '../counterfactuals.ts';
import { workloadOfPod } from '../covering-request.ts';
import { findOutsideUse, isInDanger } from '../node-state.ts';
import { amountText } from '../signal-wording.ts';
import { count, ordinal } from '../wording.ts';
import { obstacleTexts, planRequest } from './pod-request.ts';
import { planRemoval, type Removal } from './removal.ts';
import { podNames } from './trial.ts';

/**
 * Actions for a node that evicts pods for any signal, or soon will; empty for others.
 * @param outsideUseOf compares all nodes, so calls for many nodes should share it.
 */
export function nodeActions(
  node: RankedNode,
  snapshot: Snapshot,
  outsideUseOf = findOutsideUse(snapshot.nodes),
): readonly Action[] {
  const signals = verdictsByCondition(node).map(({ signal }) => signal);
  return signalActions(node, signals, snapshot, outsideUseOf);
}

/** The same for some signals. */
export function signalActions(
  node: RankedNode,
  signals: readonly RowSignal[],
  snapshot: Snapshot,
  outsideUseOf = findOutsideUse(snapshot.nodes),
): readonly Action[] {
  const rows = signals.map((signal) => rowOf(node, signal)).filter(({ state }) => isDanger(state));
  if (snapshot.isPast || rows.length === 0) return [];
  const { name } = node.node;
  const outsideUse = signals.includes('memory.available') ? outsideUseOf(node) : undefined;
  const removals = (hasInputDoubt(node.node) ? [] : rows).flatMap((row) => {
    const removal = planRemoval(row);
    return removal === undefined ? [] : removalActions(removal, row.signal, snapshot);
  });
  return [
    ...(outsideUse === undefined
      ? []
      : listServices(name, `shows which services use the memory. ${outsideUse}`)),
    ...cordon(name, snapshot),
    ...removals.filter(({ command }, i) => removals.findIndex((one) => one.command === command) === i),
  ];
}

function removalActions(removal: Removal, signal: RowSignal, snapshot: Snapshot): readonly Action[] {
  const { place, headroom, stillEvicted } = removal;
  const outcome =
    stillEvicted === 0
      ? `then ${amountText(headroom, signal)} of headroom`
      : `${count(stillEvicted, 'pod')} still to be evicted`;
  // Its page cache may stay on the node.
  const bound = place.freed < (place.usage ?? 0) ? 'at least ' : '';
  const files = conditionOf(signal) === 'DiskPressure' ? ' by deleting its local files' : '';
  return deletePod(
    place.pod,
    `frees ${bound}${amountText(place.freed, signal)}${files}; ${outcome}`,
    snapshot,
  );
}

/**
 * What keeps a pod from being evicted: a request that covers its usage, or deleting a less important pod.
 * @param spec the pod's containers; without them no request can be changed.
 */
export function podActions(
  found: FoundPod,
  snapshot: Snapshot,
  spec?: MeasuredSpec,
  bounds: NamespaceBounds = noBounds,
): readonly Action[] {
  const { ranked, node } = found;
  if (snapshot.isPast || ranked.now.rank === undefined || isDoubted(found)) return [];
  const removal = isInDanger(node) ? planRemoval(node.signals['memory.available']) : undefined;
  return [
    ...(spec === undefined ? [] : raiseRequest(found, snapshot, spec, bounds)),
    ...(removal?.saved.includes(ranked.pod) ? removalActions(removal, 'memory.available', snapshot) : []),
  ];
}

function isDoubted({ ranked, node }: FoundPod): boolean {
  return hasInputDoubt(node.node) || ranked.pod.isDoubted === true;
}

/** For a pod that exceeds its request, now or at its peak: in place if the kubelet supports it, and in its workload. */
function raiseRequest(
  { ranked, node }: FoundPod,
  snapshot: Snapshot,
  spec: MeasuredSpec,
  bounds: NamespaceBounds,
): readonly Action[] {
  if (!explainsRequest(spec, ranked.pod)) return [];
  const plan = planRequest({ ranked, node }, snapshot, highestRequest(spec));
  if (plan === undefined || 'obstacle' in plan) return [];
  const { requestBytes, place, evictedInstead } = plan;
  const change = raiseRequestTo(spec, requestBytes);
  if (change === undefined) return [];
  const instead =
    evictedInstead.length === 0 ? '' : `; the kubelet evicts ${podNames(evictedInstead)} in its place`;
  const effect = `covers its usage: ${placeText(place)} to be evicted instead of ${ordinal(ranked.now.rank ?? 0)}${instead}`;
  const { cluster, namespace, name, workload } = ranked.pod;
  const specs = { before: spec, after: change.spec };
  const exceededBy = (subject: string, pods: readonly RankedPod[]): string[] => {
    const requestsBytes = pods.map(({ pod }) => pod.requestBytes ?? requestBytes);
    return exceededBounds([
      { cluster, namespace, subject, bounds, requestsBytes, newRequestBytes: requestBytes, specs },
    ]);
  };
  const exceeded = {
    byPod: exceededBy(name, [ranked]),
    byWorkload: exceededBy(`${workload.kind}/${workload.name}`, workloadOfPod(ranked, snapshot).replicas),
  };
  return requestActions(
    { ranked, node },
    { change, effect, hasRoom: fits(ranked, node, requestBytes), exceeded },
    snapshot,
  );
}

/** Why no higher request is offered for a pod that exceeds its request. */
export function whyNoRequest(found: FoundPod, snapshot: Snapshot, spec?: MeasuredSpec): string | undefined {
  if (snapshot.isPast || isDoubted(found)) return undefined;
  const isKnown = spec !== undefined && explainsRequest(spec, found.ranked.pod);
  const plan = planRequest(found, snapshot, isKnown ? highestRequest(spec) : undefined);
  return plan !== undefined && 'obstacle' in plan ? obstacleTexts[plan.obstacle] : undefined;
}
