import { kubectl, type Target } from '../../advice/commands.ts';
import { causeName } from '../../advice/danger-names.ts';
import { nearestLimitDanger, soonestFirst } from '../../advice/limit-danger.ts';
import { pastStateNames, stateNames } from '../../advice/node-state.ts';
import { nearLimits } from '../../advice/own-limits.ts';
import { count, enumerate } from '../../advice/wording.ts';
import { dangerListOf } from '../../answers/dangers.ts';
import { type ListedNodes, listNodes, type NodeRow } from '../../answers/nodes.ts';
import type { SignalChoice } from '../../answers/signal-choice.ts';
import { fullName } from '../../cluster/names.ts';
import { formatBounds } from '../../foundation/byte-text.ts';
import type { MemorySignal } from '../../kubelet/headroom.ts';
import type { KubernetesPod } from '../../kubernetes/objects.ts';
import { exceptionNames } from '../../ranking/memory-eviction.ts';
import type { RankedNode } from '../../ranking/snapshot.ts';
import { isDanger } from '../../ranking/worst-signal.ts';
import type { Loaded } from '../../sources/source.ts';
import { type Answer, csvText, dataFormats, nameLines } from '../terminal/output.ts';
import { actionLines, type Column, foldedLines, sizeCell, table, wrap } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';
import { limitDangerLines } from './containers.ts';
import { diskOrPidCells, diskOrPidLines, notReadyLines, uncoveredLines } from './node-dangers.ts';
import { historyColumns } from './node-outlook.ts';
import { nearLimitLines } from './signal-cells.ts';

export const limitHelp =
  'LIMITED BY is what runs out first: the memory of the node, or the part of it that pods can use (allocatable).';

export function nodeFormats(
  { snapshot, kubernetes }: Loaded,
  choice?: SignalChoice,
  hasHistory = false,
): Answer {
  const memoryColumns = [...requestColumns, ...(hasHistory ? historyColumns : [])];
  const { nodes } = listNodes(snapshot, choice);
  const rows = nodes.map(({ row }) => row);
  const ranked = nodes.map((one) => one.ranked);
  const columns = [nodeColumn, stateColumn(snapshot.isPast), ...amountColumns(rows), ...memoryColumns];
  return {
    table: (layout: Layout) =>
      [
        ...nodeTable(columns, rows, { ...layout, isFolded: layout.isFolded === true && !hasHistory }),
        ...(layout.isBare ? [] : memoryOnlyLines(memoryColumns, rows, layout)),
        ...(layout.isBare ? [] : evictedLines(kubernetes?.evicted ?? [], snapshot, layout)),
        ...(layout.isBare ? [] : dangerLines(nodes, snapshot, layout)),
        ...notReadyLines(ranked, layout),
        ...(choice === undefined ? memoryLimitLines(ranked, snapshot.isPast, layout) : []),
        ...nearLimitLines(nearLimits(ranked), layout, mostLimits),
        ...(choice === undefined ? uncoveredLines(nodes, layout) : []),
        '',
      ].join('\n'),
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
        ],
        rows.map((row) => ({
          ...row,
          ...row.history,
        })),
      ),
  };
}

/** As many fine nodes stay in a folded table: those with the least headroom. */
const mostFine = 5;

function nodeTable(columns: readonly Column<NodeRow>[], rows: readonly NodeRow[], layout: Layout): string[] {
  const fine = rows.filter(({ state }) => state === 'fine');
  if (!layout.isFolded || fine.length <= 2 * mostFine) return table(columns, rows, layout);
  const shown = [...rows.filter(({ state }) => state !== 'fine'), ...fine.slice(0, mostFine)];
  return [
    ...table(columns, shown, layout),
    ...foldedLines(`${fine.length - mostFine} more nodes are fine. To list them, add -o wide.`, layout),
  ];
}

function memoryLimitLines(
  nodes: readonly RankedNode[],
  isPast: boolean | undefined,
  layout: Layout,
): string[] {
  const dangers = nodes
    .filter(({ node }) => node.nearMemoryLimits !== undefined)
    .flatMap((node) => node.pods.flatMap((ranked) => nearestLimitDanger({ node, ranked }, isPast) ?? []));
  return limitDangerLines(dangers.sort(soonestFirst), layout, mostDangers);
}

/** Names the columns that do not follow the signal of their row. */
function memoryOnlyLines(
  columns: readonly Column<NodeRow>[],
  rows: readonly NodeRow[],
  layout: Layout,
): string[] {
  const titles = columns.filter(({ isWide }) => layout.isWide || !isWide).map(({ title }) => title);
  if (titles.length === 0 || rows.every((row) => diskOrPidCells(row) === undefined)) return [];
  return ['', ...wrap(`These columns refer to memory in every row: ${titles.join(', ')}.`, layout)];
}

/** After an eviction the node has memory again, so its state doesn't show what happened. */
function evictedLines(evicted: readonly KubernetesPod[], target: Target, layout: Layout): string[] {
  const [first] = evicted;
  if (first === undefined) return [];
  const pods = evicted.map(({ namespace, name, node }) => `${namespace}/${name} from ${node}`);
  return [
    '',
    ...wrap(`${count(evicted.length, 'evicted pod')}: ${enumerate(pods)}.`, layout).map(layout.colors.bold),
    `To see why: ${kubectl(['evictrank', 'pod', `${first.namespace}/${first.name}`], target)}`,
  ];
}

/** More would push the table off the screen; `evictrank node` shows them for any node. */
const mostDangers = 3;
const mostLimits = 5;

/** What happens next on the tightest nodes in danger, and what to do about it. */
function dangerLines(nodes: ListedNodes['nodes'], target: Target, layout: Layout): string[] {
  return nodes
    .filter(({ row }) => isDanger(row.state))
    .slice(0, mostDangers)
    .flatMap(({ ranked, row: { cluster, node, signal, sentence, actions } }) => [
      '',
      ...wrap(`${fullName({ cluster, name: node })}: ${sentence}`, layout).map(layout.colors.bold),
      ...diskOrPidLines(ranked, signal, target, layout),
      ...actionLines(actions, layout),
    ]);
}

export const nodeColumn: Column<Pick<NodeRow, 'cluster' | 'node'>> = {
  title: 'NODE',
  text: ({ cluster, node }) => fullName({ cluster, name: node }),
};

const limitCells: Readonly<Record<MemorySignal, string>> = {
  'memory.available': 'node',
  'allocatableMemory.available': 'pods',
};

export const limitColumn: Column<Pick<NodeRow, 'limitedBy'>> = {
  title: 'LIMITED BY',
  dropOrder: 1,
  text: ({ limitedBy }) => (limitedBy === null ? '' : limitCells[limitedBy]),
};

/** Never omitted: without it, an amount of disk space would be read as memory. */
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

const amountColumns = (rows: readonly NodeRow[]): readonly Column<NodeRow>[] => [
  {
    title: 'HEADROOM',
    align: 'right',
    text: (row) => diskOrPidCells(row)?.headroom ?? memoryHeadroomText(row),
  },
  {
    title: 'NEXT POD',
    text: (row) =>
      diskOrPidCells(row)?.nextPod ?? `${nextPodText(row)}${row.orderWarning === null ? '' : ' (uncertain)'}`,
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

function nextPodText({ firstToGo, memoryException }: NodeRow): string {
  if (firstToGo !== null) return `${firstToGo.namespace}/${firstToGo.pod}`;
  return memoryException === null ? '-' : `- (${exceptionNames[memoryException]})`;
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
