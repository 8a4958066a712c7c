import { describeError } from '../../base/foundation/errors.ts';
import { noSizes, withSizes } from '../../plan/review/sized-snapshot.ts';
import { problem } from '../../rank/cluster/problems/problem.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';

/** What is left to publish if putting the results of the extras together fails, which no single extra can catch. */
export function coreAlone(snapshot: Snapshot, error: unknown): Snapshot {
  const { plan: _plan, planRows: _rows, unplanned: _unplanned, capacity: _capacity, ...rest } = snapshot;
  const failure = problem('input_failed', {
    subject: 'extras',
    message: `The results of the extras could not be used: ${describeError(error)}. Workloads, the plan and pools are missing.`,
    remedy: 'report this as a bug in evictrank',
  });
  return withSizes({ ...rest, problems: [...rest.problems, failure] }, noSizes);
}
