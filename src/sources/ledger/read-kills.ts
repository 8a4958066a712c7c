/** Reads OOM kills into the ledger, with the evidence of their cause. */
import pLimit from 'p-limit';
import type { Question } from '../../inputs/ask-in-parts.ts';
import { examinedAtOnce, examineKill } from '../../inputs/history/examine-kill.ts';
import { collectKillSteps, type KillStep, minuteOf } from '../../inputs/history/kill-series.ts';
import { hourMs } from '../../inputs/hours.ts';
import { killKey, killsByTemplate, lastKills, nodeOfKill, recordKills } from '../../ledger/kills.ts';
import { type Ledger, lateMs, windowAt } from '../../ledger/ledger.ts';
import type { LedgerAccess } from './read-usage.ts';
import type { Part } from './selection.ts';

export interface KillPeriod {
  readonly sinceMs: number;
  readonly untilMs: number;
}

/** @throws PrometheusError */
export async function readKills(
  question: Question & LedgerAccess,
  { sinceMs, untilMs }: KillPeriod,
  parts: readonly Part[],
): Promise<void> {
  const period = { sinceMs, timeMs: untilMs, exactSinceMs: question.timeMs - hourMs };
  const found: KillStep[][] = [];
  for (const { namespace, pods, isOnlyPeaks } of parts) {
    if (!isOnlyPeaks) found.push(await collectKillSteps({ ...question, ...period, namespace, pods }));
  }
  // Pods with one name in several namespaces may be found by more than one part.
  const steps = new Map(found.flat().map((step) => [JSON.stringify(step), step]));
  await question.change(() =>
    recordKills(question.ledger, { afterMs: minuteOf(sinceMs), untilMs }, [...steps.values()]),
  );
}

/** The last kill of each container of each template, unless it was examined after all its samples had arrived. */
export function unexaminedKills(ledger: Ledger, timeMs: number): KillStep[] {
  const afterMs = (windowAt(ledger, timeMs).first - 1) * hourMs;
  return [...killsByTemplate(ledger, afterMs)]
    .flatMap(([template, kills]) => (template === undefined ? [] : lastKills(kills)))
    .filter((kill) => {
      const examinedAtMs = ledger.examinedKills.get(killKey(kill))?.examinedAtMs ?? 0;
      return examinedAtMs < Math.min(timeMs, kill.atMs + lateMs);
    });
}

/** @throws PrometheusError */
export async function examineKills(
  question: Question & LedgerAccess,
  kills: readonly KillStep[],
): Promise<void> {
  const { ledger, timeMs } = question;
  const examined = await pLimit(examinedAtOnce).map(kills, async (kill) => {
    const node = nodeOfKill(ledger, kill);
    const evidence = await examineKill({ ...kill, node, beforeMs: kill.atMs }, question);
    return [killKey(kill), { evidence, examinedAtMs: timeMs }] as const;
  });
  await question.change(() => {
    for (const [key, one] of examined) ledger.examinedKills.set(key, one);
  });
}
