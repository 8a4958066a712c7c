/** The review in a terminal and in Markdown. */

import { count, sentences } from '../../advice/wording.ts';
import { printable } from '../../foundation/text.ts';
import { groupTable } from '../../report/group-totals.ts';
import { reviewHead, reviewNotes } from '../../report/head.ts';
import type { Report, Section } from '../../report/report.ts';
import { reviewTitle } from '../../report/scope.ts';
import { columnsOf, foundIn, remedyText } from '../../report/text.ts';
import type { Finding } from '../../review/findings.ts';
import type { WorkloadReview } from '../../review/review.ts';
import { screenText } from '../terminal/screen.ts';
import { bullets, escapeMarkdown, markdownTable, table, wrap } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';

/** More would push the workloads off the second screen. */
const mostGroups = 8;

export function reviewTable(report: Report, layout: Layout): string {
  const { gain, state, gaps, sections } = reviewHead(report);
  const { bold, cyan } = layout.colors;
  const listsAll = layout.isWide === true || report.filters?.workloads !== undefined;
  const listed = report.workloads.filter((one) => listsAll || !isUnchanged(one));
  const unchanged = report.workloads.length - listed.length;
  const groups = groupTable(report, layout.isWide ? undefined : mostGroups);
  const found = foundIn(report);
  const notes = sentences(
    unchanged > 0 &&
      `Not listed: ${count(unchanged, 'workload')} whose request can stay. --output wide lists all.`,
    ...reviewNotes(report),
  );
  const titled = (title: string, lines: readonly string[]): readonly string[] =>
    lines.length === 0 ? [] : [bold(title), ...lines];
  const sectionLines = ({ title, lines, isOrdered }: Section): readonly string[] =>
    titled(
      title,
      lines.flatMap((line, i) =>
        wrap(isOrdered ? `${i + 1}. ${line}` : line, layout, { indent: 2, hang: isOrdered ? 3 : 2 }),
      ),
    );
  const blocks = [
    [
      ...wrap(gain, layout).map(bold),
      ...[...state, ...gaps.map((gap) => `Incomplete: ${gap}`)].flatMap((line) =>
        wrap(line, layout, { hang: 2 }),
      ),
    ],
    ...sections.map(sectionLines),
    groups === undefined ? [] : table(groups.columns, groups.rows, layout),
    table(columnsOf(report), listed, layout),
    titled(
      `Findings: ${found.length}`,
      found.flatMap(([subject, finding]) => [
        `${cyan(finding.title)}: ${printable(subject)}`,
        ...wrap(`${finding.numbers}.`, layout, { indent: 4 }),
        ...wrap(`→ ${remedyText(finding)}`, layout, { indent: 4, hang: 2 }),
      ]),
    ),
    titled('Notes', bullets(notes, layout)),
  ];
  return screenText(...blocks);
}

function isUnchanged({ recommendation, requestBytes, effect, isInDanger }: WorkloadReview): boolean {
  return !isInDanger && effect?.changeBytes === 0 && recommendation.requestBytes === requestBytes;
}

/** For a ticket, a merge request or a chat. */
export function reviewMarkdown(report: Report, evaluatedAtMs: number): string {
  const { gain, state, gaps, sections } = reviewHead(report);
  const groups = groupTable(report);
  const findingLine = ([subject, finding]: readonly [string, Finding]): string =>
    `- **${escapeMarkdown(finding.title)}**: ${escapeMarkdown(`${subject}: ${finding.numbers}. ${remedyText(finding)}`)}`;
  const titled = (title: string, lines: readonly string[]): readonly string[] =>
    lines.length === 0 ? [] : [`## ${escapeMarkdown(title)}`, '', ...lines];
  const items = (lines: readonly string[], isOrdered = false): readonly string[] =>
    lines.map((line, i) => `${isOrdered ? `${i + 1}.` : '-'} ${escapeMarkdown(line)}`);
  return screenText(
    [`# ${escapeMarkdown(reviewTitle(report))}`],
    [`As of ${new Date(evaluatedAtMs).toISOString()}.`],
    [`**${escapeMarkdown(gain)}**`],
    items(state),
    ...gaps.map((gap) => [`> **Incomplete.** ${escapeMarkdown(gap)}`]),
    ...sections.map(({ title, lines, isOrdered }) => titled(title, items(lines, isOrdered))),
    groups === undefined ? [] : titled(groups.title, markdownTable(groups.columns, groups.rows)),
    titled('Findings', foundIn(report).map(findingLine)),
    titled('Workloads', markdownTable(columnsOf(report), report.workloads)),
    titled('Notes', items(reviewNotes(report))),
  );
}
