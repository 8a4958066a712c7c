import { groupNames } from '../../advice/wording.ts';
import { nodeFacts, type OrderedPod, orderedPodOf } from '../../answers/memory-order.ts';
import type { NodeRow } from '../../answers/nodes.ts';
import type { PodHistory } from '../../answers/pod-history.ts';
import { clusterField, written } from '../../answers/schema.ts';
import { podFilter } from '../../cluster/pod.ts';
import { formatBounds, formatMebibytes } from '../../foundation/byte-text.ts';
import { percentText } from '../../foundation/percent-text.ts';
import type { RankedNode, RankedPod } from '../../ranking/snapshot.ts';
import { type Answer, csvText, dataFormats, nameLines } from '../terminal/output.ts';
import { type Column, mebibytes, table } from '../terminal/table.ts';
import { limitColumn, nodeColumn } from './nodes.ts';
import type { Selection } from './selection.ts';

export const distanceHelp =
  "DISTANCE is how much more memory the node's pods can use before the kubelet evicts the pod.";

/** A pod in a table of several nodes. It has its history only if that was requested. */
export type PodRow = OrderedPod & Partial<PodHistory> & Pick<NodeRow, 'cluster' | 'node' | 'limitedBy'>;

export function podRow(node: RankedNode, ranked: RankedPod): PodRow {
  const { limitedBy } = nodeFacts(node);
  const place = { ...clusterField(node.node.cluster), node: node.node.name, limitedBy };
  return written<PodRow>({ ...place, ...orderedPodOf(ranked, 'now') });
}

/** The next to be evicted first, those with unknown distance last. */
export function selectPods(pods: readonly PodRow[], { namespace, minPriority }: Selection): PodRow[] {
  const distanceOf = ({ distanceBytes, distanceAtMostBytes }: PodRow): number =>
    distanceBytes ?? distanceAtMostBytes ?? Number.MAX_VALUE;
  return pods
    .filter(podFilter({ namespace, minPriority }))
    .sort((a, b) => distanceOf(a) - distanceOf(b) || (a.rank ?? 0) - (b.rank ?? 0));
}

function rankText(rank: number | null, isTied: boolean): string {
  return rank === null ? '-' : `${rank}${isTied ? '=' : ''}`;
}

function percent(ratio: number | null = null): string {
  return ratio === null ? '?' : percentText(ratio);
}

/** Columns of every table of pods. On a narrow terminal, those with the lowest `dropOrder` are dropped first. */
export const podColumns = {
  rank: {
    title: '#',
    align: 'right',
    text: ({ rank, tied }) => rankText(rank, tied),
  },
  name: { title: 'POD', text: ({ namespace, pod }) => `${namespace}/${pod}` },
  priority: { title: 'PRIORITY', align: 'right', dropOrder: 5, text: ({ priority }) => String(priority) },
  used: { title: 'USED', align: 'right', dropOrder: 4, text: ({ usageBytes }) => mebibytes(usageBytes) },
  request: {
    title: 'REQUEST',
    align: 'right',
    dropOrder: 3,
    text: ({ requestBytes }) => mebibytes(requestBytes),
  },
  distance: {
    title: 'DISTANCE',
    align: 'right',
    text: ({ distanceBytes, distanceAtMostBytes, group }) =>
      group === 'protected'
        ? '-'
        : (formatBounds(distanceBytes ?? undefined, distanceAtMostBytes ?? undefined, formatMebibytes) ??
          '?'),
  },
} as const satisfies Record<string, Column<OrderedPod>>;

const { name, priority, rank, distance, used, request } = podColumns;
const columns: readonly Column<PodRow>[] = [
  ...[name, priority, nodeColumn, rank, distance, limitColumn],
  ...[used, request].map((column) => ({ ...column, isWide: true as const })),
  { title: 'QOS', isWide: true, text: ({ qosClass }) => qosClass ?? '?' },
  // One word, for awk and sort.
  {
    title: 'GROUP',
    isWide: true,
    text: ({ group }) => (group === null ? '?' : groupNames[group].replace(' ', '-')),
  },
];

const historyColumns: readonly Column<PodRow>[] = [
  { title: 'PEAK', align: 'right', text: ({ peakBytes }) => mebibytes(peakBytes) },
  {
    title: 'PEAK/REQUEST',
    align: 'right',
    text: ({ requestBytes, peakRequestRatio }) =>
      requestBytes === 0 ? 'no-request' : percent(peakRequestRatio),
  },
  { title: 'TIME-OVER', align: 'right', text: ({ timeOverRequestRatio }) => percent(timeOverRequestRatio) },
  {
    title: 'PEAK-RANK',
    align: 'right',
    text: ({ peakRank = null, peakTied = false }) => rankText(peakRank, peakTied),
  },
];

export function podFormats(pods: readonly PodRow[], { withHistory = false } = {}): Answer {
  const shown = withHistory ? [...columns, ...historyColumns] : columns;
  return {
    table: (layout) => [...table(shown, pods, layout), ''].join('\n'),
    name: () =>
      nameLines(
        'pod',
        pods.map(({ pod }) => pod),
      ),
    ...dataFormats({ pods }),
    csv: () => csvText(Object.keys(pods[0] ?? {}), pods),
  };
}
