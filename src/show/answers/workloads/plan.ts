/** The plan in the API and in the review's JSON and CSV. */

import { z } from 'zod';
import { totaledBytes } from '../../../explain/sizing/counted-pods.ts';
import { busierSentence, type PlanEntry, planStatusIds } from '../../../explain/sizing/plan-entry.ts';
import { bytesOrNull } from '../schema.ts';

export const planRow = z.object({
  status: z.enum(planStatusIds).nullable().describe('In the plan. Null if it can stay, or without a plan.'),
  statusNote: z.string().nullable().describe('What is left to do or to know.'),
  plannedRequestBytes: bytesOrNull.describe('Of one pod with its patch. Null without a patch.'),
  plannedChangeBytes: bytesOrNull.describe(
    'What its patch adds for the most pods that it had at once in the last day; negative = freed.',
  ),
});

export function planFields(entry: PlanEntry | undefined): z.infer<typeof planRow> {
  return {
    status: entry?.status ?? null,
    statusNote: entry?.note ?? null,
    plannedRequestBytes: entry?.requestBytes ?? null,
    plannedChangeBytes: entry ? totaledBytes(entry) : null,
  };
}

export const busierRow = z.object({
  busierCluster: z
    .string()
    .optional()
    .describe('Another cluster with the same amounts, for which the advised lower request is too low.'),
  busierClusterNote: z.string().optional().describe('What that cluster needs or uses, as a sentence.'),
});

export function busierFields(cut: Parameters<typeof busierSentence>[0]): z.infer<typeof busierRow> {
  return cut?.busierCluster
    ? { busierCluster: cut.busierCluster.cluster, busierClusterNote: busierSentence(cut) }
    : {};
}

export const planTotals = z.object({
  patched: z.int().describe('Workloads with a patch.'),
  freedBytes: z.number(),
  addedBytes: z.number(),
  statuses: z.record(z.enum(planStatusIds), z.int()).describe('Workloads by status.'),
});
