/** Reads which nodes existed in which hours, with the labels, roles and taints that name their pools. */

import { type HourRange, hourMs } from '../../base/foundation/time.ts';
import { clusterOf, joinKey } from '../../rank/cluster/names/keys.ts';
import {
  type NodeLife,
  type PastNodesLookup,
  pastNodesLookup,
} from '../../rank/cluster/pools/node-supply.ts';
import { poolLabelsOf } from '../../rank/inputs/pools/pool-labels.ts';
import { allocatableQuery, traitsQuery } from '../../rank/inputs/pools/pool-queries.ts';
import { askHours, type HourlyQuery, type HourlySeries } from '../../rank/inputs/queries/hours.ts';
import { livesOf, type NodeSeries, recordLife } from '../../rank/ledger/node-week.ts';
import { traitsOf } from './node-traits.ts';
import { maxNodeHours, readPart, type WeekQuestion } from './read-week.ts';

/** @param nodes about how many the cluster has. @throws PrometheusError */
export function readNodeLives(question: WeekQuestion, nodes: number): Promise<void> {
  return readPart(question, {
    part: 'lives',
    hoursAtOnce: Math.max(24, maxNodeHours / nodes),
    ask: (hours) => askLives(question, hours),
    isComplete: (columns) => columns.size > 0,
  });
}

/** @throws PrometheusError */
export async function readPastNodes(question: WeekQuestion, nodes: number): Promise<PastNodesLookup> {
  await readNodeLives(question, nodes);
  return pastNodesLookup(livesOf(question.week));
}

/** A taint that a node got within this many hours of its end was meant to empty the node, and names no pool. */
const leavingHours = 2;

const taintOf = ({ labels }: HourlySeries): string => joinKey(labels.key, labels.value, labels.effect);

async function askLives(question: WeekQuestion, hours: HourRange): Promise<readonly NodeSeries[]> {
  const { week, scope } = question;
  const keys = scope.labels.ksm;
  const keyOf = (series: HourlySeries): string => joinKey(clusterOf(series, keys), series.labels[keys.node]);
  const ask = (text: HourlyQuery['text'], first: number): Promise<HourlySeries[]> =>
    askHours(
      { id: 'node_lives', exporter: 'ksm', allowsDownsampled: true, text },
      { ...question, hours: { ...hours, first } },
    );
  const sizes = await ask(allocatableQuery, hours.first);
  const lives = [...Map.groupBy(sizes, keyOf).values()].map((parts): NodeLife => {
    const [lifeHours, labels = {}] = [parts.flatMap((part) => part.hours), parts[0]?.labels];
    return {
      cluster: clusterOf({ labels }, keys),
      name: labels[keys.node] ?? '',
      allocatableBytes: Math.max(...parts.flatMap(({ values }) => values)),
      firstHour: Math.min(...lifeHours),
      lastHour: Math.max(...lifeHours),
    };
  });
  // Only the last hours of each node are needed, which are few if no node has left.
  const firstEnd = lives
    .filter(
      ({ cluster, name, lastHour }) =>
        lastHour >= (week.nodes.get(joinKey(cluster, name))?.life?.lastHour ?? 0),
    )
    .reduce((hour, { lastHour }) => Math.min(hour, lastHour), Infinity);
  const labels = poolLabelsOf(scope);
  const rows = Map.groupBy(
    firstEnd > hours.last
      ? []
      : await ask((narrowed, range) => traitsQuery(narrowed, labels, range), firstEnd - leavingHours),
    keyOf,
  );
  for (const life of lives) {
    const firstHour = Math.min(
      life.firstHour,
      week.nodes.get(joinKey(life.cluster, life.name))?.life?.firstHour ?? Infinity,
    );
    const settledHour = Math.min(life.lastHour, Math.max(firstHour + 1, life.lastHour - leavingHours));
    const nodeRows = rows.get(joinKey(life.cluster, life.name)) ?? [];
    // A series can come in several parts, and the current hour is always a part of its own.
    const settled = new Set(
      nodeRows.filter((row) => row.hours.some((hour) => hour <= settledHour)).map(taintOf),
    );
    const samples = nodeRows.flatMap((row) => {
      const value = row.values[row.hours.indexOf(life.lastHour)];
      const isLateTaint = row.labels.trait === 'taint' && !settled.has(taintOf(row));
      return value === undefined || isLateTaint ? [] : { labels: row.labels, value };
    });
    recordLife(week, {
      ...life,
      traits: samples.length > 0 ? traitsOf(life.name, samples, labels) : undefined,
    });
  }
  return sizes.map((series) => hourlySeries(keyOf(series), 'allocatable', series));
}

export function hourlySeries(key: string, column: string, { hours, values }: HourlySeries): NodeSeries {
  return { key, column, stepMs: hourMs, timesMs: hours.map((hour) => hour * hourMs), values };
}
