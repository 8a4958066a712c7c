import { type Command, Option } from 'commander';
import { byHeadroom } from '../../answers/ladder.ts';
import { clusterField } from '../../answers/schema.ts';
import { signalLadder } from '../../answers/signal-ladder.ts';
import { UsageError } from '../../foundation/errors.ts';
import type { FilesystemLayout } from '../../kubelet/disk-usage.ts';
import { isSignal, SIGNALS, type Signal } from '../../kubelet/threshold.ts';
import type { Basis } from '../../ranking/snapshot.ts';
import { isOfNow } from '../../sources/source.ts';
import { addExamples, bareName, type CommandContext, chooseNodes } from '../command-context.ts';
import { load, noteProblems, requireHistory } from '../load-source.ts';
import { addSourceOptions, chooseSource, noPrometheus, type SourceOptions } from '../source-options.ts';
import { addTableOptions, dataFormats, print, type TableOptions } from '../terminal/output.ts';
import type { Layout } from '../terminal/terminal.ts';
import { rankTable } from '../views/node.ts';
import { limitHelp } from '../views/nodes.ts';
import { distanceHelp, podFormats } from '../views/pods.ts';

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
