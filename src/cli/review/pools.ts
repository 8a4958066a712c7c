/** The opening of a review in a terminal: the answer, the table of pools, and what each pool needs. */
import { sentences } from '../../advice/words/wording.ts';
import {
  clusterTable,
  type PoolRow,
  poolTable,
  tableNotes,
  widePoolTable,
} from '../../answers/pool-table.ts';
import { printable } from '../../foundation/text.ts';
import { openingCapacity, type Report, summaryLines } from '../../report/report.ts';
import { type Block, screenTable, showsDetails } from '../terminal/screen.ts';
import { foldedLines, wrap } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';

/** More would push the plan off the screen. */
const mostRows = 8;
/** A longer name gets its own line. */
const longestName = 20;

export function poolBlocks(report: Report, layout: Layout): readonly Block[] {
  const clusters = openingCapacity(report);
  if (clusters.length === 0) return [];
  const all = layout.isFolded ? poolTable(clusters) : widePoolTable(clusters, report.windowSeconds ?? 0);
  const isCut = !showsDetails(layout) && all.rows.length > mostRows;
  const isByCluster = isCut && clusters.length > 1;
  const { columns, rows } = isByCluster ? clusterTable(clusters) : all;
  const shown = rows.filter(
    ({ spareNodes }, i) => !isCut || i < mostRows || (!isByCluster && spareNodes === 0),
  );
  const notes = sentences(
    shown.length < rows.length && `${rows.length - shown.length} more with --verbose.`,
    ...tableNotes({ columns, rows: shown }),
  );
  return [
    isByCluster ? [] : summaryLines(clusters).flatMap((line) => wrap(line, layout).map(layout.colors.bold)),
    [
      ...screenTable(columns, shown, layout),
      ...(notes.length > 0 ? foldedLines(notes.join(' '), layout) : []),
    ],
    adviceLines(
      shown.filter(({ advice }) => advice),
      layout,
    ),
  ];
}

function adviceLines(rows: readonly PoolRow[], layout: Layout): Block {
  // A script that selects a row by its first word must not find a second line.
  if (!layout.isFolded) return rows.flatMap(({ name, advice }) => wrap(`Pool ${name}: ${advice}`, layout));
  const indent =
    2 + Math.max(0, ...rows.map(({ name }) => name.length).filter((length) => length <= longestName));
  return rows.flatMap(({ name, advice }) => {
    const label = layout.colors.cyan(printable(name));
    const [first = '', ...more] = wrap(advice ?? '', layout, { indent });
    return name.length > longestName ? [label, first, ...more] : [label + first.slice(name.length), ...more];
  });
}
