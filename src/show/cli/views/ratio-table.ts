/** The default tables of `evictrank pods`: ratio, QoS class, group and rank for memory. */

import { readableBytes } from '../../../base/foundation/byte-text.ts';
import { percentText } from '../../../base/foundation/percent-text.ts';
import { windowName } from '../../../base/foundation/words.ts';
import type { ComparatorGroup } from '../../../base/kubelet/place.ts';
import { hoursText, type RatioFacts, requestRatioText } from '../../../explain/advice/words/ratio-wording.ts';
import { fullName } from '../../../rank/cluster/names/names.ts';
import { workloadKeyText } from '../../../rank/cluster/workloads/workload.ts';
import type { WorkloadStanding } from '../../../rank/ranking/workload-standings.ts';
import { type Column, table } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';
import { nodeColumn } from './nodes.ts';
import { historyColumns, kernelColumn, type PodRow, podColumns, rankCell } from './pods.ts';

/** A pod in the table of ratios. The two added fields are for a pod whose history is shorter than the window. */
export type RatioRow = Omit<PodRow, 'limitedBy'> & {
  readonly shortHistoryHours?: number | null | undefined;
  readonly higherWorkloadRatio?: number | null | undefined;
};

type WorkloadRow = WorkloadStanding & RatioFacts;

const groupWords: Readonly<Record<ComparatorGroup, string>> = {
  no_stats: 'no stats',
  exceeds_request: 'over',
  within_request: 'within',
  protected: 'never evicted',
};

const addedColumns = {
  node: nodeColumn,
  distance: podColumns.distance,
  kernel: kernelColumn,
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

const peakRatioTitle = (windowSeconds: number): string => `${windowName(windowSeconds)} PEAK/REQUEST`;

/** Returns a sentence for the legend if the table was too narrow to name the window in its heading. */
export function omittedWindowText(
  lines: readonly string[],
  windowSeconds: number | undefined,
): string | undefined {
  if (
    windowSeconds === undefined ||
    lines.some((line) => line.includes(peakRatioTitle(windowSeconds).toUpperCase()))
  )
    return undefined;
  return `PEAK is the ${windowName(windowSeconds)} peak.`;
}

function ratioColumn<Row>(windowSeconds: number | undefined, text: (row: Row) => string): Column<Row> {
  if (windowSeconds === undefined) return { title: 'USED/REQUEST', align: 'right', text };
  return {
    title: peakRatioTitle(windowSeconds),
    shortTitle: 'PEAK/REQUEST',
    align: 'right',
    text,
  };
}

const classText = ({ qosClass }: RatioRow | WorkloadRow): string => qosClass ?? '?';
const groupText = ({ group }: RatioRow | WorkloadRow): string => (group ? groupWords[group] : '?');

const qosColumn: Column<RatioRow | WorkloadRow> = { title: 'QOS', text: classText };

const groupColumn: Column<RatioRow | WorkloadRow> = {
  title: 'GROUP',
  text: groupText,
  color: ({ group }) => (group === 'exceeds_request' ? 'yellow' : undefined),
};

export function workloadTable(
  rows: readonly WorkloadRow[],
  windowSeconds: number | undefined,
  layout: Layout,
): string[] {
  const namesakes = Map.groupBy(rows, ({ workload }) => workloadKeyText({ ...workload, kind: '' }));
  function nameOf({ workload, pods }: WorkloadRow): string {
    const { cluster, namespace, kind, name } = workload;
    const isShared = namesakes.get(workloadKeyText({ ...workload, kind: '' }))?.length !== 1;
    const path = fullName({ cluster, name: [namespace, ...(isShared ? [kind] : []), name].join('/') });
    return pods.length > 0 ? `${path} ×${pods.length}` : path;
  }
  /** Without a request, the peak takes the place of the ratio. */
  function ratioText(row: WorkloadRow, noRequest: string): string {
    const bound = windowSeconds && row.isOfRunningPods ? '≥ ' : '';
    const age = row.hours ? ` (${hoursText(row.hours)})` : '';
    if (row.requestBytes === 0 && row.peakBytes)
      return `${bound}${readableBytes(row.peakBytes)}${age}${noRequest}`;
    return `${row.ratio ? bound : ''}${requestRatioText(row)}`;
  }
  const columns: readonly Column<WorkloadRow>[] = [
    { title: 'WORKLOAD', isName: true, text: nameOf },
    {
      ...ratioColumn(windowSeconds, (row: WorkloadRow) => ratioText(row, ', no request')),
      shortText: (row) => ratioText(row, ' / none'),
    },
    { ...qosColumn, text: (row) => (row.pods.length > 0 ? classText(row) : (row.qosClass ?? '')) },
    {
      ...groupColumn,
      title: 'GROUP NOW',
      shortTitle: 'GROUP',
      text: (row) => (row.pods.length > 0 ? groupText(row) : 'no pod'),
    },
    { title: 'RANK', align: 'right', text: (row) => (row.pods.length > 0 ? rankCell(row) : '-') },
  ];
  return table(columns, rows, layout);
}

const workloadColumn: Column<RatioRow> = {
  title: 'WORKLOAD',
  align: 'right',
  text: ({ higherWorkloadRatio: ratio }) => (ratio ? percentText(ratio) : ''),
};

export function currentRatio({ usageBytes, requestBytes }: RatioRow): number | null {
  return usageBytes !== null && requestBytes ? usageBytes / requestBytes : null;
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
    ratioColumn(windowSeconds, (row) =>
      requestRatioText({
        ratio: windowSeconds === undefined ? currentRatio(row) : row.peakRequestRatio,
        requestBytes: row.requestBytes,
        hours: row.shortHistoryHours,
      }),
    ),
    ...(pods.some((row) => row.higherWorkloadRatio) ? [workloadColumn] : []),
    qosColumn,
    groupColumn,
    { ...podColumns.rank, title: 'RANK' },
    ...added,
  ];
  return table(columns, pods, layout);
}
