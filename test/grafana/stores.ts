/** The stores next to the demo. Their data ends at `endSeconds`. */
import { seriesOf } from '../../demo/cluster/cluster-series.ts';
import { minuteMs } from '../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../demo/remote-write.ts';
import { type Store, startStore } from '../dashboards/store.ts';
import { buildOrdinaryCluster, type OrdinaryCluster } from '../ordinary/cluster.ts';
import { ordinarySeries } from '../ordinary/series.ts';

const installedMs = 8 * minuteMs;

/** The ordinary cluster, with the node names of GKE and compact metrics. */
export const startLongNames = (port: number): Promise<Store> =>
  startStore({
    port,
    installedMs,
    isCompact: true,
    clusterAt: (nowMs) => buildOrdinaryCluster({ nowMs }),
    scrape: (cluster, options) => ordinarySeries(cluster as OrdinaryCluster, options),
  });

export const fleet = ['prod-europe-west4', 'staging-us-east1'] as const;

function* inCluster(cluster: string, all: Iterable<WrittenSeries>): Generator<WrittenSeries> {
  for (const series of all) yield { ...series, labels: { ...series.labels, cluster } };
}

/** One cluster has all cases of the demo, among them pods of unknown priority. The other has long names. */
export const startFleet = (port: number): Promise<Store> =>
  startStore({
    port,
    installedMs,
    settings: { 'team-label': 'team', 'labels.cluster': 'cluster' },
    *scrape(cluster, options) {
      yield* inCluster(fleet[0], seriesOf(cluster, options));
      yield* inCluster(fleet[1], ordinarySeries(buildOrdinaryCluster({ nowMs: cluster.nowMs }), options));
    },
  });
