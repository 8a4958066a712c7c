/** The review in a terminal and in Markdown. */

import { printable } from '../../foundation/text.ts';
import { reviewTitle } from '../../report/scope.ts';
import { foundIn, remedyText, reviewHead, workloadColumns } from '../../report/text.ts';
import type { ScopedReview } from '../../review/choice.ts';
import type { Finding } from '../../review/findings.ts';
import { escapeMarkdown, markdownTable, table, wrap } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';

export function reviewTable(review: ScopedReview, layout: Layout): string {
  const head = reviewHead(review);
  const found = foundIn(review);
  const { bold, cyan } = layout.colors;
  const lines = [
    ...wrap(head.gain, layout).map(bold),
    ...[head.urgent, ...head.details, ...head.gaps.map((gap) => `Incomplete: ${gap}`)].flatMap((line) =>
      wrap(line, layout, { hang: 2 }),
    ),
    '',
    ...table(workloadColumns, review.workloads, layout),
    '',
    bold(`Findings: ${found.length}`),
    ...found.flatMap(([subject, finding]) => [
      `${cyan(finding.title)}: ${printable(subject)}`,
      ...wrap(`${finding.numbers}.`, layout, { indent: 4 }),
      ...wrap(`→ ${remedyText(finding)}`, layout, { indent: 4, hang: 2 }),
    ]),
  ];
  return `${lines.join('\n')}\n`;
}

/** For a ticket, a merge request or a chat. */
export function reviewMarkdown(review: ScopedReview, evaluatedAtMs: number): string {
  const head = reviewHead(review);
  const findingLine = ([subject, finding]: readonly [string, Finding]): string =>
    `- **${escapeMarkdown(finding.title)}**: ${escapeMarkdown(`${subject}: ${finding.numbers}. ${remedyText(finding)}`)}`;
  const blocks: readonly (readonly string[])[] = [
    [`# ${escapeMarkdown(reviewTitle(review))}`],
    [`As of ${new Date(evaluatedAtMs).toISOString()}.`],
    [`**${escapeMarkdown(head.gain)}**`],
    [escapeMarkdown(head.urgent)],
    head.details.map((line) => `- ${escapeMarkdown(line)}`),
    ...head.gaps.map((gap) => [`> **Incomplete.** ${escapeMarkdown(gap)}`]),
    ['## Findings'],
    foundIn(review).map(findingLine),
    ['## Workloads'],
    markdownTable(workloadColumns, review.workloads),
  ];
  return `${blocks.map((lines) => lines.join('\n')).join('\n\n')}\n`;
}
