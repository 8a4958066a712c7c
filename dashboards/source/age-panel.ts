import type { PanelBuilder } from '@grafana/grafana-foundation-sdk/stat';
import { maxBy, select } from '../../src/base/prometheus/promql.ts';
import { metrics } from '../../src/show/service/metrics/catalogue.ts';
import { inClusters } from './queries.ts';
import { stat } from './stats.ts';

const instanceKey = 'cluster, job, instance';
/** The age keeps growing after the last scrape. */
const lastOf = (selector: string): string => maxBy(instanceKey, `last_over_time(${selector}[1h])`);
const served = `0 * ${lastOf(select(metrics.clusterUp.name, inClusters))}`;
const refreshed = (matcher: string): string => lastOf(select(metrics.lastRefreshTimestamp.name, matcher));

/** The time of a refresh has a cluster only as an external label. Otherwise it applies to all clusters of the instance. */
const byInstance = `${served} + ${refreshed(inClusters)} or ${served} + on (job, instance) group_left () ${refreshed('cluster=""')}`;

export function dataAge(width: number): PanelBuilder {
  return stat({
    title: 'Data age',
    description:
      'Time since the last successful refresh, for the oldest of the chosen clusters. If it is red, see the dashboard "evictrank itself".',
    noValue: 'evictrank is not scraped',
    width,
    expr: `time() - min(${maxBy('cluster', byInstance)})`,
    unit: 's',
    decimals: 0,
    level: 'dataAge',
  });
}
