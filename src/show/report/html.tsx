/** `--output html`: one file without scripts that needs no network, drawn with the page's own components and styles. */

import type { ComponentChildren } from 'preact';
import { renderToString } from 'preact-render-to-string';
import { printableLine } from '../../base/foundation/text.ts';
import { count, sentences } from '../../base/foundation/words.ts';
import { answerText } from '../../explain/decisions/decision-text.ts';
import { decisionsOf } from '../../plan/review/open-decisions.ts';
import { nameOf } from '../../plan/review/review.ts';
import type { TextColumn } from '../answers/text-column.ts';
import { Command } from '../web/parts/command.tsx';
import { TotalFigures } from '../web/parts/figure.tsx';
import { Pools } from '../web/parts/pools.tsx';
import { Savings } from '../web/parts/savings.tsx';
import { type Column, Table } from '../web/parts/table.tsx';
import { Teams } from '../web/parts/teams.tsx';
import styles from '../web/styles/report.css?inline';
import { FirstFindings, OtherCuts, OtherFindings } from './finding-cards.tsx';
import { findingList } from './finding-list.ts';
import { answersTitle, firstPage, namingText, savingsTitle } from './first-page.ts';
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
  const { state, gaps, sections } = reviewHead(review);
  const { verdict, savings, caveats, sections: firstSections } = firstPage(review);
  const clusters = openingCapacity(review);
  const [only] = clusters.length === 1 ? clusters : [];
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
      {verdict !== undefined && <p class="lead">{verdict}</p>}
      <h2>{savingsTitle}</h2>
      {savings.map((text) => (
        <p key={text}>
          <strong>{text}</strong>
        </p>
      ))}
      <TotalFigures totals={shownTotals(review)} isPlan={plan !== undefined} />
      {caveats.length > 0 && <p>{caveats.join(' ')}</p>}
      {firstSections.map((section) => (
        <SectionCard key={section.title} section={section} />
      ))}
      <hr class="page-end" />
      {clusters.length > 0 && <h2>Pools</h2>}
      {/* The first page has the summary of a single cluster. */}
      <Pools clusters={only ? [{ ...only, summary: [], namingCommand: undefined }] : clusters} />
      {only?.namingCommand && (
        <p>
          {namingText} <Command text={only.namingCommand} />
        </p>
      )}
      <Savings rows={savingRowsIn(review)} />
      <FirstFindings first={first} report={review} evaluatedAtMs={evaluatedAtMs} />
      <Decisions review={review} />
      {groups !== undefined && <Teams title={groups.title} columns={groups.columns} rows={groups.rows} />}
      <details>
        <summary>Details: other changes and findings, background and each workload</summary>
        <OtherCuts first={first} report={review} evaluatedAtMs={evaluatedAtMs} />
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

function Decisions({ review }: { readonly review: Report }): ComponentChildren {
  const open = decisionsOf(review);
  if (open.length === 0) return null;
  return (
    <>
      <h2>{answersTitle}</h2>
      {open.map(({ subject, decision }) => (
        <article key={nameOf(subject)} class="card">
          <h3>
            {nameOf(subject)}: {decision.question}
          </h3>
          <p>{sentences(...decision.facts, decision.note).join(' ')}</p>
          {decision.answers.map((answer) => (
            <p key={answer.label}>
              <strong>{answer.label}</strong>: {answerText(answer, decision)}{' '}
              {answer.copy && (
                <span class="to-copy">
                  <Command text={answer.copy.text} />
                </span>
              )}
            </p>
          ))}
        </article>
      ))}
    </>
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
