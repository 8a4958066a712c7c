import { type Command, Option } from 'commander';
import { UsageError } from '../../../base/foundation/errors.ts';
import { isDiskOrPidSignal } from '../../../base/kubelet/threshold.ts';
import { wholeNodeName } from '../../../explain/advice/names/named-subject.ts';
import { isWithoutHistory } from '../../../sources/source.ts';
import { signalNamed } from '../../answers/signals/signal-choice.ts';
import { addExamples, bareName, type CommandContext } from '../options/command-context.ts';
import { signalOption } from '../options/signal-option.ts';
import { addSourceOptions, type SourceOptions } from '../options/source-options.ts';
import { chooseSource, noPrometheus } from '../reading/choose-source.ts';
import { prefersPrometheus } from '../reading/first-answer.ts';
import { load, requireHistory } from '../reading/load-source.ts';
import { explainNodes, type OrderOptions } from '../subject/explain-node.ts';
import { addTableOptions, verboseOption } from '../terminal/output.ts';
import { distanceHelp } from '../views/pods.ts';

interface NodeOptions extends SourceOptions, OrderOptions {
  readonly history?: true;
}

/** `evictrank node`: the order in which the kubelet evicts the pods of each node. */
export function define(command: Command, context: CommandContext): void {
  command
    .argument('[NODE]', 'default: all nodes, those in danger first', bareName)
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
  addSourceOptions(addTableOptions(command.addOption(verboseOption())));
  command.addHelpText(
    'after',
    `
Pods that share a rank are marked "=". OVER is usage minus request.
AHEAD BY is what the kubelet compares to put a pod before the next one: group (pods over their request are evicted \
first), priority (lower first), amount (higher OVER first).
KERNEL is the rank in the kernel's order, on nodes without a memory threshold.
${distanceHelp}
LIMITED BY is what runs out first: the memory of the node, or the part of it that pods can use (allocatable).`,
  );
  addExamples(command, [
    'evictrank node node-7',
    'evictrank node node-7 --signal disk',
    'evictrank node --prometheus.url=http://localhost:9090 --basis peak --output json',
  ]);
  command.action(async (node: string | undefined, given: NodeOptions) => {
    const signal = signalNamed(given.signal);
    const { basis } = given;
    const needsHistory = given.history ?? basis === 'peak';
    const source = chooseSource(given, context, { needsHistory });
    if (basis === 'peak' && isDiskOrPidSignal(signal)) {
      throw new UsageError(`only memory has peaks: omit --basis for ${signal}`);
    }
    if (needsHistory && isWithoutHistory(source)) throw new UsageError(noPrometheus);
    // The history of a named node is read separately.
    const needsNodeDays = given.history === true && node === undefined;
    const wanted = { needsWindow: basis === 'peak' || needsNodeDays, needsNodeDays, scope: { node } };
    const loaded = await load(source, context, {
      ...wanted,
      topicOf: ({ nodes }) => ({ node: wholeNodeName(nodes, node ?? '') }),
      prefersPrometheus: node !== undefined && given.imageFilesystem === 'auto' && prefersPrometheus(given),
    });
    if (basis === 'peak') requireHistory(loaded.snapshot);
    await explainNodes(node, given, { source, loaded }, context);
  });
}
