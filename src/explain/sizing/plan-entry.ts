/** What the plan says about one workload. `plan/review/plan.ts` decides it, and every view shows it. */

import { formatMebibytes } from '../../base/foundation/byte-text.ts';
import { capitalized } from '../../base/foundation/words.ts';
import type { Namesake, PlanEntry, PlanStatus } from '../../rank/cluster/workloads/workload-figures.ts';

export type { PlanEntry, PlanStatus };

/** The display name of each status, in the order in which views list them. */
export const planStatuses = {
  ready: 'Ready',
  needs_decision: 'Needs a decision',
  fix_the_code: 'Keeps growing',
  set_elsewhere: 'Set elsewhere',
  unsafe: 'Unsafe',
} as const satisfies Record<PlanStatus, string>;

export const planStatusIds = Object.keys(planStatuses) as [PlanStatus, ...PlanStatus[]];

/** Returns the display name. A change that is ready is named by its direction: in Kubernetes, "Ready" means healthy. */
export function statusName({ status, changeBytes }: Pick<PlanEntry, 'status' | 'changeBytes'>): string {
  if (status !== 'ready') return planStatuses[status];
  return changeBytes < 0 ? 'Lower' : 'Raise';
}

/** Matches a note that ends with a flag of `evictrank review`. The groups are the reason and the flag. It is also valid in PromQL. */
export const flagNotePattern = '(.*)(?:: add|, with) (--[a-z-]+)';

/** Replaces `flagNotePattern` on the page and in Grafana, where a flag alone doesn't say which command takes it. */
export const commandNote = '$1: run kubectl evictrank review $2';

export function noteWithCommand(note: string): string {
  return note.replace(new RegExp(`^${flagNotePattern}$`), commandNote);
}

type AdvisedChange = Pick<PlanEntry, 'requestBytes' | 'changeBytes' | 'patchJson' | 'containers'>;

/** The one change that people are shown for a workload. */
export function advisedChange(entry: PlanEntry): AdvisedChange {
  return entry.killFix ?? entry;
}

/** Returns the pod's total after that change, also if it needs a flag or must be made by hand. */
export function advisedTotalBytes(entry: PlanEntry): number | undefined {
  return advisedChange(entry).requestBytes ?? entry.raiseByHandBytes ?? entry.furtherCut?.requestBytes;
}

/** Returns the entry without its question about a peak, for a view that names that peak elsewhere. */
export function ordinaryEntry(entry: PlanEntry): PlanEntry {
  return entry.ordinary ? { ...entry, ...entry.ordinary } : entry;
}

/** Whether the entry has no change, and only asks about a held cut. */
export function isOnlyQuestion({ heldCut, ordinary, requestBytes }: PlanEntry): boolean {
  return heldCut !== undefined && ordinary?.status === 'ready' && requestBytes === undefined;
}

/** Whether the plan advises against the recommended request, so that people are not shown it. */
export function keepsRequest({
  status,
  requestBytes,
}: Pick<PlanEntry, 'requestBytes'> & { readonly status: PlanStatus | null }): boolean {
  return status === 'unsafe' || (status === 'fix_the_code' && requestBytes === undefined);
}

/** Returns what a table shows in place of a recommended request that the plan holds back. An unsafe raise is shown as "needs room". */
export function heldRequestText(status: PlanStatus | null, fromBytes: number, toBytes: number): string {
  return status === 'unsafe' && toBytes > fromBytes ? 'needs room' : `keep ${formatMebibytes(fromBytes)}`;
}

/** Returns the rest of a sentence about a cluster, such as "needs 3136Mi, with a peak of 2639Mi". */
export function needText({ neededBytes, peakBytes, isKept }: Namesake): string {
  if (neededBytes === undefined) return `uses up to ${formatMebibytes(peakBytes ?? 0)}`;
  const peak = peakBytes === undefined ? '' : `, with a peak of ${formatMebibytes(peakBytes)}`;
  return `${isKept ? 'keeps' : 'needs'} ${formatMebibytes(neededBytes)}${peak}`;
}

type Cut = { readonly busierCluster?: Namesake | undefined };

/** Every view from which a cut can be copied has this note. */
export function busierNote({ busierCluster: busier }: Cut = {}): string | undefined {
  return (
    busier && `not for a manifest shared with ${busier.cluster || '(unnamed)'}, which ${needText(busier)}`
  );
}

/** The same note, to follow the sentence with the amount. */
export function busierSentence(cut: Cut | undefined): string | undefined {
  const note = busierNote(cut);
  return note && `The new amount is ${note}.`;
}

/** Gives a note its subject, so that it can follow a word such as "because". */
export function noteClause(note = ''): string {
  return note.replace(/^(?:needs|could) /, 'it $&');
}

/** Turns a note into a sentence that can stand outside of a review. */
export function noteSentence(note: string): string {
  const text = noteClause(noteWithCommand(note)).replace(/\.$/, '');
  return `${capitalized(text)}.`;
}
