/**
 * Fits a table into a terminal, so that each row is one line. Cells get their short forms first. Lesser columns are omitted
 * until the names are easy to read, and names are then shortened as far as needed. A column of names is omitted last.
 */
import { nameShortener } from '../../foundation/short-names.ts';

export const gap = '  ';

/** A column with its cells. */
export interface FilledColumn {
  readonly title: string;
  readonly shortTitle?: string | undefined;
  readonly dropOrder?: number;
  readonly isName?: boolean;
  readonly cells: readonly string[];
}

type Fit = 'whole' | 'easy' | 'tight';

/** The widths of a name with a namespace, and of one without. */
const nameWidths: Readonly<Record<Fit, Readonly<Record<'path' | 'plain', number>>>> = {
  whole: { path: Infinity, plain: Infinity },
  easy: { path: 40, plain: 20 },
  tight: { path: 23, plain: 13 },
};

export function widthOf({ title, cells }: FilledColumn): number {
  return cells.reduce((max, cell) => Math.max(max, cell.length), title.length);
}

function hasPaths({ cells }: FilledColumn): boolean {
  return cells.some((cell) => cell.includes('/'));
}

function widthAt(column: FilledColumn, fit: Fit): number {
  if (!column.isName) return widthOf(column);
  const wanted = nameWidths[fit][hasPaths(column) ? 'path' : 'plain'];
  return Math.min(widthOf(column), Math.max(column.title.length, wanted));
}

export function tableWidth(columns: readonly FilledColumn[], fit: Fit = 'whole'): number {
  return columns.reduce((sum, column) => sum + widthAt(column, fit) + gap.length, -gap.length);
}

/** The name is the first word of a cell. An indent or a remark, such as `×3`, stays. */
function shortened<Column extends FilledColumn>(column: Column, width: number): Column {
  if (widthOf(column) <= width) return column;
  const names = column.cells.map((cell) => /\S+/.exec(cell)?.[0] ?? '');
  const byWidth = new Map<number, (name: string) => string>();
  const cells = column.cells.map((cell, row) => {
    const name = names[row] ?? '';
    const room = Math.max(nameWidths.tight.plain, width - (cell.length - name.length));
    const shorten = byWidth.get(room) ?? nameShortener(names, room);
    byWidth.set(room, shorten);
    return cell.replace(name, shorten);
  });
  return { ...column, cells };
}

/** Nodes are cut first, because they lose whole words, and leave the rest of their share to the pods. */
function withShortNames<Column extends FilledColumn>(columns: readonly Column[], limit: number): Column[] {
  const fit = tableWidth(columns, 'easy') <= limit ? 'easy' : 'tight';
  const names = columns
    .filter(({ isName }) => isName)
    .sort((a, b) => Number(hasPaths(a)) - Number(hasPaths(b)));
  const result = [...columns];
  let spare = limit - tableWidth(columns, fit);
  for (const [i, column] of names.entries()) {
    const later = names.slice(i + 1);
    const wantedLater = tableWidth(later) - tableWidth(later, fit);
    const share = Math.max(spare - wantedLater, Math.floor(spare / (later.length + 1)));
    const short = shortened(column, widthAt(column, fit) + share);
    spare -= widthOf(short) - widthAt(column, fit);
    result[columns.indexOf(column)] = short;
  }
  return result;
}

export function fitColumns<Column extends FilledColumn>(columns: readonly Column[], limit: number): Column[] {
  let shown = columns;
  function omit(areNames: boolean, fit: Fit): void {
    const candidates = shown.filter(({ isName = false }) => isName === areNames);
    for (const order of candidates.flatMap(({ dropOrder }) => dropOrder ?? []).sort((a, b) => a - b)) {
      if (tableWidth(shown, fit) <= limit) return;
      shown = shown.filter((column) => column.dropOrder !== order || !candidates.includes(column));
    }
  }
  omit(false, 'easy');
  if (tableWidth(shown, 'easy') > limit)
    shown = shown.map((column) => ({ ...column, title: column.shortTitle ?? column.title }));
  omit(true, 'tight');
  return withShortNames(shown, limit);
}
