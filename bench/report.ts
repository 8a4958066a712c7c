import { cpus, totalmem } from 'node:os';
import { readableBytes } from '../src/base/foundation/byte-text.ts';
import { type Column, table as textTable } from '../src/show/cli/terminal/table.ts';
import { layoutOf } from '../src/show/cli/terminal/terminal.ts';
import type { Verdict } from './budgets.ts';
import type { WindowCost } from './window-cost.ts';

/** The machine, without its name. */
export function describeMachine(): string {
  const processors = cpus();
  return `${processors.length} cores (${processors[0]?.model.trim()}), ${readableBytes(totalmem())} memory, Node ${process.version}`;
}

type Line = readonly string[];
const plain = layoutOf({ isOutputTerminal: false, columns: undefined, environment: {} });

/** Lines of a table whose first column is text and the others numbers. */
export function table(titles: Line, lines: readonly Line[]): string {
  const columns = titles.map(
    (title, i): Column<Line> => ({
      title,
      ...(i > 0 && { align: 'right' }),
      text: (line) => line[i] ?? '',
    }),
  );
  return textTable(columns, lines, plain).join('\n');
}

export const seconds = (value: number): string => `${value.toFixed(value < 10 ? 2 : 1)} s`;
export const count = (value: number): string => value.toLocaleString('en-US');

export function windowTable(cost: WindowCost): string {
  const line = (name: string, { samples, seconds: spent }: WindowCost['backfill']): Line => [
    name,
    count(samples),
    seconds(spent),
    `${(samples / cost.plainQuery.samples).toPrecision(2)} ×`,
  ];
  return table(
    [`${count(cost.pods)} pods, a sample a minute for 7 days`, 'samples read', 'time', 'of the plain query'],
    [
      line('plain query, max_over_time(…[7d])', cost.plainQuery),
      line('the whole backfill, once', cost.backfill),
      line('steady refresh: the window', cost.steadyWindow),
      line('OOM kills of the window, once', cost.sizing),
    ],
  );
}

export function verdictTable(verdicts: readonly Verdict[]): string {
  const figure = (value: number, unit: string): string => `${Number(value.toPrecision(3))} ${unit}`.trim();
  return table(
    ['', 'gate', 'measured', ''],
    verdicts.map(({ name, unit, gate, measured, isMet }) => [
      name,
      figure(gate, unit),
      figure(measured, unit),
      isMet ? 'pass' : 'FAIL',
    ]),
  );
}
