import { metrics } from '../../src/service/metrics/catalogue.ts';
import { links } from './links.ts';
import { inClusters, podValue } from './queries.ts';
import { table } from './table.ts';

export const kernelPanel = table({
  title: 'Killed first by the kernel',
  description:
    'Nodes without a memory threshold evict nothing for memory. When one runs out, the kernel kills a container of this pod first. This is an estimate if containers have several processes.',
  noValue: 'No node is known to lack a memory threshold',
  width: 24,
  height: 6,
  sortBy: 'Node',
  columns: {
    'Kernel rank': { expr: `${podValue(metrics.podKernelRank, inClusters)} == 1` },
    Node: { label: 'node', links: links.node },
    Namespace: { label: 'namespace' },
    Pod: { label: 'pod', links: links.pod },
  },
});
