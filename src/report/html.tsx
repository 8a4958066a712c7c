/** `--output html`: one file without scripts that needs no network, drawn with the page's own components and styles. */

import type { ComponentChildren } from 'preact';
import { renderToString } from 'preact-render-to-string';
import { count } from '../advice/words/wording.ts';
import { fullName } from '../cluster/names.ts';
import { sortBy } from '../foundation/sort.ts';
import { printableLine } from '../foundation/text.ts';
import { formatMoment } from '../foundation/time.ts';
import { hourMs } from '../inputs/queries/hours.ts';
import type { Finding } from '../review/findings.ts';
import type { NodeReview, WorkloadReview } from '../review/review.ts';
import { nameOf } from '../review/review.ts';
import { isDanger, urgencyOf } from '../review/workload-findings.ts';
import { timeOverText } from '../sizing/time-over.ts';
import { MemoryLegend, UsageBar } from '../web/parts/bars.tsx';
import { PeakChart } from '../web/parts/peak-chart.tsx';
import { Pools } from '../web/parts/pools.tsx';
import { type Column, Table } from '../web/parts/table.tsx';
import styles from '../web/styles/report.css?inline';
import { firstChangesTitle } from './first-changes.ts';
import { FirstScreen } from './first-screen.tsx';
import { groupTable } from './group-totals.ts';
import { reviewHead, reviewNotes } from './head.ts';
import { notReadyGroups, notReadyTitle } from './plan-section.ts';
import { openingCapacity, type Report, type Section } from './report.ts';
import { reviewTitle } from './scope.ts';
import {
  columnsOf,
  findingsOf,
  foundIn,
  ratioText,
  recommendationText,
  remedyText,
  type Column as TextColumn,
} from './text.ts';

export function reviewHtml(review: Report, evaluatedAtMs: number): string {
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<meta name="viewport" content="width=device-width, initial-scale=1">
${printableLine(renderToString(<title>{reviewTitle(review)}</title>))}
<style>${styles}</style>
</head>
<body>${printableLine(renderToString(<Page review={review} evaluatedAtMs={evaluatedAtMs} />))}</body>
</html>
`;
}

/** Further findings are listed without a chart. */
const mostCharts = 9;

function Page({ review, evaluatedAtMs }: { readonly review: Report; readonly evaluatedAtMs: number }) {
  const { nodes, workloads, matching = workloads } = review;
  const tableTitle =
    workloads.length < matching.length
      ? `${workloads.length} of ${count(matching.length, 'workload')}`
      : 'All workloads';
  const { gain, state, gaps, sections } = reviewHead(review);
  const groups = groupTable(review);
  const fullNodes = mostUrgentFirst(nodes.filter(({ findings }) => findings.some(isDanger))).slice(
    0,
    mostCharts,
  );
  const charted = mostUrgentFirst(workloads).slice(0, mostCharts);
  const chartedNames = new Set(charted.map(nameOf));
  const shown = new Set<Finding>(fullNodes.flatMap(({ findings }): readonly Finding[] => findings));
  const others = foundIn(review).filter(
    ([subject, finding]) => !shown.has(finding) && !chartedNames.has(subject),
  );
  const [notes, notReady] = [reviewNotes(review), notReadyGroups(review)];
  return (
    <main>
      <h1>{reviewTitle(review)}</h1>
      <p class="minor">As of {formatMoment(evaluatedAtMs)}</p>
      {gaps.map((gap) => (
        <p key={gap} class="notice tone-warning">
          Incomplete: {gap}
        </p>
      ))}
      <Pools clusters={openingCapacity(review)} />
      <p>
        <strong>{gain}</strong>
      </p>
      <FirstScreen report={review} />
      {notReady.length > 0 && (
        <>
          <h2>{notReadyTitle}</h2>
          <div class="cards">
            {notReady.map((section) => (
              <SectionCard key={section.title} section={section} level="h3" />
            ))}
          </div>
        </>
      )}
      <h2>Background</h2>
      <div class="sections">
        <SectionCard level="h3" section={{ title: 'In total', lines: state }} />
        {sections
          .filter(({ title }) => title !== firstChangesTitle && title !== notReadyTitle)
          .map((section) => (
            <SectionCard key={section.title} section={section} level="h3" />
          ))}
      </div>
      {groups !== undefined && (
        <>
          <h2>{groups.title}</h2>
          <Table label={groups.title} columns={htmlColumns(groups.columns)} rows={groups.rows} />
        </>
      )}
      {shown.size + charted.length + others.length > 0 && <h2>Findings</h2>}
      <div class="cards">
        {fullNodes.map((node) => (
          <NodeCard key={fullName(node)} node={node} />
        ))}
      </div>
      <div class="cards">
        {charted.map((one) => (
          <WorkloadCard
            key={nameOf(one)}
            review={one}
            findings={findingsOf(one, review)}
            evaluatedAtMs={evaluatedAtMs}
          />
        ))}
      </div>
      {others.length > 0 && (
        <ul>
          {others.map(([subject, finding]) => (
            <li key={`${subject} ${finding.id}`}>
              <strong>{subject}</strong>, {finding.title}: {finding.numbers}. {remedyText(finding)}
            </li>
          ))}
        </ul>
      )}
      <h2>{tableTitle}</h2>
      <Table label={tableTitle} columns={htmlColumns(columnsOf(review))} rows={workloads} />
      {notes.length > 0 && <SectionCard section={{ title: 'Notes', lines: notes }} />}
    </main>
  );
}

function SectionCard({
  section: { title, lines },
  level: Title = 'h2',
}: {
  readonly section: Section;
  readonly level?: 'h2' | 'h3';
}) {
  return (
    <section class="card">
      <Title>{title}</Title>
      <ul>
        {lines.map((line) => (
          <li key={line}>{line}</li>
        ))}
      </ul>
    </section>
  );
}

/** The bar is the memory of the whole node, so that it is as full as the finding says. */
function NodeCard({ node }: { readonly node: NodeReview }) {
  const { capacityBytes = 0, workingSetBytes = 0, podsBytes } = node;
  const parts = [
    {
      tone: 'system',
      label: podsBytes === undefined ? 'in use' : 'outside pods',
      bytes: workingSetBytes - (podsBytes ?? 0),
    },
    { tone: 'within_request', label: 'pods', bytes: podsBytes ?? 0 },
  ] as const;
  const used = parts.filter(({ bytes }) => bytes > 0);
  return (
    <Card title={`node ${fullName(node)}`} findings={node.findings}>
      <div class="memory" aria-hidden="true">
        {used.map(({ tone, bytes }) => (
          <span key={tone} class={`tone-${tone}`} style={{ width: `${(100 * bytes) / capacityBytes}%` }} />
        ))}
      </div>
      <MemoryLegend parts={used} />
    </Card>
  );
}

function WorkloadCard({
  review,
  findings,
  evaluatedAtMs,
}: {
  readonly review: WorkloadReview;
  readonly findings: readonly Finding[];
  readonly evaluatedAtMs: number;
}) {
  const { replicas, requestBytes, hourly, hours } = review;
  // The last hour is still running.
  const endMs = Math.ceil(evaluatedAtMs / hourMs) * hourMs;
  return (
    <Card title={nameOf(review)} findings={findings}>
      <UsageBar usageBytes={hourly?.peakBytes} requestBytes={requestBytes} />
      <p class="minor">
        {count(replicas, 'pod')}, over request{' '}
        {timeOverText(hourly) ?? `in ${ratioText(hourly?.timeOverRequestRatio)} of the hours`}. Recommended
        request: {recommendationText(review)}.
      </p>
      {hours !== undefined && (
        <PeakChart
          requestBytes={requestBytes ?? null}
          hours={hours.map((bytes, index) => ({
            endsAt: new Date(endMs - (hours.length - 1 - index) * hourMs).toISOString(),
            peakBytes: Number.isNaN(bytes) ? null : bytes,
          }))}
        />
      )}
    </Card>
  );
}

function Card({
  title,
  findings,
  children,
}: {
  readonly title: string;
  readonly findings: readonly Finding[];
  readonly children?: ComponentChildren;
}) {
  return (
    <article class="card">
      <h3>{title}</h3>
      {children}
      <ul>
        {findings.map((finding) => (
          <li key={finding.title}>
            <strong>{finding.title}</strong>: {finding.numbers}. {remedyText(finding)}
          </li>
        ))}
      </ul>
    </article>
  );
}

/** Without those that have no finding. */
function mostUrgentFirst<Found extends { readonly findings: readonly Finding[] }>(
  all: readonly Found[],
): readonly Found[] {
  const found = all.filter(({ findings }) => findings.length > 0);
  return sortBy(found, ({ findings }) => Math.min(...findings.map(urgencyOf)));
}

function htmlColumns<Row>(columns: readonly TextColumn<Row>[]): readonly Column<Row>[] {
  return columns.map(({ title, plainTitle = title, text, align }, i) => {
    const kind = i === 0 ? 'name' : align && 'number';
    return { label: plainTitle, cell: text, ...(kind && { kind }) };
  });
}
