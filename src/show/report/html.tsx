/** `--output html`: one file without scripts that needs no network, drawn with the page's own components and styles. */

import { renderToString } from 'preact-render-to-string';
import { printableLine } from '../../base/foundation/text.ts';
import { count } from '../../base/foundation/words.ts';
import type { TextColumn } from '../answers/text-column.ts';
import { TotalFigures } from '../web/parts/figure.tsx';
import { Pools } from '../web/parts/pools.tsx';
import { Savings } from '../web/parts/savings.tsx';
import { type Column, Table } from '../web/parts/table.tsx';
import { Teams } from '../web/parts/teams.tsx';
import styles from '../web/styles/report.css?inline';
import { FirstFindings, OtherFindings } from './finding-cards.tsx';
import { findingList } from './finding-list.ts';
import { decisionSection, riskSection, savingsTitle } from './first-page.ts';
import { groupTable } from './group-totals.ts';
import { reviewHead, reviewNotes } from './head.ts';
import { periodText, reviewTitle } from './heading.ts';
import { openingCapacity, type Report, type Section } from './report.ts';
import { plannedTotals, savingRowsIn, shownTotals } from './scope.ts';
import { columnsOf } from './text.ts';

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

function Page({ review, evaluatedAtMs }: { readonly review: Report; readonly evaluatedAtMs: number }) {
  const { workloads, matching = workloads } = review;
  const tableTitle =
    workloads.length < matching.length
      ? `${workloads.length} of ${count(matching.length, 'workload')}`
      : 'All workloads';
  const { fleetTotal, gain, state, gaps, sections } = reviewHead(review);
  const groups = groupTable(review);
  const { first, others } = findingList(review);
  const plan = plannedTotals(review);
  const notes = reviewNotes(review);
  return (
    <main>
      <h1>{reviewTitle(review)}</h1>
      <p class="minor">{periodText(review, evaluatedAtMs)}</p>
      {gaps.map((gap) => (
        <p key={gap} class="notice tone-warning">
          Incomplete: {gap}
        </p>
      ))}
      {fleetTotal !== undefined && (
        <p class="lead">
          <strong>{fleetTotal}</strong>
        </p>
      )}
      <Pools clusters={openingCapacity(review)} />
      <h2>{savingsTitle}</h2>
      <p>
        <strong>{gain}</strong>
      </p>
      <TotalFigures totals={shownTotals(review)} isPlan={plan !== undefined} />
      <Savings rows={savingRowsIn(review)} />
      <SectionCard section={riskSection(review)} />
      {plan && <SectionCard section={decisionSection(review)} />}
      <FirstFindings first={first} report={review} evaluatedAtMs={evaluatedAtMs} />
      {groups !== undefined && <Teams title={groups.title} columns={groups.columns} rows={groups.rows} />}
      <details>
        <summary>Details: other findings, background and each workload</summary>
        <OtherFindings others={others} />
        <h2>Background</h2>
        <div class="sections">
          <SectionCard level="h3" section={{ title: 'In total', lines: state }} />
          {sections.map((section) => (
            <SectionCard key={section.title} section={section} level="h3" />
          ))}
        </div>
        <h2>{tableTitle}</h2>
        <p class="minor">Requests are the pod's total, including sidecars.</p>
        <div class="workloads">
          <Table label={tableTitle} columns={htmlColumns(columnsOf(review))} rows={workloads} />
        </div>
        {notes.length > 0 && <SectionCard section={{ title: 'Notes', lines: notes }} />}
      </details>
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

function htmlColumns<Row>(columns: readonly TextColumn<Row>[]): readonly Column<Row>[] {
  return columns.map(({ title, text, align }, i) => {
    if (i === 0) return { label: title, kind: 'name', value: text };
    const kind = align && 'number';
    // A cell may wrap, but not between a number and its unit.
    return {
      label: title,
      cell: (row: Row) => text(row).replace(/ (?=[KMGT]iB)/, '\u00a0'),
      ...(kind && { kind }),
    };
  });
}
