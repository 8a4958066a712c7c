/** What to do about a node or a pod in danger: commands to copy, each tried in the simulator first. */

import { conditionOf } from '../../../base/kubelet/conditions.ts';
import { rankInWords } from '../../../base/kubelet/place.ts';
import { type NamespaceBounds, noBounds } from '../../../rank/cluster/pods/namespace-bounds.ts';
import { hasInputDoubt } from '../../../rank/cluster/problems/order-doubts.ts';
import type { FoundPod, RankedNode, RankedPod } from '../../../rank/ranking/ranked-node.ts';
import { type RowSignal, rowOf, type SignalRow } from '../../../rank/ranking/signal-row.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { verdictsByCondition } from '../../../rank/ranking/worst-signal.ts';
import type { Target } from '../../commands/spelling.ts';
import { exceededBounds } from '../../sizing/namespace-gate.ts';
import {
  explainsRequest,
  highestRequest,
  type MeasuredSpec,
  raiseRequestTo,
} from '../../sizing/request-change.ts';
import { findSystemUse, type SystemUseOf } from '../causes/system-use.ts';
import { type Action, cordon, listProcesses, requestActions } from '../remedies/commands.ts';
import { fits, placeText } from '../remedies/counterfactuals.ts';
import { workloadOfPod } from '../remedies/covering-request.ts';
import { needsAction } from '../threats/need-for-action.ts';
import { diskPodActions, kubeletCheck, outsidePodsActions } from './disk-actions.ts';
import { plannedActions, plannedRaise } from './planned-raise.ts';
import { type HelpfulRequest, needsRequest, obstacleTexts, planRequest } from './pod-request.ts';
import { planRemoval } from './removal.ts';
import { removalActions } from './removal-action.ts';
import { podNames } from './trial.ts';

/**
 * Actions for a node that evicts pods for any signal, or may soon; empty for others.
 */
export function nodeActions(
  node: RankedNode,
  snapshot: Snapshot,
  systemUseOf = findSystemUse(snapshot.nodes),
): readonly Action[] {
  const signals = verdictsByCondition(node).map(({ signal }) => signal);
  return signalActions(node, signals, snapshot, systemUseOf);
}

/** Works like `nodeActions`, but only for the given signals. */
export function signalActions(
  node: RankedNode,
  signals: readonly RowSignal[],
  snapshot: Snapshot,
  systemUseOf = findSystemUse(snapshot.nodes),
): readonly Action[] {
  if (snapshot.isPast) return [];
  const all = signals.map((signal) => rowOf(node, signal));
  const rows = all.filter((row) => needsAction(node, row));
  const checks = all
    .filter((row) => isDisk(row) && (rows.includes(row) || node.node.conditions?.includes('DiskPressure')))
    .flatMap((row) => kubeletCheck(node, row, snapshot));
  const removals = (hasInputDoubt(node.node) ? [] : rows).flatMap((row) => {
    if (isDisk(row)) return diskPodActions(node, row, snapshot);
    // If system services cause the shortage, don't advise deleting a healthy pod.
    const removal = isOfSystem(node, row, systemUseOf) ? undefined : planRemoval(row);
    return removal === undefined ? [] : removalActions(removal, row.signal, snapshot);
  });
  return [
    ...safeActions(node, rows, snapshot, systemUseOf),
    ...removals.filter(({ command }, i) => removals.findIndex((one) => one.command === command) === i),
    ...checks,
  ];
}

/**
 * Returns the actions that end no pod, and so need no simulation.
 * @param rows the signals that need action.
 */
export function safeActions(
  node: RankedNode,
  rows: readonly SignalRow[],
  target: Target,
  systemUseOf: SystemUseOf,
): readonly Action[] {
  if (rows.length === 0) return [];
  return [
    ...(rows.some((row) => isOfSystem(node, row, systemUseOf)) ? listProcesses(node.node, target) : []),
    ...rows.filter(isDisk).flatMap((row) => outsidePodsActions(node, row, target)),
    ...cordon(node.node, target),
  ];
}

function isOfSystem(node: RankedNode, { signal }: SignalRow, systemUseOf: SystemUseOf): boolean {
  return signal === 'memory.available' && systemUseOf(node) !== undefined;
}

function isDisk({ signal }: SignalRow): boolean {
  return conditionOf(signal) === 'DiskPressure';
}

/**
 * What keeps a pod from being evicted: a request that covers its usage, or deleting a less important pod or the one that fills the disk.
 * @param spec the pod's containers; without them only the plan can change a request.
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
  if (ranked.now.group === undefined || ranked.now.group === 'protected') return forDisk;
  const memory = node.signals['memory.available'];
  const mayRemove = needsAction(node, memory) && findSystemUse(snapshot.nodes)(node) === undefined;
  const removal = mayRemove ? planRemoval(memory) : undefined;
  return [
    ...forDisk,
    ...(needsRequest(ranked) ? raiseRequest(found, snapshot, spec, bounds) : []),
    ...(removal?.saved.includes(ranked.pod) ? removalActions(removal, 'memory.available', snapshot) : []),
  ];
}

function isDoubted({ ranked, node }: FoundPod): boolean {
  return hasInputDoubt(node.node) || ranked.pod.isDoubted === true;
}

/**
 * Returns the commands that raise the request of a pod that exceeds it, now or at its peak. One changes the workload, and another
 * resizes the pod in place if the kubelet supports that.
 */
function raiseRequest(
  { ranked, node }: FoundPod,
  snapshot: Snapshot,
  spec: MeasuredSpec | undefined,
  bounds: NamespaceBounds,
): readonly Action[] {
  const isKnown = spec !== undefined && explainsRequest(spec, ranked.pod);
  const requestPlan = isKnown ? planRequest({ ranked, node }, snapshot, highestRequest(spec)) : undefined;
  const helpful = requestPlan === undefined || 'obstacle' in requestPlan ? undefined : requestPlan;
  const effect = helpful ? effectOf(helpful, ranked) : 'sets the request that the review advises';
  const planned = templateActions({ ranked, node }, `${effect}; restarts its pods`, snapshot);
  const change = spec && helpful && raiseRequestTo(spec, helpful.requestBytes);
  if (!spec || !helpful || !change) return planned ?? [];
  const { requestBytes } = helpful;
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
    {
      change,
      effect,
      hasRoom: fits(ranked, node, requestBytes),
      exceeded,
      planned,
    },
    snapshot,
  );
}

/**
 * Returns the commands that apply the plan's patch, or undefined without a plan. A patch that ends OOM kills is left out, because
 * `limitActions` offers it.
 */
function templateActions(found: FoundPod, effect: string, snapshot: Snapshot): readonly Action[] | undefined {
  const planned = plannedRaise(found, snapshot);
  if (planned === undefined) return undefined;
  const { entry, refusal } = planned;
  return entry && !refusal && !entry.killFix ? plannedActions(found, entry, effect, snapshot) : [];
}

function effectOf({ place, evictedInstead }: HelpfulRequest, { now }: RankedPod): string {
  if (place === undefined) return 'covers its usage, so that the scheduler reserves that memory';
  const instead =
    evictedInstead.length === 0 ? '' : `; the kubelet evicts ${podNames(evictedInstead)} in its place`;
  const before = now.rank === undefined ? '' : ` instead of ${rankInWords(now.rank)}`;
  return `covers its usage: ${placeText(place)} to be evicted${before}${instead}`;
}

/** Why no higher request is offered for a pod that exceeds its request. */
export function whyNoRequest(found: FoundPod, snapshot: Snapshot, spec?: MeasuredSpec): string | undefined {
  if (snapshot.isPast || isDoubted(found)) return undefined;
  const planned = plannedRaise(found, snapshot);
  if (planned?.refusal && (needsRequest(found.ranked) || planned.entry?.heldRaiseNote))
    return planned.refusal;
  const isKnown = spec !== undefined && explainsRequest(spec, found.ranked.pod);
  const plan = planRequest(found, snapshot, isKnown ? highestRequest(spec) : undefined);
  if (plan === undefined || !('obstacle' in plan)) return undefined;
  // The plan has judged all other obstacles.
  return planned === undefined || plan.obstacle === 'order' ? obstacleTexts[plan.obstacle] : undefined;
}
