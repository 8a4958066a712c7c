import { softText } from '../../advice/node-state.ts';
import { describePastConditions } from '../../advice/past-state.ts';
import { describeConditions } from '../../advice/signal-sentences.ts';
import { comparatorNames, limitNames, sentences } from '../../advice/wording.ts';
import type { RankRow, SignalOrder } from '../../answers/signal-order.ts';
import { formatBounds, readableBytes } from '../../foundation/byte-text.ts';
import type { ComparatorGroup } from '../../kubelet/rank.ts';
import { SIGNALS, type Signal, type StarvedResource } from '../../kubelet/threshold.ts';
import { exceptionNames, exceptionReasons } from '../../ranking/memory-eviction.ts';
import type { Basis } from '../../ranking/snapshot.ts';
import { screenText } from '../terminal/screen.ts';
import { type Column, plainSize, sizeCell, table, wrap } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';
import { dangerLines } from './dangers.ts';
import { outlookLines } from './node-outlook.ts';
import { type NodeFacts, nodeDangerLines } from './node-screen.ts';
import { nodeColumn } from './nodes.ts';
import { podColumns } from './pods.ts';
import { distanceCell } from './signal-cells.ts';

/** In display order. */
const headings: Readonly<Record<ComparatorGroup | 'unknown', string>> = {
  no_stats: 'No stats: evicted first',
  exceeds_request: 'Over its request',
  within_request: 'Within its request',
  unknown: 'Not ranked: its memory request is unknown',
  protected: 'Never evicted: static, mirror or critical',
};

const unknownUsage = 'Not ranked: its usage or request is unknown';

const { rank, name, priority, used, request, distance } = podColumns;
const over: Column<RankRow> = {
  title: 'OVER',
  plain: plainSize,
  align: 'right',
  dropOrder: 6,
  text: ({ overRequestBytes }) => `${(overRequestBytes ?? 0) > 0 ? '+' : ''}${sizeCell(overRequestBytes)}`,
};

const kernel: Column<RankRow> = {
  title: 'KERNEL',
  align: 'right',
  text: ({ kernelRank }) => String(kernelRank ?? '-'),
};

/** What the kubelet compares, by the resource that runs short. */
const amountColumns: Readonly<Record<StarvedResource, readonly Column<RankRow>[]>> = {
  memory: [used, request, over, distance],
  'ephemeral-storage': [used, request, over],
  inodes: [
    { title: 'INODES', align: 'right', text: ({ usageInodes }) => String(usageInodes ?? '?') },
    request,
  ],
  pids: [{ title: 'PROCESSES', align: 'right', text: ({ processes }) => String(processes ?? '?') }],
};

function signalDistance(signal: Signal): Column<RankRow> {
  return {
    title: 'DISTANCE',
    align: 'right',
    text: ({ distance = null, group }) => (group === 'protected' ? '-' : distanceCell(distance, signal)),
  };
}

/** A node with its dangers, all their steps, and the whole order for each of these signals. */
export function nodeText(
  { ranked, history, dangers, snapshot }: NodeFacts,
  orders: readonly SignalOrder[],
  basis: Basis,
  layout: Layout,
): string {
  const conditions = (snapshot.isPast ? describePastConditions : describeConditions)(ranked);
  const own = dangers.filter(({ workload }) => workload === undefined);
  const tables = orders.map((order) => {
    // Next to another resource, the title of memory must say what it is about.
    const titled = orders.length > 1 ? { signal: 'memory.available' as const, ...order } : order;
    return [rankTable(titled, layout, basis).trimEnd()];
  });
  return screenText(
    ...own.map((danger) => nodeDangerLines(danger, snapshot, layout)),
    conditions === undefined ? [] : wrap(conditions, layout).map(layout.colors.yellow),
    ...tables,
    dangerLines(
      dangers.filter(({ workload }) => workload !== undefined),
      snapshot,
      layout,
    ),
    outlookLines(history, snapshot, layout),
  );
}

export function rankTable(order: SignalOrder, layout: Layout, basis: Basis): string {
  const { pods, pageCacheNote, softThreshold, signal = 'memory.available' } = order;
  const { resource } = SIGNALS[signal];
  const titles = resource === 'memory' ? headings : { ...headings, unknown: unknownUsage };
  const headingOf = ({ group }: RankRow): string => titles[group ?? 'unknown'];
  const isOff = order.memoryException === 'threshold_off';
  const columns: readonly Column<RankRow>[] = [
    ...[rank, name, priority],
    { title: 'QOS', dropOrder: 1, text: ({ qosClass }) => qosClass ?? '' },
    // The distance is known for current use only.
    ...amountColumns[resource].filter(
      (one) => one !== distance || (basis === 'now' && order.memoryException === null),
    ),
    ...(isOff ? [kernel] : []),
    ...(resource === 'memory' ? [] : [signalDistance(signal)]),
    {
      title: 'AHEAD BY',
      dropOrder: 2,
      text: ({ decidedBy }) => (decidedBy === null ? '' : comparatorNames[decidedBy]),
    },
  ];
  if (layout.isBare) return `${table(columns, pods, layout).join('\n')}\n`;
  const lines = wrap(titleOf(order), layout, { hang: 2 }).map(layout.colors.bold);
  lines.push(...sentences(order.sentence, order.diskUse?.sentence).flatMap((text) => wrap(text, layout)));
  if (softThreshold !== null) lines.push(...wrap(`${softText(softThreshold)}.`, layout));
  const kernelLines = sentences(order.kernelNote ?? undefined).flatMap((text) => wrap(text, layout));
  if (isOff) {
    lines.push(
      ...kernelLines,
      ...wrap('The order in # applies only once the kubelet has a memory threshold.', layout),
    );
  }
  if (order.orderWarning) lines.push(...wrap(order.orderWarning, layout).map(layout.colors.yellow));
  if (pageCacheNote !== null) lines.push(...wrap(pageCacheNote, layout));
  if (pods.length === 0) lines.push('  no pods');
  else if (pods.every(({ group }) => group === null)) {
    const { memoryException: exception } = order;
    const why =
      exception === 'virtual'
        ? exceptionReasons[exception]
        : `usage or requests of its ${pods.length} pods are unknown`;
    lines.push(`  not ranked: ${why}`);
  } else if (resource === 'pids') {
    // Processes can't be requested, so there are no groups.
    lines.push(...table(columns, pods, layout));
  } else {
    const grouped = Object.values(titles).flatMap((heading) =>
      pods.filter((pod) => headingOf(pod) === heading),
    );
    lines.push(...table(columns, grouped, layout, headingOf));
  }
  if (!isOff) lines.push(...kernelLines);
  return `${lines.join('\n')}\n`;
}

function titleOf(order: SignalOrder): string {
  const { signal, imageFilesystem, availableBytes, thresholdBytes } = order;
  const { headroomBytes, headroomIsUpperBound, limitedBy, thresholdSource, complete } = order;
  const { memoryException } = order;
  if (memoryException === 'windows' || memoryException === 'virtual') {
    return `${nodeColumn.text(order)}: ${exceptionNames[memoryException]}, headroom unknown`;
  }
  if (order.sentence !== undefined) {
    // The sentence below the title has the threshold that is met first.
    const facts = sentences(
      signal,
      imageFilesystem && `image filesystem ${imageFilesystem}`,
      availableBytes !== null && `${readableBytes(availableBytes)} available`,
    );
    return `${nodeColumn.text(order)}: ${facts.join(', ')}`;
  }
  // If pods reach their own limit first, the memory of the node doesn't explain the headroom.
  const isOfNode = limitedBy !== 'allocatableMemory.available';
  const isDefault = thresholdSource === 'default' ? ' (default)' : '';
  const facts = [
    signal && 'memory',
    isOfNode && availableBytes !== null && `${readableBytes(availableBytes)} available`,
    thresholdBytes === 0
      ? 'no hard threshold'
      : isOfNode && thresholdBytes !== null && `hard threshold ${readableBytes(thresholdBytes)}${isDefault}`,
    headroomBytes !== null &&
      (headroomBytes < 0 && thresholdBytes !== 0
        ? 'threshold met'
        : `headroom ${formatBounds(headroomIsUpperBound ? undefined : headroomBytes, headroomBytes)}`),
    limitedBy && limitNames[limitedBy],
    !complete && 'incomplete',
  ].filter(Boolean);
  const name = nodeColumn.text(order);
  return facts.length === 0 ? name : `${name}: ${facts.join(', ')}`;
}
