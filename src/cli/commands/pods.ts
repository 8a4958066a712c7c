import type { Command } from 'commander';
import { asUsage, priorityOf } from '../../advice/scenario.ts';
import { type LadderPod, ladderPodOf, nodeFacts } from '../../answers/ladder.ts';
import type { NodeRow } from '../../answers/nodes.ts';
import { clusterField, written } from '../../answers/schema.ts';
import { formatBounds, formatMebibytes } from '../../foundation/byte-text.ts';
import { isCriticalPod } from '../../kubelet/critical.ts';
import type { RankedNode, RankedPod, Snapshot } from '../../ranking/snapshot.ts';
import { addExamples, type CommandContext } from '../command-context.ts';
import { load, noteProblems } from '../load-source.ts';
import { addSourceOptions, chooseSource, type SourceOptions } from '../source-options.ts';
import {
  type Answer,
  addTableOptions,
  csvText,
  dataFormats,
  print,
  type TableOptions,
} from '../terminal/output.ts';
import { type Column, mebibytes, table } from '../terminal/table.ts';
import { limitColumn, limitHelp, nodeColumn } from './nodes.ts';

export const distanceHelp =
  "DISTANCE is how much more memory the node's pods can use before the kubelet evicts the pod.";

type PodsOptions = SourceOptions & TableOptions & Selection;

/** `evictrank pods`, and `evictrank -n NAMESPACE`: pods of all nodes, the next to be evicted first. */
export function define(command: Command, context: CommandContext): void {
  addTableOptions(addSelection(command, 'pods'));
  addSourceOptions(command);
  command.addHelpText(
    'after',
    `
${distanceHelp}
${limitHelp}`,
  );
  addExamples(command, ['evictrank pods -n prod', 'evictrank pods --min-priority 1000 | head']);
  command.action(async (given: PodsOptions) => {
    const { namespace } = given;
    const scope = { pod: namespace && `${namespace}/` };
    const { snapshot } = await load(chooseSource(given, context.terminal.environment), context, { scope });
    const nodes = snapshot.nodes.filter(({ pods }) => pods.length > 0);
    const pods = nodes.flatMap((node) =>
      node.pods.filter(({ pod }) => !isCriticalPod(pod)).map((ranked) => podRow(node, ranked)),
    );
    print(context.terminal, given.output, podFormats(selectPods(pods, given)), !given.headers);
    noteNamespace(snapshot, given, context);
    noteProblems(snapshot, nodes, context);
  });
}

/** Which pods are shown. */
export interface Selection {
  readonly namespace?: string;
  readonly minPriority?: number;
}

export function addSelection(command: Command, pods: string): Command {
  return command
    .option('-n, --namespace <NAME>', `only ${pods} in this namespace`)
    .option('--min-priority <N>', `only ${pods} with this priority or higher`, (text) =>
      asUsage('--min-priority', () => priorityOf(text)),
    );
}

/** As in kubectl, a namespace without pods is no error, but it may be mistyped. */
export function noteNamespace({ nodes }: Snapshot, { namespace }: Selection, { note }: CommandContext): void {
  const isEmpty = nodes.every(({ pods }) => pods.every(({ pod }) => pod.namespace !== namespace));
  if (namespace !== undefined && isEmpty) note(`no pods found in namespace ${namespace}`);
}

/** A pod in a table of several nodes. */
export type PodRow = LadderPod & Pick<NodeRow, 'cluster' | 'node' | 'limitedBy'>;

export function podRow(node: RankedNode, ranked: RankedPod): PodRow {
  const { limitedBy } = nodeFacts(node);
  const place = { ...clusterField(node.node.cluster), node: node.node.name, limitedBy };
  return written<PodRow>({ ...place, ...ladderPodOf(ranked, 'now') });
}

/** The next to be evicted first, those with unknown distance last. */
export function selectPods(pods: readonly PodRow[], { namespace, minPriority }: Selection): PodRow[] {
  const distanceOf = ({ distanceBytes, distanceAtMostBytes }: PodRow): number =>
    distanceBytes ?? distanceAtMostBytes ?? Number.MAX_VALUE;
  return pods
    .filter((pod) => pod.namespace === (namespace ?? pod.namespace))
    .filter((pod) => pod.priority >= (minPriority ?? pod.priority))
    .sort((a, b) => distanceOf(a) - distanceOf(b) || (a.rank ?? 0) - (b.rank ?? 0));
}

/** Columns of every table of pods. On a narrow terminal, those with the lowest `dropOrder` are dropped first. */
export const podColumns = {
  rank: {
    title: '#',
    align: 'right',
    text: ({ rank, tied }) => (rank === null ? '-' : `${rank}${tied ? '=' : ''}`),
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
} as const satisfies Record<string, Column<LadderPod>>;

const { name, priority, rank, distance, used, request } = podColumns;
const columns: readonly Column<PodRow>[] = [
  ...[name, priority, nodeColumn, rank, distance, limitColumn],
  ...[used, request].map((column) => ({ ...column, isWide: true as const })),
];

export function podFormats(pods: readonly PodRow[]): Answer {
  return {
    table: (layout) => [...table(columns, pods, layout), ''].join('\n'),
    name: () => pods.map(({ pod }) => `pod/${pod}\n`).join(''),
    ...dataFormats({ pods }),
    csv: () => csvText(Object.keys(pods[0] ?? {}), pods),
  };
}
