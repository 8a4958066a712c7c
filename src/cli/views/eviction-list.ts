import { noEvictions, sentences } from '../../advice/words/wording.ts';
import { endingRow } from '../../answers/endings.ts';
import type { EvictionList, UnattributedRow } from '../../answers/past.ts';
import { compareText } from '../../foundation/text.ts';
import { countedText, unattributedTitle } from '../../history/history-wording.ts';
import type { PodEnd } from '../../history/pod-end.ts';
import { type Answer, csvText, dataFormats } from '../terminal/output.ts';
import { type Column, foldedLines, markdownTable, table } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';
import { endingColumns } from './endings.ts';
import { csvColumns, evictionColumns } from './evictions.ts';
import { nodeColumn } from './nodes.ts';

const unattributedColumns: readonly Column<UnattributedRow>[] = [
  { title: 'WHEN (UTC)', text: countedText },
  nodeColumn,
  { title: 'SIGNAL', text: ({ signal }) => signal },
  { title: 'EVICTIONS', align: 'right', text: ({ count }) => String(count) },
];

type Draw = <Row>(columns: readonly Column<Row>[], rows: readonly Row[]) => readonly string[];

/** Explains the marks in the short cells of a narrow terminal. */
function withLegend(lines: readonly string[], layout: Layout): readonly string[] {
  const has = (mark: string): boolean =>
    layout.isFolded === true && lines.some((line) => line.includes(mark));
  const legend = sentences(
    has('*') && '* marks a probable eviction.',
    has('~') && '~ marks the earliest possible time.',
  );
  return legend.length === 0 ? lines : [...lines, ...foldedLines(legend.join(' '), layout)];
}

/** @param unrecorded evictions that only pods and events show. */
export function evictionListFormats(list: EvictionList, unrecorded: readonly PodEnd[] = []): Answer {
  const { evictions, unattributed } = list;
  const added = unrecorded.map(endingRow);
  const all = [...evictions, ...added];
  if (added.length > 0) all.sort((a, b) => compareText(b.before ?? '', a.before ?? ''));
  const text = (draw: Draw): string => {
    const blocks = [
      ...(evictions.length === 0 ? [] : [draw(evictionColumns, evictions)]),
      ...(added.length === 0 ? [] : [['Known only from pods and events'], draw(endingColumns, added)]),
      ...(unattributed.length === 0
        ? []
        : [[unattributedTitle(unattributed)], draw(unattributedColumns, unattributed)]),
    ];
    return `${blocks.map((lines) => lines.join('\n')).join('\n\n') || noEvictions}\n`;
  };
  return {
    table: (layout) => text((columns, rows) => withLegend(table(columns, rows, layout), layout)),
    ...dataFormats({ ...list, evictions: all }),
    csv: () =>
      csvText(
        [...csvColumns, 'count'],
        [
          ...all.map((row) => ({ ...row, count: 1 })),
          ...unattributed.map((row) => ({ ...row, evidence: 'unattributed' })),
        ],
      ),
    markdown: () => text(markdownTable),
  };
}
