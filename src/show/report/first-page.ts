/** The first page of a report, for a manager: what can be saved, what is at risk, and which decisions are open. */

import { sortBy } from '../../base/foundation/sort.ts';
import { count, sentences } from '../../base/foundation/words.ts';
import { isOnlyQuestion, noteSentence, ordinaryEntry } from '../../explain/sizing/plan-entry.ts';
import { peaksOverRequest } from '../../explain/sizing/time-over.ts';
import { heldCutText } from '../../plan/review/open-decisions.ts';
import { nameOf, type WorkloadReview } from '../../plan/review/review.ts';
import { type Change, changeGroups } from './change-list.ts';
import type { Report, Section } from './report.ts';
import { windowSection } from './window-events.ts';

export const savingsTitle = 'What can be saved';

const maxDecisions = 5;

export function riskSection(report: Report): Section {
  const { title, lines } = windowSection(report, 'What is at risk, judging by');
  const over = (report.matching ?? report.workloads).filter((one) => one.isInDanger && peaksOverRequest(one));
  const exceeded = over.length > 0 && `Over their request: ${count(over.length, 'workload')}.`;
  return { title, lines: sentences(...lines, exceeded) };
}

/** The changes that wait for a person, the most urgent first. The table of savings has those that only wait for a flag. */
function openDecisions(report: Report): readonly Change[] {
  const groups = changeGroups(
    { ...report, workloads: report.matching ?? report.workloads },
    { isWhole: true },
  );
  const changes = groups.flatMap(({ shown }) => shown);
  const isOpen = ({ entry, cut }: Change): boolean =>
    !cut && !isOnlyQuestion(entry) && ['needs_decision', 'fix_the_code', 'unsafe'].includes(entry.status);
  const held = changes.filter((change) => change.entry.heldCut && !isOpen(change));
  return [
    ...changes.filter(isOpen),
    ...sortBy(held, ({ entry }) => entry.heldCut?.freedBytes, { isDescending: true }),
  ];
}

export function decisionSection(report: Report): Section {
  const open = openDecisions(report);
  const lines = open.slice(0, maxDecisions).map(({ review, entry }) => {
    const { note } = entry.heldCut ? ordinaryEntry(entry) : entry;
    const isAsked = note !== undefined && entry.status !== 'ready';
    return `${nameOf(review)}: ${sentences(isAsked && noteSentence(note), heldCutText(review)).join(' ')}`;
  });
  const more = open.length - lines.length;
  return {
    title: 'Open decisions',
    lines: open.length === 0 ? ['None.'] : sentences(...lines, more > 0 && `The details have ${more} more.`),
  };
}

/** The workloads whose question is on the first page. */
export function askedWorkloads(report: Report): ReadonlySet<WorkloadReview> {
  return new Set(
    openDecisions(report)
      .slice(0, maxDecisions)
      .map(({ review }) => review),
  );
}
