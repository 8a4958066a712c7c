/**
 * Reads the history of evictions and pools for a report. It doesn't depend on the history of pods, so both
 * can be read at the same time.
 */

import { describeError } from '../../base/foundation/errors.ts';
import { isCanceled, PrometheusError } from '../../base/prometheus/failures.ts';
import type { EvictionHistory } from '../../explain/incidents/evictions.ts';
import type { OwnerKills } from '../../explain/incidents/owner-kills.ts';
import type { Backend } from '../../rank/inputs/queries/ask-in-parts.ts';
import type { ExtraRunner } from '../../rank/inputs/refresh/extra-runner.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import { cpu } from '../extras/cpu.ts';
import { poolLookBack } from '../extras/look-back.ts';
import { poolNames, poolWeek, volumes } from '../extras/pool-facts.ts';
import { applyExtras, applyExtrasOnce, type CoreFacts } from '../extras/snapshot-extra.ts';
import { todaysRequests } from '../extras/todays-requests.ts';
import { findEndHistory } from '../incidents/series-ends.ts';
import { waitingPods } from '../pools/waiting-pods.ts';

export interface ReportWeek {
  readonly evictions: EvictionHistory | undefined;
  /** The OOM kills come from the history of pods, so the caller adds them once that is read. */
  readonly kills?: readonly OwnerKills[] | undefined;
  /**
   * The runner holds the names and the history of the pools, unless the snapshot had their capacity already.
   */
  readonly runner: ExtraRunner;
  readonly failures: readonly string[];
}

interface WeekChoice {
  /** The ledger keeps the history of nodes. */
  readonly ledger?: CoreFacts['ledger'];
  readonly lookedBack?: CoreFacts['lookedBack'];
  /** Only a report lists evictions and offers nodes. */
  readonly isForReport?: boolean;
}

export async function readReportWeek(
  snapshot: Snapshot,
  backend: Backend,
  { ledger, lookedBack, isForReport = true }: WeekChoice = {},
): Promise<ReportWeek> {
  const { evaluatedAtMs: nowMs, windowSeconds, capacity } = snapshot;
  const failures: string[] = [];
  const ends = isForReport
    ? findEndHistory(backend, { sinceMs: nowMs - 1000 * windowSeconds, nowMs })
    : undefined;
  const [evictions, { runner }] = await Promise.all([
    ends?.catch((error: unknown) => {
      if (!(error instanceof PrometheusError) || isCanceled(error)) throw error;
      failures.push(`The query for evictions failed: ${describeError(error)}`);
      return undefined;
    }),
    applyExtrasOnce<Partial<CoreFacts>>(
      capacity ? [] : [poolNames, poolWeek, volumes, waitingPods, ...(isForReport ? [poolLookBack] : [])],
      backend,
      {
        snapshot,
        lookedBack,
        ...(ledger && { ledger }),
      },
    ),
  ]);
  return { evictions, runner, failures };
}

/** Adds what the rehearsal of the plan needs. The week was read with an earlier snapshot, which lacked the history of pods. */
export async function withPools(
  snapshot: Snapshot,
  { runner }: ReportWeek,
  backend: Backend,
): Promise<Snapshot> {
  const known = {
    ...snapshot,
    poolTraits: runner.resultOf(poolNames)?.traits,
    poolWeek: runner.resultOf(poolWeek),
    poolDays: runner.resultOf(poolLookBack) ?? ('unread' as const),
    constraints: runner.resultOf(volumes),
    waitingPods: runner.resultOf(waitingPods),
  };
  return applyExtras<object>([cpu, todaysRequests], backend, { snapshot: known, runner });
}
