/** Sizes the workloads for the snapshots of the service. */
import { finishInBackground } from '../../foundation/background.ts';
import { type Sizes, sizesOf } from '../../review/sized-snapshot.ts';
import type { KnownWeeks } from '../../review/workload-summary.ts';
import { noHistory } from '../../sizing/history.ts';
import type { LedgerReader } from '../ledger/reader.ts';
import type { Core } from '../refresh.ts';

/** Don't call it concurrently. */
export type Sizer = (
  core: Pick<Core, 'snapshot' | 'initNeedBytes'>,
  areWorkloadsKnown: boolean,
) => Promise<Sizes>;

/** Between two computations. Up to 60,000 pods, that is less than the default refresh interval. */
const pauseMsPerPod = 1;

export function createSizer(ledger: Pick<LedgerReader, 'read' | 'hasCaughtUp'>): Sizer {
  const weeks: KnownWeeks = new Map();
  let last: { readonly sizes: Sizes; readonly atMs: number; readonly isComplete: boolean } | undefined;
  return async ({ snapshot, initNeedBytes }, areWorkloadsKnown) => {
    const { nodes, evaluatedAtMs: atMs } = snapshot;
    const pauseMs = pauseMsPerPod * nodes.reduce((sum, { pods }) => sum + pods.length, 0);
    const isComplete = areWorkloadsKnown && ledger.hasCaughtUp();
    if (last?.isComplete === isComplete && Math.abs(atMs - last.atMs) < pauseMs) return last.sizes;
    const sizes = await ledger.read(atMs, (history) =>
      // Otherwise the past of pods would be added to the wrong workloads.
      finishInBackground(
        sizesOf(snapshot, { history: areWorkloadsKnown ? history : noHistory, initNeedBytes, weeks }),
      ),
    );
    last = { sizes, atMs, isComplete };
    return sizes;
  };
}
