import { type Command, Option } from 'commander';
import { type OutlookFacts, outlookFacts } from '../../answers/node-outlook.ts';
import { clusterField, written } from '../../answers/schema.ts';
import { nodesInOrder, signalChoice, signalNamed } from '../../answers/signal-choice.ts';
import { nodeOrders, requireLayout } from '../../answers/signal-order.ts';
import { describeError, EvictrankError, UsageError } from '../../foundation/errors.ts';
import type { FilesystemLayout } from '../../kubelet/disk-usage.ts';
import { isDiskOrPidSignal } from '../../kubelet/threshold.ts';
import type { Basis, RankedNode, Snapshot } from '../../ranking/snapshot.ts';
import { type NodeHistory, readNodeHistory } from '../../sources/node-history.ts';
import { isOfNow, type Source } from '../../sources/source.ts';
import { addExamples, bareName, type CommandContext, chooseNodes } from '../command-context.ts';
import { load, noteProblems, requireHistory, sourceContext } from '../load-source.ts';
import { type SignalOptions, signalOption } from '../signal-option.ts';
import { addSourceOptions, chooseSource, noPrometheus, type SourceOptions } from '../source-options.ts';
import { addTableOptions, dataFormats, print, type TableOptions } from '../terminal/output.ts';
import type { Layout } from '../terminal/terminal.ts';
import { rankTable } from '../views/node.ts';
import { outlookText } from '../views/node-outlook.ts';
import { foldedMemoryLines, nodeText } from '../views/node-signals.ts';
import { limitHelp } from '../views/nodes.ts';
import { distanceHelp, podFormats } from '../views/pods.ts';

interface NodeOptions extends SourceOptions, TableOptions, SignalOptions {
  readonly node?: string;
  readonly history?: true;
  readonly basis: Basis;
  readonly imageFilesystem: 'auto' | FilesystemLayout;
}

/** `evictrank node`: the order in which the kubelet evicts the pods of each node. */
export function define(command: Command, context: CommandContext): void {
  command
    .argument('[NODE]', 'default: all nodes, those in danger first', bareName)
    .addOption(new Option('--node <NAME>').argParser(bareName).hideHelp())
    .option('--history', 'use Prometheus, which adds what grew on NODE and its last 7 days')
    .addOption(signalOption('memory, and any other in danger'))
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
KERNEL is the rank in the kernel's order, on nodes without a memory threshold.
${distanceHelp}
${limitHelp}`,
  );
  addExamples(command, [
    'evictrank node node-7',
    'evictrank node node-7 --signal disk',
    'evictrank node --prometheus.url=http://localhost:9090 --basis peak --output json',
  ]);
  command.action(async (name: string | undefined, given: NodeOptions) => {
    const signal = signalNamed(given.signal);
    const { basis, imageFilesystem: layout } = given;
    const needsHistory = given.history ?? basis === 'peak';
    const source = chooseSource(given, context, { needsHistory });
    if (basis === 'peak' && isDiskOrPidSignal(signal)) {
      throw new UsageError(`only memory has peaks: omit --basis for ${signal}`);
    }
    if (needsHistory && isOfNow(source)) throw new UsageError(noPrometheus);
    const node = name ?? given.node;
    // The history of a named node is read separately.
    const needsNodeDays = given.history === true && node === undefined;
    const wanted = { needsWindow: basis === 'peak' || needsNodeDays, needsNodeDays, scope: { node } };
    const { snapshot, fallback } = await load(source, context, wanted);
    if (basis === 'peak') requireHistory(snapshot);
    const nodes = nodesInOrder(chooseNodes(snapshot, node), given.signal && signalChoice(given.signal));
    const choice = { signal: given.signal, basis, layout };
    if (isOfNow(source)) for (const one of nodes) requireLayout(one, choice);
    const histories = await Promise.all(
      nodes.map((ranked) =>
        node === undefined ? { ranked } : historyOf(ranked, snapshot, fallback ?? source, context),
      ),
    );
    const answers = nodes.map((ranked, i) => ({
      ranked,
      history: histories[i] as NodeHistory,
      ...nodeOrders(ranked, choice, snapshot),
    }));
    const orders = answers.map(({ chosen, others, actions, history }) => ({
      ...chosen,
      actions,
      ...written<OutlookFacts>(outlookFacts(history.ranked)),
      cause: history.cause ?? null,
      ...(others.length > 0 && { otherSignals: others }),
    }));
    const pods = orders.flatMap(({ cluster, node, complete, limitedBy, pods }) =>
      // The order of the fields is that of the CSV columns.
      pods.map(({ kernelRank, ...pod }) => ({
        ...clusterField(cluster),
        node,
        complete,
        ...pod,
        limitedBy,
        ...(kernelRank !== undefined && { kernelRank }),
      })),
    );
    const isBare = !given.headers;
    const formats = {
      ...podFormats(pods),
      table: (text: Layout) =>
        answers
          .map(({ ranked, chosen, others, history }) => {
            if (isBare) return rankTable(chosen, text, basis);
            const folded = needsHistory ? [] : foldedMemoryLines(ranked, others, text);
            const moment = { basis, isPast: snapshot.isPast };
            return folded.length > 0
              ? `${nodeText(ranked, others, text, moment)}\n${folded.join('\n')}\n`
              : nodeText(ranked, [...others, chosen], text, moment) + outlookText(history, snapshot, text);
          })
          .join(isBare ? '' : '\n'),
      ...dataFormats({ nodes: orders }),
    };
    print(context.terminal, given.output, formats, isBare);
    noteProblems(snapshot, nodes, context);
  });
}

/** The order is shown even if the history cannot be read. */
async function historyOf(
  ranked: RankedNode,
  snapshot: Snapshot,
  source: Source,
  context: CommandContext,
): Promise<NodeHistory> {
  if (source.kind !== 'prometheus' || ranked.pods.length === 0) return { ranked };
  try {
    return await readNodeHistory(ranked, snapshot, source, sourceContext(context));
  } catch (error) {
    if (!(error instanceof EvictrankError)) throw error;
    context.note(`the history of ${ranked.node.name} is unknown: ${describeError(error)}`);
    return { ranked };
  }
}
