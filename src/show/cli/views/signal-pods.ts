/** `pods` and `simulate` for disk and process IDs. */

import { count } from '../../../base/foundation/words.ts';
import type { Signal } from '../../../base/kubelet/threshold.ts';
import type { LimitUse } from '../../../explain/advice/threats/own-limits.ts';
import { causeName } from '../../../explain/advice/threats/threat-names.ts';
import { amountText } from '../../../explain/advice/words/signal-wording.ts';
import { podFilter } from '../../../rank/cluster/pods/pod.ts';
import type { RankedNode } from '../../../rank/ranking/ranked-node.ts';
import type { PlaceRow } from '../../answers/signals/disk-and-pids.ts';
import type { SignalSimulation } from '../../answers/signals/signal-simulation.ts';
import { type Answer, csvText, dataFormats, nameLines } from '../terminal/output.ts';
import { type Column, sizeCell, table, wrap } from '../terminal/table.ts';
import { nodeColumn } from './nodes.ts';
import { rankCell } from './pods.ts';
import type { Selection } from './selection.ts';
import { amountCell, distanceCell, nearLimitLines } from './signal-cells.ts';

const columns: readonly Column<PlaceRow>[] = [
  { title: 'POD', isName: true, text: ({ namespace, pod }) => `${namespace}/${pod}` },
  { title: 'PRIORITY', align: 'right', dropOrder: 2, text: ({ priority }) => String(priority ?? '?') },
  nodeColumn,
  { title: '#', align: 'right', text: rankCell },
  {
    title: 'EVICTED AFTER',
    align: 'right',
    text: (row) => distanceCell(row, row.signal),
  },
  { title: 'USED', align: 'right', dropOrder: 3, text: ({ usage, signal }) => amountCell(usage, signal) },
  { title: 'REQUEST', align: 'right', isWide: true, text: ({ request }) => sizeCell(request) },
  { title: 'SIGNAL', text: ({ signal }) => signal, shortText: ({ signal }) => causeName(signal) },
];

const csvFields = [
  'node',
  'signal',
  'rank',
  'namespace',
  'pod',
  'priority',
  'usage',
  'request',
  'distance',
  'rankIsLowerBound',
];

function csvOf(rows: readonly PlaceRow[]): string {
  return csvText(rows[0]?.cluster === undefined ? csvFields : ['cluster', ...csvFields], rows);
}

export function placeFormats(pods: readonly PlaceRow[], nearLimits: readonly LimitUse[]): Answer {
  return {
    table: (layout) =>
      [...table(columns, pods, layout), ...nearLimitLines('storage', nearLimits, layout), ''].join('\n'),
    name: () =>
      nameLines(
        'pod',
        pods.map(({ pod }) => pod),
      ),
    ...dataFormats({ pods, nearLimits }),
    csv: () => csvOf(pods),
  };
}

interface SimulatedChange {
  readonly nodes: readonly RankedNode[];
  readonly signal: Signal;
  readonly extra: number;
}

export function signalSimulationFormats(
  simulation: SignalSimulation,
  { nodes, signal, extra }: SimulatedChange,
  { namespace, minPriority }: Selection,
): Answer {
  const { unknownNodes } = simulation;
  const evictions = simulation.evictions.filter(podFilter({ namespace, minPriority }));
  const place = nodes.length === 1 ? nodes[0]?.node.name : 'each node';
  const change = `${place} ${extra < 0 ? 'frees' : 'uses another'} ${amountText(Math.abs(extra), signal)}`;
  const among = namespace === undefined && minPriority === undefined ? '' : ', among the selected pods';
  const assumption = `If ${extra === 0 ? 'nothing changes' : change}${among}`;
  // The count is neither an upper nor a lower bound. The kubelet may evict fewer pods because it removes images first, or more
  // because its stats don't show the freed amount yet.
  const outcome = evictions.length === 0 ? 'no pod' : `about ${count(evictions.length, 'pod')}`;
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
