/** The review on one screen: the changes that `--write` makes, by reason. */
import { findSystemUse } from '../../advice/system-use.ts';
import { count, enumerate, sentences } from '../../advice/wording.ts';
import { fullName } from '../../cluster/names.ts';
import { workloadText } from '../../cluster/workload.ts';
import { formatMebibytes, readableBytes } from '../../foundation/byte-text.ts';
import { groupBy } from '../../foundation/maps.ts';
import { percentText } from '../../foundation/percent-text.ts';
import { sortBy } from '../../foundation/sort.ts';
import { isForMemory } from '../../history/evictions.ts';
import type { Report } from '../../report/report.ts';
import { bindingText } from '../../report/savings.ts';
import { reviewTotals } from '../../report/scope.ts';
import { foundIn } from '../../report/text.ts';
import { ownEvictions, workloadOf } from '../../report/window-events.ts';
import { containerNeedText } from '../../review/kill-findings.ts';
import type { ReviewPatch } from '../../review/patch-plan.ts';
import { type PatchChoice, type PatchSet, planPatchSet } from '../../review/patch-set.ts';
import { boundsExceededByReview } from '../../review/raises.ts';
import type { WorkloadReview } from '../../review/review.ts';
import { limitToRaiseOf } from '../../review/workload-amounts.ts';
import { bar, fills } from '../terminal/charts.ts';
import { commandField, field, screenText } from '../terminal/screen.ts';
import { type Column, foldedLines, table, wrap } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';

interface Row {
  readonly review: WorkloadReview;
  /** Undefined if `--write` leaves the workload as it is. */
  readonly change: ReviewPatch | undefined;
  readonly evictions: number;
  /** What one killed container needs, if the change doesn't give it that. */
  readonly need: string | undefined;
}

const headings = {
  harmed: 'Killed or evicted',
  raised: 'Cover their usage, so that they are not evicted first',
  lowered: 'Free memory',
} as const;

const mostPerReason = 5;

/** @param command applies the changes. */
export function reviewScreen(report: Report, choice: PatchChoice, command: string, layout: Layout): string {
  const set = planPatchSet(report, choice);
  const changes = set.plan.accepted.filter(({ patch }) => patch !== undefined);
  const reasons = Object.entries(rowsByReason(report, changes));
  const shown = reasons.flatMap(([reason, rows]) =>
    rows.slice(0, mostPerReason).map((row) => ({ ...row, reason, of: rows.length })),
  );
  const sumOf = (sign: number): number =>
    changes.reduce((sum, one) => sum + Math.max(0, sign * one.patchedChangeBytes), 0);
  const [freed, added] = [sumOf(-1), sumOf(1)];
  const { workloads, requestedBytes } = reviewTotals(report);
  const effects = sentences(
    freed > 0 && `frees ${readableBytes(freed)}`,
    added > 0 && `adds ${readableBytes(added)} where it is needed`,
  );
  const headline =
    changes.length === 0
      ? unchangedText(workloads, reasons.flatMap(([, rows]) => rows).length)
      : `Change ${changes.length} of ${count(workloads, 'workload')}${effects.length > 0 ? `. That ${enumerate(effects)}` : ''}.`;
  return screenText(
    [
      ...wrap(headline, layout).map(layout.colors.bold),
      ...(requestedBytes && changes.length > 0
        ? barLines(requestedBytes, requestedBytes + added - freed, layout)
        : []),
      ...sentences(freed > 0 && bindingText(report.cluster)).flatMap((text) => wrap(text, layout)),
    ],
    table(
      columns,
      shown,
      layout,
      ({ reason, of }: (typeof shown)[number]) =>
        `${headings[reason as keyof typeof headings]}${of > mostPerReason ? ` (${mostPerReason} of ${of})` : ''}`,
    ),
    [
      ...remarksOn(report, set).flatMap((text) => field('note', text, layout)),
      ...(changes.length === 0 ? [] : commandField('apply', command, layout)),
    ],
    foldedLines(`Add --verbose for every workload and ${count(foundIn(report).length, 'finding')}.`, layout),
  );
}

function unchangedText(workloads: number, harmed: number): string {
  return harmed === 0
    ? `No change to make in ${count(workloads, 'workload')}.`
    : `${harmed} of ${count(workloads, 'workload')} ${harmed === 1 ? 'needs' : 'need'} a higher limit.`;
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

/** A killed workload that only its limit holds back is listed too. */
function rowsByReason(report: Report, changes: readonly ReviewPatch[]): Record<keyof typeof headings, Row[]> {
  const evicted = groupBy(ownEvictions(report).filter(isForMemory), (one) => workloadText(workloadOf(one)));
  const changeOf = new Map(changes.map((one) => [one.review, one]));
  const rows = report.workloads
    .map((review) => ({
      review,
      change: changeOf.get(review),
      evictions: evicted.get(workloadText(review.workload))?.length ?? 0,
      need: containerNeedText(review),
    }))
    .filter(
      (row) =>
        (row.change ?? row.need) !== undefined ||
        (harmOf(row) > 0 && limitToRaiseOf(row.review) !== undefined),
    );
  const bytesOf = ({ change }: Row): number => change?.patchedChangeBytes ?? 0;
  const raised = rows.filter((row) => bytesOf(row) >= 0);
  return {
    harmed: sortBy(raised.filter(harmOf), harmOf, { isDescending: true }),
    raised: raised.filter((row) => harmOf(row) === 0),
    lowered: sortBy(
      rows.filter((row) => bytesOf(row) < 0),
      bytesOf,
    ),
  };
}

/** Exact, because it goes into a manifest. */
const requestText = (bytes: number | undefined): string => (bytes ? formatMebibytes(bytes) : 'none');

const columns: readonly Column<Row>[] = [
  { title: 'WORKLOAD', text: ({ review: { workload } }) => `  ${workload.namespace}/${workload.name}` },
  { title: 'REQUEST', align: 'right', text: ({ review }) => requestText(review.requestBytes) },
  {
    title: '',
    text: ({ change }) =>
      change ? `→ ${requestText(change.patchedBytes ?? change.newRequestBytes)}` : '  stays',
  },
  {
    title: 'PEAK',
    align: 'right',
    dropOrder: 1,
    text: ({ review: { hourly } }) => (hourly ? readableBytes(hourly.peakBytes) : '?'),
  },
  { title: 'WHY', dropOrder: 2, text: reasonText },
];

function reasonText({ review, change, evictions, need }: Row): string {
  const { oomKills = 0, hourly, findings, recommendation, requestBytes, replicas } = review;
  const bytes = change?.patchedChangeBytes ?? 0;
  if (bytes < 0) return `frees ${readableBytes(-bytes)} in ${count(replicas, 'pod')}`;
  const harm = sentences(
    oomKills > 0 && count(oomKills, 'OOM kill'),
    evictions > 0 && count(evictions, 'eviction'),
  );
  const over = hourly?.timeOverRequestRatio;
  const why =
    harm.join(', ') ||
    (requestBytes && over
      ? `over its request ${percentText(over)} of the time`
      : requestBytes
        ? 'too close to its peak'
        : 'no request');
  if (findings.some(({ id }) => id === 'leak_trend')) return `${why}: fix its leak`;
  if (need !== undefined) return `${why}: ${need}`;
  const isHeld =
    limitToRaiseOf(review) !== undefined &&
    (change?.newRequestBytes ?? 0) < (recommendation.requestBytes ?? 0);
  return isHeld ? `${why}: needs ${requestText(recommendation.requestBytes)}, with --raise-limits` : why;
}

/** What the changes leave out, and what they are unsure of. */
function remarksOn(report: Report, { small, held }: PatchSet): readonly string[] {
  const systemUseOf = findSystemUse(report.rankedNodes);
  const nodes = report.filters
    ? []
    : report.rankedNodes.filter(systemUseOf).map(({ node }) => fullName(node));
  const unsized = report.workloads.filter(({ recommendation }) => recommendation.abstention !== undefined);
  const leftOut = sentences(
    small > 0 && `${small} too small for a restart`,
    held.length > 0 && `${held.length} held back by limits`,
    unsized.length > 0 && `${unsized.length} without a recommendation`,
  );
  return sentences(
    ...report.gaps.map((gap) => `Incomplete: ${gap}`),
    ...boundsExceededByReview(report).slice(0, 2),
    nodes.length > 0 && `No request fixes ${enumerate(nodes, 2)}, where system services use the memory.`,
    leftOut.length > 0 && `Left out: ${enumerate(leftOut)}.`,
  );
}
