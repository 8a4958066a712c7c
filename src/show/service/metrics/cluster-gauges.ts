import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { gaugesOf } from './gauge.ts';

const total = gaugesOf<Snapshot>();

/** Totals over all clusters. Compact mode omits them. */
export const totalGauges = {
  priorityPods: total({
    name: 'evictrank_priority_pods',
    labels: ['priority', 'priority_class'],
    help: 'Pods by priority and priority class, in all clusters together. The label priority is absent if the value of the class is unknown.',
    samples({ priorities }, add) {
      for (const { pods, priority, priorityClass = '' } of priorities)
        add(pods, String(priority ?? ''), priorityClass);
    },
  }),
} as const;
