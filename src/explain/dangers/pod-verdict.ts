/** The verdict about one pod, from its threats and the kills of its workload. */

import { readableBytes } from '../../base/foundation/byte-text.ts';
import { count } from '../../base/foundation/words.ts';
import { isCriticalPod } from '../../base/kubelet/critical.ts';
import { isRankOpen, leadsOrder } from '../../base/kubelet/place.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import { limitsSubject } from '../../rank/cluster/problems/problem.ts';
import { isUnchecked } from '../../rank/inputs/facts/catalogue.ts';
import { hasResult } from '../../rank/inputs/refresh/extras.ts';
import { kernelVictims } from '../../rank/ranking/kernel-order.ts';
import { lacksThreshold } from '../../rank/ranking/memory-eviction.ts';
import type { FoundPod } from '../../rank/ranking/ranked-node.ts';
import { certainlyFirst } from '../../rank/ranking/uncertain-order.ts';
import { periodSeconds } from '../../rank/ranking/window-coverage.ts';
import type { WorkloadSummary } from '../../rank/ranking/workload-size.ts';
import { findSystemUse } from '../advice/causes/system-use.ts';
import { judgePod } from '../advice/threats/judge-pod.ts';
import type { PodThreat } from '../advice/threats/threat.ts';
import { mayBeSamePod, type PodEnd } from '../incidents/pod-end.ts';
import type { Danger, WatchedSnapshot } from './danger.ts';
import { recentKillsOf } from './end-dangers.ts';
import { limitDanger } from './limit-dangers.ts';
import { afterKill, memoryLeft } from './list.ts';
import { nodeDanger } from './node-dangers.ts';
import { spanText } from './wording.ts';

export const verdictLevels = ['bad', 'watch', 'safe'] as const;

const verdicts = {
  evicted_next: { word: 'EVICTED NEXT', level: 'bad' },
  oom_killed: { word: 'OOM-KILLED', level: 'bad' },
  oom_kill_soon: { word: 'OOM KILL IN', level: 'watch' },
  at_risk: { word: 'AT RISK', level: 'watch' },
  unknown: { word: 'UNKNOWN', level: 'watch' },
  steady: { word: 'STEADY', level: 'safe' },
  safe_for_now: { word: 'SAFE FOR NOW', level: 'safe' },
  safe: { word: 'SAFE', level: 'safe' },
} as const satisfies Record<string, Pick<PodVerdict, 'word' | 'level'>>;

type VerdictState = keyof typeof verdicts;
export const verdictStates = Object.keys(verdicts) as VerdictState[];

export interface PodVerdict {
  /** What code should branch on. `word` and `reason` are only for display. */
  readonly state: VerdictState;
  /** In capitals: `SAFE`, `AT RISK`. */
  readonly word: string;
  readonly level: (typeof verdictLevels)[number];
  /** The text that is shown after `word` and a colon. */
  readonly reason: string;
  /** The danger behind the verdict: that of the pod's node, or that of its workload narrowed to this pod. */
  readonly danger?: Danger;
}

function verdict(state: VerdictState, reason: string): PodVerdict {
  return { state, ...verdicts[state], reason };
}

/**
 * Returns the first verdict that applies: for what is about to end the pod, for kills of the last hour, for a risk from its node,
 * or for older kills.
 * @param ownsKills true if the pod stands for its workload, or is known to have been killed itself.
 */
export function podVerdict(
  found: FoundPod,
  summary: WorkloadSummary | undefined,
  snapshot: WatchedSnapshot,
  ownsKills = false,
): PodVerdict {
  const { pod } = found.ranked;
  const kills = recentKillsOf(pod, snapshot);
  const dangers = judgePod(found).map((threat) => dangerOf(found, threat, snapshot));
  const joined = dangers.map((one) =>
    one.kind === 'memory_limit' && kills.length > 0 ? afterKill(one, kills) : one,
  );
  const danger = joined.find(({ when }) => when !== 'steady');
  const isDirect = danger?.workload !== undefined || (danger !== undefined && isEvictedNext(danger, pod));
  if (danger !== undefined && (isDirect || kills.length === 0)) return { ...inDanger(danger, pod), danger };
  const isOwn = ownsKills || kills.some((kill) => mayBeSamePod(kill, pod) && !isBefore(kill, pod));
  if (summary?.oomKills && !summary.areKillsFixed) {
    const period = `${spanText(1000 * periodSeconds(snapshot))}${summary.leak ? ', and it keeps growing' : ''}`;
    return afterKills(summary.oomKills, period, isOwn);
  }
  if (kills.length > 0) return afterKills(kills.length, 'hour', isOwn);
  const doubt = doubtAbout(pod, summary, snapshot);
  if (doubt !== undefined) return verdict('unknown', doubt);
  const [steady] = joined;
  if (steady === undefined) return calm(found);
  return {
    ...verdict('steady', `${subjectOf(steady)} ${steady.predicate}, but is not heading there.`),
    danger: steady,
  };
}

const isBefore = ({ beforeMs }: PodEnd, { createdAtMs = 0 }: Pod): boolean =>
  (beforeMs ?? Infinity) < createdAtMs;

/** A pod that was not killed itself has the same state, because the cause is not fixed, but another word. */
function afterKills(kills: number, period: string, isOwn: boolean): PodVerdict {
  if (isOwn) return verdict('oom_killed', `${count(kills, 'kill')} of this workload in the last ${period}.`);
  const reason = `its workload had ${count(kills, 'OOM kill')} in the last ${period}.`;
  return { ...verdict('at_risk', reason), state: 'oom_killed' };
}

function dangerOf(found: FoundPod, threat: PodThreat, { nodes }: WatchedSnapshot): Danger {
  return threat.ofNode === undefined
    ? limitDanger(found, threat)
    : nodeDanger(found.node, threat.ofNode, findSystemUse(nodes));
}

const subjectOf = ({ workload }: Danger): string => (workload === undefined ? 'its node' : 'it');
const isEvictedNext = ({ when, hit, isOrderOpen }: Danger, pod: Pod): boolean =>
  when === 'now' && hit.includes(pod) && !isOrderOpen;

function inDanger(danger: Danger, pod: Pod): PodVerdict {
  const { kind, secondsLeft, predicate } = danger;
  if (kind !== 'memory_limit' || secondsLeft === undefined)
    return verdict(
      isEvictedNext(danger, pod) ? 'evicted_next' : 'at_risk',
      `${subjectOf(danger)} ${predicate}.`,
    );
  const soon = verdict('oom_kill_soon', 'it is growing into its memory limit.');
  return { ...soon, word: `${soon.word} ~${spanText(1000 * secondsLeft).toUpperCase()}` };
}

/** Why kills, or growth toward the pod's limit, could go unnoticed; undefined if they would be seen. */
function doubtAbout(
  pod: Pod,
  summary: WorkloadSummary | undefined,
  { problems, storeLagSeconds, extras, unchecked }: WatchedSnapshot,
): string | undefined {
  if (isUnchecked(unchecked, 'oom_kills', pod.cluster))
    return 'OOM kills are not collected. Run evictrank check.';
  if (summary?.oomKills === undefined && isUnchecked(unchecked, 'sidecar_kills', pod.cluster))
    return 'OOM kills of sidecars are not collected. Run evictrank check.';
  const clusterProblems = problems.filter(({ cluster = pod.cluster }) => cluster === pod.cluster);
  if (storeLagSeconds !== undefined && clusterProblems.some(({ kind }) => kind === 'store_lags'))
    return 'its newest samples are several minutes old. Run evictrank check.';
  if (extras !== undefined && !(hasResult(extras, 'limits') && hasResult(extras, 'details')))
    return 'its limits were not read.';
  return clusterProblems.some(({ kind, subject }) => kind === 'input_failed' && subject === limitsSubject)
    ? 'the query for its limits failed.'
    : undefined;
}

function calm({ ranked: { pod, now }, node }: FoundPod): PodVerdict {
  if (pod.cgroupLimit === 'unknown')
    return verdict('unknown', 'it may have a pod-level limit, which no series shows.');
  if (isCriticalPod(pod) && !lacksThreshold(node)) return verdict('safe', 'the kubelet never evicts it.');
  const { state } = node.signals['memory.available'];
  if (state !== 'fine') return verdict('unknown', 'its node has too little data. Run evictrank check.');
  const left = `its node has ${readableBytes(memoryLeft(node) ?? 0)} of memory left`;
  const victims = kernelVictims(node);
  if (victims.includes(pod))
    return verdict(
      'safe_for_now',
      `${left}, but this pod ${victims.length > 1 ? 'may be' : 'is'} first in line for an OOM kill.`,
    );
  if (now.group === 'within_request' || isCriticalPod(pod)) return verdict('safe', `${left}.`);
  const is = certainlyFirst(node.pods)?.pod === pod ? 'is' : 'may be';
  const mayBeFirst = leadsOrder(now) || (isRankOpen(now) && now.group === node.pods[0]?.now.group);
  const isFirst = mayBeFirst && !lacksThreshold(node);
  return verdict('safe_for_now', `${left}${isFirst ? `, but this pod ${is} first in line` : ''}.`);
}
