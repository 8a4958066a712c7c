import type { ComponentChildren } from 'preact';
import {
  type SavingCells,
  type SavingRow,
  savingColumns,
  savingReasons,
  savingTable,
} from '../../../plan/review/saving-table.ts';
import { formatAddress, type Scope } from '../address.ts';
import { type Column, Table } from './table.tsx';

interface SavingsProps {
  readonly rows: readonly SavingRow[];
  /** Set in the web UI, where each row links to its workloads. A report has no links. */
  readonly scope?: Scope;
}

function cellOnPage(title: string, { id, workloads }: SavingCells, { cluster }: Scope): ComponentChildren {
  if (title === 'In') return <a href={formatAddress(['workloads'], { cluster, only: id })}>{workloads}</a>;
  return title === 'Step' ? savingReasons[id].onPage : undefined;
}

/** The table of unused memory. It renders nothing if all of it is ready. */
export function Savings({ rows, scope }: SavingsProps): ComponentChildren {
  const table = savingTable(rows);
  if (table === undefined) return null;
  const columns = savingColumns.map(
    (column): Column<SavingCells> => ({
      label: column.title,
      kind: 'align' in column ? 'number' : 'long',
      cell: (row) => (scope && cellOnPage(column.title, row, scope)) ?? column.text(row),
    }),
  );
  return (
    <section class="card">
      <h2>{table.title}</h2>
      <Table label="Unused memory" columns={columns} rows={table.rows} />
    </section>
  );
}
