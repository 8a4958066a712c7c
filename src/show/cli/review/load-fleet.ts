/** Before a review prints or writes a change, it looks at the same workloads in the store's other clusters. */

import { openSelector, selectedCluster } from '../../../base/config/cluster-selector.ts';
import type { ScopedReview } from '../../../plan/review/choice.ts';
import type { Fleet } from '../../../plan/review/fleet-plan.ts';
import { planPatchSet } from '../../../plan/review/patch-set.ts';
import type { Review } from '../../../plan/review/review.ts';
import { clustersIn } from '../../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { matchersOf } from '../../../sources/backend.ts';
import { sourceOfClusters } from '../../../sources/review/other-source.ts';
import type { ReviewNeeds, ReviewReading } from '../../../sources/review/review.ts';
import type { PrometheusSource, Source } from '../../../sources/source.ts';
import { UnusableInputsError } from '../../../sources/unusable-inputs.ts';
import { readSharers } from '../../../sources/workloads/shared-cuts.ts';
import type { CommandContext } from '../options/command-context.ts';
import { loadReview } from '../reading/load-review.ts';
import { withBackend } from '../reading/prometheus-source.ts';

interface Chosen {
  readonly source: Source;
  readonly snapshot: Snapshot;
  readonly chosen: ScopedReview;
  /** Reviews other clusters with the settings of this command. */
  readonly reviewOthers: (reading: ReviewReading) => Review;
  /** Which high-water marks those settings need. */
  readonly marks: ReviewNeeds;
}

/** @throws PrometheusError */
export async function loadFleet(
  { source, snapshot, chosen, reviewOthers, marks }: Chosen,
  context: CommandContext,
): Promise<Fleet> {
  if (source.kind !== 'prometheus') return { chosen };
  const settings = { ...source.config, prometheusSelector: matchersOf(source) };
  const selector = openSelector(settings);
  if (selector === undefined) return { chosen };
  const cluster = selectedCluster(settings)?.name ?? source.newest?.times[0]?.labels[selector.label];
  const measured = clustersIn(snapshot.nodes).flatMap((name) => name ?? cluster ?? []);
  const changes = planPatchSet(chosen).accepted;
  if (measured.length === 0 || changes.length === 0) return { chosen, cluster };
  return await withBackend(source, context, async (backend): Promise<Fleet> => {
    const { reading, ...sharers } = await readSharers(
      { selector, measured, snapshot, changes },
      backend,
      async (others) =>
        selector.isNarrowed
          ? await readClusters(sourceOfClusters(source, backend, selector, others), context, marks)
          : undefined,
    );
    return { chosen, cluster, compared: reading && reviewOthers(reading), ...sharers };
  });
}

/** Returns undefined if none of the clusters has current series. */
async function readClusters(
  source: PrometheusSource,
  context: CommandContext,
  marks: ReviewNeeds,
): Promise<ReviewReading | undefined> {
  try {
    return await loadReview(source, context, marks);
  } catch (error) {
    if (error instanceof UnusableInputsError) return undefined;
    throw error;
  }
}
