import { formatMebibytes, readableBytes } from '../../../base/foundation/byte-text.ts';
import { mebibyte } from '../../../base/foundation/byte-units.ts';
import { printable, printableLine } from '../../../base/foundation/text.ts';
import type { TextColumn } from '../../answers/text-column.ts';
import { fitColumns, gapWidth, type SizedColumn, tableWidth, widthOf } from './fit-columns.ts';
import type { Layout } from './terminal.ts';

export interface Column<Row> extends TextColumn<Row> {
  /** Only `--output wide` shows the column. */
  readonly isWide?: true;
  /** Markdown shows its cells in a fixed width and without escapes, so they must hold no text of users. */
  readonly isChart?: true;
  readonly color?: (row: Row) => keyof Layout['colors'] | undefined;
}

/** Amounts are always in Mi, so that those of a column are easy to compare. */
export function mebibytes(bytes: number | null | undefined): string {
  return bytes === null || bytes === undefined ? '?' : formatMebibytes(bytes);
}

const gibibyte = 1024 * mebibyte;

/** Formats an amount that is not pasted into a manifest: `1408Mi`, and `36.2Gi` instead of five digits. */
export function sizeCell(bytes: number | null | undefined): string {
  const isLarge = typeof bytes === 'number' && Math.abs(bytes) >= 10 * gibibyte;
  return isLarge ? `${Number((bytes / gibibyte).toFixed(1))}Gi` : mebibytes(bytes);
}

/** Rewrites the text of a `sizeCell`, so that amounts of 1024Mi and more are in Gi. */
export function withGibibytes(cell: string): string {
  return cell.replace(/\b(\d{4,})Mi/, (_all, units: string) => readableBytes(Number(units) * mebibyte));
}

/** Like `sizeCell`, but with `1.4Gi` instead of `1408Mi`. */
export function roundSizeCell(bytes: number | null | undefined): string {
  return withGibibytes(sizeCell(bytes));
}

interface TableParts {
  readonly titles: string;
  /** A row has several lines if one of its names doesn't fit. */
  readonly rowLines: readonly (readonly string[])[];
}

type FilledColumn<Row> = SizedColumn & Pick<Column<Row>, 'align' | 'color'>;

function filledColumns<Row>(
  columns: readonly Column<Row>[],
  rows: readonly Row[],
  { width: limit = Infinity, isWide: showsAll, isBare, typography }: Layout,
): FilledColumn<Row>[] {
  const fill = (column: Column<Row>, text = column.text): FilledColumn<Row> => {
    const title = isBare ? '' : column.title;
    const cells = rows.map((row) => typography(printable(text(row))));
    return { ...column, title, isName: column.isName === true, cells, width: widthOf(title, cells) };
  };
  const wanted = columns.filter(({ isWide }) => showsAll || isWide !== true);
  const filled = wanted.map((column) => fill(column));
  if (tableWidth(filled) <= limit) return filled;
  const short = wanted.map((column) => fill(column, column.shortText));
  return fitColumns(short, limit);
}

/** A cell moves to the next line if a long name has taken its place. A name that would pass the right edge moves left. */
function placeCells<Row>(
  columns: readonly FilledColumn<Row>[],
  textOf: (column: FilledColumn<Row>) => string,
  { width: limit = Infinity, colors }: Layout,
  row?: Row,
): string[] {
  const lines: string[] = [];
  let line = '';
  let lineWidth = 0;
  let columnStart = 0;
  for (const column of columns) {
    const text = textOf(column);
    const aligned = column.align === 'right' ? columnStart + column.width - text.length : columnStart;
    const start = column.isName ? Math.max(0, Math.min(aligned, limit - text.length)) : aligned;
    columnStart += column.width + gapWidth;
    if (text === '') continue;
    if (lineWidth > 0 && lineWidth + gapWidth > start) {
      lines.push(line);
      line = '';
      lineWidth = 0;
    }
    const color = row && column.color?.(row);
    line += ' '.repeat(start - lineWidth) + (color === undefined ? text : colors[color](text));
    lineWidth = start + text.length;
  }
  return [...lines, line.trimEnd()];
}

/** Views that write text between the rows use this instead of `table`. */
export function tableParts<Row>(
  columns: readonly Column<Row>[],
  rows: readonly Row[],
  layout: Layout,
): TableParts {
  const shown = filledColumns(columns, rows, layout);
  return {
    titles: placeCells(shown, ({ title }) => title.toUpperCase(), { ...layout, width: undefined }).join(''),
    rowLines: rows.map((row, i) => placeCells(shown, ({ cells }) => cells[i] ?? '', layout, row)),
  };
}

/** Returns the lines of a table without borders. Table libraries are about a hundred times slower with 150,000 rows. */
export function table<Row>(
  columns: readonly Column<Row>[],
  rows: readonly Row[],
  layout: Layout,
  /** A heading is printed above the first row of its group. */
  headingOf: (row: Row) => string | undefined = () => undefined,
): string[] {
  if (rows.length === 0) return [];
  const { colors, isBare } = layout;
  const { titles, rowLines } = tableParts(columns, rows, layout);
  const lines = isBare ? [] : [colors.dim(titles)];
  let heading: string | undefined;
  for (const [i, row] of rows.entries()) {
    const next = headingOf(row);
    if (!isBare && next !== undefined && next !== heading) lines.push(colors.cyan(next));
    heading = next;
    lines.push(...(rowLines[i] ?? []));
  }
  return lines;
}

export function markdownTable<Row>(columns: readonly Column<Row>[], rows: readonly Row[]): string[] {
  const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;
  return [
    line(columns.map(({ title }) => title)),
    line(columns.map(({ align }) => (align === 'right' ? '---:' : '---'))),
    ...rows.map((row) =>
      line(columns.map(({ text, isChart }) => (isChart ? codeSpan : escapeMarkdown)(text(row)))),
    ),
  ];
}

const codeSpan = (text: string): string => text && `\`${text}\``;

/** Names come from the cluster and must not become markup. A backslash doesn't stop a mention, but a code span does. */
export function escapeMarkdown(text: string): string {
  return printableLine(text).replaceAll(
    /[\\`*_[\]<>|#!~]|&(?=\w+;)|@[\w/@-]+|(?<=\bwww)\.|:(?=\/\/)/g,
    (found) => (found.startsWith('@') ? `\`${found}\`` : `\\${found}`),
  );
}

/** Limits of the line width: narrower text breaks at every name, wider text is hard to read. */
const [narrowest, widest] = [40, 100];

/** The width at which sentences are wrapped. */
export function textWidth({ width }: Layout): number {
  return width === undefined ? Number.POSITIVE_INFINITY : Math.max(narrowest, Math.min(width, widest));
}

/**
 * Wraps text to the width of the terminal. Lines after the first are indented by `hang` more. Without a terminal, text
 * stays on one line, for grep.
 */
export function wrap(text: string, layout: Layout, { indent = 0, hang = 0 } = {}): string[] {
  const limit = textWidth(layout);
  const [first = '', ...words] = layout.typography(printable(text)).split(' ');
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

/** Wraps and dims a footnote, such as one that says what a shortened table leaves out. */
export function foldedLines(text: string, layout: Layout): string[] {
  return wrap(text, layout).map(layout.colors.dim);
}

export function bullets(texts: readonly string[], layout: Layout): string[] {
  return texts.flatMap((text) => wrap(`- ${text}`, layout, { indent: 2, hang: 2 }));
}
