import { type Command, Option } from 'commander';
import { stringify as writeCsv } from 'csv-stringify/sync';
import { nullForUnknown } from '../../../base/foundation/json.ts';
import { printable, printableJson, spreadsheetText } from '../../../base/foundation/text.ts';
import { yamlText } from '../../report/yaml-text.ts';
import { bullets, type Column, escapeMarkdown, markdownTable, table, wrap } from './table.ts';
import { type Layout, layoutOf, type Terminal } from './terminal.ts';

/** An answer in each format of its command. Only the requested one is made. */
export type Answer = Readonly<Record<string, (layout: Layout) => string>>;

export interface OutputOptions {
  /** One of the formats of `outputOption`. */
  readonly output: string;
}

export interface TableOptions extends OutputOptions {
  readonly headers: boolean;
}

/** Every answer has a table for people and its data as JSON and YAML. */
export function outputOption(...more: readonly string[]): Option {
  return new Option('-o, --output <FORMAT>', 'output format')
    .choices(['table', 'json', 'yaml', ...more])
    .default('table');
}

export function verboseOption(): Option {
  return new Option('--verbose', 'add the details below the screen');
}

/** Adds the output options for an answer that is one table, like those of `kubectl get`. */
export function addTableOptions(command: Command): Command {
  return command
    .addOption(outputOption('wide', 'name', 'csv'))
    .option('--no-headers', 'omit the column titles');
}

interface ViewOptions {
  readonly headers?: boolean | undefined;
  readonly verbose?: boolean | undefined;
}

/** `wide` is the table with all its columns and rows. */
export function layoutFor(terminal: Terminal, format: string, { headers, verbose }: ViewOptions): Layout {
  const [isWide, isBare] = [format === 'wide', headers === false];
  return {
    ...layoutOf(terminal),
    isBare,
    isWide,
    isVerbose: verbose === true,
    cutsLists: terminal.isOutputTerminal && !isWide && !isBare,
    ...(isWide && { width: undefined }),
  };
}

export function print(terminal: Terminal, format: string, answer: Answer, view: ViewOptions = {}): void {
  terminal.write(answer[format === 'wide' ? 'table' : format]?.(layoutFor(terminal, format, view)) ?? '');
}

export interface ListLines {
  readonly lines: readonly string[];
  readonly legend: readonly string[];
}

/** The legend of an uncut list goes to standard error, so that `grep`, `sort` and `wc` get only the list. */
export function printList(terminal: Terminal, { lines, legend }: ListLines, { cutsLists }: Layout): void {
  const textOf = (some: readonly string[]): string => some.map((line) => `${line}\n`).join('');
  terminal.write(textOf(lines));
  if (cutsLists) terminal.write(textOf(legend));
  else terminal.note(textOf(legend));
}

/** The formats for programs. Unknown values are null. */
export function dataFormats(data: unknown): Answer {
  const json = (): string => `${printableJson(JSON.stringify(data, nullForUnknown, 2))}\n`;
  return { json, yaml: () => yamlText(JSON.parse(json())) };
}

/** `-o name`: exactly one word for each object, because scripts pass them on to kubectl. */
export function nameLines(kind: string, names: readonly string[]): string {
  return names.map((name) => `${kind}/${printable(name).replaceAll(/\s/g, '\uFFFD')}\n`).join('');
}

/** A sentence, notes on it, and a table. */
interface Finding<Row> {
  readonly head: string;
  readonly notes?: readonly string[];
  /** The notes are separate items, which need bullets in the terminal. */
  readonly isList?: boolean;
  readonly columns?: readonly Column<Row>[];
  readonly rows?: readonly Row[];
}

/** A finding for the terminal, and in Markdown for a ticket or a pull request. */
export function findingFormats<Row>({
  head,
  notes = [],
  isList,
  columns = [],
  rows = [],
}: Finding<Row>): Answer {
  return {
    table: (layout) =>
      [
        ...wrap(head, layout).map(layout.colors.bold),
        ...(isList ? bullets(notes, layout) : notes.flatMap((note) => wrap(note, layout, { hang: 2 }))),
        ...(rows.length === 0 ? [] : ['', ...table(columns, rows, layout)]),
        '',
      ].join('\n'),
    markdown: () =>
      [
        `**${escapeMarkdown(head)}**`,
        '',
        ...notes.map((note) => `- ${escapeMarkdown(note)}`),
        ...(rows.length === 0 ? [] : ['', ...markdownTable(columns, rows)]),
        '',
      ].join('\n'),
  };
}

export function joinFindings(findings: readonly Answer[]): Answer {
  const joined = (format: string) => (layout: Layout) =>
    findings.map((one) => one[format]?.(layout)).join('\n');
  return { table: joined('table'), markdown: joined('markdown') };
}

/** RFC 4180 with a header. */
export function csvText(header: readonly string[], rows: readonly object[]): string {
  return writeCsv([...rows], {
    header: true,
    columns: [...header],
    cast: {
      boolean: String,
      number: (value) => String(value),
      string: spreadsheetText,
      object: (value) => printableJson(JSON.stringify(value)),
    },
  });
}
