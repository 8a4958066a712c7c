import { maxBy, minBy, select } from '../prometheus/promql.ts';
import { metrics } from '../service/metrics/catalogue.ts';
import type { Alert } from './alert.ts';
import { diskCause } from './causes.ts';
import { nodeKey, onWatchedNodes, type RuleSettings } from './promql.ts';
import { keepFiringMinutes, waited } from './wait.ts';
import { evictingSteps, listOf, podsByRank, theNode } from './wording.ts';

const wait = waited({
  alert: 'EvictrankNodeNearDiskEviction',
  key: `${nodeKey}, signal`,
  near: metrics.nodeDiskNearEviction.name,
  headroom: metrics.nodeDiskHeadroomRatio.name,
});
/** A threshold that is passed without DiskPressure was assumed wrongly, so the next one counts. */
const nearShare = minBy(
  nodeKey,
  `${metrics.nodeDiskHeadroomRatio.name} > 0 and on (${nodeKey}, signal) ${metrics.nodeDiskNearEviction.name} == 1${wait}
`,
);
const isUnderPressure = `${maxBy(nodeKey, select(metrics.nodePressure.name, 'condition="DiskPressure"'))} == 1`;

const nearestSignal = (comparison = ''): string =>
  listOf(
    `bottomk(1, ${select(metrics.nodeDiskHeadroomRatio.name, 'cluster=%q', 'node=%q')}${comparison})`,
    ['cluster', 'node'],
    { each: '{{ $one.Labels.signal }}', otherwise: 'unknown' },
  );
const nextStep = 'The link and `kubectl evictrank node {{ $labels.node }}` show the commands that help.';

/** One alert before disk pressure, and one during it. */
export function diskAlerts(settings: RuleSettings): readonly Alert[] {
  const next = podsByRank(settings, metrics.nodeDiskEvictionRank.name);
  return [
    {
      alert: 'EvictrankNodeUnderDiskPressure',
      severity: 'critical',
      // The node's own report, because thresholds and mount points may be assumed.
      expr: `${isUnderPressure}${onWatchedNodes(settings)}`,
      for: '2m',
      keepFiringFor: '5m',
      summary: 'A node is short of disk space or inodes.',
      description: `${theNode} reports DiskPressure. The kubelet rejects new pods, and evicts pods unless deleting unused images frees enough. Nearest signal: ${nearestSignal()}.${diskCause(settings)} Next if space is short: ${next}. ${evictingSteps}`,
      page: 'node',
    },
    {
      alert: 'EvictrankNodeNearDiskEviction',
      severity: 'warning',
      expr: `${nearShare}
unless ${isUnderPressure}${onWatchedNodes(settings)}`,
      keepFiringFor: `${keepFiringMinutes}m`,
      summary: 'The disk of a node is filling up.',
      description: `${theNode} has {{ $value | humanizePercentage }} of its disk left before the threshold of ${nearestSignal(' > 0')}, and usage is rising.${diskCause(settings)} Next if space is short: ${next}. ${nextStep}`,
      page: 'node',
    },
  ];
}
