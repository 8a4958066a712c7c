import type { Command } from 'commander';
import { mebibyte } from '../../../base/foundation/byte-units.ts';
import { UsageError } from '../../../base/foundation/errors.ts';
import { readText } from '../../../base/foundation/files.ts';
import type { RankedNode } from '../../../rank/ranking/ranked-node.ts';
import { addExamples, bareName, type CommandContext, chooseNodes } from '../options/command-context.ts';
import { kubectlFlags } from '../options/repeated-flags.ts';
import { addSourceOptions, fileFlags, type SourceOptions } from '../options/source-options.ts';
import { chooseCluster } from '../reading/choose-cluster.ts';
import { chooseSource } from '../reading/choose-source.ts';
import { load } from '../reading/load-source.ts';
import { type OutputOptions, outputOption, print } from '../terminal/output.ts';
import { meaningFormats } from '../views/message.ts';

/** The input is limited, because the search for messages keeps several copies of the text in memory. */
const longestTextBytes = 16 * mebibyte;

interface MessageOptions extends SourceOptions, OutputOptions {
  readonly node?: string;
}

/** `evictrank message`: explains the message of an evicted pod, or the order in the kubelet's log. */
export function define(command: Command, context: CommandContext): void {
  command
    .argument(
      '[TEXT]',
      'message, description or events of a pod, or the log of a kubelet; default: standard input',
    )
    .option('--node <NAME>', 'compare a logged order with the predicted order of this node', bareName)
    .addOption(outputOption());
  addSourceOptions(command);
  addExamples(command, [
    `evictrank message "$(kubectl get pod api-7d9f -o jsonpath='{.status.message}')"`,
    'kubectl get events -A | evictrank message',
    "journalctl -u kubelet | grep 'ranked for eviction' | tail -1 | evictrank message --node node-7",
  ]);
  command.action(async (text: string | undefined, given: MessageOptions) => {
    if (text === undefined && process.stdin.isTTY)
      throw new UsageError('no message: pass it as an argument or on standard input');
    const message = text === undefined || text === '-' ? await readText('-', longestTextBytes) : text;
    const nodes = await nodesToCompare(command, context);
    print(context.terminal, given.output, meaningFormats(message, nodes));
  });
}

const comparingOptions = ['node', 'at', 'prometheus.url', 'prometheus.service', 'config.file'] as const;

/** Reads the nodes only if an option names a node, a time or a source, so that a message alone never waits for a cluster. */
async function nodesToCompare(
  command: Command,
  context: CommandContext,
): Promise<readonly RankedNode[] | undefined> {
  const given = command.opts<MessageOptions>();
  const isWanted =
    comparingOptions.some((name) => given[name] !== undefined) ||
    fileFlags(given).length > 0 ||
    kubectlFlags(given).length > 0;
  if (!isWanted) return undefined;
  await chooseCluster(command, context);
  const node = given.node;
  const source = chooseSource(given, context);
  const { snapshot } = await load(source, context, { scope: { node } });
  return chooseNodes(snapshot, node);
}
