/** One trial of rolling out changes in a pool. */
import { sortBy } from '../../base/foundation/sort.ts';
import type { Steps } from '../../base/foundation/steps.ts';
import { type Change, type Changes, changedPod, type ModelPod, memoryIn, raisedPods } from './model.ts';
import { type BoundPod, bind, fitsNowhere, type Host, schedule, unbind } from './scheduler.ts';
import { type TrialRandom, unluckyOrder } from './trial-random.ts';

export interface PendingPod {
  readonly pod: ModelPod;
  /** The node of the pod that it replaces. */
  readonly host?: Host;
}

interface RolloutResult {
  /** The new pods without room, by workload key. These workloads were rolled back. */
  readonly pending: Map<string, readonly PendingPod[]>;
  /** The workloads with a new pod that only fitted once an old one had ended. */
  readonly withoutSurge: Set<string>;
}

/**
 * `cuts_first` and `urgency` both roll out the cuts before the raises. Only `urgency` keeps the given order within each group.
 */
export type RolloutOrder = 'urgency' | 'cuts_first' | 'any';

interface Rollout {
  readonly key: string;
  readonly change: Change;
  readonly oldPods: readonly BoundPod[];
  readonly newPod: ModelPod;
}

const rolloutsAtOnce = 500;

/**
 * Rolls out the changes, and updates `hosts` in place.
 * @param idlePods pods that are on no node. If their request is raised, they must fit after all other changes are rolled out.
 */
export function* rollOut(
  hosts: readonly Host[],
  changes: Changes,
  order: RolloutOrder,
  random: TrialRandom,
  idlePods: readonly ModelPod[] = [],
): Steps<RolloutResult> {
  const running = new Map<string, BoundPod[]>();
  for (const host of hosts)
    for (const pod of host.pods)
      if (changes.has(pod.workload.key))
        running.getOrInsertComputed(pod.workload.key, () => []).push({ pod, host });
  const rollouts: Rollout[] = [];
  for (const [key, change] of changes) {
    const oldPods = running.get(key);
    if (oldPods?.[0]) rollouts.push({ key, change, oldPods, newPod: changedPod(oldPods[0].pod, change) });
  }
  const result: RolloutResult = { pending: new Map(), withoutSurge: new Set() };
  for (const [i, rollout] of inOrder(rollouts, order, random).entries()) {
    if (i % rolloutsAtOnce === rolloutsAtOnce - 1) yield;
    replacePods(rollout, hosts, random, result);
  }
  for (const pod of raisedPods(idlePods, changes))
    if (fitsNowhere(pod, hosts)) result.pending.set(pod.workload.key, [{ pod }]);
  return result;
}

function inOrder(rollouts: readonly Rollout[], order: RolloutOrder, random: TrialRandom): readonly Rollout[] {
  const mixed = order === 'urgency' ? rollouts : unluckyOrder(rollouts, ({ newPod }) => newPod, random);
  if (order === 'any' && random.trial % 4 > 1) return mixed;
  return sortBy(mixed, ({ change }) => Number(change.isRaise), { isDescending: order === 'any' });
}

/** A workload's strategy is not read, so trials alternate between a rolling update and ending all old pods first. */
function replacePods(
  { key, change, oldPods, newPod }: Rollout,
  hosts: readonly Host[],
  random: TrialRandom,
  result: RolloutResult,
): void {
  const { needsSurge, canLeave } = newPod.workload;
  const isRolling = random.trial % 2 === 0;
  const surges = isRolling && needsSurge && !canLeave;
  const started: BoundPod[] = [];
  const pending: BoundPod[] = [];
  if (!isRolling) for (const { pod, host } of oldPods) unbind(pod, host);
  for (const old of oldPods) {
    const pod = changedPod(old.pod, change, newPod);
    let host = surges ? schedule(pod, hosts, random, old.host) : undefined;
    if (surges && host === undefined) result.withoutSurge.add(key);
    if (isRolling) unbind(old.pod, old.host);
    host ??= schedule(pod, hosts, random, old.host);
    if (host !== undefined) started.push({ pod, host });
    else if (!canLeave) pending.push({ pod, host: old.host });
  }
  if (pending.length === 0) return;
  for (const { pod, host } of started) unbind(pod, host);
  // A cut needs no room, because each smaller pod fits where the old one ran, unless that node is cordoned.
  const fitsInPlace = oldPods.every(
    ({ pod, host }) =>
      !change.isRaise &&
      host.node.accepts !== 'none' &&
      memoryIn(changedPod(pod, change).requests) <= memoryIn(pod.requests),
  );
  for (const { pod, host } of oldPods) bind(fitsInPlace ? changedPod(pod, change) : pod, host);
  if (!fitsInPlace) result.pending.set(key, pending);
}
