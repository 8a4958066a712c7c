import type { Command } from 'commander';
import { isCriticalPod } from '../../kubelet/critical.ts';
import { addExamples, type CommandContext } from '../command-context.ts';
import { load, noteProblems } from '../load-source.ts';
import { addSelection, noteNamespace, type Selection } from '../selection.ts';
import { addSourceOptions, chooseSource, type SourceOptions } from '../source-options.ts';
import { addTableOptions, print, type TableOptions } from '../terminal/output.ts';
import { limitHelp } from '../views/nodes.ts';
import { distanceHelp, podFormats, podRow, selectPods } from '../views/pods.ts';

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
