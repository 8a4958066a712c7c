import { percentText } from '../../../base/foundation/percent-text.ts';
import { distanceKey, distanceText, limitDistance, memoryDistance } from '../../../base/kubelet/distance.ts';
import { earliest, type Place, rankOf, rankText } from '../../../base/kubelet/place.ts';
import { isLimit } from '../../../explain/advice/threats/threat.ts';
import { causeName } from '../../../explain/advice/threats/threat-names.ts';
import { groupNames } from '../../../explain/advice/words/wording.ts';
import { podFilter } from '../../../rank/cluster/pods/pod.ts';
import type { RankedNode, RankedPod } from '../../../rank/ranking/ranked-node.ts';
import type { NodeRow } from '../../answers/nodes/nodes.ts';
import { otherDanger } from '../../answers/pods/other-danger.ts';
import { peakPlaceOf } from '../../answers/pods/peak-place.ts';
import type { PodHistory } from '../../answers/pods/pod-history.ts';
import { clusterField, written } from '../../answers/schema.ts';
import { nodeFacts, type OrderedPod, orderedPodOf } from '../../answers/signals/memory-order.ts';
import type { PodDangerFacts } from '../../answers/signals/nearest-threat.ts';
import { type Answer, csvText, dataFormats, nameLines } from '../terminal/output.ts';
import { type Column, roundSizeCell, table, withGibibytes } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';
import { limitColumn, nodeColumn } from './nodes.ts';
import type { Selection } from './selection.ts';
import { distanceCell } from './signal-cells.ts';

export const distanceHelp =
  "EVICTED AFTER is how much more memory the node's pods can use before the kubelet evicts the pod.";

/** A pod in a table of several nodes. It has its history only if that was requested. */
export type PodRow = OrderedPod &
  Partial<PodHistory> &
  Pick<NodeRow, 'cluster' | 'node' | 'limitedBy'> & {
    readonly danger?: PodDangerFacts | null;
    readonly kernelRank?: number | null;
  };

export function podRow(node: RankedNode, ranked: RankedPod): PodRow {
  const { limitedBy } = nodeFacts(node);
  const place = { ...clusterField(node.node.cluster), node: node.node.name, limitedBy };
  return written<PodRow>({ ...place, ...orderedPodOf(ranked, 'now') });
}

/** The next to be evicted first, those with unknown distance last. */
export function selectPods(pods: readonly PodRow[], { namespace, minPriority }: Selection): PodRow[] {
  const distanceOf = (row: PodRow): number => distanceKey(row) ?? Number.MAX_VALUE;
  return pods
    .filter(podFilter({ namespace, minPriority }))
    .sort((a, b) => distanceOf(a) - distanceOf(b) || (earliest(rankOf(a)) ?? 0) - (earliest(rankOf(b)) ?? 0));
}

/** The next column already says that a pod is never evicted. */
export function rankCell(place: Place): string {
  return rankText(place, '-');
}

function percent(ratio: number | null = null): string {
  return ratio === null ? '?' : percentText(ratio);
}

/** Columns of every table of pods. On a narrow terminal, those with the lowest `dropOrder` are dropped first. */
export const podColumns = {
  rank: {
    title: '#',
    align: 'right',
    text: rankCell,
  },
  name: { title: 'POD', isName: true, text: ({ namespace, pod }) => `${namespace}/${pod}` },
  priority: {
    title: 'PRIORITY',
    align: 'right',
    dropOrder: 5,
    text: ({ priority }) => String(priority ?? '?'),
  },
  used: {
    title: 'USED',
    align: 'right',
    dropOrder: 4,
    text: ({ usageBytes }) => roundSizeCell(usageBytes),
  },
  request: {
    title: 'REQUEST',
    align: 'right',
    dropOrder: 3,
    text: ({ requestBytes }) => roundSizeCell(requestBytes),
  },
  distance: {
    title: 'EVICTED AFTER',
    align: 'right',
    text: (row) => (row.group === 'protected' ? '-' : distanceText(memoryDistance(row), roundSizeCell)),
  },
} as const satisfies Record<string, Column<OrderedPod>>;

export const kernelColumn: Column<Pick<PodRow, 'kernelRank'>> = {
  title: 'KERNEL',
  align: 'right',
  text: ({ kernelRank }) => String(kernelRank ?? '-'),
};

const { name, priority, rank, distance, used, request } = podColumns;

/**
 * Returns the cell function for a pod's nearest danger. It uses `column` if that danger is about memory, and `text` otherwise.
 */
function ofDanger(column: Column<PodRow>, text: (danger: PodDangerFacts) => string): Column<PodRow>['text'] {
  return (row) => {
    const danger = otherDanger(row);
    return danger === undefined ? column.text(row) : text(danger);
  };
}

const memoryColumns: readonly Column<PodRow>[] = [rank, distance, limitColumn];

/** The cause is never omitted, and is one word, for awk and sort. */
const dangerColumns: readonly Column<PodRow>[] = [
  {
    ...rank,
    text: ofDanger(rank, (danger) => (isLimit(danger.cause) ? '-' : rankCell(danger))),
  },
  {
    ...distance,
    text: ofDanger(distance, ({ cause, ...danger }) =>
      isLimit(cause)
        ? distanceText(limitDistance(danger), roundSizeCell)
        : withGibibytes(distanceCell(danger, cause)),
    ),
  },
  {
    title: limitColumn.title,
    text: ofDanger(limitColumn, ({ cause }) => cause.replace('_', '-')),
    shortText: ofDanger(limitColumn, ({ cause }) => causeName(cause).replace(' ', '-')),
  },
];

const wideColumns: readonly Column<PodRow>[] = [
  ...[used, request].map((column) => ({ ...column, isWide: true as const })),
  { title: 'QOS', isWide: true, text: ({ qosClass }) => qosClass ?? '?' },
  // The group is written as one word, so that awk and sort see one field.
  {
    title: 'GROUP',
    isWide: true,
    text: ({ group }) => (group === null ? '?' : groupNames[group].replace(' ', '-')),
  },
];

export const historyColumns = {
  peak: { title: 'PEAK', align: 'right', text: ({ peakBytes }) => roundSizeCell(peakBytes) },
  ratio: {
    title: 'PEAK/REQUEST',
    align: 'right',
    text: ({ requestBytes, peakRequestRatio }) =>
      requestBytes === 0 ? 'no-request' : percent(peakRequestRatio),
  },
  hoursOver: {
    title: 'HOURS OVER',
    align: 'right',
    text: ({ timeOverRequestRatio }) => percent(timeOverRequestRatio),
  },
  peakRank: {
    title: 'PEAK-RANK',
    dropOrder: 8,
    align: 'right',
    text: (row) => rankCell(peakPlaceOf(row)),
  },
} as const satisfies Record<string, Column<OrderedPod & Partial<PodHistory>>>;

export interface PodTableOptions {
  readonly withHistory?: boolean;
  /** Rank, distance and limit are those of each pod's nearest danger. */
  readonly showsDanger?: boolean;
  /** Adds each pod's rank in the kernel's order. */
  readonly showsKernel?: boolean;
}

function podTable(pods: readonly PodRow[], options: PodTableOptions, layout: Layout): string[] {
  const hasOthers = options.showsDanger === true && pods.some(otherDanger);
  const place = hasOthers ? dangerColumns : memoryColumns;
  // The user asked for peaks, so a narrow terminal omits them last. Rank, distance and cause are omitted together, because a
  // distance means nothing without its cause.
  const columns = options.withHistory
    ? [
        ...[name, priority, { ...nodeColumn, dropOrder: 6 }],
        ...place.map((column) => ({ ...column, dropOrder: 7 })),
        ...wideColumns,
        ...Object.values(historyColumns),
      ]
    : [name, priority, nodeColumn, ...place, ...wideColumns];
  return table([...columns, ...(options.showsKernel ? [kernelColumn] : [])], pods, layout);
}

/** A cell holds one value, so the danger has three columns. */
function csvRow({ danger, ...row }: PodRow): object {
  if (danger === undefined) return row;
  return { ...row, dangerCause: danger?.cause, dangerRank: danger?.rank, dangerDistance: danger?.distance };
}

export function podFormats(pods: readonly PodRow[], options: PodTableOptions = {}): Answer {
  return {
    table: (layout) => [...podTable(pods, options, layout), ''].join('\n'),
    name: () =>
      nameLines(
        'pod',
        pods.map(({ pod }) => pod),
      ),
    ...dataFormats({ pods }),
    csv: () => {
      const rows = pods.map(csvRow);
      // Only some pods have these fields, so the first row doesn't tell.
      const bounds = ['rankIsLowerBound', ...(options.withHistory ? ['peakRankIsLowerBound'] : [])];
      const fields = Object.keys(rows[0] ?? {}).filter((field) => !bounds.includes(field));
      return csvText(rows.length === 0 ? [] : [...fields, ...bounds], rows);
    },
  };
}
