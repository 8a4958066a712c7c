/** The tile and charts of Workloads that count pods. They leave out the pods that are never evicted. */
import { VizOrientation } from '@grafana/grafana-foundation-sdk/common';
import { maxBy, select } from '../../src/base/prometheus/promql.ts';
import { nodeKey, podNameKey } from '../../src/show/alerts/promql.ts';
import { metrics } from '../../src/show/service/metrics/catalogue.ts';
import { column } from './columns.ts';
import { colors, counted } from './look.ts';
import { barGauge, sinceInstall } from './panels.ts';
import { describedPods, ofPickedPods, pickedGroups } from './pickers.ts';
import { hasPeaks, inGroup, peakRatio, podsWithoutRequest } from './pod-sets.ts';
import { inClusters, inStep } from './queries.ts';
import { stat, textSizes } from './stats.ts';
import { table } from './table.ts';

const isEvictable = 'group!="protected"';
const hasRanks = select(metrics.nodePods.name, inClusters);

/** No pod counts as 0 only if `evidence` has a series. */
const countOf = (pods: string, evidence: string): string =>
  `count(${ofPickedPods(pods, isEvictable)}) or 0 * max(${evidence})`;

const countByRatio = (comparisons: string): string =>
  countOf(`${maxBy(podNameKey, peakRatio)} ${comparisons}`, hasPeaks);

export const podsOverRequest = stat({
  title: 'Over request',
  description:
    'Pods that now use more memory than they request, including those without a request. The kubelet evicts them first.',
  noValue: 'Unknown',
  width: 5,
  ...counted('pod'),
  expr: countOf(maxBy(podNameKey, inGroup('exceeds_request')), hasRanks),
  level: 'anyIsOver',
});

const height = 6;

const distribution = barGauge({
  title: 'Pods by memory peak / request in up to 7 days',
  description:
    'Above 100%, a pod is among the first to be evicted at its peak. Far below, it reserves memory that it never uses. Pods without a request have no ratio.',
  noValue: 'The peaks are unknown',
  width: 14,
  height,
  bars: {
    '0–25%': { expr: countByRatio('<= 0.25'), color: colors.within },
    '25–50%': { expr: countByRatio('> 0.25 <= 0.5'), color: colors.within },
    '50–75%': { expr: countByRatio('> 0.5 <= 0.75'), color: colors.within },
    '75–100%': { expr: countByRatio('> 0.75 <= 1'), color: colors.within },
    '100–200%': { expr: countByRatio('> 1 <= 2'), color: colors.over },
    '> 200%': { expr: countByRatio('> 2'), color: colors.over },
    'No request': { expr: countOf(podsWithoutRequest, hasPeaks), color: colors.over },
  },
})
  // The id of the released panel, which links name.
  .id(1_065_462_722)
  .orientation(VizOrientation.Vertical)
  .showUnfilled(false)
  .text(textSizes(11, 16));

const byClass = `count by (qos_class, group) (${maxBy(`${podNameKey}, group`, pickedGroups(isEvictable))} * on (${podNameKey}) group_left (qos_class) topk by (${podNameKey}) (1, ${maxBy(`${podNameKey}, qos_class`, describedPods)}))`;

const classes = table({
  title: 'Pods by QoS class and group, now',
  description:
    'No stats means that the kubelet has no measurements. BestEffort pods request nothing, so they are always over their request. Guaranteed pods have a limit that keeps them within it. Pods that are never evicted are left out.',
  noValue: 'No ranked pod matches the choices at the top',
  width: 10,
  height,
  sortBy: 'Pods',
  descending: true,
  columns: {
    'QoS class': { label: 'qos_class', isFiltered: false },
    ...column.group(byClass),
    Pods: { expr: byClass },
  },
});

const overOnNodes = select(metrics.nodePods.name, inClusters, 'group="exceeds_request"');

export const overRequestGraph = sinceInstall({
  title: 'Pods over request, whole cluster',
  description:
    "The sum of each node's highest count in each step, including the pods without a request. Of the pickers, only that for clusters applies.",
  width: 24,
  height,
  lines: {
    'In the whole cluster': {
      expr: `sum(${maxBy(`${nodeKey}, qos_class`, inStep('max', overOnNodes))}) or 0 * count(${inStep('max', hasPeaks)})`,
      color: colors.over,
    },
  },
})
  .fillOpacity(20)
  .axisSoftMax(5);

export const podCharts = [distribution, classes];
