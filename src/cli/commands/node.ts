import { type Command, Option } from 'commander';
import { softText } from '../../advice/node-state.ts';
import { comparatorNames, limitNames } from '../../advice/wording.ts';
import { byHeadroom } from '../../answers/ladder.ts';
import { clusterField } from '../../answers/schema.ts';
import { type RankedLadder, type RankRow, signalLadder } from '../../answers/signal-ladder.ts';
import { formatBounds, formatMebibyteDifference, readableBytes } from '../../foundation/byte-text.ts';
import { UsageError } from '../../foundation/errors.ts';
import type { FilesystemLayout } from '../../kubelet/disk-usage.ts';
import type { ComparatorGroup } from '../../kubelet/rank.ts';
import { isSignal, SIGNALS, type Signal, type StarvedResource } from '../../kubelet/threshold.ts';
import type { Basis } from '../../ranking/snapshot.ts';
import { addExamples, bareName, type CommandContext, chooseNodes } from '../command-context.ts';
import { load, noteProblems, requireHistory } from '../load-source.ts';
import {
  addSourceOptions,
  chooseSource,
  isOfNow,
  noPrometheus,
  type SourceOptions,
} from '../source-options.ts';
import { addTableOptions, dataFormats, print, type TableOptions } from '../terminal/output.ts';
import { actionLines, type Column, table, wrap } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';
import { limitHelp, nodeColumn } from './nodes.ts';
import { distanceHelp, podColumns, podFormats } from './pods.ts';

type ShortName = 'memory' | 'disk' | 'pid';

const shortNames: Readonly<Record<ShortName, Signal>> = {
  memory: 'memory.available',
  disk: 'nodefs.available',
  pid: 'pid.available',
};

interface NodeOptions extends SourceOptions, TableOptions {
  readonly node?: string;
  readonly signal: Signal | ShortName;
  readonly basis: Basis;
  readonly imageFilesystem: 'auto' | FilesystemLayout;
}

/** `evictrank node`: the order in which the kubelet evicts the pods of each node. */
export function define(command: Command, context: CommandContext): void {
  command
    .argument('[NODE]', 'default: all nodes, least headroom first', bareName)
    .addOption(new Option('--node <NAME>').argParser(bareName).hideHelp())
    .addOption(
      new Option('--signal <NAME>', 'resource that runs short')
        .choices([...Object.keys(shortNames), ...Object.keys(SIGNALS)])
        .default('memory'),
    )
    .addOption(
      new Option('--basis <BASIS>', 'usage to rank by, current or highest of the window')
        .choices(['now', 'peak'])
        .default('now'),
    )
    .addOption(
      new Option(
        '--image-filesystem <LAYOUT>',
        'for disk signals: whether images are on the filesystem of the node (single), or on their own with the writable layers (dedicated) or without them (split)',
      )
        .choices(['auto', 'single', 'dedicated', 'split'])
        .default('auto'),
    );
  addSourceOptions(addTableOptions(command));
  command.addHelpText(
    'after',
    `
Pods that share a rank are marked "=". OVER is usage minus request.
AHEAD BY is what the kubelet compares to put a pod before the next one: group (pods over their request are evicted \
first), priority (lower first), amount (higher OVER first).
${distanceHelp}
${limitHelp}`,
  );
  addExamples(command, [
    'evictrank node node-7',
    'evictrank node node-7 --signal disk',
    'evictrank node --prometheus.url=http://localhost:9090 --basis peak --output json',
  ]);
  command.action(async (name: string | undefined, given: NodeOptions) => {
    const signal = isSignal(given.signal) ? given.signal : shortNames[given.signal];
    const { basis, imageFilesystem: layout } = given;
    const source = chooseSource(given, context.terminal.environment);
    if (SIGNALS[signal].resource !== 'memory' && !isOfNow(source)) {
      throw new UsageError(`only the running cluster, or files of it, have data for ${signal}`);
    }
    if (basis === 'peak' && isOfNow(source)) throw new UsageError(noPrometheus);
    const node = name ?? given.node;
    const wanted = { needsWindow: basis === 'peak', scope: { node } };
    const { snapshot } = await load(source, context, wanted);
    if (basis === 'peak') requireHistory(snapshot);
    const nodes = byHeadroom(chooseNodes(snapshot, node));
    const ladders = nodes.map((one) => signalLadder(one, { signal, basis, layout }, snapshot));
    const pods = ladders.flatMap(({ cluster, node, complete, limitedBy, pods }) =>
      pods.map((pod) => ({ ...clusterField(cluster), node, complete, ...pod, limitedBy })),
    );
    const isBare = !given.headers;
    const formats = {
      ...podFormats(pods),
      table: (text: Layout) => ladders.map((one) => rankTable(one, text, basis)).join(isBare ? '' : '\n'),
      ...dataFormats({ nodes: ladders }),
    };
    print(context.terminal, given.output, formats, isBare);
    noteProblems(snapshot, nodes, context);
  });
}

/** In display order. */
const headings: Readonly<Record<ComparatorGroup | 'unknown', string>> = {
  no_stats: 'No stats: evicted first',
  exceeds_request: 'Over its request',
  within_request: 'Within its request',
  unknown: 'Not ranked: its memory request is unknown',
  protected: 'Never evicted: static, mirror or critical',
};

const headingOf = ({ group }: RankRow): string => headings[group ?? 'unknown'];

const { rank, name, priority, used, request, distance } = podColumns;
const over: Column<RankRow> = {
  title: 'OVER',
  align: 'right',
  dropOrder: 6,
  text: ({ overRequestBytes }) =>
    overRequestBytes === null ? '?' : formatMebibyteDifference(overRequestBytes),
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

function rankTable(ladder: RankedLadder, layout: Layout, basis: Basis): string {
  const { pods, pageCacheNote, actions, softThreshold, signal = 'memory.available' } = ladder;
  const { resource } = SIGNALS[signal];
  const columns: readonly Column<RankRow>[] = [
    ...[rank, name, priority],
    { title: 'QOS', dropOrder: 1, text: ({ qosClass }) => qosClass ?? '' },
    // The distance is known for current use only.
    ...amountColumns[resource].filter((one) => one !== distance || basis === 'now'),
    {
      title: 'AHEAD BY',
      dropOrder: 2,
      text: ({ decidedBy }) => (decidedBy === null ? '' : comparatorNames[decidedBy]),
    },
  ];
  if (layout.isBare) return `${table(columns, pods, layout).join('\n')}\n`;
  const lines = wrap(titleOf(ladder), layout, { hang: 2 }).map(layout.colors.bold);
  if (softThreshold !== null) lines.push(...wrap(`${softText(softThreshold)}.`, layout));
  if (pageCacheNote !== null) lines.push(...wrap(pageCacheNote, layout));
  if (pods.length === 0) lines.push('  no pods');
  else if (pods.every(({ group }) => group === null)) {
    lines.push(`  not ranked: usage or requests of its ${pods.length} pods are unknown`);
  } else if (resource === 'pids') {
    // Processes can't be requested, so there are no groups.
    lines.push(...table(columns, pods, layout));
  } else {
    const grouped = Object.values(headings).flatMap((heading) =>
      pods.filter((pod) => headingOf(pod) === heading),
    );
    lines.push(...table(columns, grouped, layout, headingOf));
  }
  lines.push(...actionLines(actions, layout));
  return `${lines.join('\n')}\n`;
}

function titleOf(ladder: RankedLadder): string {
  const { signal, imageFilesystem, availableBytes, thresholdBytes } = ladder;
  const { headroomBytes, headroomIsUpperBound, limitedBy, thresholdSource, complete } = ladder;
  // If pods reach their own limit first, the memory of the node doesn't explain the headroom.
  const isOfNode = limitedBy !== 'allocatableMemory.available';
  const isDefault = thresholdSource === 'default' ? ' (default)' : '';
  const facts = [
    signal,
    imageFilesystem && `image filesystem ${imageFilesystem}`,
    isOfNode && availableBytes !== null && `${readableBytes(availableBytes)} available`,
    isOfNode && thresholdBytes !== null && `hard threshold ${readableBytes(thresholdBytes)}${isDefault}`,
    headroomBytes !== null &&
      (headroomBytes < 0
        ? 'threshold met'
        : `headroom ${formatBounds(headroomIsUpperBound ? undefined : headroomBytes, headroomBytes)}`),
    limitedBy && limitNames[limitedBy],
    !complete && 'incomplete',
  ].filter(Boolean);
  const name = nodeColumn.text(ladder);
  return facts.length === 0 ? name : `${name}: ${facts.join(', ')}`;
}
