/** The table of pools, in the words that the terminal, the report and the web UI share. */

import { readableBytes } from '../../../base/foundation/byte-text.ts';
import { enumerate, sentences, windowName } from '../../../base/foundation/words.ts';
import { isRemovalKnown, maxSpareNodes, poolVerdicts } from '../../../rank/cluster/pools/pool-figures.ts';
import type { Unwritten } from '../schema.ts';
import type { TextColumn } from '../text-column.ts';
import { wholePercent } from './pool-wording.ts';
import type { CapacityFields, Clusters } from './pools.ts';

export interface PoolRow extends Unwritten<CapacityFields> {
  readonly name: string;
  readonly advice?: string | null | undefined;
  readonly isGuessed?: boolean;
  /** The pools that the row sums up. */
  readonly pools: Cluster['pools'];
}

type PoolColumn = TextColumn<PoolRow>;

export interface PoolTable {
  readonly columns: readonly PoolColumn[];
  readonly rows: readonly PoolRow[];
}

type Cluster = Clusters[number];

const prefixOf = ({ cluster }: Cluster, all: Clusters): string => (all.length > 1 ? `${cluster}/` : '');

function rowsOf(cluster: Cluster, all: Clusters): PoolRow[] {
  return cluster.pools.map((pool) => ({ ...pool, pools: [pool], name: prefixOf(cluster, all) + pool.pool }));
}

/** This short table has no totals or verdicts, because the summary and each pool's advice already give them. */
export function poolTable(clusters: Clusters): PoolTable {
  return { columns: columnsOf('Pool'), rows: clusters.flatMap((cluster) => rowsOf(cluster, clusters)) };
}

/** Lists each cluster, those without a spare node first. */
export function clusterTable(clusters: Clusters): PoolTable {
  const rows = clusters.map((row) => ({ ...row, name: row.cluster ?? '', advice: row.summary.join(' ') }));
  return {
    columns: columnsOf('Cluster'),
    rows: rows.sort((a, b) => Number(b.spareNodes === 0) - Number(a.spareNodes === 0)),
  };
}

/** The detailed table has a total for each cluster with several pools. */
export function widePoolTable(clusters: Clusters, windowSeconds: number): PoolTable {
  const rows = clusters.flatMap((cluster): PoolRow[] => {
    const pools = rowsOf(cluster, clusters);
    const open = pools.filter(({ verdict }) => verdict !== 'reserved');
    if (pools.length > 0 && open.length <= 1) return pools;
    const total = { ...cluster, name: `${prefixOf(cluster, clusters)}total` };
    return [...open, total, ...pools.filter((pool) => !open.includes(pool))];
  });
  const columns: readonly PoolColumn[] = [
    { title: 'Pool', isName: true, text: ({ name }) => name },
    nodes,
    allocatable,
    { title: 'Requested', align: 'right', text: (row) => shareText(row.requestedBytes, row) },
    { ...peakUsed, title: `${windowName(windowSeconds)} peak` },
    {
      title: 'After the plan',
      dropOrder: 9,
      align: 'right',
      text: (row) => shareText(row.plannedBytes, row),
    },
    { title: 'Spare nodes', align: 'right', text: spareText },
    evictions,
    { title: 'Verdict', text: ({ verdict }) => (verdict ? poolVerdicts[verdict] : '?') },
  ];
  return { columns, rows };
}

type Amount = number | null | undefined;

const peakSigns = { measured: '', estimated: '~', at_least: '≥ ' } as const;

function shareText(bytes: Amount, { allocatableBytes, unknownRequests }: PoolRow): string {
  if (typeof bytes !== 'number' || !allocatableBytes) return '?';
  return `${unknownRequests > 0 ? '≥ ' : ''}${wholePercent(bytes / allocatableBytes)}`;
}

function spareText({ spareNodes, plannedSpareNodes: planned, isAutoscaled }: PoolRow): string {
  if (typeof spareNodes !== 'number') return isAutoscaled ? 'scales' : '-';
  const counts = [...new Set([spareNodes, planned ?? spareNodes])];
  return counts.map((count) => `${count}${count === maxSpareNodes ? '+' : ''}`).join(' → ');
}

const nodes: PoolColumn = { title: 'Nodes', align: 'right', dropOrder: 3, text: (row) => String(row.nodes) };
const allocatable: PoolColumn = {
  title: 'Allocatable',
  align: 'right',
  dropOrder: 2,
  text: ({ allocatableBytes: bytes }) => (bytes ? readableBytes(bytes) : '?'),
};
const peakRequested: PoolColumn = {
  title: 'Peak requested',
  align: 'right',
  dropOrder: 4,
  text: (row) =>
    typeof row.peakRequestedRatio === 'number'
      ? wholePercent(row.peakRequestedRatio)
      : // Without a history, the present is a lower bound.
        shareText(row.requestedBytes, row).replace(/^\d/, '≥ $&'),
};
const peakUsed: PoolColumn = {
  title: 'Peak used',
  align: 'right',
  text: ({ peakRatio, peakAccuracy }) =>
    peakAccuracy ? peakSigns[peakAccuracy] + wholePercent(peakRatio ?? 0) : '?',
};
const evictions: PoolColumn = {
  title: 'Evictions',
  align: 'right',
  dropOrder: 1,
  text: (row) => String(row.evictions ?? '?'),
};

function removableText(
  { pools, isAutoscaled }: PoolRow,
  list: 'removableNodes' | 'removableNodesAfterPlan',
): string {
  if (isAutoscaled) return 'scales';
  const sum = pools.reduce((count, pool) => count + pool[list].length, 0);
  const spare = list === 'removableNodes' ? 'spareNodes' : 'plannedSpareNodes';
  if (pools.length > 0 && pools.every((pool) => isRemovalKnown(pool.removalLimit, pool[spare])))
    return String(sum);
  return sum > 0 ? `≥ ${sum}` : '?';
}

function columnsOf(subject: string): readonly PoolColumn[] {
  return [
    { title: subject, isName: true, text: ({ name }) => name },
    nodes,
    peakRequested,
    peakUsed,
    { title: 'Can remove', align: 'right', text: (row) => removableText(row, 'removableNodes') },
    {
      title: 'After changes',
      longTitle: 'Can remove after changes',
      align: 'right',
      text: (row) => removableText(row, 'removableNodesAfterPlan'),
    },
  ];
}

const symbols: readonly (readonly [cell: RegExp, meaning: string])[] = [
  [/≥/, '"≥" is a lower bound'],
  [/~/, '"~" is an estimate'],
  [/→/, '"→" is the effect of the plan'],
  [/^\?$/, '"?" is unknown'],
  [/^-$/, '"-" means no count'],
];

/** The legend is empty if the table has no symbols. */
export function legendOf({ columns, rows }: PoolTable): readonly string[] {
  const cells = columns.slice(1).flatMap(({ text }) => rows.map((row) => text(row)));
  const meanings = symbols.flatMap(([cell, meaning]) =>
    cells.some((text) => cell.test(text)) ? meaning : [],
  );
  return sentences(
    meanings.length > 0 && `${enumerate(meanings)}.`,
    columns.includes(evictions) &&
      rows.some((row) => row.evictions) &&
      'This table counts only the evictions for memory.',
  );
}

/** The legend of a table, and what else its reader must know. */
export function tableNotes({ columns, rows }: PoolTable): readonly string[] {
  const guessed = rows.filter(({ isGuessed, verdict }) => isGuessed && verdict !== 'reserved');
  // If each node is a pool of its own, no guess has put different nodes together.
  const hasSharedPool = rows.some(({ pools }) => pools.some((pool) => pool.nodes > 1));
  const subject =
    guessed.length === rows.length
      ? 'The pools are'
      : `${enumerate(
          guessed.map(({ name }) => name),
          3,
        )} ${guessed.length === 1 ? 'is' : 'are'}`;
  return sentences(
    ...legendOf({ columns, rows }),
    guessed.length > 0 &&
      hasSharedPool &&
      `${subject} guessed from node sizes, roles and taints. Set --labels.node-pool to the label that names pools, and run evictrank check to export it.`,
  );
}
