/** Reads the highest usage of pools on the days before the window. Like the rows of workloads, they are only added to. */

import pLimit from 'p-limit';
import { openSelector } from '../../base/config/cluster-selector.ts';
import { dayMs, type HourRange, hourMs } from '../../base/foundation/time.ts';
import { allowingDownsampled } from '../../base/prometheus/downsampling.ts';
import { forHistory } from '../../base/prometheus/history-client.ts';
import { labelMatcher, quoteRegex } from '../../base/prometheus/promql.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import type { NodeTraits } from '../../rank/cluster/pools/pools.ts';
import type { Question } from '../../rank/inputs/queries/ask-in-parts.ts';
import { narrow } from '../../rank/inputs/queries/scope.ts';
import { slotAt } from '../../rank/inputs/queries/slots.ts';
import { hoursIn, rangesOf } from '../../rank/ledger/hour-states.ts';
import { type PoolPasts, rewindDaily } from '../../rank/ledger/looked-back.ts';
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
  readonly known: PoolPasts;
  /** The service asks for all days again once a day. A command asks again for what its cache has no samples of. */
  readonly isService: boolean;
}

/** Four weeks touch one or two more days than they have, which are not worth a fifth part. */
const daysAtOnce = 8;
/** With more nodes, one week at a time is enough to hold in memory. */
const maxNodesSideBySide = 200;

/** @throws PrometheusError */
export async function readPoolDays(question: PoolDaysQuestion): Promise<readonly PoolDay[]> {
  const { timeMs, windowMs, lookBackMs, clusters, nodes, traits, known, isService } = question;
  if (lookBackMs <= windowMs) return [];
  const wanted = {
    first: dayAt(timeMs - lookBackMs),
    last: dayAt(Math.min(timeMs, timeMs - windowMs + longestUseMs)),
  };
  for (const day of known.days.keys()) if (day < wanted.first) known.days.delete(day);
  if (isService) rewindDaily(known, timeMs);
  const client = allowingDownsampled(forHistory(question.client));
  const { labels, matchers } = question.scope;
  const { isNarrowed } =
    openSelector({ clusterLabel: labels.ksm.cluster, prometheusSelector: matchers }) ?? {};
  const slots = { first: slotAt(timeMs - lookBackMs), last: slotAt(timeMs) };
  const knownNames = { clusters: new Set<string>(), left: known.leftNames };
  const names =
    isNarrowed || clusters.length > 1 ? await findEarlierNames(question, slots, knownNames) : undefined;

  /** @param except the clusters that need not be read. */
  async function read(days: HourRange, except: readonly string[]): Promise<void> {
    const label = labels.ksm.cluster;
    const own =
      label && except.length > 0
        ? narrow(question.scope, [labelMatcher(label, '!~', except.map(quoteRegex).join('|'))])
        : question.scope;
    const endMs = Math.min(timeMs, days.last * dayMs);
    const period = { timeMs: endMs, windowMs: endMs - (days.first - 1) * dayMs };
    // A selector for one cluster hides the names that it may have had before.
    const weeks = (isNarrowed && names ? [own, names.scope] : [own]).map((scope) =>
      readPoolUsage({ ...question, ...period, client, scope, week: createNodeWeek() }, nodes, traits),
    );
    const found = (await Promise.all(weeks)).flatMap(poolDaysOf);
    for (const day of hoursIn(days)) {
      const ofDay = found.filter(({ atMs }) => dayAt(atMs) === day);
      known.days.set(day, highestOf([...(known.days.get(day) ?? []), ...ofDay]));
      if (day * dayMs <= timeMs - hourMs) known.cursors.add(day);
    }
  }
  const living = clusters.map((name = '') => name);
  async function readWhere(isDue: (day: number, cluster: string) => boolean): Promise<void> {
    const due = hoursIn(wanted).filter((day) => living.some((cluster) => isDue(day, cluster)));
    await pLimit(nodes > maxNodesSideBySide ? 1 : 4).map(rangesOf(due, daysAtOnce), (days) =>
      read(
        days,
        living.filter((cluster) => !hoursIn(days).some((day) => isDue(day, cluster))),
      ),
    );
  }
  const [asked, before] = [new Set(known.cursors), new Map(known.days)];
  const has = (days: PoolPasts['days'], day: number, cluster: string): boolean =>
    days.get(day)?.some((one) => one.cluster === cluster) ?? false;
  const wasGap = (day: number, cluster: string): boolean =>
    !isService && asked.has(day) && !has(before, day, cluster);
  await readWhere((day, cluster) => !asked.has(day) || wasGap(day, cluster));
  // The days next to a gap that is filled now may have been incomplete too.
  await readWhere(
    (day, cluster) =>
      has(before, day, cluster) &&
      [day - 1, day + 1].some((near) => wasGap(near, cluster) && has(known.days, near, cluster)),
  );
  const days = hoursIn(wanted).flatMap((day) => known.days.get(day) ?? []);
  return names === undefined ? days : withLeftNames(days, names, clusters);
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
