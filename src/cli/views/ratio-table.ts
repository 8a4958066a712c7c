/** `evictrank pods` for people: each pod's ratio, QoS class, group and rank for memory. A pipe gets the table of pods.ts. */
import { requestRatioText } from '../../advice/words/ratio-wording.ts';
import { windowName } from '../../advice/words/wording.ts';
import type { ComparatorGroup } from '../../kubelet/rank.ts';
import { type Column, table } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';
import { nodeColumn } from './nodes.ts';
import { historyColumns, type PodRow, podColumns } from './pods.ts';

/** A row of `GET /api/v1/pods` is one. */
export type RatioRow = Omit<PodRow, 'limitedBy'> & {
  readonly shortHistoryHours?: number | null | undefined;
};

const groupWords: Readonly<Record<ComparatorGroup, string>> = {
  no_stats: 'no stats',
  exceeds_request: 'over',
  within_request: 'within',
  protected: 'protected',
};

const addedColumns = {
  node: nodeColumn,
  distance: podColumns.distance,
  priority: podColumns.priority,
  used: podColumns.used,
  request: podColumns.request,
  peak: historyColumns.peak,
  hoursOver: historyColumns.hoursOver,
  peakRank: historyColumns.peakRank,
} as const satisfies Record<string, Column<RatioRow>>;

export type AddedColumn = keyof typeof addedColumns;

export interface RatioTableOptions {
  /** Undefined if peaks are unknown. The ratio is then that of current usage. */
  readonly windowSeconds: number | undefined;
  /** Shown at any width. */
  readonly required?: readonly AddedColumn[];
  /** Shown if they fit, the most wanted first. */
  readonly optional?: readonly AddedColumn[];
}

function ratioColumn(windowSeconds: number | undefined): Column<RatioRow> {
  if (windowSeconds === undefined)
    return {
      title: 'USED/REQUEST',
      align: 'right',
      text: ({ usageBytes, requestBytes }) =>
        requestRatioText({
          requestBytes,
          ratio: usageBytes !== null && requestBytes ? usageBytes / requestBytes : null,
        }),
    };
  return {
    title: `${windowName(windowSeconds)} PEAK/REQUEST`,
    shortTitle: 'PEAK/REQUEST',
    align: 'right',
    text: ({ peakRequestRatio: ratio, requestBytes, shortHistoryHours: hours }) =>
      requestRatioText({ ratio, requestBytes, hours }),
  };
}

export function ratioTable(
  pods: readonly RatioRow[],
  { windowSeconds, required = [], optional = [] }: RatioTableOptions,
  layout: Layout,
): string[] {
  const keys = new Set([...required.filter((key) => !optional.includes(key)), ...optional]);
  const added = [...keys].map((key, i): Column<RatioRow> => {
    const { dropOrder: _, ...column }: Column<RatioRow> = addedColumns[key];
    return required.includes(key) ? column : { ...column, dropOrder: -i };
  });
  const columns: readonly Column<RatioRow>[] = [
    podColumns.name,
    ratioColumn(windowSeconds),
    { title: 'QOS', text: ({ qosClass }) => qosClass ?? '?' },
    {
      title: 'GROUP',
      text: ({ group }) => (group === null ? '?' : groupWords[group]),
      color: ({ group }) => (group === 'exceeds_request' ? 'yellow' : undefined),
    },
    { ...podColumns.rank, title: 'RANK' },
    ...added,
  ];
  return table(columns, pods, layout);
}
