/** Reads which nodes existed in which hours. */
import { clusterOf, joinKey } from '../../cluster/keys.ts';
import type { NodeLife } from '../../cluster/node-supply.ts';
import { askHours, type HourlyQuery, type HoursQuestion } from '../../inputs/queries/hours.ts';
import { series } from '../../inputs/queries/scope.ts';
import { maxBy, overRange } from '../../prometheus/promql.ts';

/** By cluster and name. */
export type NodeLives = ReadonlyMap<string, NodeLife>;

const allocatable: HourlyQuery = {
  id: 'node_lives',
  exporter: 'ksm',
  allowsDownsampled: true,
  text(scope, range) {
    const { cluster, node } = scope.labels.ksm;
    return maxBy(
      [cluster, node],
      overRange(series(scope, 'kube_node_status_allocatable', 'resource="memory"'), range),
    );
  },
};

/**
 * Reads the first and last hour of each node.
 * @param known the result of an earlier call, which read up to `untilHour`. Only later hours are read.
 * @throws PrometheusError
 */
export async function readNodeLives(
  question: HoursQuestion,
  known: NodeLives = new Map(),
  untilHour = 0,
): Promise<NodeLives> {
  const keys = question.scope.labels.ksm;
  const { first, last } = question.hours;
  const lives = new Map([...known].filter(([, { lastHour }]) => lastHour >= first && lastHour <= last));
  // If `untilHour` is not in the past, the clock was set back, so read all hours again.
  const since = untilHour >= last ? first : Math.max(first, untilHour + 1);
  for (const { labels, hours, values } of await askHours(allocatable, {
    ...question,
    hours: { first: since, last },
  })) {
    const cluster = clusterOf({ labels }, keys);
    const key = joinKey(cluster, labels[keys.node]);
    const { allocatableBytes = 0, firstHour = Infinity, lastHour = 0 } = lives.get(key) ?? {};
    lives.set(key, {
      cluster,
      allocatableBytes: Math.max(allocatableBytes, ...values),
      firstHour: Math.min(firstHour, ...hours),
      lastHour: Math.max(lastHour, ...hours),
    });
  }
  return lives;
}
