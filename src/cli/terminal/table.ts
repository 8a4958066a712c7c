import { formatMebibytes, readableBytes } from '../../foundation/byte-text.ts';
import { mebibyte } from '../../foundation/byte-units.ts';
import { printable, printableLine } from '../../foundation/text.ts';
import { type FilledColumn, fitColumns, gap, tableWidth, widthOf } from './fit-columns.ts';
import type { Layout } from './terminal.ts';
import { withUnits } from './typography.ts';

/** A column, the same in the terminal and in Markdown. */
export interface Column<Row> {
  readonly title: string;
  /** Replaces a released title on a terminal. */
  readonly plainTitle?: string;
  /** Replaces the title if the table is too wide even without the columns that can be omitted. */
  readonly shortTitle?: string;
  /** Its cells start with a name, which a terminal shortens if the row would not fit otherwise. */
  readonly isName?: boolean;
  readonly text: (row: Row) => string;
  /** Replaces `text` on a narrow terminal, before any column is omitted. */
  readonly shortText?: (row: Row) => string;
  /** For a cell whose released form is for programs: how a person reads it on a folded screen. */
  readonly plain?: (cell: string) => string;
  readonly align?: 'right';
  /** On a narrow terminal, columns are omitted in this order, 1 first; undefined = never. */
  readonly dropOrder?: number;
  /** Shown only by `--output wide`. */
  readonly isWide?: true;
  readonly color?: (row: Row) => keyof Layout['colors'] | undefined;
}

/** Always in Mi, so that the amounts of a column are easy to compare. */
export function mebibytes(bytes: number | null | undefined): string {
  return bytes === null || bytes === undefined ? '?' : formatMebibytes(bytes);
}

const gibibyte = 1024 * mebibyte;

/** For amounts that are not pasted into a manifest: `1408Mi`, and `36.2Gi` instead of five digits. */
export function sizeCell(bytes: number | null | undefined): string {
  const isLarge = typeof bytes === 'number' && Math.abs(bytes) >= 10 * gibibyte;
  return isLarge ? `${Number((bytes / gibibyte).toFixed(1))}Gi` : mebibytes(bytes);
}

/** A `sizeCell` with Gi from 1024Mi on. */
export function plainSize(cell: string): string {
  return cell.replace(/\b(\d{4,})Mi/, (_all, units: string) => readableBytes(Number(units) * mebibyte));
}

/** Lines of a table without borders. Table libraries are about a hundred times slower with 150,000 rows. */
export function table<Row>(
  columns: readonly Column<Row>[],
  rows: readonly Row[],
  {
    width: limit = Number.POSITIVE_INFINITY,
    colors,
    isWide: showsAll = false,
    isBare = false,
    isFolded,
    typography = String,
  }: Layout,
  /** Printed above the first row of a group. */
  headingOf: (row: Row) => string | undefined = () => undefined,
): string[] {
  if (rows.length === 0) return [];
  const fill = (
    column: Column<Row>,
    text = column.text,
  ): FilledColumn & Pick<Column<Row>, 'align' | 'color'> => {
    const plain = (isFolded && column.plain) || String;
    return {
      ...column,
      title: isBare ? '' : (isFolded && column.plainTitle) || column.title,
      isName: isFolded === true && column.isName === true,
      cells: rows.map((row) => typography(printable(plain(text(row))))),
    };
  };
  const wanted = columns.filter(({ isWide }) => showsAll || isWide !== true);
  let filled = wanted.map((column) => fill(column));
  if (tableWidth(filled) > limit) {
    const short = wanted.map((column) => fill(column, column.shortText));
    // Shortened names have a mark that not every terminal can show.
    filled = fitColumns(short, limit).map((column) => ({ ...column, cells: column.cells.map(typography) }));
  }
  const shown = filled.map((column) => ({ ...column, width: widthOf(column) }));
  const line = (textOf: (column: (typeof shown)[number]) => string, row?: Row): string =>
    shown
      .map((column) => {
        const pad = column.align === 'right' ? 'padStart' : 'padEnd';
        const color = row && column.color?.(row);
        const cell = textOf(column)[pad](column.width);
        return color === undefined ? cell : colors[color](cell);
      })
      .join(gap)
      .trimEnd();
  const lines = isBare ? [] : [colors.dim(line(({ title }) => title.toUpperCase()))];
  let heading: string | undefined;
  for (const [i, row] of rows.entries()) {
    const next = headingOf(row);
    if (!isBare && next !== undefined && next !== heading) lines.push(colors.cyan(next));
    heading = next;
    lines.push(line(({ cells }) => cells[i] ?? '', row));
  }
  return lines;
}

export function markdownTable<Row>(columns: readonly Column<Row>[], rows: readonly Row[]): string[] {
  const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;
  return [
    line(columns.map(({ title }) => title)),
    line(columns.map(({ align }) => (align === 'right' ? '---:' : '---'))),
    ...rows.map((row) => line(columns.map(({ text }) => escapeMarkdown(text(row))))),
  ];
}

/** Names come from the cluster and must not become markup. A backslash doesn't stop a mention, but a code span does. */
export function escapeMarkdown(text: string): string {
  return printableLine(text).replaceAll(
    /[\\`*_[\]<>|#!~]|&(?=\w+;)|@[\w/@-]+|(?<=\bwww)\.|:(?=\/\/)/g,
    (found) => (found.startsWith('@') ? `\`${found}\`` : `\\${found}`),
  );
}

/** Limits of the line width: narrower text breaks at every name, wider text is hard to read. */
const [narrowest, widest] = [40, 100];

/**
 * Wraps text to the width of the terminal. Lines after the first are indented by `hang` more. Without a terminal, text
 * stays on one line, for grep.
 */
export function wrap(
  text: string,
  { width, isScreen, typography = isScreen ? withUnits : String }: Layout,
  { indent = 0, hang = 0 } = {},
): string[] {
  const limit = width === undefined ? Number.POSITIVE_INFINITY : Math.max(narrowest, Math.min(width, widest));
  const [first = '', ...words] = typography(printable(text)).split(' ');
  const lines: string[] = [];
  let line = ' '.repeat(indent) + first;
  for (const word of words) {
    if (line.length + 1 + word.length > limit) {
      lines.push(line);
      line = ' '.repeat(indent + hang) + word;
    } else line += ` ${word}`;
  }
  return [...lines, line];
}

/** Says what a folded table leaves out. */
export function foldedLines(text: string, layout: Layout): string[] {
  return wrap(text, layout).map(layout.colors.dim);
}

export function bullets(texts: readonly string[], layout: Layout): string[] {
  return texts.flatMap((text) => wrap(`- ${text}`, layout, { indent: 2, hang: 2 }));
}
