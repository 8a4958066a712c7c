import type { ComponentChildren } from 'preact';
import {
  type SavingCells,
  type SavingRow,
  savingColumns,
  savingTable,
} from '../../../plan/review/saving-table.ts';
import { type Column, Table } from './table.tsx';

const columns = savingColumns.map(
  (column): Column<SavingCells> => ({
    label: column.title,
    kind: 'align' in column ? 'number' : 'long',
    cell: column.text,
  }),
);

/** Where the unused memory is. It renders nothing if all of it is ready. */
export function Savings({ rows }: { readonly rows: readonly SavingRow[] }): ComponentChildren {
  const table = savingTable(rows);
  if (table === undefined) return null;
  return (
    <section class="card">
      <h2>{table.title}</h2>
      <Table label="Unused memory" columns={columns} rows={table.rows} />
    </section>
  );
}
