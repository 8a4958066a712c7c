/** The table of teams, or of namespaces, that the terminal, the web UI and the reports share. */

import { readableBytes } from '../../../base/foundation/byte-text.ts';
import { sortBy } from '../../../base/foundation/sort.ts';
import type { Totals } from '../../../plan/review/totals.ts';
import type { TextColumn } from '../text-column.ts';

export interface TeamRow extends Totals {
  /** Null for the workloads without the team label. */
  readonly name: string | null;
  /** Includes those without a pod now, whose changes the amounts include too. */
  readonly allWorkloads: number;
}

export function teamTitle(hasTeams: boolean): string {
  return hasTeams ? 'By team' : 'By namespace';
}

/** If two rows free the same amount, the one that requests more comes first. */
export function mostFreedFirst<Row extends TeamRow>(rows: readonly Row[]): readonly Row[] {
  const byName = sortBy(rows, ({ name }) => name);
  const byRequest = sortBy(byName, ({ requestedBytes }) => requestedBytes, { isDescending: true });
  return sortBy(byRequest, ({ freedBytes }) => freedBytes, { isDescending: true });
}

/** Returns the sign that marks a sum as a lower bound, if some of its requests are unknown. */
export function boundSign({ unknownRequests, requestedBytes }: Totals): string {
  return unknownRequests > 0 && requestedBytes !== null ? '≥ ' : '';
}

function amountText(bytes: number | null): string {
  if (bytes === null) return '?';
  return bytes === 0 ? '0' : readableBytes(bytes);
}

export function teamColumns(hasTeams: boolean): readonly TextColumn<TeamRow>[] {
  return [
    { title: hasTeams ? 'Team' : 'Namespace', isName: true, text: ({ name }) => name ?? '(no label)' },
    { title: 'Workloads', align: 'right', dropOrder: 1, text: ({ allWorkloads }) => String(allWorkloads) },
    { title: 'Requested', align: 'right', text: (row) => boundSign(row) + amountText(row.requestedBytes) },
    {
      title: 'Freed by patches',
      align: 'right',
      text: (row) => amountText(row.freedBytes),
    },
    { title: 'To add', align: 'right', text: (row) => amountText(row.addedBytes) },
  ];
}
