/** Reads OOM kills into the ledger, with the evidence of their cause. */

import pLimit from 'p-limit';
import { sortBy } from '../../base/foundation/sort.ts';
import { type HourRange, hourMs } from '../../base/foundation/time.ts';
import { incompleteAnswer, withWitness } from '../../base/prometheus/witness.ts';
import { recentMs } from '../../explain/dangers/danger.ts';
import { examinedAtOnce, examineKill } from '../../rank/inputs/incidents/examine-kill.ts';
import { createKillNodeFinder } from '../../rank/inputs/incidents/kill-nodes.ts';
import {
  type FoundKills,
  findKills,
  type KillStep,
  minuteOf,
} from '../../rank/inputs/incidents/kill-series.ts';
import type { Question } from '../../rank/inputs/queries/ask-in-parts.ts';
import { recordTotal } from '../../rank/ledger/hour-states.ts';
import {
  killKey,
  killStepsOf,
  killsByTemplate,
  lastKills,
  nodeOfKill,
  recordKills,
} from '../../rank/ledger/kills.ts';
import { findLife, type Ledger, lateMs, windowAt } from '../../rank/ledger/ledger.ts';
import { keyOfPod } from '../../rank/ledger/pod-peaks.ts';
import { readTotal } from './check-hours.ts';
import type { LedgerAccess } from './read-usage.ts';
import { completeHours, type LedgerReading, overlapMs, type ReadTarget } from './reading.ts';
import { type Part, partsByName } from './selection.ts';
import { witnessOf } from './witness.ts';

/** Reads the kills of whole hours, or of the running one until now. @throws PrometheusError */
export async function readKillHours(
  reading: LedgerReading,
  target: ReadTarget,
  hours: HourRange,
): Promise<void> {
  const { ledger, change, backlog } = reading;
  const complete = { first: hours.first, last: Math.min(hours.last, completeHours(reading, target).last) };
  // Read the total before the search, so that samples that arrive in between make the next check find a difference.
  const total =
    reading.isLongLived && (await readTotal(reading, target, { name: 'killSamples', hours: complete }));
  const period = {
    sinceMs: (hours.first - 1) * hourMs,
    untilMs: Math.min(target.evaluatedAtMs, hours.last * hourMs),
  };
  const { suspects } = await readKills(reading, target, period);
  if (total && [...total.values()].some(Boolean) && suspects.size === 0)
    throw incompleteAnswer('oom_kill_history');
  await change(() => {
    if (total) recordTotal(ledger, 'killSamples', complete, total);
  });
  if (period.untilMs < target.evaluatedAtMs) return;
  backlog.killSuspects ??= suspects;
  backlog.sampledUntilMs.kills = target.sampledUntilMs;
}

/** How far back the kills of a pod are read when its series return. The check of the last hours finds older ones. */
const returnMs = 2 * hourMs;

/** Reads the kills since the last search. @throws PrometheusError */
export async function readNewKills(
  reading: LedgerReading,
  target: ReadTarget,
  readUntilMs: number,
): Promise<void> {
  const { backlog } = reading;
  const period = { sinceMs: readUntilMs - overlapMs, untilMs: target.evaluatedAtMs };
  const { suspects, steps } = await readKills(reading, target, period);
  // Pods that newly show a kill, but none in this period, had late samples. Search further back for them.
  const returned = [...suspects].filter(
    (name) => backlog.killSuspects?.has(name) === false && !steps.some((step) => step.name === name),
  );
  const earlier = { ...period, sinceMs: period.untilMs - returnMs };
  if (returned.length > 0) await readKills(reading, target, earlier, partsByName(returned));
  backlog.killSuspects = suspects;
  backlog.sampledUntilMs.kills = target.sampledUntilMs;
}

interface KillPeriod {
  readonly sinceMs: number;
  readonly untilMs: number;
}

async function readKills(
  reading: LedgerReading,
  target: ReadTarget,
  { sinceMs, untilMs }: KillPeriod,
  named?: readonly Part[],
): Promise<FoundKills> {
  const { ledger, scope, change } = reading;
  const witness = witnessOf(reading, target);
  const client = witness ? withWitness(reading.client, witness) : reading.client;
  const question = { client, scope, sinceMs, timeMs: untilMs, exactSinceMs: target.evaluatedAtMs - hourMs };
  const parts = named ?? target.selection.partsFor((untilMs - sinceMs) / hourMs);
  const findNodes =
    reading.subject === 'all' && named === undefined ? createKillNodeFinder(reading) : undefined;
  const found: FoundKills[] = [];
  for (const { namespaces, pods, isOnlyPeaks } of sinceMs < untilMs ? parts : []) {
    if (!isOnlyPeaks) found.push(await findKills({ ...question, namespaces, pods, findNodes }));
  }
  // Pods with one name in several namespaces may be found by more than one part.
  const steps = [
    ...new Map(found.flatMap((one) => one.steps).map((step) => [JSON.stringify(step), step])).values(),
  ];
  const suspects = new Set(found.flatMap((one) => [...one.suspects]));
  // Replace only the steps of pods that still show kills: late samples can move a kill, but missing series must not erase it.
  const isReplaced = ({ name }: KillStep): boolean => suspects.has(name);
  const afterMs = minuteOf(sinceMs);
  const known = new Set(killStepsOf(ledger, afterMs).map(killKey));
  await change(() => recordKills(ledger, { afterMs, untilMs, isReplaced }, steps));
  for (const step of steps) {
    if (!known.has(killKey(step)) && mayLackSpec(ledger, step, target.evaluatedAtMs))
      reading.backlog.killedPods.add(step.name);
  }
  return { steps, suspects };
}

/** Whether the pod of a newly found kill should be read before all pods are. */
function mayLackSpec(ledger: Ledger, kill: KillStep, nowMs: number): boolean {
  const usageUntilMs = ledger.cursors.usage.untilMs;
  // A pod whose samples arrived late was missed by the last read of all pods, although it is older.
  if (isOfUnreadPod(ledger, kill)) return kill.atMs > (usageUntilMs || nowMs) - recentMs;
  return usageUntilMs > 0 && kill.atMs > usageUntilMs - overlapMs;
}

/** Whether the ledger lacks the spec of the killed pod, and so its workload. */
export function isOfUnreadPod({ pods }: Ledger, kill: KillStep): boolean {
  return !findLife(pods.get(keyOfPod(kill)), kill.uid)?.specs.length;
}

/**
 * How many recent kills of a template are examined. Alerts and metrics show each cause, but a crash loop must not flood the
 * store.
 */
const maxRecentKills = 10;

/**
 * The kills to examine: the last of each container of each template, and recent ones. Kills that were examined after all their
 * samples had arrived are skipped. Those that have waited longest come first.
 */
export function unexaminedKills(ledger: Ledger, { evaluatedAtMs, sampledUntilMs }: ReadTarget): KillStep[] {
  const afterMs = (windowAt(ledger, evaluatedAtMs).first - 1) * hourMs;
  const recentOf = (kills: readonly KillStep[]): KillStep[] =>
    kills.slice(-maxRecentKills).filter(({ atMs }) => atMs > evaluatedAtMs - recentMs);
  const examinedAtMs = (kill: KillStep): number => ledger.examinedKills.get(killKey(kill))?.examinedAtMs ?? 0;
  const kills = [...killsByTemplate(ledger, afterMs)]
    .flatMap(([template, templateKills]) =>
      template ? [...new Set([...lastKills(templateKills), ...recentOf(templateKills)])] : [],
    )
    .filter((kill) => examinedAtMs(kill) < Math.min(sampledUntilMs, kill.atMs + lateMs));
  return sortBy(kills, examinedAtMs);
}

/** @param examinedAtMs the time of the store's newest samples. @throws PrometheusError */
export async function examineKills(
  question: Question & LedgerAccess,
  kills: readonly KillStep[],
  examinedAtMs: number,
): Promise<void> {
  const { ledger } = question;
  const examined = await pLimit(examinedAtOnce).map(kills, async (kill) => {
    const node = nodeOfKill(ledger, kill);
    const evidence = await examineKill({ ...kill, node, beforeMs: kill.atMs }, question);
    return [killKey(kill), { evidence, examinedAtMs }] as const;
  });
  await question.change(() => {
    for (const [key, one] of examined) ledger.examinedKills.set(key, one);
  });
}
