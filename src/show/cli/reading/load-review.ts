import { type ReviewNeeds, type ReviewReading, readForReview } from '../../../sources/review/review.ts';
import type { Source, SourceWithoutHistory } from '../../../sources/source.ts';
import type { CommandContext } from '../options/command-context.ts';
import { withTarget } from '../options/command-target.ts';
import { sourceContext } from './load-source.ts';
import { keepHeapSmall } from './review-heap.ts';

/** Reads what a review needs, with progress in the terminal. @throws PrometheusError, SnapshotFileError */
export async function loadReview(
  source: Exclude<Source, SourceWithoutHistory>,
  context: CommandContext,
  needs: ReviewNeeds = {},
): Promise<ReviewReading> {
  keepHeapSmall();
  const reading = await readForReview(source, sourceContext(context), needs);
  return { ...reading, snapshot: withTarget(reading.snapshot, source, context) };
}
