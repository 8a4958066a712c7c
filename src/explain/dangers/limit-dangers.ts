/** A workload whose pods are near a memory or storage limit of their own. */

import { readableBytes } from '../../base/foundation/byte-text.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import { heldOf } from '../../rank/cluster/pods/memory-limits.ts';
import { ownerKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { FoundPod, RankedNode } from '../../rank/ranking/ranked-node.ts';
import { judgePods } from '../advice/threats/judge-pod.ts';
import {
  type LimitDanger,
  limitDistanceText,
  nearestLimitDanger,
  resizeText,
} from '../advice/threats/near-limit.ts';
import { nearStorageLimit } from '../advice/threats/own-limits.ts';
import { isLimit, nearestFirst, type PodThreat } from '../advice/threats/threat.ts';
import { type Cause, type Danger, unknownCause } from './danger.ts';
import { being, having, type Problem } from './problem.ts';

interface PodAtLimit {
  readonly found: FoundPod;
  readonly threat: PodThreat;
}

/** Returns one danger for each workload and kind of limit, with the amounts of the replica that is hit first. */
export function limitDangers(nodes: readonly RankedNode[]): readonly Danger[] {
  const pods: PodAtLimit[] = [];
  for (const node of nodes) {
    for (const [ranked, threats] of judgePods(node))
      for (const threat of threats) if (isLimit(threat.cause)) pods.push({ found: { node, ranked }, threat });
  }
  pods.sort((a, b) => nearestFirst(a.threat, b.threat));
  const replicas = Map.groupBy(pods, ({ found, threat }) =>
    joinKey(threat.cause, ownerKeyText(found.ranked.pod)),
  );
  return [...replicas.values()].map((same) => {
    const { found, threat } = same[0] as PodAtLimit;
    return { ...limitDanger(found, threat), hit: same.map((one) => one.found.ranked.pod) };
  });
}

/** The entry as it would be if this pod were the only replica. */
export function limitDanger(
  found: FoundPod,
  { cause, when, secondsLeft, left, leftRatio }: PodThreat,
): Danger {
  const { pod } = found.ranked;
  const { cluster, namespace, node, workload } = pod;
  const near = cause === 'memory_limit' ? nearestLimitDanger(found) : undefined;
  return {
    kind: near === undefined ? 'storage_limit' : 'memory_limit',
    ...{ cluster, node, workload: { cluster, namespace, ...workload }, hit: [pod], ends: [], place: found },
    ...{ when, secondsLeft, left, leftRatio },
    ...(near === undefined ? storageWords(found, left ?? 0) : memoryWords(found, near)),
  };
}

interface Words extends Problem {
  readonly cause: Cause;
}

function memoryWords({ ranked: { pod } }: FoundPod, near: LimitDanger): Words {
  const { container, limitBytes, distanceBytes, secondsLeft, mostSecondsLeft } = near;
  const growth = mostSecondsLeft
    ? `, and grows by ${readableBytes((3600 * distanceBytes) / mostSecondsLeft)} an hour`
    : '';
  const user = near.isPodLimit ? `The pod, mostly container ${container},` : `Container ${container}`;
  return {
    ...having(`${limitDistanceText(near)} left until an OOM kill`),
    cause: {
      type: 'limit',
      name: `${secondsLeft === undefined ? 'high' : 'growing'} usage in container ${container}`,
      amount: heldOf(near),
      pod,
      sentence: `${user} uses ${readableBytes(heldOf(near))} of its ${readableBytes(limitBytes)} limit${growth}.${resizeText(near)}`,
    },
  };
}

function storageWords({ ranked: { pod } }: FoundPod, left: number): Words {
  const near = nearStorageLimit(pod);
  const name = near?.kind === 'pod' ? 'its files' : `${near?.kind} ${near?.name}`;
  return {
    ...(left < 0 ? being('over its storage limit') : having(`${readableBytes(left)} of its storage left`)),
    cause: near
      ? { type: 'limit', name, amount: near.usedBytes, pod, sentence: near.sentence }
      : unknownCause,
  };
}
