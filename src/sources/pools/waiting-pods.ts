/** Adds the pods that have waited for a node for some time. */
import { type WaitingPod, waitingPodsOf } from '../../rank/cluster/workloads/workload-facts.ts';
import { waitingQuery } from '../../rank/inputs/pools/pool-queries.ts';
import { askSamples } from '../../rank/inputs/queries/ask-in-parts.ts';
import { every } from '../../rank/inputs/refresh/schedule.ts';
import type { SnapshotExtra } from '../extras/snapshot-extra.ts';

export const waitingPods: SnapshotExtra<readonly WaitingPod[], object> = {
  name: 'waiting_pods',
  what: 'pods that wait for a node',
  cost: 'They are not named, and no node is offered for removal.',
  keptMinutes: 30,
  interval: every(15, 'Pods that wait for a node'),
  run: async (question) =>
    waitingPodsOf({
      samples: await askSamples('waiting_pods', waitingQuery(question.scope), question),
      keys: question.scope.labels.ksm,
    }),
  apply: (snapshot, pods) => ({ ...snapshot, waitingPods: pods }),
};
