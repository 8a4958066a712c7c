/** The first page of a report, for a manager: what can be saved, what is at risk, and which decisions are open. */

import { readableBytes } from '../../base/foundation/byte-text.ts';
import { sortBy } from '../../base/foundation/sort.ts';
import { count, enumerate, sentences } from '../../base/foundation/words.ts';
import { peaksOverRequest } from '../../explain/sizing/time-over.ts';
import { decisionsOf } from '../../plan/review/open-decisions.ts';
import { nameOf, type WorkloadReview } from '../../plan/review/review.ts';
import { savingTable } from '../../plan/review/saving-table.ts';
import { summaryParts } from '../answers/pools/pool-summary.ts';
import { isLowered } from './cuts.ts';
import { coveredText } from './earlier-weeks.ts';
import { fleetTotalText } from './fleet-total.ts';
import { reviewHead } from './head.ts';
import { type Report, type Section, summaryFacts } from './report.ts';
import { savingRowsIn } from './scope.ts';
import { windowSection } from './window-events.ts';

export const savingsTitle = 'What can be saved';
export const answersTitle = 'The decisions and their answers';
export const namingText = 'To see which nodes can be removed, run:';

const maxDecisions = 5;
const maxNames = 3;

interface FirstPage {
  /** Whether there is enough memory. Only the report of one whole cluster has it. */
  readonly verdict: string | undefined;
  /** The nodes that can be removed, and what the changes free. */
  readonly savings: readonly string[];
  readonly caveats: readonly string[];
  readonly sections: readonly Section[];
}

export function firstPage(report: Report): FirstPage {
  const { filters, capacity = [], windowSeconds = 0, workloads, matching = workloads } = report;
  const [only] = filters === undefined && capacity.length === 1 ? capacity : [];
  const summary = only && summaryParts(only, windowSeconds, summaryFacts(report));
  const risks = windowSection(report, { isFirstPage: true });
  return {
    verdict: summary?.verdict,
    savings: sentences(fleetTotalText(report), ...(summary?.removal ?? []), reviewHead(report).gain),
    caveats: sentences(
      savingTable(savingRowsIn(report))?.title.concat('.'),
      coveredText(matching.filter((one) => isLowered(one, report))),
    ),
    sections: [
      { ...risks, lines: sentences(...risks.lines, exceededText(matching), summary?.problems) },
      decisionSection(report),
    ].filter(({ lines }) => lines.length > 0),
  };
}

/** Names the workloads whose peak is furthest over their request. */
function exceededText(workloads: readonly WorkloadReview[]): string | undefined {
  const over = sortBy(
    workloads.filter((one) => one.isInDanger && peaksOverRequest(one)),
    ({ peakBytes = 0, requestBytes = 0 }) => requestBytes - peakBytes,
  );
  if (over.length === 0) return undefined;
  return `Over their request: ${count(over.length, 'workload')}, namely ${enumerate(over.map(nameOf), maxNames)}.`;
}

function decisionSection(report: Report): Section {
  const open = decisionsOf(report);
  const questions = open.slice(0, maxDecisions).map(({ subject, decision: { question, effectBytes } }) => {
    const effect = effectBytes > 0 ? ` The answers differ by ${readableBytes(effectBytes)}.` : '';
    return `${nameOf(subject)}: ${question}${effect}`;
  });
  const more = open.length - questions.length;
  return {
    title: 'Open decisions',
    lines: sentences(
      ...questions,
      more > 0 && `The following pages have ${more} more.`,
      // A snapshot has no plan, so it can't rule a decision out.
      open.length === 0 && report.source !== 'snapshot' && 'None.',
    ),
  };
}
