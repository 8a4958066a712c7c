/** The review on one screen: its pools, and the most important changes. */

import { formatMebibytes, readableBytes } from '../../../base/foundation/byte-text.ts';
import { count, enumerate, sentences } from '../../../base/foundation/words.ts';
import { findSystemUse } from '../../../explain/advice/causes/system-use.ts';
import { countedPods } from '../../../explain/sizing/counted-pods.ts';
import { advisedChange } from '../../../explain/sizing/plan-entry.ts';
import { decisionOf } from '../../../plan/review/open-decisions.ts';
import { entryOf, planOf } from '../../../plan/review/plan.ts';
import { type SavingCells, savingTable } from '../../../plan/review/saving-table.ts';
import { fullName } from '../../../rank/cluster/names/names.ts';
import {
  type Change,
  type ChangeGroup,
  changeGroups,
  hiddenText,
  isQuietAddOn,
  noRequestReason,
  ownerlessRemarks,
  reasonText,
  rolloutRemarks,
} from '../../report/change-list.ts';
import { earlierWeeksRemark } from '../../report/earlier-weeks.ts';
import { raiseLimitsText } from '../../report/limit-flags.ts';
import { headlineOf } from '../../report/plan-section.ts';
import type { Report } from '../../report/report.ts';
import { bindingText, priceOfRequests } from '../../report/savings.ts';
import { plannedTotals, reviewTotals, savingRowsIn, shownRow } from '../../report/scope.ts';
import { shortNameOf, shortRatioText } from '../../report/text.ts';
import { uncheckedLine } from '../../report/unchecked.ts';
import { unlistedAlerts } from '../../report/unlisted-alerts.ts';
import { unsizedJobRemarks } from '../../report/unsized-jobs.ts';
import { bar, fills } from '../terminal/charts.ts';
import { type Block, commandField, field, showsDetails } from '../terminal/screen.ts';
import { type Column, tableParts, textWidth, wrap } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';
import { withUnits } from '../terminal/typography.ts';
import { poolBlocks } from './pools.ts';

/** @param command the command that applies the changes, or undefined if no command can. */
export function reviewBlocks(report: Report, command: string | undefined, layout: Layout): readonly Block[] {
  const { patched = 0, freedBytes: freed = 0 } = plannedTotals(report) ?? {};
  const { requestedBytes } = reviewTotals(report);
  const isWhole = listsAllChanges(report, layout);
  const groups = changeGroups(report, { isWhole });
  const rest = sentences(hiddenText(groups), ...unlistedAlerts(groups, report, isWhole)).join(' ');
  const pools = poolBlocks(report, layout);
  const savings = savingLines(report, layout);
  // The bars are omitted if a workload has a fix for OOM kills, because its row shows a higher amount than they would count.
  const hasKillFix = report.workloads.some((review) => entryOf(review, report)?.killFix);
  // The section about pools already says which resource fills the nodes. If that section is shown or a filter is set, the
  // sentence is only needed to explain a price.
  const isBindingAsked =
    freed > 0 &&
    ((report.filters === undefined && pools.length === 0) || priceOfRequests(report) !== undefined);
  return [
    ...pools,
    [
      ...wrap(headlineOf(report), layout).map(layout.colors.bold),
      ...report.gaps.flatMap((gap) => wrap(`Incomplete: ${gap}`, layout, { hang: 2 })),
      ...(requestedBytes && patched > 0 && pools.length === 0 && !hasKillFix && savings.length === 0
        ? barLines(requestedBytes, requestedBytes + changeNowBytes(report), layout)
        : []),
      ...sentences(isBindingAsked && bindingText(report)).flatMap((text) => wrap(text, layout)),
      ...savings,
    ],
    [...planLines(groups, report, layout), ...(rest === '' ? [] : wrap(rest, layout))],
    [
      ...remarksOn(report, hiddenText(groups) === undefined).flatMap((text) => field('note', text, layout)),
      ...sentences(uncheckedLine(report, textWidth(layout))).flatMap((text) => wrap(text, layout)),
      ...applyLines(report, command, layout),
    ],
  ];
}

/** A step that doesn't fit next to its row goes below it. */
function savingLines(report: Report, layout: Layout): Block {
  const table = savingTable(savingRowsIn(report), 'review');
  if (table === undefined) return [];
  const rows = table.rows.map((row) => ({
    ...row,
    amount: withUnits(row.amount),
    reason: withUnits(row.reason),
  }));
  const width = (cell: keyof SavingCells): number => Math.max(...rows.map((row) => row[cell].length));
  const digits = Math.max(...rows.map(({ workloads }) => workloads.indexOf(' ')));
  const lines = rows.flatMap(({ amount, workloads, reason, step }) => {
    const counted = ' '.repeat(digits - workloads.indexOf(' ')) + workloads;
    const start = `  ${amount.padStart(width('amount'))}  ${counted.padEnd(width('workloads'))}  `;
    const line = `${start}${reason.padEnd(width('reason'))}  ${step}`.trimEnd();
    if (line.length <= textWidth(layout)) return line;
    const [first = '', ...more] = wrap(sentences(reason, step || undefined).join(': '), layout, {
      indent: start.length,
    });
    return [start + first.slice(start.length), ...more];
  });
  return [...wrap(`${table.title}:`, layout), ...lines];
}

/** Whether the screen lists every change, as it does with `--verbose`. `-o wide` has a table of all workloads instead. */
export function listsAllChanges({ source }: Report, { isVerbose, isWide }: Layout): boolean {
  return source !== 'snapshot' && isVerbose === true && !isWide;
}

/** A higher limit may hide a bad release, and a lower one may kill, so the command has no such flag unless the user gave it. */
function applyLines(report: Report, command: string | undefined, layout: Layout): Block {
  const flags = sentences(raiseLimitsText(report));
  if (command === undefined) return flags.flatMap((text) => field('note', text, layout));
  const totals = plannedTotals(report);
  // The repository may have separate manifests.
  if (!totals?.patched && !totals?.separate?.patched && flags.length === 0) return [];
  return [...commandField('apply', command, layout), ...flags.flatMap((text) => field('', text, layout))];
}

/** A reason gets its own line if it would have fewer characters next to its row. */
const minReasonWidth = 22;
/** A reason that would take more lines next to its row goes below it, where it has the whole width. */
const maxReasonLines = 3;

/** The reason is what makes a status useful, so a narrow terminal wraps it instead of omitting it. */
function planLines(groups: readonly ChangeGroup[], report: Report, layout: Layout): Block {
  const { colors } = layout;
  const shown = groups.flatMap(({ title, shown: changes }) =>
    changes.map((change, i) => ({ ...change, heading: i === 0 ? title : undefined })),
  );
  const isBrief = groups.some(({ hidden }) => hidden.length > 0);
  const room = textWidth(layout) - minReasonWidth;
  if (shown.length === 0) return [];
  const { titles, rowLines } = tableParts(columns, shown, layout);
  const indent = 2 + Math.max(titles.length, ...rowLines.flat().map(({ length }) => length));
  const isOnSameLine = indent <= room;
  const withReason = (block: Block, reason: string): Block => {
    const [first = '', ...more] = isOnSameLine ? wrap(reason, layout, { indent }) : [];
    // The row already shows that there is no request.
    if (!isOnSameLine || more.length >= maxReasonLines)
      return reason === noRequestReason ? block : [...block, ...wrap(reason, layout, { indent: 6 })];
    const [cells = ''] = block;
    return [cells + first.slice(cells.length), ...more];
  };
  const lines = shown.flatMap((row, i) => [
    ...(row.heading === undefined ? [] : [colors.cyan(row.heading)]),
    ...withReason(rowLines[i] ?? [], questionOnly(row, report, layout) ?? reasonText(row, report, isBrief)),
  ]);
  return [colors.dim(isOnSameLine ? `${titles.padEnd(indent)}WHY` : titles), ...lines];
}

/** The details have each decision with its facts and answers, so a row that says nothing else has only the question. */
function questionOnly({ review, entry }: Change, report: Report, layout: Layout): string | undefined {
  const hasChange = entry.ordinary?.status !== 'ready' || entry.requestBytes !== undefined;
  return showsDetails(layout) && (review.largeRaise || !hasChange)
    ? decisionOf(review, report)?.question
    : undefined;
}

/** Returns what the patches add to the requests of the pods that run now. */
function changeNowBytes(report: Report): number {
  return (report.matching ?? report.workloads).reduce(
    (sum, one) => sum + ((shownRow(one, report).patch?.changeBytes ?? 0) * one.replicas) / countedPods(one),
    0,
  );
}

function barLines(nowBytes: number, afterBytes: number, layout: Layout): string[] {
  const line = (label: string, bytes: number): string[] =>
    field(
      label,
      `${bar([[bytes, fills.solid]], Math.max(nowBytes, afterBytes))}  ${readableBytes(bytes)} requested`,
      layout,
    );
  return [...line('now', nowBytes), ...line('after', afterBytes)];
}

/** The amount is exact, because it goes into a manifest. */
const requestText = (bytes: number | undefined): string => (bytes ? formatMebibytes(bytes) : 'none');

const columns: readonly Column<Change>[] = [
  { title: 'WORKLOAD', isName: true, text: ({ review }) => `  ${shortNameOf(review)}` },
  { title: 'REQUEST', align: 'right', text: ({ review }) => requestText(review.requestBytes) },
  {
    title: '  NEW',
    text: ({ entry, cut }) => {
      const { requestBytes = cut?.requestBytes } = advisedChange(entry);
      return requestBytes ? `→ ${requestText(requestBytes)}` : '  stays';
    },
  },
  { title: 'RATIO', align: 'right', text: ({ review }) => shortRatioText(review) },
];

/** What the changes leave out. A shortened list already ends with a line about the rest. */
function remarksOn(report: Report, isListWhole: boolean): readonly string[] {
  const plan = report.source === 'snapshot' ? undefined : planOf(report);
  const listed = report.workloads.filter((review) => !isQuietAddOn(review, report));
  const addOns = report.workloads.length - listed.length;
  const small = listed.filter(
    (review) => plan?.get(review)?.obstacle?.kind === 'small' && !review.heldCut,
  ).length;
  const systemUseOf = findSystemUse(report.rankedNodes);
  // The answer about the pools names these nodes.
  const nodes =
    report.filters || report.capacity?.length
      ? []
      : report.rankedNodes.filter(systemUseOf).map(({ node }) => fullName(node));
  const unsized = listed.filter(({ recommendation }) => recommendation.abstention !== undefined);
  const leftOut = sentences(
    small > 0 && `${small} not worth a restart`,
    unsized.length > 0 && `${unsized.length} without a recommendation`,
    addOns > 0 && `${count(addOns, 'add-on')} of the provider`,
  );
  return sentences(
    nodes.length > 0 && `No request fixes ${enumerate(nodes, 2)}, where system services use the memory.`,
    isListWhole && leftOut.length > 0 && `Left out: ${enumerate(leftOut)}.`,
    earlierWeeksRemark(report),
    ...unsizedJobRemarks(report),
    ...ownerlessRemarks(report),
    ...rolloutRemarks(report),
  );
}
