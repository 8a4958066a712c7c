import { countSpareNodes } from '../../placement/node-loss.ts';
import type { RankedNode, Snapshot } from '../../ranking/snapshot.ts';
import { gaugesOf } from './gauge.ts';

const cluster = gaugesOf<readonly RankedNode[]>();
const total = gaugesOf<Snapshot>();

/** One series for each cluster. */
export const clusterGauges = {
  spareNodes: cluster({
    name: 'evictrank_spare_nodes',
    help: 'Nodes that the cluster can lose at once before a pod with a priority above 0 is evicted or fits on no node, if the fullest are lost first. At most 10. Node selectors and affinity are not checked. Absent if there are no such pods, or if nodes are added on demand.',
    samples: (nodes, add) => add(countSpareNodes(nodes)),
  }),
} as const;

/** Totals over all clusters. */
export const totalGauges = {
  priorityPods: total({
    name: 'evictrank_priority_pods',
    labels: ['priority', 'priority_class'],
    help: 'Pods by priority and priority class, in all clusters together.',
    isClassic: true,
    samples({ priorities }, add) {
      for (const { pods, priority, priorityClass = '' } of priorities)
        add(pods, String(priority), priorityClass);
    },
  }),
} as const;
