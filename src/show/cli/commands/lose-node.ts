import type { Command } from 'commander';
import { loseNodes } from '../../../plan/placement/node-loss.ts';
import { clustersIn } from '../../../rank/ranking/ranked-node.ts';
import { withVolumes } from '../../../sources/review/constraints.ts';
import { withPastNodes } from '../../../sources/review/scheduling.ts';
import { clusterField } from '../../answers/schema.ts';
import { addExamples, bareName, type CommandContext, chooseNodes } from '../options/command-context.ts';
import { addSourceOptions, type SourceOptions } from '../options/source-options.ts';
import { chooseSource } from '../reading/choose-source.ts';
import { loadForPlacement, requireHosts } from '../reading/load-placement.ts';
import { noteProblems, sourceContext } from '../reading/load-source.ts';
import { withClusterHead } from '../terminal/cluster-head.ts';
import { dataFormats, type OutputOptions, outputOption, print } from '../terminal/output.ts';
import { lossFinding } from '../views/lose-node.ts';

type LoseNodeOptions = SourceOptions & OutputOptions;

/** `evictrank lose-node`: where the pods of a lost node start again, and which pods are evicted for them. */
export function define(command: Command, context: CommandContext): void {
  command
    .argument('<NODE...>', 'nodes lost at the same time, such as those of a zone')
    .addOption(outputOption('markdown'));
  addSourceOptions(command);
  addExamples(command, [
    'evictrank lose-node node-7',
    'evictrank lose-node $(kubectl get nodes -l topology.kubernetes.io/zone=eu-1a -o name)',
  ]);
  command.action(async (names: readonly string[], given: LoseNodeOptions) => {
    const source = chooseSource(given, context);
    const loaded = await loadForPlacement(source, context);
    const scheduling = await withVolumes(loaded, loaded.fallback ?? source, sourceContext(context));
    const snapshot = await withPastNodes(loaded.snapshot, loaded.fallback ?? source, sourceContext(context));
    const byName = Map.groupBy(snapshot.nodes, ({ node }) => node.name);
    const lost = names.map(bareName).flatMap((name) => byName.get(name) ?? chooseNodes(snapshot, name));
    const result = loseNodes(snapshot.nodes, [...new Set(lost)], scheduling);
    if (result.pending.length > 0 && result.unknownNodes.length > 0) requireHosts(snapshot, source);
    const [cluster] = clustersIn(snapshot.nodes);
    const formats = { ...lossFinding(result), ...dataFormats({ ...clusterField(cluster), ...result }) };
    print(context.terminal, given.output, withClusterHead(cluster, formats));
    noteProblems({ snapshot, source }, context);
  });
}
