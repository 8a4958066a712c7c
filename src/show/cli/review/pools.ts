/** The opening of a review: the answer, the table of pools, and what each pool needs. */

import { printable } from '../../../base/foundation/text.ts';
import { sentences } from '../../../base/foundation/words.ts';
import { maxNames } from '../../answers/pools/pool-summary.ts';
import {
  clusterTable,
  legendOf,
  type PoolRow,
  poolTable,
  tableNotes,
  widePoolTable,
} from '../../answers/pools/pool-table.ts';
import { summaryLines } from '../../answers/pools/pool-wording.ts';
import { openingCapacity, type Report, removalNotes } from '../../report/report.ts';
import { type Block, showsDetails } from '../terminal/screen.ts';
import { foldedLines, table, wrap } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';

/** More rows would push the plan off the screen. */
const maxRows = 8;
/** A longer name gets its own line. */
const longestName = 20;

export function poolBlocks(report: Report, layout: Layout): readonly Block[] {
  const clusters = openingCapacity(report);
  if (clusters.length === 0) return [];
  const all = poolTable(clusters);
  const wrapped = (lines: readonly string[]): string[] => lines.flatMap((line) => wrap(line, layout));
  const commandText = (command: string): string => layout.colors.cyan(printable(command));
  const summary = summaryLines(clusters).flatMap(({ text, command }) =>
    command ? `${text} ${commandText(command)}` : wrap(text, layout).map(layout.colors.bold),
  );
  const waiting = clusters.flatMap(({ waitingPods }) => waitingPods ?? []);
  if (showsDetails(layout) && waiting.length > maxNames)
    summary.push(...wrap(`These pods wait for a node: ${waiting.join(', ')}.`, layout));
  const steps = [
    ...wrapped(removalNotes(clusters)),
    ...clusters.flatMap(({ drainCommands }) => drainCommands.map((command) => `  ${commandText(command)}`)),
  ];
  const isCut = !showsDetails(layout) && all.rows.length > maxRows;
  const isByCluster = isCut && clusters.length > 1;
  const { columns, rows } = isByCluster ? clusterTable(clusters) : all;
  const shown = rows.filter(
    ({ spareNodes, pools }, i) =>
      !isCut ||
      i < maxRows ||
      (!isByCluster && (spareNodes === 0 || pools[0]?.removableNodesAfterPlan.length)),
  );
  const notes = sentences(
    shown.length < rows.length && `${rows.length - shown.length} more with --verbose.`,
    ...tableNotes({ columns, rows: shown }),
  );
  const advice = adviceLines(
    shown.filter((row) => row.advice),
    layout,
  );
  const gap = advice.length > 0 ? [''] : [];
  return [
    isByCluster ? [] : summary,
    [
      ...table(columns, shown, layout),
      ...(notes.length > 0 ? foldedLines(notes.join(' '), layout) : gap),
      ...advice,
    ],
    steps,
  ];
}

/** Returns the wide table of pools, with their current and planned requests and their verdicts. */
export function poolDetails(report: Report, layout: Layout): Block {
  const { columns, rows } = widePoolTable(
    openingCapacity(report),
    report.dataSeconds ?? report.windowSeconds ?? 0,
  );
  return [
    ...table(columns, rows, layout),
    ...legendOf({ columns, rows }).flatMap((text) => foldedLines(text, layout)),
  ];
}

function adviceLines(rows: readonly PoolRow[], layout: Layout): Block {
  const indent =
    2 + Math.max(0, ...rows.map(({ name }) => name.length).filter((length) => length <= longestName));
  return rows.flatMap((row) => {
    const { name } = row;
    const label = layout.colors.cyan(printable(name));
    const [first = '', ...more] = wrap(row.advice ?? '', layout, { indent });
    return name.length > longestName ? [label, first, ...more] : [label + first.slice(name.length), ...more];
  });
}
