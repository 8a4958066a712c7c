import { z } from 'zod';
import { rankFields } from '../../../base/kubelet/place.ts';
import { summaryOfPod } from '../../../explain/advice/remedies/covering-request.ts';
import { shortHistoryHours, workloadRatio } from '../../../explain/advice/words/ratio-wording.ts';
import type { RankedPod } from '../../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { isClearlyHigher, type WorkloadPeak } from '../../../rank/ranking/workload-standings.ts';
import { bytesOrNull, group, rankShape, type Unwritten } from '../schema.ts';

const atPeak = rankShape('Rank if every pod of the node is at its peak.');

export const podHistory = z.object({
  peakBytes: bytesOrNull.describe('Highest working set in the window. Null until the history is read.'),
  peakRequestRatio: z.number().nullable().describe('Peak divided by request. Null if the request is 0.'),
  timeOverRequestRatio: z
    .number()
    .nullable()
    .describe('Share of the hours with data in which the pod exceeded its request.'),
  peakRank: atPeak.rank,
  peakRankIsLowerBound: atPeak.rankIsLowerBound.optional(),
  peakTied: z.boolean(),
  peakGroup: group.nullable(),
});
export type PodHistory = z.infer<typeof podHistory>;

export const shortHistory = z.object({
  shortHistoryHours: z
    .int()
    .nullable()
    .describe(
      'The hours of data behind its peak, if they cover less than 90% of the window, as for a young pod.',
    ),
  higherWorkloadRatio: z
    .number()
    .optional()
    .describe("Its workload's ratio, if the pod has a short history and that ratio is clearly higher."),
});

export function shortHistoryOf(
  ranked: RankedPod,
  snapshot: Snapshot,
  peakOf = (): WorkloadPeak | undefined => summaryOfPod(ranked, snapshot),
): Unwritten<z.infer<typeof shortHistory>> {
  const hours = shortHistoryHours(ranked.observedHours, snapshot.windowSeconds);
  const summary = hours === undefined ? undefined : peakOf();
  const ratio = summary && workloadRatio(summary).ratio;
  const isHigher = ratio && isClearlyHigher(ratio, ranked.peak.usageRequestRatio ?? Infinity);
  return { shortHistoryHours: hours, ...(isHigher && { higherWorkloadRatio: ratio }) };
}

export function podHistoryOf({ peak, timeOverRequestRatio }: RankedPod): Unwritten<PodHistory> {
  const { rank, rankIsLowerBound } = rankFields(peak.rank);
  return {
    peakBytes: peak.usageBytes,
    peakRequestRatio: peak.usageRequestRatio,
    timeOverRequestRatio,
    peakRank: rank,
    ...(rankIsLowerBound && { peakRankIsLowerBound: true }),
    peakTied: peak.tied,
    peakGroup: peak.group,
  };
}
