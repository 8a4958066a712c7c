/**
 * A cache is never trusted to know all OOM kills, because a store may once have answered wrongly that there were none. Each
 * command searches for them again.
 */
import pLimit from 'p-limit';
import { type HourRange, hourMs } from '../../base/foundation/time.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import { findKills, type KillStep } from '../../rank/inputs/incidents/kill-series.ts';
import type { Backend } from '../../rank/inputs/queries/ask-in-parts.ts';
import { hoursIn, rangesOf } from '../../rank/ledger/hour-states.ts';
import { keyOfKilled, killStepsOf, recordKills } from '../../rank/ledger/kills.ts';
import type { Ledger } from '../../rank/ledger/ledger.ts';
import type { LedgerRefresh } from './reading.ts';
import { maxPodsSideBySide, select } from './selection.ts';

const searchesAtOnce = 4;

/** Kills are compared by the hour, because the ledger merges those of a crash loop. */
const keyOf = (step: KillStep): string =>
  joinKey(keyOfKilled(step), step.container, String(Math.ceil(step.atMs / hourMs)));

/**
 * Replaces the ledger's kills in these hours, and forgets their causes.
 * @returns false if the ledger lacked a kill. It is then unusable, because it may have forgotten the killed pod.
 * @throws PrometheusError
 */
export async function renewKills(
  ledger: Ledger,
  hours: HourRange,
  { evaluatedAtMs, pods }: LedgerRefresh,
  { client, scope }: Backend,
): Promise<boolean> {
  const { hoursAtOnce, partsFor } = select('all', pods);
  const questions = rangesOf(hoursIn(hours), hoursAtOnce).flatMap(({ first, last }) =>
    partsFor(last - first + 1).map((part) => ({
      client,
      scope,
      pods: part.pods,
      sinceMs: (first - 1) * hourMs,
      timeMs: last * hourMs,
      exactSinceMs: evaluatedAtMs - hourMs,
      samplesCounters: true,
    })),
  );
  const found = await pLimit(pods.length > maxPodsSideBySide ? 1 : searchesAtOnce).map(questions, findKills);
  const steps = found.flatMap((one) => one.steps);
  const known = new Set(killStepsOf(ledger).map(keyOf));
  if (!steps.every((step) => known.has(keyOf(step)))) return false;
  // The first search of cAdvisor's counters was the more complete one, so what only it has found stays.
  const counted = new Set(steps.filter(({ sign }) => sign === 'counted').map(keyOf));
  const isReplaced = (step: KillStep): boolean => step.sign !== 'counted' || counted.has(keyOf(step));
  recordKills(ledger, { afterMs: -Infinity, untilMs: hours.last * hourMs, isReplaced }, steps);
  ledger.examinedKills.clear();
  return true;
}
