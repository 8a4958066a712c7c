/** Reads the highest usage of pools on the days before the window. A day that is over is read only once. */

import pLimit from 'p-limit';
import { openSelector } from '../../base/config/cluster-selector.ts';
import { dayMs, hourMs } from '../../base/foundation/time.ts';
import type { NodeTraits } from '../../rank/cluster/pools/pools.ts';
import type { Question } from '../../rank/inputs/queries/ask-in-parts.ts';
import type { QueryScope } from '../../rank/inputs/queries/scope.ts';
import { slotAt } from '../../rank/inputs/queries/slots.ts';
import { hoursIn, rangesOf } from '../../rank/ledger/hour-states.ts';
import type { LookedBack } from '../../rank/ledger/looked-back.ts';
import { createNodeWeek } from '../../rank/ledger/node-week.ts';
import { dayAt, type PoolDay, poolDaysOf } from '../../rank/ledger/pool-days.ts';
import { readPoolUsage } from '../nodes/moments.ts';
import { findEndedClusters } from './ended-clusters.ts';
import { longestUseMs } from './workloads.ts';

interface PoolDaysQuestion extends Question {
  readonly windowMs: number;
  readonly lookBackMs: number;
  /** About how many nodes there are, and the traits of today's. */
  readonly nodes: number;
  readonly traits: ReadonlyMap<string, NodeTraits>;
  /** What earlier questions have read. It is updated. */
  readonly known: LookedBack['pools'];
}

/** Four weeks touch one or two more days than they have, which are not worth a fifth part. */
const daysAtOnce = 8;
/** With more nodes, one week at a time is enough to hold in memory. */
const maxNodesSideBySide = 200;

/** @throws PrometheusError */
export async function readPoolDays(question: PoolDaysQuestion): Promise<readonly PoolDay[]> {
  const { timeMs, windowMs, lookBackMs, nodes, traits, known } = question;
  if (lookBackMs <= windowMs) return [];
  const wanted = {
    first: dayAt(timeMs - lookBackMs),
    last: dayAt(Math.min(timeMs, timeMs - windowMs + longestUseMs)),
  };
  for (const day of known.keys()) if (day < wanted.first || day * dayMs > timeMs - hourMs) known.delete(day);
  const due = hoursIn(wanted).filter((day) => !known.has(day));
  const scopes = due.length === 0 ? [] : await scopesOf(question);
  await pLimit(nodes > maxNodesSideBySide ? 1 : 4).map(rangesOf(due, daysAtOnce), async (days) => {
    const endMs = Math.min(timeMs, days.last * dayMs);
    const period = { timeMs: endMs, windowMs: endMs - (days.first - 1) * dayMs };
    const weeks = scopes.map((scope) =>
      readPoolUsage({ ...question, ...period, scope, week: createNodeWeek() }, nodes, traits),
    );
    const found = (await Promise.all(weeks)).flatMap(poolDaysOf);
    for (const day of hoursIn(days))
      known.set(
        day,
        found.filter(({ atMs }) => dayAt(atMs) === day),
      );
  });
  return hoursIn(wanted).flatMap((day) => known.get(day) ?? []);
}

/** A selector for one cluster hides the names that it may have had before. */
async function scopesOf(question: PoolDaysQuestion): Promise<readonly QueryScope[]> {
  const { scope, timeMs, lookBackMs } = question;
  if (
    !openSelector({ clusterLabel: scope.labels.ksm.cluster, prometheusSelector: scope.matchers })?.isNarrowed
  )
    return [scope];
  const ended = await findEndedClusters(
    question,
    { first: slotAt(timeMs - lookBackMs), last: slotAt(timeMs) },
    [],
  );
  return ended === undefined ? [scope] : [scope, ended.scope];
}
