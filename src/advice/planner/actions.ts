/** What to do about a node or a pod in danger: commands to copy, each tried in the simulator first. */

import { type NamespaceBounds, noBounds } from '../../cluster/namespace-bounds.ts';
import { hasInputDoubt } from '../../cluster/order-doubts.ts';
import { conditionOf } from '../../kubelet/conditions.ts';
import { type RowSignal, rowOf, type SignalRow } from '../../ranking/signal-row.ts';
import type { FoundPod, RankedNode, RankedPod, Snapshot } from '../../ranking/snapshot.ts';
import { verdictsByCondition } from '../../ranking/worst-signal.ts';
import { exceededBounds } from '../../sizing/namespace-gate.ts';
import {
  explainsRequest,
  highestRequest,
  type MeasuredSpec,
  raiseRequestTo,
} from '../../sizing/request-change.ts';
import { type Action, cordon, listServices, requestActions } from '../commands.ts';
import { fits, placeText } from '../counterfactuals.ts';
import { workloadOfPod } from '../covering-request.ts';
import { needsAction } from '../need-for-action.ts';
import { findOutsideUse } from '../node-state.ts';
import { ordinal } from '../wording.ts';
import { diskPodActions, kubeletCheck, outsidePodsActions } from './disk-actions.ts';
import { obstacleTexts, planRequest } from './pod-request.ts';
import { planRemoval } from './removal.ts';
import { removalActions } from './removal-action.ts';
import { podNames } from './trial.ts';

/**
 * Actions for a node that evicts pods for any signal, or may soon; empty for others.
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
  if (snapshot.isPast) return [];
  const { name, conditions = [] } = node.node;
  const all = signals.map((signal) => rowOf(node, signal));
  const rows = all.filter((row) => needsAction(node, row));
  const checks = all
    .filter((row) => isDisk(row) && (rows.includes(row) || conditions.includes('DiskPressure')))
    .flatMap((row) => kubeletCheck(node, row, snapshot));
  if (rows.length === 0) return checks;
  const outsideUse = rows.some(({ signal }) => signal === 'memory.available')
    ? outsideUseOf(node)
    : undefined;
  const removals = (hasInputDoubt(node.node) ? [] : rows).flatMap((row) => {
    if (isDisk(row)) return diskPodActions(node, row, snapshot);
    const removal = planRemoval(row);
    return removal === undefined ? [] : removalActions(removal, row.signal, snapshot);
  });
  return [
    ...(outsideUse === undefined
      ? []
      : listServices(name, `shows which service uses the memory: restart that one. ${outsideUse}`)),
    ...rows.filter(isDisk).flatMap((row) => outsidePodsActions(node, row)),
    ...cordon(name, snapshot),
    ...removals.filter(({ command }, i) => removals.findIndex((one) => one.command === command) === i),
    ...checks,
  ];
}

function isDisk({ signal }: SignalRow): boolean {
  return conditionOf(signal) === 'DiskPressure';
}

/**
 * What keeps a pod from being evicted: a request that covers its usage, or deleting a less important pod or the one that fills the disk.
 * @param spec the pod's containers; without them no request can be changed.
 */
export function podActions(
  found: FoundPod,
  snapshot: Snapshot,
  spec?: MeasuredSpec,
  bounds: NamespaceBounds = noBounds,
): readonly Action[] {
  const { ranked, node } = found;
  if (snapshot.isPast || isDoubted(found)) return [];
  const forDisk = verdictsByCondition(node)
    .map(({ signal }) => rowOf(node, signal))
    .filter((row) => isDisk(row) && needsAction(node, row))
    .flatMap((row) => diskPodActions(node, row, snapshot, ranked.pod));
  if (ranked.now.rank === undefined) return forDisk;
  const memory = node.signals['memory.available'];
  const removal = needsAction(node, memory) ? planRemoval(memory) : undefined;
  return [
    ...forDisk,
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
