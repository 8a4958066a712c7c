import { type Command, Option } from 'commander';
import { clusterField } from '../../answers/schema.ts';
import { nodesInOrder } from '../../answers/signal-choice.ts';
import { type RankedLadder, requireLayout, signalLadder } from '../../answers/signal-ladder.ts';
import { UsageError } from '../../foundation/errors.ts';
import type { FilesystemLayout } from '../../kubelet/disk-usage.ts';
import { isPressureSignal, type Signal } from '../../kubelet/threshold.ts';
import type { Basis, RankedNode } from '../../ranking/snapshot.ts';
import { isDanger, verdictsByCondition } from '../../ranking/worst-signal.ts';
import { isOfNow } from '../../sources/source.ts';
import { addExamples, bareName, type CommandContext, chooseNodes } from '../command-context.ts';
import { load, noteProblems, requireHistory } from '../load-source.ts';
import { type SignalOptions, signalChoice, signalNamed, signalOption } from '../signal-option.ts';
import { addSourceOptions, chooseSource, noPrometheus, type SourceOptions } from '../source-options.ts';
import { addTableOptions, dataFormats, print, type TableOptions } from '../terminal/output.ts';
import type { Layout } from '../terminal/terminal.ts';
import { rankTable } from '../views/node.ts';
import { nodeText } from '../views/node-signals.ts';
import { limitHelp } from '../views/nodes.ts';
import { distanceHelp, podFormats } from '../views/pods.ts';

interface NodeOptions extends SourceOptions, TableOptions, SignalOptions {
  readonly node?: string;
  readonly basis: Basis;
  readonly imageFilesystem: 'auto' | FilesystemLayout;
}

/** `evictrank node`: the order in which the kubelet evicts the pods of each node. */
export function define(command: Command, context: CommandContext): void {
  command
    .argument('[NODE]', 'default: all nodes, those in danger first', bareName)
    .addOption(new Option('--node <NAME>').argParser(bareName).hideHelp())
    .addOption(signalOption('memory, and any other that is in danger'))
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
    const signal = signalNamed(given.signal);
    const { basis, imageFilesystem: layout } = given;
    const source = chooseSource(given, context.terminal.environment, { needsHistory: basis === 'peak' });
    if (basis === 'peak' && isPressureSignal(signal)) {
      throw new UsageError(`only memory has peaks: omit --basis for ${signal}`);
    }
    if (basis === 'peak' && isOfNow(source)) throw new UsageError(noPrometheus);
    const node = name ?? given.node;
    const wanted = { needsWindow: basis === 'peak', scope: { node } };
    const { snapshot } = await load(source, context, wanted);
    if (basis === 'peak') requireHistory(snapshot);
    const nodes = nodesInOrder(chooseNodes(snapshot, node), signalChoice(given));
    if (isOfNow(source)) for (const one of nodes) requireLayout(one, { signal, basis, layout });
    const ladderFor = (one: RankedNode, shown: Signal): RankedLadder =>
      signalLadder(one, { signal: shown, basis, layout }, snapshot);
    const answers = nodes.map((ranked) => ({
      ranked,
      ladder: ladderFor(ranked, signal),
      others: given.signal === undefined ? otherDangers(ranked).map((other) => ladderFor(ranked, other)) : [],
    }));
    const ladders = answers.map(({ ladder, others }) => ({
      ...ladder,
      ...(others.length > 0 && { otherSignals: others }),
    }));
    const pods = ladders.flatMap(({ cluster, node, complete, limitedBy, pods }) =>
      pods.map((pod) => ({ ...clusterField(cluster), node, complete, ...pod, limitedBy })),
    );
    const isBare = !given.headers;
    const formats = {
      ...podFormats(pods),
      table: (text: Layout) =>
        answers
          .map(({ ranked, ladder, others }) =>
            isBare ? rankTable(ladder, text, basis) : nodeText(ranked, [...others, ladder], text, basis),
          )
          .join(isBare ? '' : '\n'),
      ...dataFormats({ nodes: ladders }),
    };
    print(context.terminal, given.output, formats, isBare);
    noteProblems(snapshot, nodes, context);
  });
}

/** The signals other than memory that are in danger. */
function otherDangers(ranked: RankedNode): readonly Signal[] {
  return verdictsByCondition(ranked)
    .filter(({ signal, state }) => isPressureSignal(signal) && isDanger(state))
    .map(({ signal }) => signal);
}
