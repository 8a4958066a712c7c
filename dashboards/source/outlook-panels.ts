import { metrics } from '../../src/service/metrics/catalogue.ts';
import { links } from './links.ts';
import { stat } from './panels.ts';
import { nodeValue, onNode, podValue } from './queries.ts';
import { table } from './table.ts';

const days = (threshold: string): string => nodeValue(metrics.nodeDays, `threshold="${threshold}"`, onNode);
const noValue = 'Unknown until the history is read';

/** How close a node came to its memory threshold on the days of the window. */
export const nodeOutlookPanels = [
  stat({
    title: 'Lowest memory headroom',
    description: 'The lowest measured headroom in the window, 7 days by default.',
    noValue,
    width: 5,
    expr: nodeValue(metrics.nodeLowestHeadroom, onNode),
    unit: 'bytes',
    level: 'headroom',
  }),
  stat({
    title: 'Days at memory threshold',
    description: 'Days of the window on which the node reached its memory threshold.',
    noValue,
    width: 5,
    expr: days('reached'),
    level: 'anyIsWarning',
  }),
  stat({
    title: 'Days with data',
    description: 'Days of the window with memory data of the node. The other days are unknown.',
    noValue,
    width: 4,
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
