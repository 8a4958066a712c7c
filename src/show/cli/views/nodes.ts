import { formatBounds } from '../../../base/foundation/byte-text.ts';
import { sentences } from '../../../base/foundation/words.ts';
import { pastStateNames, stateNames } from '../../../explain/advice/nodes/node-state.ts';
import { causeName } from '../../../explain/advice/threats/threat-names.ts';
import { noThresholdText } from '../../../explain/advice/words/no-threshold.ts';
import type { WatchedSnapshot } from '../../../explain/dangers/danger.ts';
import { findDangers } from '../../../explain/dangers/list.ts';
import { eitherName, workloadName } from '../../../explain/dangers/wording.ts';
import { fullName } from '../../../rank/cluster/names/names.ts';
import { firstKilled, type KernelVictim } from '../../../rank/ranking/kernel-order.ts';
import { exceptionNames } from '../../../rank/ranking/memory-eviction.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { dangerListOf } from '../../answers/incidents/dangers.ts';
import { listNodes, type NodeRow } from '../../answers/nodes/nodes.ts';
import type { PoolNames } from '../../answers/pools/pool-rows.ts';
import type { SignalChoice } from '../../answers/signals/signal-choice.ts';
import { type Answer, csvText, dataFormats, nameLines } from '../terminal/output.ts';
import { screenText, showsDetails } from '../terminal/screen.ts';
import { type Column, foldedLines, sizeCell, table, withGibibytes, wrap } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';
import {
  dangerLines,
  describeRecentEnds,
  describeUnknown,
  describeUnmeasured,
  overviewText,
} from './dangers.ts';
import { diskOrPidCells } from './node-cells.ts';
import { historyColumns } from './node-outlook.ts';

interface NodesView {
  readonly choice?: SignalChoice | undefined;
  readonly hasHistory: boolean;
  /** Only a Prometheus names pools. */
  readonly pools?: PoolNames | undefined;
  /** If true, the list of dangers replaces the default table. */
  readonly isOverview: boolean;
}

export function nodeFormats(
  snapshot: WatchedSnapshot,
  { choice, hasHistory, isOverview, pools }: NodesView,
): Answer {
  const memoryColumns = [...requestColumns, ...(hasHistory ? historyColumns : [])];
  const rows = listNodes(snapshot, choice, pools);
  return {
    table(layout: Layout) {
      const victims = kernelVictims(rows, snapshot);
      const columns = [
        nodeColumn,
        stateColumn(snapshot.isPast),
        ...amountColumns(rows, snapshot, victims),
        ...memoryColumns,
        ...(pools ? [poolColumn] : []),
      ];
      const legend = noThresholdText(
        [...victims.keys()].map(nodeColumn.text),
        rows.length,
        'NEXT POD is the pod that the kernel is likely to kill first there',
      );
      const legendLines = legend === undefined ? [] : foldedLines(legend, layout);
      if (isOverview && !layout.isWide && !layout.isBare)
        return overviewText(snapshot, () => [...table(columns, rows, layout), ...legendLines], layout);
      if (layout.isBare) return [...table(columns, rows, layout), ''].join('\n');
      const isWhole = hasHistory || showsDetails(layout) || !layout.cutsLists;
      const lines = [...nodeTable(columns, rows, isWhole, layout), ...legendLines];
      const remarks = sentences(
        describeMemoryColumns(memoryColumns, rows, layout),
        !showsDetails(layout) && describeRecentEnds(snapshot),
        ...describeUnknown(snapshot),
        choice === undefined && describeUnmeasured(snapshot, layout),
      );
      return screenText(
        lines,
        remarks.flatMap((text) => wrap(text, layout)),
        showsDetails(layout) ? dangerLines(findDangers(snapshot), snapshot, layout) : [],
      );
    },
    name: () =>
      nameLines(
        'node',
        rows.map(({ node }) => node),
      ),
    ...dataFormats({ nodes: rows, ...dangerListOf(snapshot) }),
    csv: () =>
      csvText(
        [
          ...csvFields,
          ...(snapshot.hasClusterLabel ? ['cluster'] : []),
          ...(hasHistory ? historyFields : []),
          ...(pools ? ['pool'] : []),
        ],
        rows.map((row) => ({
          ...row,
          ...row.history,
        })),
      ),
  };
}

/** A shortened table keeps this many of the nodes that are fine: those with the least headroom. */
const maxFineNodes = 5;

function nodeTable(
  columns: readonly Column<NodeRow>[],
  rows: readonly NodeRow[],
  isWhole: boolean,
  layout: Layout,
): string[] {
  const fine = rows.filter(({ state }) => state === 'fine');
  if (isWhole || fine.length <= 2 * maxFineNodes) return table(columns, rows, layout);
  const shown = [...rows.filter(({ state }) => state !== 'fine'), ...fine.slice(0, maxFineNodes)];
  return [
    ...table(columns, shown, layout),
    ...foldedLines(`${fine.length - maxFineNodes} more nodes are fine. To list them, add -o wide.`, layout),
  ];
}

/** Names the columns that do not follow the signal of their row. */
function describeMemoryColumns(
  columns: readonly Column<NodeRow>[],
  rows: readonly NodeRow[],
  layout: Layout,
): string | undefined {
  const titles = columns.filter(({ isWide }) => layout.isWide || !isWide).map(({ title }) => title);
  if (titles.length === 0 || rows.every((row) => diskOrPidCells(row) === undefined)) return undefined;
  return `These columns refer to memory in every row: ${titles.join(', ')}.`;
}

export const nodeColumn: Column<Pick<NodeRow, 'cluster' | 'node'>> = {
  title: 'NODE',
  isName: true,
  text: ({ cluster, node }) => fullName({ cluster, name: node }),
};

const poolColumn: Column<NodeRow> = { title: 'POOL', isWide: true, text: ({ pool }) => pool ?? '?' };

/** Both memory signals are just memory to a reader. */
export const limitColumn: Column<Pick<NodeRow, 'limitedBy'>> = {
  title: 'LIMITED BY',
  dropOrder: 1,
  text: ({ limitedBy }) => (limitedBy === null ? '' : 'memory'),
};

/** This column is never omitted, because an amount of disk space would otherwise be read as memory. */
const signalColumn: Column<NodeRow> = {
  title: limitColumn.title,
  text: (row) => diskOrPidCells(row)?.limitedBy ?? limitColumn.text(row),
  shortText: (row) => (row.signal === 'memory.available' ? limitColumn.text(row) : causeName(row.signal)),
};

function stateColumn(isPast = false): Column<NodeRow> {
  return {
    title: 'STATE',
    text: ({ state }) => (isPast ? pastStateNames : stateNames)[state],
    color: ({ state }) =>
      (({ evicting: 'red', tight: 'yellow', fine: undefined, unknown: 'yellow' }) as const)[state],
  };
}

const amountColumns = (
  rows: readonly NodeRow[],
  snapshot: Snapshot,
  victims: KernelVictims,
): readonly Column<NodeRow>[] => [
  {
    title: 'HEADROOM',
    align: 'right',
    text: (row) => withGibibytes(diskOrPidCells(row)?.headroom ?? memoryHeadroomText(row)),
  },
  {
    title: 'NEXT POD',
    isName: true,
    text: (row) => nextPodCell(row, victims),
    shortText: withWorkloads(snapshot, victims),
  },
  rows.every(({ signal }) => signal === 'memory.available') ? limitColumn : signalColumn,
  wide('PODS', ({ pods }) => String(pods)),
];

const requestColumns: readonly Column<NodeRow>[] = [
  wide('OVER REQUEST', overRequestText),
  wide('REQUESTED', ({ requestsBytes }) => sizeCell(requestsBytes)),
  wide('ALLOCATABLE', ({ allocatableBytes }) => sizeCell(allocatableBytes)),
];

/** The pods of an unranked node have no group. */
function overRequestText({ pods, groups }: NodeRow): string {
  return pods > 0 && Object.keys(groups).length === 0 ? '?' : String(groups.exceeds_request ?? 0);
}

function memoryHeadroomText({ headroomBytes: bytes, headroomIsUpperBound: isMost }: NodeRow): string {
  return formatBounds(isMost ? undefined : (bytes ?? undefined), bytes ?? undefined, sizeCell) ?? '?';
}

type KernelVictims = ReadonlyMap<NodeRow, KernelVictim>;

/** Finds the pod that the kernel would kill first, for each row about memory whose node has no threshold. */
function kernelVictims(rows: readonly NodeRow[], { nodes }: Snapshot): KernelVictims {
  const byName = new Map(nodes.map((ranked) => [fullName(ranked.node), ranked]));
  const victims = new Map<NodeRow, KernelVictim>();
  for (const row of rows) {
    if (row.memoryException !== 'threshold_off' || diskOrPidCells(row) !== undefined) continue;
    const ranked = byName.get(nodeColumn.text(row));
    const victim = ranked && firstKilled(ranked);
    if (victim !== undefined) victims.set(row, victim);
  }
  return victims;
}

function nextPodCell(row: NodeRow, victims: KernelVictims): string {
  const victim = victims.get(row);
  const path = victim ? victimText(victim) : nextPodText(row);
  return diskOrPidCells(row)?.nextPod ?? `${path}${row.orderWarning === null ? '' : ' (uncertain)'}`;
}

function victimText({ pod, other }: KernelVictim): string {
  return other ? eitherName(pod, other) : `${pod.namespace}/${pod.name}`;
}

/** Names the next pod by its workload, which is shorter. The node's screen uses the same name. */
function withWorkloads({ nodes }: Snapshot, victims: KernelVictims): (row: NodeRow) => string {
  const byName = new Map(nodes.map((ranked) => [fullName(ranked.node), ranked]));
  return (row) =>
    nextPodCell(row, victims).replace(/^\S+/, (path) => {
      const { pods = [] } = byName.get(nodeColumn.text(row)) ?? {};
      const next = pods.find(({ pod }) => `${pod.namespace}/${pod.name}` === path);
      return next === undefined ? path : workloadName(next.pod);
    });
}

function nextPodText({ firstToGo, memoryException, groups }: NodeRow): string {
  if (firstToGo !== null) return `${firstToGo.namespace}/${firstToGo.pod}`;
  if (memoryException !== null) return `- (${exceptionNames[memoryException]})`;
  return Object.keys(groups).every((group) => group === 'protected') ? '-' : '?';
}

function wide(title: string, text: (node: NodeRow) => string): Column<NodeRow> {
  return { title, text, align: 'right', isWide: true };
}

const historyFields = ['lowestHeadroomBytes', 'daysAtThreshold', 'daysWithData'];

const csvFields = [
  'node',
  'state',
  'headroomBytes',
  'limitedBy',
  'availableBytes',
  'thresholdBytes',
  'pods',
  'signal',
  'signalHeadroom',
];
