/** What the HTML and Markdown reports say about each workload and node, in one place. */

import { sortBy } from '../../base/foundation/sort.ts';
import { capitalized, count } from '../../base/foundation/words.ts';
import { findingName } from '../../explain/sizing/growth-text.ts';
import { cacheNote } from '../../explain/sizing/page-cache.ts';
import { busierSentence, ordinaryEntry, statusName } from '../../explain/sizing/plan-entry.ts';
import type { Finding } from '../../plan/review/findings.ts';
import { flaggedCutOf } from '../../plan/review/flagged-cut.ts';
import { decisionOf } from '../../plan/review/open-decisions.ts';
import { entryOf } from '../../plan/review/plan.ts';
import { nameOf, type WorkloadReview } from '../../plan/review/review.ts';
import { isDanger, isWaste, urgencyOf } from '../../plan/review/workload-findings.ts';
import { changeGroups, inWindow, ownReasonText } from './change-list.ts';
import { firstChanges } from './first-changes.ts';
import type { Report } from './report.ts';
import { savingAside } from './savings.ts';
import { remedyText, type Subject, subjectsOf } from './text.ts';

export interface Statement {
  readonly title: string;
  readonly text: string;
}

export interface ListedSubject extends Subject {
  readonly statements: readonly Statement[];
}

/** No subject is in both lists. */
export interface FindingList {
  readonly first: readonly ListedSubject[];
  readonly others: readonly ListedSubject[];
}

export const firstChangesTitle = 'Change first';
export const otherFindingsTitle = 'Other findings';
export const noChangeText = 'No finding calls for a change.';

/** `--top` shortens only the list of the other subjects. */
export function findingList(report: Report): FindingList {
  const all = subjectsOf(report, report.matching);
  const first = leadingChanges(report).flatMap(({ subject: name, evictions, reason }) => {
    const subject = all.find((candidate) => candidate.name === name);
    const evicted =
      evictions > 0 ? [{ title: 'Evicted', text: `${count(evictions, 'pod')}${inWindow(report)}.` }] : [];
    if (subject === undefined) return [];
    const statements = [...evicted, ...statementsOn(subject, report)];
    const isExplained = subject.findings.some((finding) => isDanger(finding) || isWaste(finding));
    if (reason && !isExplained) statements.unshift(reason);
    // A cut that only waits for a decision is listed with the other decisions.
    return statements.length > 0 ? { ...subject, statements } : [];
  });
  const others = subjectsOf(report)
    .filter(
      ({ name, workload }) => !first.some((one) => one.name === name) && !isSaidByDecision(workload, report),
    )
    .map((subject) => ({
      ...subject,
      findings: subject.findings.filter((one) => isNews(one, subject, report)),
    }))
    .filter(
      ({ findings, workload }) => findings.length > 0 || !workload || !isInSavingTable(workload, report),
    )
    .map((subject) => ({ ...subject, statements: statementsOn(subject, report) }))
    .filter(({ statements }) => statements.length > 0);
  return { first, others: sortBy(others, ({ findings }) => sortBy(findings.map(urgencyOf), Number)[0]) };
}

/** Every kind of decision but an earlier peak is about the workload's own findings, and has their facts and steps. */
function isSaidByDecision(workload: WorkloadReview | undefined, report: Report): boolean {
  const decision = workload && decisionOf(workload, report);
  return decision !== undefined && decision.kind !== 'earlier_peak';
}

/** These findings say no more than the row of their change. */
export const saidByRow: ReadonlySet<string> = new Set(['no_request', 'under_requested', 'over_requested']);

/** A finding is left out if the table of workloads shows it, or if it is about an order of eviction on nodes with ample room. */
function isNews({ id }: Finding, { workload }: Subject, report: Report): boolean {
  if (workload === undefined || report.filters?.findings.includes(id)) return true;
  if (saidByRow.has(id)) return entryOf(workload, report) === undefined;
  const { evictedAfter, smallestNodeBytes = Infinity } = workload;
  return id !== 'guaranteed_low_priority' || (evictedAfter.atLeast ?? 0) < ampleShare * smallestNodeBytes;
}

/** Whether that table has all that is left to say: the flag that frees its memory. */
function isInSavingTable(workload: WorkloadReview, report: Report): boolean {
  return flaggedCutOf(workload, report) !== undefined && !entryOf(workload, report)?.busierCluster;
}

/** A node has ample room if its pods can use this share of it more before the workload is evicted. */
const ampleShare = 0.25;

interface LeadingChange {
  readonly subject: string;
  readonly evictions: number;
  readonly reason?: Statement | undefined;
}

const maxFirst = 5;
const placesForCuts = 2;

/** Returns the top of the command's list. A snapshot has no plan, so its findings decide. */
function leadingChanges(report: Report): readonly LeadingChange[] {
  const groups = changeGroups({ ...report, workloads: report.matching ?? report.workloads });
  if (groups.length === 0) return firstChanges(report);
  const cuts = groups.find(({ id }) => id === 'lower')?.shown.length ?? 0;
  // As in the terminal, a large raise that needs a decision takes the place of a raise.
  const large = groups
    .flatMap(({ shown }) => shown)
    .filter(({ review }) => review.largeRaise)
    .slice(0, 1);
  const maxRaises = maxFirst - Math.min(cuts, placesForCuts) - large.length;
  const changes = groups.flatMap(({ id, shown }) => (id === 'raise' ? shown.slice(0, maxRaises) : shown));
  const others = changes.filter((change) => !large.includes(change)).slice(0, maxFirst - large.length);
  return [...others, ...large].map((change) => ({
    subject: nameOf(change.review),
    evictions: change.evictions,
    reason:
      change.entry.status === 'ready'
        ? { title: statusName(change.entry), text: `${ownReasonText(change, report)}.` }
        : undefined,
  }));
}

/** Returns the subject's findings, and then the plan's note, unless a finding says the same. */
function statementsOn({ findings, workload }: Subject, report: Report): readonly Statement[] {
  const planned = workload && entryOf(workload, report);
  const entry = planned && ordinaryEntry(planned);
  const found = sortBy(findings, urgencyOf).map((finding) => {
    const saving = finding.id === 'over_requested' && workload ? savingAside(report, [workload]) : '';
    return {
      title: capitalized(findingName(finding)),
      text: `${finding.numbers}. ${remedyText({ ...finding, remedy: finding.remedy + saving })}`,
    };
  });
  const cache = workload && cacheNote(workload);
  if (cache) found.push({ title: 'Cache', text: cache });
  const busier = busierSentence(entry);
  if (busier) found.push({ title: 'Busier cluster', text: busier });
  if (entry?.note === undefined) return found;
  const { note } = entry;
  const isSaid =
    isSaidByDecision(workload, report) ||
    findings.some(({ id, remedy }) => id === 'leak_trend' || remedy.includes(note));
  return isSaid ? found : [...found, { title: statusName(entry), text: `${note.replace(/\.$/, '')}.` }];
}
