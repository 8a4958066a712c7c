/** The review as plain text and in Markdown. */

import { printable } from '../../../base/foundation/text.ts';
import { count, sentences } from '../../../base/foundation/words.ts';
import { answerText } from '../../../explain/decisions/decision-text.ts';
import { findingName } from '../../../explain/sizing/growth-text.ts';
import { decisionsOf } from '../../../plan/review/open-decisions.ts';
import { entryOf } from '../../../plan/review/plan.ts';
import type { WorkloadReview } from '../../../plan/review/review.ts';
import { nameOf } from '../../../plan/review/review.ts';
import { savingColumns, savingTable } from '../../../plan/review/saving-table.ts';
import { poolTable, tableNotes } from '../../answers/pools/pool-table.ts';
import { summaryLines } from '../../answers/pools/pool-wording.ts';
import { inWindow, isQuietAddOn } from '../../report/change-list.ts';
import { drawnCutOf } from '../../report/cuts.ts';
import {
  findingList,
  firstChangesTitle,
  type ListedSubject,
  noChangeText,
  otherFindingsTitle,
  saidByRow,
} from '../../report/finding-list.ts';
import { answersTitle, firstPage, namingText, savingsTitle } from '../../report/first-page.ts';
import { groupTable } from '../../report/group-totals.ts';
import { reviewHead, reviewNotes, trendSection } from '../../report/head.ts';
import { periodText, reviewTitle } from '../../report/heading.ts';
import { notReadySection } from '../../report/plan-section.ts';
import { openingCapacity, type Report, removalNotes, type Section } from '../../report/report.ts';
import { bindingText } from '../../report/savings.ts';
import { savingRowsIn, shownRow } from '../../report/scope.ts';
import { columnsOf, foundIn, remedyText } from '../../report/text.ts';
import { windowSection } from '../../report/window-events.ts';
import { type Block, screenText, titled, withDetails } from '../terminal/screen.ts';
import { bullets, type Column, escapeMarkdown, markdownTable, table, wrap } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';
import { answerLines } from '../views/decision.ts';
import { dayBars, dayLegend, daysTitle, skippedPeakLines } from './day-bars.ts';
import { poolDetails } from './pools.ts';
import { listsAllChanges, reviewBlocks } from './screen.ts';

/** More groups would push the workloads off the second screen. */
const maxGroups = 8;

/** A part that an option asks for, and that therefore follows the screen without `--verbose`. */
export type ReviewPart = 'trend' | 'groups' | 'workloads' | 'findings';

interface ReviewQuestion {
  /** The command that applies the changes, or undefined if no command can. */
  readonly command?: string | undefined;
  readonly asked?: readonly ReviewPart[];
}

/** The screen of the plan, then the parts that were asked for, then the other details. */
export function reviewText(report: Report, { command, asked = [] }: ReviewQuestion, layout: Layout): string {
  const { state, sections } = reviewHead(report);
  const listsAll = layout.isWide === true || report.filters?.workloads !== undefined;
  const isWhole = listsAllChanges(report, layout);
  const withRow = new Set(
    report.workloads.filter((review) => isWhole && entryOf(review, report)).map(nameOf),
  );
  // After the whole list of changes, the table only adds why the other workloads have no amount.
  const isRest = isWhole && !asked.includes('workloads');
  const rest = report.workloads.filter((review) => !isRest || !withRow.has(nameOf(review)));
  const listed = rest.filter(
    (review) => listsAll || (isRest ? review.recommendation.abstention : !isUnchanged(review)),
  );
  const unchanged = rest.length - listed.length;
  const groups = groupTable(report, layout.isWide ? undefined : maxGroups);
  const addOns = new Set(
    report.workloads.filter((review) => isWhole && isQuietAddOn(review, report)).map(nameOf),
  );
  const found = foundIn(report).filter(
    ([subject, { id }]) =>
      asked.includes('findings') || !(addOns.has(subject) || (withRow.has(subject) && saidByRow.has(id))),
  );
  const trend = trendSection(report);
  const notes = sentences(
    ...state.filter((line) => line !== bindingText(report)),
    unchanged > 0 &&
      `Not listed: ${count(unchanged, 'workload')} whose request can stay. --output wide lists all.`,
    ...reviewNotes(report),
  );
  const sectionLines = ({ title, lines }: Section): Block =>
    titled(
      title,
      lines.flatMap((line) => wrap(line, layout, { indent: 2, hang: 2 })),
      layout,
    );
  const parts: Readonly<Record<ReviewPart, Block>> = {
    trend: sectionLines(trend),
    groups: groups === undefined ? [] : table(groups.columns, groups.rows, layout),
    workloads: isRest && listed.length === 0 ? [] : table(columnsOf(report), listed, layout),
    findings: titled(
      `Findings: ${found.length}${inWindow(report)}`,
      found.flatMap(([subject, finding]) => [
        `${layout.colors.cyan(findingName(finding))}: ${printable(subject)}`,
        ...wrap(`${finding.numbers}.`, layout, { indent: 4 }),
        ...wrap(`→ ${remedyText(finding)}`, layout, { indent: 4, hang: 2 }),
      ]),
      layout,
    ),
  };
  // A snapshot has no plan, so its workloads are shown at once.
  const first = partNames.filter(
    (name) => asked.includes(name) || (name === 'workloads' && report.source === 'snapshot'),
  );
  const open = decisionsOf(report);
  const blocks = (): readonly Block[] => [
    ...open.map(({ subject, decision }) =>
      titled(
        `${nameOf(subject)}: ${decision.question}`,
        [...wrap(decision.facts.join(' '), layout), ...answerLines(decision, layout)],
        layout,
      ),
    ),
    ...partNames.filter((name) => !first.includes(name)).map((name) => parts[name]),
    poolDetails(report, layout),
    ...(isWhole ? [] : [notReadySection(report)])
      .concat(windowSection(report), sections)
      .filter(({ title }) => title !== trend.title)
      .map(sectionLines),
    titled('Notes', bullets(notes, layout), layout),
  ];
  const details = first.length === 0 && found.length > 0 ? 'every change and finding' : 'all details';
  return withDetails(
    [...reviewBlocks(report, command, layout), ...first.map((name) => parts[name])],
    {
      about: sentences(open.length > 0 && count(open.length, 'open decision'), details).join(', and '),
      blocks,
    },
    layout,
  );
}

const partNames: readonly ReviewPart[] = ['trend', 'groups', 'workloads', 'findings'];

function isUnchanged({ recommendation, requestBytes, effect, isInDanger }: WorkloadReview): boolean {
  return !isInDanger && effect?.changeBytes === 0 && recommendation.requestBytes === requestBytes;
}

const codeLine = (command: string): string => `    ${printable(command)}`;

/** Writes the review for a ticket, a merge request or a chat. */
export function reviewMarkdown(report: Report, evaluatedAtMs: number): string {
  const { state, gaps, sections } = reviewHead(report);
  const page = firstPage(report);
  const savings = savingTable(savingRowsIn(report));
  const groups = groupTable(report);
  const clusters = openingCapacity(report);
  const pools = poolTable(clusters);
  const { first, others } = findingList(report);
  const subjectLines = ({ name, statements }: ListedSubject, marker: string): readonly string[] => [
    `${marker} **${escapeMarkdown(name)}**`,
    ...statements.map(({ title, text }) => `   - ${escapeMarkdown(`${title}: ${text}`)}`),
  ];
  const headed = (title: string, lines: readonly string[]): readonly string[] =>
    lines.length === 0 ? [] : [`## ${escapeMarkdown(title)}`, '', ...lines];
  const items = (lines: readonly string[]): readonly string[] =>
    lines.map((line) => `- ${escapeMarkdown(line)}`);
  const section = ({ title, lines }: Section): Block => headed(title, items(lines));
  const isShort = report.source !== 'snapshot' && report.filters === undefined;
  const omitted = report.workloads.some(({ oomKills }) => oomKills)
    ? detailColumns
    : [...detailColumns, 'OOM kills'];
  const listed = report.workloads.filter(
    (one) => !isShort || entryOf(one, report) || one.oomKills || shownRow(one, report).held,
  );
  const cuts = listed.filter((one) => drawnCutOf(one, report) !== undefined);
  const days: Column<WorkloadReview> = {
    title: daysTitle,
    isChart: true,
    text: (one) => dayBars(one, drawnCutOf(one, report)),
  };
  const columns = [
    ...columnsOf(report).filter(({ title }) => !isShort || !omitted.includes(title)),
    ...(cuts.length > 0 ? [days] : []),
  ];
  const rest = report.workloads.length - listed.length;
  const unlisted =
    rest > 0 && `Not listed: ${count(rest, 'workload')} without a change. --output csv lists all.`;
  return screenText(
    [`# ${escapeMarkdown(reviewTitle(report))}`],
    [`${periodText(report, evaluatedAtMs)}.`],
    sentences(page.verdict).map(bold),
    ...gaps.map((gap) => [`> **Incomplete.** ${escapeMarkdown(gap)}`]),
    [`## ${savingsTitle}`],
    ...page.savings.map((text) => [bold(text)]),
    sentences(page.caveats.length > 0 && escapeMarkdown(page.caveats.join(' '))),
    ...page.sections.map(section),
    pools.rows.length === 0 ? [] : headed('Pools', markdownTable(pools.columns, pools.rows)),
    tableNotes(pools).map(escapeMarkdown),
    ...summaryLines(clusters).map(({ text, command }) =>
      command ? [namingText, '', codeLine(command)] : sentences(clusters.length > 1 && escapeMarkdown(text)),
    ),
    items(pools.rows.flatMap(({ name, advice }) => (advice ? `${name}: ${advice}` : []))),
    removalNotes(clusters).map(escapeMarkdown),
    clusters.flatMap(({ drainCommands }) => drainCommands.map(codeLine)),
    savings ? headed(savings.title, markdownTable(savingColumns, savings.rows)) : [],
    headed(
      firstChangesTitle,
      first.length === 0 ? [noChangeText] : first.flatMap((subject, i) => subjectLines(subject, `${i + 1}.`)),
    ),
    headed(answersTitle, decisionsOf(report).flatMap(decisionLines).slice(0, -1)),
    groups === undefined ? [] : headed(groups.title, markdownTable(groups.columns, groups.rows)),
    headed(
      otherFindingsTitle,
      others.flatMap((subject) => subjectLines(subject, '-')),
    ),
    ...sections.map(section),
    listed.length === 0 ? [] : headed('Workloads', markdownTable(columns, listed)),
    sentences(dayLegend(cuts)),
    items(skippedPeakLines(listed)),
    headed('Notes', items(sentences(...state, unlisted, ...reviewNotes(report)))),
  );
}

/** Markdown about a whole cluster leaves out these columns, and the workloads that can stay as they are. */
const detailColumns = ['Pods', 'Time over', 'Evicted after', 'Class', 'Confidence'];

const bold = (text: string): string => `**${escapeMarkdown(text)}**`;

/** Ends with an empty line. */
function decisionLines({ subject, decision }: ReturnType<typeof decisionsOf>[number]): readonly string[] {
  const { question, facts, answers, note } = decision;
  return [
    `### ${escapeMarkdown(`${nameOf(subject)}: ${question}`)}`,
    escapeMarkdown(sentences(...facts, note).join(' ')),
    ...answers.flatMap((answer) => [
      `${bold(answer.label)}: ${escapeMarkdown(answerText(answer, decision))}`,
      ...(answer.copy ? [codeLine(answer.copy.text)] : []),
    ]),
  ].flatMap((paragraph) => [paragraph, '']);
}
