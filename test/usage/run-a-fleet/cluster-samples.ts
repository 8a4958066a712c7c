import { compareText } from '../../../src/base/foundation/text.ts';
import { totalGauges } from '../../../src/show/service/metrics/cluster-gauges.ts';
import { serviceEvents, serviceGauges } from '../../../src/show/service/metrics/service-families.ts';

const ofInstance = Object.values({ ...serviceGauges, ...serviceEvents, ...totalGauges });

/** Each instance counts this from its own first refresh, so the series is compared without its value. */
const timeSeen = /^(evictrank_node_pressure_duration_seconds\S+) \d+$/;

/** The lines of /metrics that must be the same, whichever instance serves a cluster. */
export const ofClusters = (lines: string[]) =>
  lines
    .filter((line) => line.startsWith('evictrank_') && !ofInstance.some(({ name }) => line.startsWith(name)))
    .map((line) => line.replace(timeSeen, '$1'))
    .sort(compareText);
