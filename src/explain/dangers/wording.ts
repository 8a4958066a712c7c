/** The subject, the time and the pods of a danger, in the words of every output. */

import { count, enumerate } from '../../base/foundation/words.ts';
import { fullName } from '../../rank/cluster/names/names.ts';
import { ownerNameOf } from '../../rank/cluster/names/role.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import type { Danger, DangerTime, HitPod } from './danger.ts';
import { lastEndMs } from './end-dangers.ts';

/**
 * Returns the name of a pod's workload, such as `shop/api`, because the names of replicas change from one eviction to the next.
 */
export function workloadName({ namespace, name, workload }: HitPod): string {
  return `${namespace}/${workload === undefined || workload.kind === 'Node' ? name : workload.name}`;
}

/** The NAME with which `evictrank NAME` shows the danger's subject. */
export function commandName({ node, workload }: Danger): string | undefined {
  return workload === undefined ? node : `${workload.namespace}/${ownerNameOf(workload.name)}`;
}

export function subjectName({ cluster, node = 'an unknown node', workload }: Danger): string {
  return fullName({ cluster, name: workload ? `${workload.namespace}/${workload.name}` : node });
}

/** Returns `shop/api`, or `shop/api or data/pg` if the other pod is of another workload. */
export function eitherName(pod: HitPod, other: HitPod | undefined): string {
  return [...new Set([pod, other ?? pod].map(workloadName))].join(' or ');
}

/** `shop/api`, `shop/api or data/pg`, `3 pods of shop/api`, `shop/api and 7 more`. Undefined if no pod is known. */
export function hitText({ hit, otherHit }: Danger): string | undefined {
  const names = [...new Set(hit.map(workloadName))];
  const [first] = names;
  if (hit.length <= 1) return hit[0] && eitherName(hit[0], otherHit);
  if (names.length === 1) return `${count(hit.length, 'pod')} of ${first}`;
  return hit.length === 2 ? enumerate(names) : `${first} and ${hit.length - 1} more`;
}

/** What is at stake for the workload that is hit first, such as `its only replica`. Empty if it has other replicas. */
export function stakeLookup({ workloads }: Snapshot): (danger: Danger) => string {
  let single: ReadonlySet<string> | undefined;
  return ({ cluster, hit: [first] }) => {
    if (first?.workload === undefined) return '';
    if (first.workload.kind === 'Pod') return 'which no controller replaces';
    single ??= new Set(
      workloads.flatMap(({ workload, replicas }) => (replicas === 1 ? workloadKeyText(workload) : [])),
    );
    const isAlone = single.has(workloadKeyText({ cluster, namespace: first.namespace, ...first.workload }));
    return isAlone ? 'its only replica' : '';
  };
}

const timeNames: Readonly<Record<DangerTime, string>> = {
  now: 'now',
  soon: 'soon',
  any_time: 'tight',
  past: 'recently',
  steady: 'steady',
};

/** `now`, `in ~50 min`, `tight`, `5 min ago`. */
export function whenText(danger: Danger, nowMs: number): string {
  const { when, secondsLeft } = danger;
  if (secondsLeft !== undefined) return `in ~${spanText(1000 * secondsLeft)}`;
  const endMs = when === 'past' ? lastEndMs(danger) : undefined;
  return endMs === undefined ? timeNames[when] : `${spanText(nowMs - endMs)} ago`;
}

/** `5 min`, `3 h`, `2 days`: as precise as a rate or a scrape allows. */
export function spanText(ms: number): string {
  const minutes = Math.max(1, Math.round(ms / 60_000));
  if (minutes < 100) return `${minutes} min`;
  return minutes < 48 * 60 ? `${Math.round(minutes / 60)} h` : `${Math.round(minutes / (24 * 60))} days`;
}
