import type { JSX } from 'preact';
import type { TeamRow } from '../../answers/pools/team-table.ts';
import type { TextColumn } from '../../answers/text-column.ts';
import { type Column, Table } from './table.tsx';

interface TeamsProps<Row> {
  readonly title: string;
  readonly columns: readonly TextColumn<Row>[];
  readonly rows: readonly Row[];
  /** Returns the link of a row's name. A report has no links. */
  readonly addressOf?: (row: Row) => string | undefined;
}

/** The segments of a team's bar. An unknown amount is drawn with a length of 0. */
const parts = [
  { name: 'freed by patches', style: 'fill-rest', bytesOf: (row: TeamRow) => row.freedBytes ?? 0 },
  {
    name: 'stays',
    style: 'fill-within',
    bytesOf: (row: TeamRow) => Math.max(0, (row.requestedBytes ?? 0) - (row.freedBytes ?? 0)),
  },
  { name: 'to add', style: 'fill-over', bytesOf: (row: TeamRow) => row.addedBytes ?? 0 },
] as const;

/** What each team requests, and what the plan changes. */
export function Teams<Row extends TeamRow>({
  title,
  columns,
  rows,
  addressOf,
}: TeamsProps<Row>): JSX.Element {
  const longestBytes = Math.max(
    1,
    ...rows.map((row) => parts.reduce((sum, { bytesOf }) => sum + bytesOf(row), 0)),
  );
  const figures = columns.map(
    ({ title, text }, i): Column<Row> => ({
      label: title,
      kind: i === 0 ? 'name' : 'number',
      cell: (row) => {
        const href = i === 0 && addressOf?.(row);
        return href ? <a href={href}>{text(row)}</a> : text(row);
      },
    }),
  );
  const bar: Column<Row> = {
    label: 'Requests',
    kind: 'long',
    width: '30%',
    cell: (row) => (
      <div class="team-bar" aria-hidden="true">
        {parts.map(({ name, style, bytesOf }) => (
          <span key={name} class={style} style={{ width: `${(100 * bytesOf(row)) / longestBytes}%` }} />
        ))}
      </div>
    ),
  };
  return (
    <section class="card">
      <h2>{title}</h2>
      <Table label={title} columns={[...figures, bar]} rows={rows} />
      <ul class="legend">
        {parts.map(({ name, style }) => (
          <li key={name}>
            <span class={`dot ${style}`} aria-hidden="true" />
            {name}
          </li>
        ))}
      </ul>
    </section>
  );
}
