/**
 * The review holds back a lower limit that it has doubts about, and leaves the decision to the user. If the repository declares a
 * heap that is too large for that limit, the user is told to lower the heap first.
 */
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { WorkloadReview } from '../review/review.ts';
import type { Tools } from './edit.ts';
import type { OpenedTree } from './files/working-tree.ts';
import { findDeployers } from './finding/deployers.ts';
import { findPlaces } from './finding/find.ts';
import type { AmountChange, RunningWorkload } from './finding/workload.ts';
import { renderRepository } from './rendering/environments.ts';
import { Renderer } from './rendering/render.ts';

function heldChanges({ containers }: WorkloadReview): AmountChange[] {
  return containers.flatMap(({ name: container, limitBytes: fromBytes, doubtedLimitBytes: toBytes }) =>
    toBytes === undefined ? [] : { container, field: 'limits', fromBytes, toBytes },
  );
}

/**
 * Why the lower limits of these workloads would be too low for their heaps. Edits nothing.
 * @throws RepositoryError
 */
export async function findHeapsAboveHeldLimits(
  opened: OpenedTree,
  {
    running,
    chosen,
  }: { readonly running: readonly RunningWorkload[]; readonly chosen: readonly WorkloadReview[] },
  { programs, charts, releases, environments }: Tools,
): Promise<ReadonlyMap<WorkloadReview, string>> {
  const reviews = new Map(chosen.map((one) => [workloadKeyText(one.workload), one]));
  const lowered = running.map((one) => {
    const review = reviews.get(workloadKeyText(one.workload));
    return { ...one, changes: review === undefined ? [] : heldChanges(review) };
  });
  if (lowered.every(({ changes }) => changes.length === 0)) return new Map();
  const state = await renderRepository(new Renderer(programs, charts), opened, releases);
  const deployers = findDeployers(lowered, state, opened.scope, environments);
  return new Map(
    [...findPlaces(lowered, state, opened.scope, (one) => deployers.get(one))].flatMap(
      ([{ workload }, place]) => {
        const review = reviews.get(workloadKeyText(workload));
        return review && 'heap' in place && place.heap ? [[review, place.heap] as const] : [];
      },
    ),
  );
}
