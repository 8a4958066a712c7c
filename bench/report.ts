import { cpus, totalmem } from 'node:os';
import { type Column, table as textTable } from '../src/cli/terminal/table.ts';
import { layoutOf } from '../src/cli/terminal/terminal.ts';
import { readableBytes } from '../src/foundation/byte-text.ts';
import { refreshStages } from '../src/sources/refresh-stages.ts';
import type { Verdict } from './budgets.ts';
import { floorRatio, type RefreshFigures } from './refresh-run.ts';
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
const milliseconds = (value: number): string => `${value.toFixed(1)} ms`;
export const count = (value: number): string => value.toLocaleString('en-US');

export function windowTable(cost: WindowCost): string {
  const line = (name: string, { samples, seconds: spent }: WindowCost['backfill']): Line => [
    name,
    count(samples),
    seconds(spent),
    `1/${count(Math.round(cost.plainQuery.samples / samples))}`,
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

interface Row {
  readonly name: string;
  readonly text: (figures: RefreshFigures) => string;
}

const spreadText = ({ p50, p99, max }: RefreshFigures['loopDelayMs']): string =>
  `${p50.toFixed(1)} / ${p99.toFixed(1)} / ${max.toFixed(1)} ms`;

const refreshRows: readonly Row[] = [
  { name: 'steady refresh, median', text: ({ refreshSeconds }) => seconds(refreshSeconds.median) },
  { name: 'steady refresh, worst', text: ({ refreshSeconds }) => seconds(refreshSeconds.max) },
  ...refreshStages.map(
    (stage): Row => ({ name: `  ${stage}`, text: ({ stageSeconds }) => seconds(stageSeconds[stage] ?? 0) }),
  ),
  { name: 'CPU time of a steady refresh', text: (figures) => seconds(figures.cpuSecondsPerRefresh) },
  { name: '  floor: JSON.parse of its answers', text: ({ floor }) => seconds(floor.parsing.cpuSeconds) },
  { name: '  floor: gzip of its /metrics', text: ({ floor }) => seconds(floor.gzip.cpuSeconds) },
  { name: '  compared with the floor', text: (figures) => `${floorRatio(figures).toFixed(1)} ×` },
  { name: 'steady refresh while clients ask', text: ({ busyRefreshSeconds }) => seconds(busyRefreshSeconds) },
  { name: 'hourly refresh', text: ({ hourlyRefreshSeconds }) => seconds(hourlyRefreshSeconds) },
  {
    name: '  compared with that steady one',
    text: (figures) => `${(figures.hourlyRefreshSeconds / figures.busyRefreshSeconds).toFixed(1)} ×`,
  },
  { name: 'first refresh', text: ({ firstRefreshSeconds }) => seconds(firstRefreshSeconds) },
  { name: 'until every pod has its ratio', text: ({ ratioSeconds }) => seconds(ratioSeconds) },
  { name: 'workloads that the plan changes', text: ({ plannedChanges }) => String(plannedChanges) },
  { name: 'until the window is full', text: ({ backfillSeconds }) => seconds(backfillSeconds) },
  { name: 'event-loop delay p50 / p99 / max', text: ({ loopDelayMs }) => spreadText(loopDelayMs) },
  { name: 'first byte of /metrics p50 / p99 / max', text: ({ firstByteMs }) => spreadText(firstByteMs) },
  { name: 'whole scrape, median', text: ({ wholeScrapeMs }) => milliseconds(wholeScrapeMs.p50) },
  { name: 'API answer p50 / p99 / max', text: ({ apiMs }) => spreadText(apiMs) },
  { name: 'resident memory, steady', text: ({ steadyRssBytes }) => readableBytes(steadyRssBytes) },
  { name: 'resident memory, highest', text: ({ peakRssBytes }) => readableBytes(peakRssBytes) },
  { name: 'answers to a steady refresh, unpacked', text: ({ floor }) => readableBytes(floor.parsing.bytes) },
  { name: '/metrics as sent (gzip)', text: ({ packedBytes }) => readableBytes(packedBytes) },
  { name: '/metrics unpacked', text: ({ unpackedBytes }) => readableBytes(unpackedBytes) },
];

export function refreshTable(runs: readonly RefreshFigures[]): string {
  return table(
    ['', ...runs.map(({ pods, nodes }) => `${count(pods)} pods on ${count(nodes)} nodes`)],
    refreshRows.map(({ name, text }) => [name, ...runs.map(text)]),
  );
}

export function verdictTable(verdicts: readonly Verdict[]): string {
  const figure = (value: number, unit: string): string => `${Number(value.toPrecision(3))} ${unit}`.trim();
  return table(
    ['', 'aim', 'gate', 'measured', ''],
    verdicts.map(({ name, unit, aim, gate, measured, isMet }) => [
      name,
      figure(aim, unit),
      figure(gate, unit),
      figure(measured, unit),
      `${isMet ? 'pass' : 'FAIL'}${measured <= aim ? '' : ', aim missed'}`,
    ]),
  );
}
