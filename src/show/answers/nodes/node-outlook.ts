/** Where the memory of a node is heading, and how its last days went. */
import { z } from 'zod';
import { isSignalNearEviction } from '../../../rank/ranking/near-eviction.ts';
import { firstAtPeaks } from '../../../rank/ranking/node-days.ts';
import type { RankedNode } from '../../../rank/ranking/ranked-node.ts';
import { bytes, podName, type Unwritten } from '../schema.ts';

export const outlookFields = {
  nearEviction: z
    .boolean()
    .nullable()
    .describe('The condition of the alert EvictrankNodeNearEviction. Null if the headroom is unknown.'),
  growth: z
    .object({
      hourlyBytes: bytes.describe('The slower of the rates of the last 10 and 30 minutes.'),
      expectedBytes: bytes.describe('Growth in the next hour, with pods stopping at their own limits.'),
    })
    .nullable()
    .describe('Null without Prometheus, or if more than a quarter of the memory is left.'),
  history: z
    .object({
      days: z.int().describe('Calendar days in UTC, including today.'),
      daysWithData: z.int(),
      daysAtThreshold: z.int().describe('Days on which a memory signal reached its threshold.'),
      lowestHeadroomBytes: bytes,
      isUpperBound: z
        .boolean()
        .describe('True if a signal has no history, so the headroom may have been lower.'),
    })
    .nullable()
    .describe('The days of the window; null if they are unknown or were not read.'),
  firstAtPeaks: podName
    .nullable()
    .describe('Evicted first if every pod is at its peak of the window. Null without history.'),
};
export type OutlookFacts = z.infer<z.ZodObject<typeof outlookFields>>;

export function outlookFacts(ranked: RankedNode): Unwritten<OutlookFacts> {
  const { growth, days } = ranked;
  const first = firstAtPeaks(ranked);
  return {
    nearEviction: isSignalNearEviction(ranked.signals['memory.available']),
    growth: growth && { hourlyBytes: growth.hourly, expectedBytes: growth.expected },
    history: days,
    firstAtPeaks: first && { namespace: first.namespace, pod: first.name },
  };
}
