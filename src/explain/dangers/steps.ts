/** What to do about a danger: stop its cause, safest first. */

import { ownerNameOf } from '../../rank/cluster/names/role.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import { hasInputDoubt } from '../../rank/cluster/problems/order-doubts.ts';
import { keyOfPod } from '../../rank/ledger/pod-peaks.ts';
import { lacksThreshold } from '../../rank/ranking/memory-eviction.ts';
import { isRunningOut, trendOf } from '../../rank/ranking/near-eviction.ts';
import type { FoundPod } from '../../rank/ranking/ranked-node.ts';
import { rowOf } from '../../rank/ranking/signal-row.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import { findSystemUse } from '../advice/causes/system-use.ts';
import { safeActions, signalActions } from '../advice/planner/actions.ts';
import { kubeletCheck } from '../advice/planner/disk-actions.ts';
import { limitActions } from '../advice/planner/limit-actions.ts';
import {
  type Action,
  cautions,
  deletePod,
  ifValid,
  interruption,
  restartWorkload,
} from '../advice/remedies/commands.ts';
import { openShell } from '../advice/remedies/disk-commands.ts';
import { needsAction } from '../advice/threats/need-for-action.ts';
import { kubectl, nameInTarget } from '../commands/spelling.ts';
import type { Danger, HitPod } from './danger.ts';
import { growthCause } from './node-causes.ts';

/** Returns the safest command that helps, or undefined if none is needed or known. It never deletes a pod. */
export function stepFor(danger: Danger, snapshot: Snapshot): Action | undefined {
  const { when, place } = danger;
  if (snapshot.isPast || when === 'steady') return undefined;
  const [first] = againstCause(danger, snapshot);
  if (first !== undefined || place === undefined || 'ranked' in place) return first;
  const row = rowOf(place.node, place.signal);
  return needsAction(place.node, row)
    ? safeActions(place.node, [row], snapshot, findSystemUse(snapshot.nodes))[0]
    : undefined;
}

const stopsGrowth = `stops its growth, ${interruption}. If it keeps running, repeat with --now`;

/** Returns the steps to try if the first is not enough, irreversible steps last. Deletions are simulated, which is slow. */
export function furtherSteps(danger: Danger, snapshot: Snapshot): readonly Action[] {
  const { place } = danger;
  const first = stepFor(danger, snapshot);
  if (first === undefined || place === undefined) return [];
  const planned =
    'ranked' in place ? againstCause(danger, snapshot) : signalActions(place.node, [place.signal], snapshot);
  const runaway = runawayOf(danger);
  const stop = runaway && !runaway.isStatic ? deletePod(runaway, stopsGrowth, snapshot) : [];
  return [...stop, ...planned.filter(({ command }) => command !== stop[0]?.command)]
    .flatMap(({ instead, ...action }): Action[] => (instead === undefined ? [action] : [instead, action]))
    .filter(({ command }) => command !== first.command)
    .sort((a, b) => Number(a.isFinal ?? false) - Number(b.isFinal ?? false));
}

/** Returns the pod that is about to fill its node: it has most of the usage above requests, and most of the growth. */
export function runawayOf(danger: Danger | undefined): Pod | undefined {
  if (danger?.kind !== 'memory' || danger.cause.type !== 'pod' || danger.place === undefined)
    return undefined;
  const { node, pods, signals } = danger.place.node;
  const trend = trendOf(signals['memory.available']);
  if (trend === undefined || !isRunningOut(trend) || hasInputDoubt(node)) return undefined;
  const podKey = signals['memory.available'].growth?.podKey;
  return pods.find(({ pod }) => pod === danger.cause.pod && keyOfPod(pod) === podKey)?.pod;
}

/** Returns the steps against a danger's cause. It returns none if the planner's own first step applies, such as the cordon. */
function againstCause(danger: Danger, snapshot: Snapshot): readonly Action[] {
  const { kind, cause, place } = danger;
  const [first] = danger.hit;
  if (place === undefined) {
    if (kind === 'oom_killed') return askAbout(first, 'shows its kills and the amount to set', snapshot);
    return first === undefined ? [] : askWhy(first, snapshot);
  }
  if ('ranked' in place) {
    if (kind === 'storage_limit') return openShell(place.ranked.pod, snapshot);
    return againstKill(place, snapshot);
  }
  if (kind === 'memory') {
    const { node } = place;
    const ranked = growthCause(node) && node.pods.find(({ pod }) => pod === cause.pod);
    if (ranked !== undefined) return againstKill({ node, ranked }, snapshot);
    const trend = trendOf(node.signals['memory.available']);
    // If the node is known not to be filling up, the usage is no accident, and a request fixes the cause.
    if (trend?.growth !== undefined && !isRunningOut(trend))
      return askAbout(cause.pod, 'shows the request that covers its usage, and how to set it', snapshot);
    return lacksThreshold(node) ? againstFullNode(danger, snapshot) : [];
  }
  if (cause.type === 'pod' && cause.pod !== undefined) return openShell(cause.pod, snapshot);
  const isUnexplained = kind !== 'pids' && cause.type === 'unknown';
  return isUnexplained ? kubeletCheck(place.node, rowOf(place.node, place.signal), snapshot) : [];
}

/** Without a threshold, no kubelet relieves the node, and a cordon doesn't stop the pods that fill it. */
function againstFullNode(danger: Danger, snapshot: Snapshot): readonly Action[] {
  const runaway = runawayOf(danger);
  if (runaway === undefined)
    return askAbout(danger.cause.pod, 'shows its week, and the request or limit to set', snapshot);
  const effect = `restarts its pods, which frees their memory before an OOM kill. ${cautions.restart}`;
  return restartWorkload(runaway, effect, snapshot).map((action) => ({
    ...action,
    caution: cautions.restart,
  }));
}

function againstKill(found: FoundPod, snapshot: Snapshot): readonly Action[] {
  const steps = limitActions(found, snapshot);
  return steps.length > 0
    ? steps
    : askAbout(found.ranked.pod, 'shows its week and the limit to set', snapshot);
}

function askWhy({ cluster, namespace, name }: HitPod, snapshot: Snapshot): readonly Action[] {
  const command = kubectl(
    ['evictrank', 'evictions', nameInTarget(`${namespace}/${name}`, { cluster }, snapshot)],
    snapshot,
  );
  return ifValid([namespace, name], { command, effect: 'shows why, and what would have prevented it' });
}

/**
 * Returns the command that shows the pod's workload. The list of dangers can't name the amount to set itself, because it doesn't
 * read the workload's containers and history.
 */
function askAbout(pod: HitPod | undefined, effect: string, snapshot: Snapshot): readonly Action[] {
  if (pod === undefined) return [];
  const { namespace, workload } = pod;
  const name = workload === undefined || workload.kind === 'Node' ? pod.name : ownerNameOf(workload.name);
  return ifValid([namespace, name], {
    command: kubectl(['evictrank', nameInTarget(`${namespace}/${name}`, pod, snapshot)], snapshot),
    effect,
  });
}
