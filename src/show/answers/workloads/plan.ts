/** The plan in the API and in the review's JSON and CSV. */

import { z } from 'zod';
import { totaledBytes } from '../../../explain/sizing/counted-pods.ts';
import { busierSentence, type PlanEntry, planStatusIds } from '../../../explain/sizing/plan-entry.ts';
import type { PlanTotals } from '../../../plan/review/plan-totals.ts';
import { type SavingRow, savingReasonIds } from '../../../plan/review/saving-table.ts';
import type { WorkloadKey } from '../../../rank/cluster/pods/pod.ts';
import { freedByPatch, isSizedForOthers, type PlanRow } from '../../../rank/cluster/workloads/plan-row.ts';
import { workloadKeyText } from '../../../rank/cluster/workloads/workload.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { bytesOrNull } from '../schema.ts';

export const planRow = z.object({
  status: z.enum(planStatusIds).nullable().describe('In the plan. Null if it can stay, or without a plan.'),
  statusNote: z.string().nullable().describe('What is left to do or to know.'),
  plannedRequestBytes: bytesOrNull.describe(
    'Of one pod with its patch, unless `sharedChangeBytes` is set. Null without a patch.',
  ),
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
  shared: z
    .object({ freedBytes: z.number(), addedBytes: z.number(), patched: z.int() })
    .optional()
    .describe(
      'What the downloaded patches do, which give clusters with the same amounts their highest need. Only if that differs.',
    ),
});

/** In JSON, the first amounts are those of separate manifests. */
export function totalsFields({ separate, statuses, ...patches }: PlanTotals): z.infer<typeof planTotals> {
  const { patched, freedBytes, addedBytes } = patches;
  const amounts = { patched, freedBytes, addedBytes };
  return { ...(separate ?? amounts), statuses, ...(separate && { shared: amounts }) };
}

export const savingRows = z
  .array(
    z.object({
      reason: z.enum(savingReasonIds),
      workloads: z.int(),
      bytes: z.number().describe('What they would free if nothing were in the way.'),
      readyBytes: z.number().describe('The part of it that the patches free.'),
    }),
  )
  .describe(
    'What lower requests can free. The row `ready` has what the patches free, and the others the rest.',
  );

export function savingFields(rows: readonly SavingRow[]): z.infer<typeof savingRows> {
  return rows.map((row) => ({ ...row, readyBytes: row.reason === 'ready' ? row.bytes : 0 }));
}

export const gainRow = z.object({
  savingReason: z
    .enum(savingReasonIds)
    .optional()
    .describe('What is in the way of a lower request, or `ready`.'),
  savingBytes: z.number().optional().describe('What all its pods would free if nothing were in the way.'),
  sharedChangeBytes: z
    .number()
    .optional()
    .describe(
      'Replaces `plannedChangeBytes` if clusters with the same amounts share a manifest. Only if that differs.',
    ),
  earlierPeakBytes: z
    .number()
    .optional()
    .describe('The peak before the window that holds a lower request back.'),
  unprovenRequestBytes: z.number().optional().describe('Of one pod without earlier peaks. No patch sets it.'),
});

/** It has a schema of its own, because new columns of a CSV come last. */
export const sharedRow = z.object({
  sharedRequestBytes: z
    .number()
    .optional()
    .describe(
      'Replaces `plannedRequestBytes` if `sharedChangeBytes` is set. Absent if the patches leave it out.',
    ),
});

export function rowFields(
  row: PlanRow,
  { heldCut }: Pick<PlanEntry, 'heldCut'> = {},
): z.infer<typeof gainRow> & z.infer<typeof sharedRow> {
  const { patch, held } = row;
  const savingBytes = freedByPatch(row) + (held?.bytes ?? 0);
  return {
    ...(savingBytes > 0 && { savingReason: held?.reason ?? 'ready', savingBytes }),
    ...(isSizedForOthers(row) && {
      sharedChangeBytes: patch?.changeBytes ?? 0,
      ...(patch && { sharedRequestBytes: patch.requestBytes }),
    }),
    ...(heldCut && {
      earlierPeakBytes: heldCut.lookBack.peakBytes ?? 0,
      unprovenRequestBytes: heldCut.requestBytes,
    }),
  };
}

/** @param cluster is set if the view, and so its patch file, is of that cluster alone. */
export function rowIn({ planRows }: Snapshot, workload: WorkloadKey, cluster?: string): PlanRow {
  const row = planRows?.get(workloadKeyText(workload)) ?? {};
  return cluster === undefined ? row : (row.inOwnFile ?? row);
}
