/** The review on one screen: the plan, by status. */

import { findSystemUse } from '../../advice/causes/system-use.ts';
import { count, enumerate, sentences } from '../../advice/words/wording.ts';
import { fullName } from '../../cluster/names.ts';
import { workloadText } from '../../cluster/workload.ts';
import { spanText } from '../../dangers/wording.ts';
import { formatMebibytes, readableBytes } from '../../foundation/byte-text.ts';
import { groupBy } from '../../foundation/maps.ts';
import { sortBy } from '../../foundation/sort.ts';
import { isForMemory } from '../../history/evictions.ts';
import { headlineOf } from '../../report/plan-section.ts';
import { openingCapacity, type Report } from '../../report/report.ts';
import { bindingText, savingAside } from '../../report/savings.ts';
import { plannedTotals, reviewTotals } from '../../report/scope.ts';
import { ownEvictions, workloadOf } from '../../report/window-events.ts';
import { entryOf, planOf } from '../../review/plan.ts';
import type { WorkloadReview } from '../../review/review.ts';
import { type PlanEntry, planStatuses, planStatusIds } from '../../sizing/plan-entry.ts';
import { timeOverText } from '../../sizing/time-over.ts';
import { bar, fills } from '../terminal/charts.ts';
import { type Block, commandField, field, screenTable } from '../terminal/screen.ts';
import { type Column, wrap } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';
import { poolBlocks } from './pools.ts';

interface Row {
  readonly review: WorkloadReview;
  readonly entry: PlanEntry;
  readonly evictions: number;
}

interface Group {
  readonly title: string;
  readonly rows: readonly Row[];
  readonly most: number;
}

/** @param command applies the changes. Undefined if none can. */
export function reviewBlocks(report: Report, command: string | undefined, layout: Layout): readonly Block[] {
  const { patched = 0, freedBytes: freed = 0, addedBytes: added = 0 } = plannedTotals(report) ?? {};
  const { requestedBytes } = reviewTotals(report);
  const pools = poolBlocks(report, layout);
  // The pools say what fills their nodes. Otherwise it matters only for a price.
  const isBindingAsked =
    freed > 0 && ((report.filters === undefined && pools.length === 0) || report.price !== undefined);
  return [
    ...pools,
    [
      ...wrap(headlineOf(report), layout).map(layout.colors.bold),
      ...report.gaps.flatMap((gap) => wrap(`Incomplete: ${gap}`, layout, { hang: 2 })),
      ...(requestedBytes && patched > 0 && pools.length === 0
        ? barLines(requestedBytes, requestedBytes + added - freed, layout)
        : []),
      ...sentences(isBindingAsked && bindingText(report)).flatMap((text) => wrap(text, layout)),
    ],
    planLines(report, layout),
    [
      ...remarksOn(report).flatMap((text) => field('note', text, layout)),
      ...(patched === 0 || command === undefined ? [] : commandField('apply', command, layout)),
    ],
  ];
}

/** A reason gets its own line if it would have fewer characters next to its row. */
const leastReasonWidth = 28;

/** If there are more, each shows only its first row, so that the plan and the pools fit on one screen. */
const mostGroupsBelowPools = 4;

/** The reason is what makes a status useful, so a narrow terminal wraps it instead of omitting it. */
function planLines(report: Report, layout: Layout): Block {
  const groups = groupsOf(report).filter(({ rows }) => rows.length > 0);
  const { width = Number.POSITIVE_INFINITY, colors } = layout;
  const isCrowded = groups.length > mostGroupsBelowPools && openingCapacity(report).length > 0;
  const shown = groups.flatMap(({ title, rows, most: wanted }) => {
    const most = isCrowded ? 1 : wanted;
    const heading = rows.length > most ? `${title} (${most} of ${rows.length})` : title;
    return rows.slice(0, most).map((row, i) => ({ ...row, heading: i === 0 ? heading : undefined }));
  });
  const room = Math.min(width, 100) - leastReasonWidth;
  const [titles, ...cells] = screenTable(columns, shown, {
    ...layout,
    width: room - 2,
    colors: { ...colors, dim: String },
  });
  if (titles === undefined) return [];
  const indent = 2 + Math.max(titles.length, ...cells.map(({ length }) => length));
  const isOnSameLine = indent <= room || layout.width === undefined;
  const lines = shown.flatMap((row, i) => {
    const [first = '', ...more] = wrap(reasonText(row, report), layout, {
      indent: isOnSameLine ? indent : 6,
    });
    const cell = cells[i] ?? '';
    return [
      ...(row.heading === undefined ? [] : [colors.cyan(row.heading)]),
      ...(isOnSameLine ? [cell + first.slice(cell.length)] : [cell, first]),
      ...more,
    ];
  });
  return [colors.dim(isOnSameLine ? `${titles.padEnd(indent)}WHY` : titles), ...lines];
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

const harmOf = ({ review, evictions }: Row): number => (review.oomKills ?? 0) + evictions;

/** Within a status: the most kills and evictions first, then the largest change. */
function groupsOf(report: Report): readonly Group[] {
  const evicted = groupBy(ownEvictions(report).filter(isForMemory), (one) => workloadText(workloadOf(one)));
  const all = report.workloads.flatMap((review) => {
    const entry = entryOf(review, report);
    return entry ? { review, entry, evictions: evicted.get(workloadText(review.workload))?.length ?? 0 } : [];
  });
  const sizeOf = ({ review, entry }: Row): number =>
    Math.abs(entry.changeBytes || (review.effect?.changeBytes ?? 0));
  const rows = sortBy(sortBy(all, sizeOf, { isDescending: true }), harmOf, { isDescending: true });
  return planStatusIds.flatMap((status) => {
    const [title, own] = [planStatuses[status], rows.filter(({ entry }) => entry.status === status)];
    // A whole cluster's review shares the screen with its pools.
    const isBrief = report.filters === undefined && (status === 'set_elsewhere' || status === 'unsafe');
    if (status !== 'ready') return { title, rows: own, most: isBrief ? 1 : 2 };
    return [
      {
        title: 'Raise',
        rows: own.filter(({ entry }) => entry.changeBytes >= 0),
        most: 3,
      },
      { title: 'Lower', rows: own.filter(({ entry }) => entry.changeBytes < 0), most: 3 },
    ];
  });
}

/** Exact, because it goes into a manifest. */
const requestText = (bytes: number | undefined): string => (bytes ? formatMebibytes(bytes) : 'none');

const columns: readonly Column<Row>[] = [
  {
    title: 'WORKLOAD',
    text: ({ review: { workload } }) =>
      `  ${fullName({ cluster: workload.cluster, name: `${workload.namespace}/${workload.name}` })}`,
  },
  { title: 'REQUEST', align: 'right', text: ({ review }) => requestText(review.requestBytes) },
  {
    title: '',
    text: ({ entry: { requestBytes } }) => (requestBytes ? `→ ${requestText(requestBytes)}` : '  stays'),
  },
  {
    title: 'PEAK',
    align: 'right',
    dropOrder: 1,
    text: ({ review: { hourly } }) => (hourly ? readableBytes(hourly.peakBytes) : '?'),
  },
];

/** The period that a review counts kills and evictions in, such as ` in 7 days`. Empty if unknown. */
export function inWindow({ windowSeconds }: Report): string {
  return windowSeconds === undefined ? '' : ` in ${spanText(1000 * windowSeconds)}`;
}

function reasonText({ review, entry, evictions }: Row, report: Report): string {
  const { oomKills = 0, hourly, requestBytes, replicas } = review;
  const { status, note, changeBytes } = entry;
  if (status !== 'ready') return note ?? '';
  if (changeBytes < 0)
    return `frees ${readableBytes(-changeBytes)} in ${count(replicas, 'pod')}${savingAside(-changeBytes, report)}`;
  const harm = sentences(
    oomKills > 0 && count(oomKills, 'OOM kill'),
    evictions > 0 && count(evictions, 'eviction'),
  );
  const over = timeOverText(hourly);
  if (harm.length > 0) return `${harm.join(', ')}${inWindow(report)}`;
  if (!requestBytes) return 'no request';
  return over ? `over its request ${over}` : 'too close to its peak';
}

/** What the changes leave out. */
function remarksOn(report: Report): readonly string[] {
  const plan = report.source === 'snapshot' ? undefined : planOf(report);
  const small = report.workloads.filter((one) => plan?.get(one)?.obstacle?.kind === 'small').length;
  const systemUseOf = findSystemUse(report.rankedNodes);
  const nodes = report.filters
    ? []
    : report.rankedNodes.filter(systemUseOf).map(({ node }) => fullName(node));
  const unsized = report.workloads.filter(({ recommendation }) => recommendation.abstention !== undefined);
  const leftOut = sentences(
    small > 0 && `${small} not worth a restart`,
    unsized.length > 0 && `${unsized.length} without a recommendation`,
  );
  return sentences(
    nodes.length > 0 && `No request fixes ${enumerate(nodes, 2)}, where system services use the memory.`,
    leftOut.length > 0 && `Left out: ${enumerate(leftOut)}.`,
  );
}
