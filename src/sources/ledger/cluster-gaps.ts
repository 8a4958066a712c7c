/** The totals of an hour are sums over all clusters, so they don't show that one of them had no samples. */

import { inCluster } from '../../rank/inputs/queries/scope.ts';
import { peakAt } from '../../rank/ledger/hour-rows.ts';
import { hoursIn, rangesOf } from '../../rank/ledger/hour-states.ts';
import { maxGaps, peakTotalOf, readTotal } from './check-hours.ts';
import { completeHours, type LedgerReading, type ReadTarget } from './reading.ts';

/**
 * Marks an hour for a check if the ledger has no peak of a cluster in it, but the store now has samples.
 * @throws PrometheusError
 */
export async function checkClusterGaps(reading: LedgerReading, target: ReadTarget): Promise<void> {
  const { ledger, scope, backlog } = reading;
  const clusters = [...(backlog.clusters ?? [])];
  if (clusters.length < 2) return;
  const templates = Map.groupBy([...ledger.templates.values()], ({ spec }) => spec.cluster ?? '');
  for (const cluster of clusters.filter(Boolean)) {
    const clusterReading = { ...reading, scope: inCluster(scope, cluster) };
    const empty = hoursIn(completeHours(reading, target)).filter(
      (hour) => !templates.get(cluster)?.some(({ podPeaks }) => podPeaks && peakAt(podPeaks, hour) >= 0),
    );
    for (const hours of rangesOf(empty).slice(0, maxGaps)) {
      const listed = await readTotal(clusterReading, target, { name: 'pods', hours });
      if (listed.size === 0) continue;
      const peaks = await readTotal(clusterReading, target, { name: peakTotalOf(target), hours });
      for (const hour of peaks.keys()) if (listed.has(hour)) backlog.unchecked.add(hour);
    }
  }
}
