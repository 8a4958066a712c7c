/**
 * A window file keeps the sums of nodes after Prometheus has lost their hours, but not the pods in those sums. An empty answer
 * about such hours would then look like a week in which a raised workload had no pods.
 */

import { hourMs } from '../../base/foundation/time.ts';
import { groupBy as groupQuery } from '../../base/prometheus/promql.ts';
import { clusterOf } from '../../rank/cluster/names/keys.ts';
import { allocatableQuery } from '../../rank/inputs/pools/pool-queries.ts';
import type { Question } from '../../rank/inputs/queries/ask-in-parts.ts';
import type { ChangedRequest } from '../../rank/ledger/changed-requests.ts';
import type { PoolWeek } from '../../rank/ledger/pool-week.ts';
import { sampledTimes } from './restated-sums.ts';
import { askSteps } from './steps.ts';

/** Returns the keys of the raises with an hour that the week has, and Prometheus doesn't. @throws PrometheusError */
export async function findLostRaises(
  question: Question,
  raises: readonly ChangedRequest[],
  week: PoolWeek,
): Promise<ReadonlySet<string>> {
  const lost = new Set<string>();
  if (raises.length === 0) return lost;
  const keys = question.scope.labels.ksm;
  // A retention of exactly one window may have removed the oldest hour since the week was read.
  const first = Math.ceil(week.startMs / hourMs) + 1;
  const last = raises.reduce((most, { hours }) => Math.max(most, hours.last), -Infinity);
  const query = groupQuery([keys.cluster], allocatableQuery(question.scope));
  const stored = await askSteps(query, { ...question, hours: { first, last }, stepMs: hourMs });
  for (const [cluster, ofCluster] of Map.groupBy(raises, ({ creator }) => creator.cluster ?? '')) {
    const storedMs = new Set(stored.find((row) => (clusterOf(row, keys) ?? '') === cluster)?.timesMs);
    const lostHours = sampledTimes(week, cluster)
      .filter((atMs) => atMs % hourMs === 0 && atMs >= first * hourMs && !storedMs.has(atMs))
      .map((atMs) => atMs / hourMs);
    for (const { key, hours } of ofCluster)
      if (lostHours.some((hour) => hour >= hours.first && hour <= hours.last)) lost.add(key);
  }
  return lost;
}
