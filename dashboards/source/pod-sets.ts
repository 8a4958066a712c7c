/** The three sets of pods that Workloads lists, in the chosen clusters and namespaces. */

import { maxBy, minBy, select } from '../../src/base/prometheus/promql.ts';
import { podKey, podNameKey } from '../../src/show/alerts/promql.ts';
import { metrics } from '../../src/show/service/metrics/catalogue.ts';
import { unknownRatio } from './look.ts';
import { evictableOf, groupOf, inClusters, inNamespaces } from './queries.ts';

export const peakRatio = select(metrics.podMemoryUsageRequestRatio.name, 'basis="peak"', inNamespaces);
const rankNow = select(metrics.podEvictionRiskRank.name, 'basis="now"', inNamespaces);

export const inGroup = (group: string): string => groupOf(`${inNamespaces},group="${group}"`);
export const hasPeaks = select(metrics.podsByPeak.name, inClusters, 'up_to="1"');

const samePod = `on (${podNameKey})`;

/** An evictable pod has no rank if its priority is unknown. It then follows the others. */
const rankOrLast = `(${rankNow} or ${samePod} 1000 * ${evictableOf(inNamespaces)})`;

/** Once peaks are known, a pod over its request lacks a ratio only if that request is 0. Most pods have no series for the request. */
const overWithPeaks = `(${inGroup('exceeds_request')} and on (cluster) ${hasPeaks})`;

/** The value is the ratio, or below `unknownRatio` while that is unknown. */
export const podsWithRequest = maxBy(
  podKey,
  `${peakRatio} unless ${samePod} ${inGroup('protected')} or ${unknownRatio} - ${rankOrLast} unless ${samePod} ${overWithPeaks}`,
);

/** The value is the rank. */
export const podsWithoutRequest = minBy(
  podKey,
  `${rankOrLast} and ${samePod} ${overWithPeaks} unless ${samePod} ${peakRatio}`,
);

/** The value is the ratio. */
export const podsWithoutRank = maxBy(podKey, `${peakRatio} unless ${samePod} ${rankNow}`);
