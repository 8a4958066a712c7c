/** The extra that completes the proof of a lower request: it reads what ran under the workload's name in earlier weeks. */

import { withLookBack } from '../../plan/review/workload-summary.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { LookBack } from '../../rank/cluster/workloads/workload-figures.ts';
import { every } from '../../rank/inputs/refresh/schedule.ts';
import type { NamedPeaks } from '../../rank/ledger/named-peaks.ts';
import { clustersIn } from '../../rank/ranking/ranked-node.ts';
import { mapWorkloads, type Snapshot } from '../../rank/ranking/snapshot.ts';
import type { WorkloadSummary } from '../../rank/ranking/workload-size.ts';
import { usageSourceOf } from '../ledger/reading.ts';
import { readLookBacks } from '../look-back/workloads.ts';
import { sizing } from './sizing.ts';
import type { CoreFacts, SnapshotExtra } from './snapshot-extra.ts';

const awaitsLookBack = ({ missingEvidence }: WorkloadSummary): boolean =>
  missingEvidence === 'look_back_unread';

interface LookBacks {
  /** By `workloadKeyText`. */
  readonly results: ReadonlyMap<string, LookBack>;
  readonly clusters: string;
}

const clusterText = ({ nodes }: Snapshot): string => clustersIn(nodes).join();

export const lookBack: SnapshotExtra<LookBacks, Pick<CoreFacts, 'lookedBack'>, Map<string, NamedPeaks>> = {
  name: 'look_back',
  what: 'the earlier weeks of workloads',
  cost: 'No request or limit is lowered. If the store refuses queries that old, shorten --review.look-back.',
  keptMinutes: 60,
  needs: [sizing],
  interval: every(
    60,
    'Earlier weeks of the workloads that may get a lower request',
    'another workload may get one, or the clusters change',
  ),
  createMemory: (_client, { lookedBack }) => lookedBack?.workloads ?? new Map(),
  isTriggered: ({ snapshot }, { results, clusters }) =>
    clusters !== clusterText(snapshot) ||
    snapshot.workloads.some((one) => awaitsLookBack(one) && !results.has(workloadKeyText(one.workload))),
  run(question, { snapshot }, { memory: known }) {
    const { workloads, nodes, inputs, windowSeconds, lookBackSeconds = windowSeconds } = snapshot;
    const clusters = clusterText(snapshot);
    return readLookBacks(workloads.filter(awaitsLookBack), {
      ...question,
      usage: usageSourceOf({ usageMetric: inputs.find(({ id }) => id === 'pod_usage')?.source }),
      windowMs: 1000 * windowSeconds,
      lookBackMs: 1000 * lookBackSeconds,
      clusters: clustersIn(nodes),
      known,
    }).then((results) => ({ results, clusters }));
  },
  apply: (snapshot, { results }) =>
    mapWorkloads(snapshot, (summary) => {
      const result = awaitsLookBack(summary) && results.get(workloadKeyText(summary.workload));
      return result ? withLookBack(summary, result, { margin: snapshot.requestMargin }) : summary;
    }),
};
