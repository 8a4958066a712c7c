import { type Command, Option } from 'commander';
import { UsageError } from '../../../base/foundation/errors.ts';
import { withRecentEnds } from '../../../sources/incidents/recent-ends.ts';
import { isWithoutHistory } from '../../../sources/source.ts';
import { signalChoice } from '../../answers/signals/signal-choice.ts';
import { addExamples, type CommandContext } from '../options/command-context.ts';
import { type SignalOptions, signalOption } from '../options/signal-option.ts';
import { addSourceOptions, type SourceOptions } from '../options/source-options.ts';
import { chooseSource, noPrometheus } from '../reading/choose-source.ts';
import { prefersPrometheus } from '../reading/first-answer.ts';
import { loadPoolNames } from '../reading/load-pools.ts';
import { noteProblems, sourceContext } from '../reading/load-source.ts';
import { loadRounds, type WatchOptions, watchHelp } from '../reading/watch.ts';
import { addTableOptions, print, type TableOptions, verboseOption } from '../terminal/output.ts';
import { nodeFormats } from '../views/nodes.ts';

interface NodesOptions extends SourceOptions, TableOptions, SignalOptions, WatchOptions {
  readonly selector?: string;
  readonly history?: true;
  readonly verbose?: true;
  /** True if the user ran `evictrank` without a command. */
  readonly overview?: true;
}

/** `evictrank nodes`, and `evictrank` alone: how close each node is to an eviction, and which pod is next. */
export function define(command: Command, context: CommandContext): void {
  command
    .option('-l, --selector <LABELS>', 'only nodes with these labels, such as pool=web')
    .addOption(signalOption('the worst of each node'))
    .option('--history', 'use Prometheus, and add the last 7 days of each node')
    .option('-w, --watch', watchHelp)
    .addOption(verboseOption())
    .addOption(new Option('--overview').hideHelp());
  addSourceOptions(addTableOptions(command));
  command.addHelpText(
    'after',
    `
HEADROOM is how much more memory the pods of the node can use before the first eviction.
If disk space, inodes or process IDs are in greater danger, LIMITED BY names that signal, and HEADROOM and NEXT POD refer to it.
LOWEST is the lowest memory headroom of the window, and AT THRESHOLD the days on which none was left.
FIRST AT PEAKS is evicted first if every pod is at its peak.`,
  );
  addExamples(command, ['evictrank nodes -l pool=web --watch', 'evictrank nodes -o name | head -3']);
  command.action(async (given: NodesOptions) => {
    const { terminal } = context;
    const source = chooseSource(given, context, { needsHistory: given.history ?? false });
    const scope = { nodeLabels: given.selector };
    if (scope.nodeLabels !== undefined && source.kind !== 'live') {
      throw new UsageError('--selector works only with the running cluster: no other source has node labels');
    }
    if (given.history && isWithoutHistory(source)) throw new UsageError(noPrometheus);
    const readsHistory = !isWithoutHistory(source) && (given.history ?? given.output === 'wide');
    const needs = {
      scope,
      needsWindow: readsHistory,
      needsNodeDays: readsHistory,
      prefersPrometheus: prefersPrometheus(given),
    };
    for await (const loaded of loadRounds(source, context, needs, given)) {
      const snapshot = await withRecentEnds(loaded, source, sourceContext(context));
      // A snapshot of a running cluster has no history.
      const showsHistory = given.history ?? (readsHistory && snapshot.windowCoverageRatio > 0);
      const showsPools = source.kind === 'prometheus' && given.output !== 'table' && given.output !== 'name';
      const formats = nodeFormats(snapshot, {
        choice: given.signal && signalChoice(given.signal),
        hasHistory: showsHistory,
        pools: showsPools ? await loadPoolNames({ snapshot, source, context }) : undefined,
        isOverview: given.overview === true && !showsHistory && given.signal === undefined,
      });
      print(terminal, given.output, formats, given);
      if (snapshot.nodes.length === 0) context.note('no nodes found');
      noteProblems({ snapshot, source: loaded.fallback ?? source }, context);
    }
  });
}
