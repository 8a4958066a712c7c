import { metrics } from '../../src/service/metrics/catalogue.ts';
import { links } from './links.ts';
import { yesIsBad } from './look.ts';
import { stat } from './panels.ts';
import { nodeValue, onNode, podValue } from './queries.ts';
import { table } from './table.ts';

const days = (threshold: string): string => nodeValue(metrics.nodeDays, `threshold="${threshold}"`, onNode);
const noValue = 'Unknown';

/** Whether a node is near an eviction now, and how close it came on the days of the window. */
export const nodeOutlookPanels = [
  stat({
    title: 'Near eviction',
    description:
      'The condition of the alerts: less than 3% of the memory is left, or growth soon uses up the memory, disk space or inodes. Pods grow only up to their own limits.',
    noValue,
    width: 3,
    expr: `(${nodeValue(metrics.nodeDiskNearEviction, onNode)} == 1) or ${nodeValue(metrics.nodeNearEviction, onNode)}`,
    shown: yesIsBad,
  }),
  stat({
    title: 'Lowest headroom',
    description: 'The lowest measured headroom in the window, 7 days by default.',
    noValue,
    width: 4,
    expr: nodeValue(metrics.nodeLowestHeadroom, onNode),
    unit: 'bytes',
    level: 'headroom',
  }),
  stat({
    title: 'Days at threshold',
    description: 'Days of the window on which the node reached its memory threshold.',
    noValue,
    width: 4,
    expr: days('reached'),
    level: 'noneIsGood',
  }),
  stat({
    title: 'Days with data',
    description: 'Days of the window with memory data of the node. The other days are unknown.',
    noValue,
    width: 3,
    expr: `${days('reached')} + ${days('not_reached')}`,
  }),
  table({
    title: 'First at peaks',
    description: 'The pod that the kubelet evicts first if every pod is at its peak of the window.',
    noValue,
    width: 10,
    height: 4,
    sortBy: 'Pod',
    columns: {
      Peak: {
        expr: `${podValue(metrics.podMemoryPeak, onNode)} and ${podValue(metrics.podEvictionRiskRank, 'basis="peak"', onNode)} == 1`,
        unit: 'bytes',
      },
      Namespace: { label: 'namespace' },
      Pod: { label: 'pod', links: links.pod },
    },
  }),
];
