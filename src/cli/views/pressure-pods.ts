/** `pods` and `simulate` for disk and process IDs. */
import type { LimitUse } from '../../advice/own-limits.ts';
import { count } from '../../advice/wording.ts';
import type { PressureRow } from '../../answers/pressure.ts';
import { type Answer, csvText, dataFormats } from '../terminal/output.ts';
import { type Column, mebibytes, table, wrap } from '../terminal/table.ts';
import { nodeColumn } from './nodes.ts';
import { amountCell, distanceCell, nearLimitLines } from './pressure.ts';

const columns: readonly Column<PressureRow>[] = [
  { title: 'POD', text: ({ namespace, pod }) => `${namespace}/${pod}` },
  { title: 'PRIORITY', align: 'right', dropOrder: 2, text: ({ priority }) => String(priority) },
  nodeColumn,
  { title: '#', align: 'right', text: ({ rank, tied }) => `${rank}${tied ? '=' : ''}` },
  { title: 'DISTANCE', align: 'right', text: ({ distance, signal }) => distanceCell(distance, signal) },
  { title: 'USED', align: 'right', dropOrder: 3, text: ({ usage, signal }) => amountCell(usage, signal) },
  { title: 'REQUEST', align: 'right', isWide: true, text: ({ request }) => mebibytes(request) },
  { title: 'SIGNAL', dropOrder: 1, text: ({ signal }) => signal },
];

const csvFields = ['node', 'signal', 'rank', 'namespace', 'pod', 'priority', 'usage', 'request', 'distance'];

function csvOf(rows: readonly PressureRow[]): string {
  return csvText(rows[0]?.cluster === undefined ? csvFields : ['cluster', ...csvFields], rows);
}

export function pressurePodFormats(pods: readonly PressureRow[], nearLimits: readonly LimitUse[]): Answer {
  return {
    table: (layout) =>
      [...table(columns, pods, layout), ...nearLimitLines(nearLimits, layout), ''].join('\n'),
    name: () => pods.map(({ pod }) => `pod/${pod}\n`).join(''),
    ...dataFormats({ pods, nearLimits }),
    csv: () => csvOf(pods),
  };
}

/** @param assumption such as `If node-7 uses another 2 GiB`. */
export function pressureSimulationFormats(
  assumption: string,
  evictions: readonly PressureRow[],
  unknownNodes: readonly string[],
): Answer {
  const outcome = evictions.length === 0 ? 'no pod' : `up to ${count(evictions.length, 'pod')}`;
  const caveat =
    unknownNodes.length === 0 ? '' : ` ${count(unknownNodes.length, 'node')} could not be simulated.`;
  return {
    table: (layout) =>
      [
        ...wrap(`${assumption}, the kubelet evicts ${outcome}.${caveat}`, layout),
        ...table(columns, evictions, layout),
        '',
      ].join('\n'),
    ...dataFormats({ evictions, unknownNodes }),
    csv: () => csvOf(evictions),
  };
}
