import { maxBy, select } from '../../src/prometheus/promql.ts';
import { metrics } from '../../src/service/metrics/catalogue.ts';
import { inClusters } from './queries.ts';
import { table } from './table.ts';

const entryKey = 'cluster, kind, node, namespace, workload_kind, workload';
const position = maxBy(`${entryKey}, cause, hit`, select(metrics.dangerPosition.name, inClusters));

/** With the labels of the position, so that the columns join. */
const entryValue = ({ name }: { readonly name: string }): string =>
  `0 * ${position} + on (${entryKey}) group_left () ${maxBy(entryKey, select(name, inClusters))}`;

export const dangerListPanel = table({
  title: 'Dangers',
  description:
    'By time to impact. Urgency 4 is now, 3 soon, 2 at any spike, 1 in the last hour, and 0 needs no action.',
  noValue: 'No danger is known',
  width: 24,
  height: 8,
  sortBy: 'Place',
  columns: {
    Place: { expr: position },
    Urgency: { expr: entryValue(metrics.dangerUrgency) },
    Kind: { label: 'kind' },
    Node: { label: 'node' },
    Namespace: { label: 'namespace' },
    Workload: { label: 'workload' },
    Cause: { label: 'cause' },
    'It uses': { expr: entryValue(metrics.dangerCauseBytes), unit: 'bytes' },
    'Hit first': { label: 'hit' },
    'Time left': { expr: entryValue(metrics.dangerTimeLeft), unit: 's' },
    'Since the last end': { expr: `time() - (${entryValue(metrics.dangerLastEnd)})`, unit: 's' },
  },
});
