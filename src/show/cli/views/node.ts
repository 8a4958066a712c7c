import { formatBounds, readableBytes } from '../../../base/foundation/byte-text.ts';
import { count, sentences } from '../../../base/foundation/words.ts';
import type { ComparatorGroup } from '../../../base/kubelet/place.ts';
import { SIGNALS, type Signal, type StarvedResource } from '../../../base/kubelet/threshold.ts';
import { softText } from '../../../explain/advice/nodes/node-state.ts';
import { describePastConditions } from '../../../explain/advice/nodes/past-state.ts';
import { describeConditions } from '../../../explain/advice/nodes/signal-sentences.ts';
import type { Action } from '../../../explain/advice/remedies/commands.ts';
import { comparatorNames, limitNames } from '../../../explain/advice/words/wording.ts';
import type { Danger } from '../../../explain/dangers/danger.ts';
import { furtherSteps } from '../../../explain/dangers/steps.ts';
import { exceptionNames, exceptionReasons } from '../../../rank/ranking/memory-eviction.ts';
import type { Basis } from '../../../rank/ranking/ranked-node.ts';
import type { RankRow, SignalOrder } from '../../answers/signals/signal-order.ts';
import { type Block, screenText, stepLines, withDetails } from '../terminal/screen.ts';
import { type Column, roundSizeCell, table, wrap } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';
import { dangerLines } from './dangers.ts';
import { outlookLines } from './node-outlook.ts';
import { dangersOnScreen, growthText, type NodeFacts, nodeBlocks, nodeDangerLines } from './node-screen.ts';
import { nodeColumn } from './nodes.ts';
import { kernelColumn, podColumns } from './pods.ts';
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
  align: 'right',
  dropOrder: 6,
  text: ({ overRequestBytes }) =>
    `${(overRequestBytes ?? 0) > 0 ? '+' : ''}${roundSizeCell(overRequestBytes)}`,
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
    title: 'EVICTED AFTER',
    align: 'right',
    text: (row) => (row.group === 'protected' ? '-' : distanceCell(row, signal)),
  };
}

interface NodeQuestion {
  /** One for each signal to show. */
  readonly orders: readonly SignalOrder[];
  readonly basis: Basis;
  /** True if the user asked for all nodes, a signal, a filesystem layout or peaks. The whole order then replaces the screen. */
  readonly asksForOrder: boolean;
}

/** A node with its dangers, their steps, and the whole order. */
export function nodeText(
  facts: NodeFacts,
  { orders, basis, asksForOrder }: NodeQuestion,
  layout: Layout,
): string {
  const { ranked, history, dangers, snapshot } = facts;
  const { first, others } = dangersOnScreen(facts);
  const stepsOf = (danger: Danger | undefined): readonly Action[] =>
    danger === undefined || snapshot.isPast ? [] : furtherSteps(danger, snapshot);
  const further = (danger: Danger | undefined): Block =>
    stepsOf(danger).flatMap((one) => stepLines('then', one, layout));
  const conditions = (snapshot.isPast ? describePastConditions : describeConditions)(ranked);
  const details = (listed: readonly Danger[]): readonly Block[] => [
    further(first),
    ...dangers
      .filter((one) => one !== first && one.workload === undefined)
      .map((one) => [...nodeDangerLines(one, snapshot, layout), ...further(one)]),
    conditions === undefined ? [] : wrap(conditions, layout).map(layout.colors.yellow),
    ...orders.map((order) => {
      // Next to another resource, the title of memory must say what it is about.
      const named = orders.length > 1 ? { signal: 'memory.available' as const, ...order } : order;
      return [rankTable(named, layout, basis).trimEnd()];
    }),
    dangerLines(
      dangers.filter((one) => one.workload !== undefined && !listed.includes(one)),
      snapshot,
      layout,
    ),
    outlookLines(asksForOrder || !growthText(facts) ? history : { ranked: history.ranked }, snapshot, layout),
  ];
  if (asksForOrder) return screenText(first ? nodeDangerLines(first, snapshot, layout) : [], ...details([]));
  const more = stepsOf(first).length;
  const about = `every pod${more > 0 ? ` and ${count(more, 'more step')}` : ''}`;
  return withDetails(nodeBlocks(facts, layout), { about, blocks: () => details(others) }, layout);
}

export function rankTable(order: SignalOrder, layout: Layout, basis: Basis): string {
  const { pods, pageCacheNote, softThreshold, signal = 'memory.available' } = order;
  const { resource } = SIGNALS[signal];
  const titles = resource === 'memory' ? headings : { ...headings, unknown: unknownUsage };
  const headingOf = ({ group }: RankRow): string => titles[group ?? 'unknown'];
  const isOff = order.memoryException === 'threshold_off';
  const columns: readonly Column<RankRow>[] = [
    ...[rank, name, priority],
    { title: 'QOS', dropOrder: 2, text: ({ qosClass }) => qosClass ?? '' },
    // The distance is known for current use only.
    ...amountColumns[resource].filter(
      (one) => one !== distance || (basis === 'now' && order.memoryException === null),
    ),
    ...(isOff ? [kernelColumn] : []),
    ...(resource === 'memory' ? [] : [signalDistance(signal)]),
    {
      title: 'AHEAD BY',
      dropOrder: 1,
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
