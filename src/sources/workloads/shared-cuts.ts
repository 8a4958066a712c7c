/** Before a change is printed or written, this looks at the same workloads in the store's other clusters. */

import { compareText } from '../../base/foundation/text.ts';
import type { Fleet } from '../../plan/review/fleet-plan.ts';
import { loweredParts } from '../../plan/review/idle-clusters.ts';
import type { ReviewPatch } from '../../plan/review/patch-plan.ts';
import type { WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { Backend } from '../../rank/inputs/queries/ask-in-parts.ts';
import { clustersIn } from '../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import { type FleetPlace, readStoredClusters, searchClusters } from './other-clusters.ts';

interface Changes extends FleetPlace {
  readonly snapshot: Snapshot;
  readonly changes: readonly ReviewPatch[];
}

/**
 * @param review reviews the clusters in which the workloads ran in the window, if the caller can.
 * @throws PrometheusError
 */
export async function readSharers<Reading extends { readonly snapshot: Snapshot }>(
  question: Changes,
  backend: Backend,
  review?: (clusters: readonly string[]) => Promise<Reading | undefined>,
): Promise<Pick<Fleet, 'unreadOf' | 'idleOf'> & { readonly reading: Reading | undefined }> {
  const { selector, measured, snapshot, changes } = question;
  const running = await searchClusters(
    changes.map(({ review: summary }) => ({ summary })),
    question,
    backend,
  );
  const names = new Set([...running.values()].flat().map(({ cluster }) => cluster));
  const reading = names.size > 0 ? await review?.([...names].sort(compareText)) : undefined;
  const read = clustersIn(reading?.snapshot.nodes ?? []);
  const unreadOf = (workload: WorkloadKey): string[] =>
    (running.get(workloadKeyText(workload)) ?? []).flatMap(({ cluster }) =>
      read.includes(cluster) ? [] : cluster,
    );
  // If no other cluster can be reviewed, one that runs the workload holds its cut back anyway.
  const cuts = changes.filter(
    (change) =>
      loweredParts(change).length > 0 &&
      (review !== undefined || unreadOf(change.review.workload).length === 0),
  );
  const stored = cuts.length > 0 ? await readStoredClusters(selector, snapshot, backend) : [];
  const reviewed = new Set(
    [...snapshot.workloads, ...(reading?.snapshot.workloads ?? [])].map(({ workload }) =>
      workloadKeyText({ ...workload, cluster: workload.cluster ?? measured[0] }),
    ),
  );
  const lacking = cuts.flatMap(({ review: summary }) => {
    const clusters = stored.filter(
      (cluster) => !reviewed.has(workloadKeyText({ ...summary.workload, cluster })),
    );
    return clusters.length > 0 ? { summary, clusters } : [];
  });
  const idle = await searchClusters(
    lacking,
    { ...question, isOfSameRequests: true, isForCut: true },
    backend,
  );
  return { reading, unreadOf, idleOf: (workload) => idle.get(workloadKeyText(workload)) ?? [] };
}
