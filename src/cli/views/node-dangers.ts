/** What the list of nodes says about disk and process IDs. */

import { kubectl, type Target } from '../../advice/commands.ts';
import { diskUseOf } from '../../advice/disk-use.ts';
import { enumerate, sentences } from '../../advice/wording.ts';
import type { ListedNodes, NodeRow } from '../../answers/nodes.ts';
import { fullName } from '../../cluster/names.ts';
import { isDiskOrPidSignal, SIGNALS } from '../../kubelet/threshold.ts';
import { lacksGrowth } from '../../ranking/near-eviction.ts';
import type { RowSignal } from '../../ranking/signal-row.ts';
import type { RankedNode } from '../../ranking/snapshot.ts';
import { wrap } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';
import { amountCell } from './signal-cells.ts';

export interface DiskOrPidCells {
  readonly headroom: string;
  readonly nextPod: string;
  readonly limitedBy: string;
}

/** Undefined if the row is about memory. */
export function diskOrPidCells({ signal, signals, nextPod }: NodeRow): DiskOrPidCells | undefined {
  if (!isDiskOrPidSignal(signal)) return undefined;
  const row = signals.find((one) => one.signal === signal);
  const noPod = row?.threshold === 0 ? '- (no threshold)' : '-';
  const assumed = row?.thresholdSource === 'default' ? ' (assumed)' : '';
  return {
    headroom: amountCell(row?.softHeadroom ?? row?.headroom ?? null, signal),
    nextPod: nextPod === null ? noPod : `${nextPod.namespace}/${nextPod.pod}`,
    limitedBy: `${signal}${row?.softHeadroom === undefined ? assumed : ' (soft)'}`,
  };
}

/** What fills the disk of a node in danger, and where to see more. */
export function diskOrPidLines(
  ranked: RankedNode,
  signal: RowSignal,
  target: Target,
  layout: Layout,
): string[] {
  if (!isDiskOrPidSignal(signal) || ranked.signals[signal]?.order === undefined) return [];
  const use = SIGNALS[signal].resource === 'ephemeral-storage' ? diskUseOf(ranked) : undefined;
  return [
    ...(use === undefined ? [] : wrap(use.sentence, layout)),
    `To see the order: ${kubectl(['evictrank', 'node', ranked.node.name], target)}`,
  ];
}

export function notReadyLines(nodes: readonly RankedNode[], layout: Layout): string[] {
  const names = nodes.flatMap(({ node }) =>
    node.notReady ? [`${fullName(node)} (Ready=${node.notReady})`] : [],
  );
  if (names.length === 0 || layout.isBare) return [];
  return ['', ...wrap(`Not ready, so the data may be out of date: ${enumerate(names)}.`, layout)];
}

/** Says what "fine" doesn't cover. */
export function uncoveredLines(nodes: ListedNodes['nodes'], layout: Layout): string[] {
  const rows = nodes.map(({ row }) => row);
  const fine = rows.filter(({ state, signal }) => state === 'fine' && !isDiskOrPidSignal(signal));
  const gap = (signal: RowSignal, name: string): string | undefined => {
    const { length } = fine.filter(({ unknownSignals }) => unknownSignals.includes(signal));
    if (length === 0) return undefined;
    return length === fine.length ? name : `${name} (${length} of ${rows.length} nodes)`;
  };
  const gaps = sentences(
    gap('nodefs.available', 'disk space'),
    gap('nodefs.inodesFree', 'inodes'),
    gap('pid.available', 'process IDs'),
    nodes.some(
      ({ ranked, row }) => row.state === 'fine' && lacksGrowth(ranked.signals['memory.available']),
    ) && 'memory growth (needs history from Prometheus)',
  );
  return gaps.length === 0 || layout.isBare ? [] : ['', ...wrap(`Not measured: ${enumerate(gaps)}.`, layout)];
}
