/** What the list of dangers means for one pod. */
import { count } from '../advice/wording.ts';
import { readableBytes } from '../foundation/byte-text.ts';
import { isCriticalPod } from '../kubelet/critical.ts';
import type { FoundPod, WorkloadSummary } from '../ranking/snapshot.ts';
import type { Danger, WatchedSnapshot } from './danger.ts';
import { findDangers, memoryLeft } from './list.ts';
import { spanText } from './wording.ts';

export interface PodVerdict {
  /** In capitals: `SAFE`, `AT RISK`. */
  readonly word: string;
  readonly level: 'bad' | 'watch' | 'safe';
  /** Follows the word and a colon. */
  readonly reason: string;
  /** The entry of the list that it follows from. */
  readonly danger?: Danger;
}

/** The first entry that can end the pod, then the kills of its workload, then the memory of its node. */
export function podVerdict(
  found: FoundPod,
  summary: WorkloadSummary | undefined,
  snapshot: WatchedSnapshot,
): PodVerdict {
  const { pod } = found.ranked;
  const dangers = findDangers(snapshot);
  const danger = dangers.find(({ workload, place, hit }) =>
    workload === undefined
      ? place?.node === found.node && (!isCriticalPod(pod) || hit.includes(pod))
      : hit.includes(pod),
  );
  if (danger !== undefined && danger.when !== 'steady') return { ...inDanger(danger, found), danger };
  if (summary?.oomKills && !summary.areKillsFixed) {
    const reason = `${count(summary.oomKills, 'kill')} of this workload in the last ${spanText(1000 * snapshot.windowSeconds)}${summary.leak ? ', and it leaks memory' : ''}.`;
    return { word: 'OOM-KILLED', level: 'bad', reason };
  }
  if (
    dangers.some(
      ({ kind, hit }) =>
        kind === 'oom_killed' && hit.some((one) => one.name === pod.name && one.namespace === pod.namespace),
    )
  )
    return { word: 'OOM-KILLED', level: 'bad', reason: 'in the last hour.' };
  if (danger === undefined) return calm(found);
  const whose = danger.workload === undefined ? 'its node' : 'it';
  return {
    word: 'STEADY',
    level: 'safe',
    reason: `${whose} ${danger.predicate}, but is not heading there.`,
    danger,
  };
}

function inDanger(danger: Danger, { ranked: { pod } }: FoundPod): PodVerdict {
  const { kind, when, secondsLeft, predicate, workload, hit } = danger;
  const reason = `${workload === undefined ? 'its node' : 'it'} ${predicate}.`;
  if (when === 'now' && hit.includes(pod)) return { word: 'EVICTED NEXT', level: 'bad', reason };
  if (kind === 'memory_limit' && secondsLeft !== undefined)
    return {
      word: `OOM KILL IN ~${spanText(1000 * secondsLeft).toUpperCase()}`,
      level: 'watch',
      reason: 'it is growing into its memory limit.',
    };
  return { word: 'AT RISK', level: 'watch', reason };
}

function calm({ ranked: { pod, now }, node }: FoundPod): PodVerdict {
  if (isCriticalPod(pod)) return { word: 'SAFE', level: 'safe', reason: 'the kubelet never evicts it.' };
  const { state } = node.signals['memory.available'];
  if (state !== 'fine' || node.node.notReady !== undefined)
    return { word: 'UNKNOWN', level: 'watch', reason: 'its node has too little data. Run evictrank check.' };
  const left = `its node has ${readableBytes(memoryLeft(node) ?? 0)} of memory left`;
  if (now.group === 'within_request') return { word: 'SAFE', level: 'safe', reason: `${left}.` };
  const but = now.rank === 1 ? ', but this pod is first in line' : '';
  return { word: 'SAFE FOR NOW', level: 'safe', reason: `${left}${but}.` };
}
