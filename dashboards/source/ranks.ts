/** Ranks as numbers that Grafana can sort and name: 3 comes before ≥3, and those without a rank come last. */

import { minBy, select } from '../../src/base/prometheus/promql.ts';
import { nodeKey, podKey, workloadKey } from '../../src/show/alerts/promql.ts';
import { metrics } from '../../src/show/service/metrics/catalogue.ts';
import type { Worded } from './look.ts';
import { groupOf, inClusters } from './queries.ts';

/** Grafana needs a text for each bound. A higher one is shown as this one, which is still true. */
export const highestBound = 15;
const [openRank, noRank] = [1e6, 2e6];

export const rankNames: Worded = {
  ...Object.fromEntries(Array.from({ length: highestBound }, (_, i) => [i + 1.5, { text: `≥${i + 1}` }])),
  [openRank]: { text: '?' },
  [noRank]: { text: '–' },
};

export const rankMeaning =
  'A rank with ≥ is the earliest possible, because pods of unknown priority may go first. Those have ?.';

const asBound = (ranks: string): string => `clamp_max(${ranks}, ${highestBound}) + 0.5`;

/** The ranks for memory of the pods that have one. */
export function knownPodRanks(matchers: string): string {
  const rank = select(metrics.podEvictionRiskRank.name, 'basis="now"', matchers);
  const inOpenOrder = `${groupOf(matchers)} and on (${nodeKey}, group) ${select(metrics.nodeOpenOrder.name, inClusters)}`;
  return minBy(podKey, `${asBound(`${rank} and on (${podKey}) (${inOpenOrder})`)} or on (${podKey}) ${rank}`);
}

/** @param evictable has the pods that can be evicted. Without a rank, their priority is unknown. */
export function podRanks(matchers: string, evictable: string): string {
  return `(${knownPodRanks(matchers)} or ${openRank} * group by (${podKey}) (${evictable}))`;
}

/** Every workload has a value. */
export function workloadRanks(matchers: string): string {
  const standings = (matcher = ''): string => select(metrics.workloadEarliestRank.name, matchers, matcher);
  const rank = minBy(workloadKey, `${standings()} > 0`);
  return [
    asBound(`${rank} and on (${workloadKey}) ${select(metrics.workloadOpenOrder.name, matchers)}`),
    rank,
    `${openRank} * group by (${workloadKey}) (${standings('group=~".+_request|no_stats"')})`,
    `${noRank} * group by (${workloadKey}) (${standings()})`,
  ].join(' or ');
}
