/** Reads the highest usage of pools on the days before the window. A whole day with series is read only once. */

import pLimit from 'p-limit';
import { openSelector } from '../../base/config/cluster-selector.ts';
import { dayMs, hourMs } from '../../base/foundation/time.ts';
import { allowingDownsampled } from '../../base/prometheus/downsampling.ts';
import { forHistory } from '../../base/prometheus/history-client.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import type { NodeTraits } from '../../rank/cluster/pools/pools.ts';
import type { Question } from '../../rank/inputs/queries/ask-in-parts.ts';
import type { QueryScope } from '../../rank/inputs/queries/scope.ts';
import { slotAt, slotsPerDay } from '../../rank/inputs/queries/slots.ts';
import { askStoredSlots } from '../../rank/inputs/queries/stored-slots.ts';
import { hoursIn, rangesOf } from '../../rank/ledger/hour-states.ts';
import type { LookedBack } from '../../rank/ledger/looked-back.ts';
import { createNodeWeek } from '../../rank/ledger/node-week.ts';
import { dayAt, type PoolDay, poolDaysOf } from '../../rank/ledger/pool-days.ts';
import { readPoolUsage } from '../nodes/moments.ts';
import { type EarlierNames, findEarlierNames } from './ended-clusters.ts';
import { longestUseMs } from './workloads.ts';

interface PoolDaysQuestion extends Question {
  readonly windowMs: number;
  readonly lookBackMs: number;
  /** The clusters that have nodes now. */
  readonly clusters: readonly (string | undefined)[];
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
  const { timeMs, windowMs, lookBackMs, clusters, nodes, traits, known } = question;
  if (lookBackMs <= windowMs) return [];
  const wanted = {
    first: dayAt(timeMs - lookBackMs),
    last: dayAt(Math.min(timeMs, timeMs - windowMs + longestUseMs)),
  };
  for (const day of known.keys()) if (day < wanted.first || day * dayMs > timeMs - hourMs) known.delete(day);
  const client = allowingDownsampled(forHistory(question.client));
  const { labels, matchers } = question.scope;
  const { isNarrowed } =
    openSelector({ clusterLabel: labels.ksm.cluster, prometheusSelector: matchers }) ?? {};
  const slots = { first: slotAt(timeMs - lookBackMs), last: slotAt(timeMs) };
  const names =
    isNarrowed || clusters.length > 1 ? await findEarlierNames(question, slots, clusters) : undefined;
  // A selector for one cluster hides the names that it may have had before.
  const scopes = isNarrowed && names ? [question.scope, names.scope] : [question.scope];
  // The store may still get a day that had no series, and with it the rest of the days next to it.
  const filled = await askFilledDays(scopes, question);
  const due = hoursIn(wanted).filter(
    (day) => !known.has(day) || [day - 1, day, day + 1].some((near) => filled.has(near)),
  );
  await pLimit(nodes > maxNodesSideBySide ? 1 : 4).map(rangesOf(due, daysAtOnce), async (days) => {
    const endMs = Math.min(timeMs, days.last * dayMs);
    const period = { timeMs: endMs, windowMs: endMs - (days.first - 1) * dayMs };
    const weeks = scopes.map((scope) =>
      readPoolUsage({ ...question, ...period, client, scope, week: createNodeWeek() }, nodes, traits),
    );
    const found = (await Promise.all(weeks)).flatMap(poolDaysOf);
    for (const day of hoursIn(days))
      known.set(
        day,
        highestOf([...(known.get(day) ?? []), ...found.filter(({ atMs }) => dayAt(atMs) === day)]),
      );
  });
  const days = hoursIn(wanted).flatMap((day) => known.get(day) ?? []);
  return names === undefined ? days : withLeftNames(days, names, clusters);
}

/** The days that had no series when they were read, and have nodes now. */
async function askFilledDays(
  scopes: readonly QueryScope[],
  { client, known, timeMs }: PoolDaysQuestion,
): Promise<ReadonlySet<number>> {
  const empty = [...known].flatMap(([day, found]) => (found.length === 0 ? day : []));
  const ranges = rangesOf(empty).map(({ first, last }) => ({
    first: (first - 1) * slotsPerDay + 1,
    last: Math.min(last * slotsPerDay, slotAt(timeMs) - 1),
  }));
  const slots = await Promise.all(
    scopes.map((scope) => askStoredSlots('node_lives', ranges, { client, scope })),
  );
  return new Set(slots.flat().map((slot) => Math.ceil(slot / slotsPerDay)));
}

/** The highest of each pool. A day that is read again may have lost its first hours to the store's retention. */
function highestOf(days: readonly PoolDay[]): PoolDay[] {
  const ascending = days.toSorted((a, b) => a.usedBytes - b.usedBytes);
  return [...new Map(ascending.map((day) => [joinKey(day.cluster, day.pool), day])).values()];
}

/** Gives each cluster the days under a name that it has left. Later days under that name belong only to the cluster that kept it. */
function withLeftNames(
  days: readonly PoolDay[],
  { left }: EarlierNames,
  clusters: PoolDaysQuestion['clusters'],
): PoolDay[] {
  const inherited = left.flatMap(({ cluster = '', name, untilMs }) =>
    days.flatMap((day) =>
      day.cluster === name && dayAt(day.atMs) <= dayAt(untilMs) ? { ...day, cluster } : [],
    ),
  );
  const isUnselected = ({ cluster }: PoolDay): boolean =>
    left.some(({ name }) => name === cluster) && !clusters.includes(cluster);
  return [...days.filter((day) => !isUnselected(day)), ...inherited];
}
