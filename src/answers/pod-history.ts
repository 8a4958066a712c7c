/** What the window adds to a row of a pod, in the API and in `evictrank pods`. */
import { z } from 'zod';
import type { RankedPod } from '../ranking/snapshot.ts';
import { bytesOrNull, group, type Unwritten } from './schema.ts';

export const podHistory = z.object({
  peakBytes: bytesOrNull.describe('Highest working set in the window. Null until the history is read.'),
  peakRequestRatio: z.number().nullable().describe('Peak divided by request. Null if the request is 0.'),
  timeOverRequestRatio: z
    .number()
    .nullable()
    .describe('Share of the hours with data in which the pod exceeded its request.'),
  peakRank: z.int().nullable().describe('Rank if every pod of the node is at its peak.'),
  peakTied: z.boolean(),
  peakGroup: group.nullable(),
});
export type PodHistory = z.infer<typeof podHistory>;

export const shortHistoryField = z
  .int()
  .nullable()
  .describe(
    'The hours of data behind its peak, if they cover less than 90% of the window, as for a young pod.',
  );

export function podHistoryOf({ peak, timeOverRequestRatio }: RankedPod): Unwritten<PodHistory> {
  return {
    peakBytes: peak.usageBytes,
    peakRequestRatio: peak.usageRequestRatio,
    timeOverRequestRatio,
    peakRank: peak.rank,
    peakTied: peak.tied,
    peakGroup: peak.group,
  };
}
