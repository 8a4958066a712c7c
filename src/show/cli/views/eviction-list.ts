import { compareText } from '../../../base/foundation/text.ts';
import { count, sentences } from '../../../base/foundation/words.ts';
import { noEvictions } from '../../../explain/advice/words/wording.ts';
import { countedText, unattributedTitle } from '../../../explain/incidents/history-wording.ts';
import type { PodEnd } from '../../../explain/incidents/pod-end.ts';
import { joinKey } from '../../../rank/cluster/names/keys.ts';
import { endingRow } from '../../answers/incidents/endings.ts';
import type { EvictionList, EvictionRow, UnattributedRow } from '../../answers/incidents/past.ts';
import { type Answer, csvText, dataFormats } from '../terminal/output.ts';
import { showsDetails } from '../terminal/screen.ts';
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
  const has = (mark: RegExp): boolean => lines.some((line) => mark.test(line));
  const legend = sentences(
    has(/\*/) && '* marks a probable eviction.',
    has(/~\d\d:/) && '~ marks the earliest possible time.',
  );
  return legend.length === 0 ? lines : [...lines, ...foldedLines(legend.join(' '), layout)];
}

/** The whole answer, if Prometheus shows no eviction. */
export function noEvictionsLine(kills: number, hasGaps: boolean): string {
  const found = hasGaps ? 'No evictions found, but data is missing (see --verbose).' : noEvictions;
  return kills === 0 ? found : `${found} Add --kills for ${count(kills, 'OOM kill')}.`;
}

/** Evictions of one workload that differ only in their time share the row of the last one. */
function withoutRepeats(newestFirst: readonly EvictionRow[]): readonly EvictionRow[] {
  const groups = Map.groupBy(newestFirst, ({ cluster, namespace, workload, pod, node, signal, evidence }) =>
    joinKey(cluster, namespace, workload?.kind, workload?.name ?? pod, node, signal ?? pod, evidence),
  );
  return [...groups.values()].flatMap(([last, ...earlier]) => {
    if (last === undefined || earlier.length === 0) return last ?? [];
    return { ...last, pod: `${last.workload?.name ?? last.pod} ×${earlier.length + 1}` };
  });
}

/** @param unrecorded evictions that only pods and events show. */
export function evictionListFormats(list: EvictionList, unrecorded: readonly PodEnd[] = []): Answer {
  const { evictions, unattributed } = list;
  const added = unrecorded.map(endingRow);
  const all = [...evictions, ...added];
  if (added.length > 0) all.sort((a, b) => compareText(b.before ?? '', a.before ?? ''));
  const text = (draw: Draw, shown: readonly EvictionRow[] = evictions): string => {
    const blocks = [
      ...(evictions.length === 0 ? [] : [draw(evictionColumns, shown)]),
      ...(added.length === 0 ? [] : [['Known only from pods and events'], draw(endingColumns, added)]),
      ...(unattributed.length === 0
        ? []
        : [[unattributedTitle(unattributed)], draw(unattributedColumns, unattributed)]),
    ];
    return `${blocks.map((lines) => lines.join('\n')).join('\n\n') || noEvictions}\n`;
  };
  return {
    table(layout) {
      const draw: Draw = (columns, rows) => withLegend(table(columns, rows, layout), layout);
      const [last] = evictions;
      if (showsDetails(layout) || last === undefined) return text(draw);
      const shown = withoutRepeats(evictions);
      const note = sentences(
        shown.length < evictions.length && '× counts repeats, which --verbose lists.',
        `For the cause, add a name, such as ${last.namespace}/${last.pod}.`,
      );
      return `${text(draw, shown)}${foldedLines(note.join(' '), layout).join('\n')}\n`;
    },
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
