import { Command, CommanderError, Help, type HelpConfiguration } from 'commander';
import packageFile from '../../../package.json' with { type: 'json' };
import { describeError, UsageError } from '../../base/foundation/errors.ts';
import { keptOpen } from '../../base/foundation/kept-open.ts';
import { sortBy } from '../../base/foundation/sort.ts';
import { type Clock, parseMoment, systemClock } from '../../base/foundation/time.ts';
import { readWorkloadName } from '../../rank/cluster/names/workload-name.ts';
import { openShiftLoginCommands, openShiftLoginText } from '../../sources/discovery/openshift.ts';
import type { CommandContext, PastedStep } from './options/command-context.ts';
import { checkNameLengths } from './options/name-length.ts';
import { withSwitchValues } from './options/switches.ts';
import { commandNames, similarCommand, withOptionHint } from './options/unknown-command.ts';
import { noteLines } from './terminal/note-lines.ts';
import { wrap } from './terminal/table.ts';
import { layoutOf, processTerminal, type Terminal } from './terminal/terminal.ts';

interface CommandFile {
  /** Adds the options of the command and what it does. */
  define(command: Command, context: CommandContext): void;
}

/**
 * Each command with its file. Only the requested one is loaded, because loading the service takes longer than most
 * answers.
 */
export const commands: Readonly<
  Record<string, readonly [summary: string, load: () => Promise<CommandFile>]>
> = {
  why: ['The same as evictrank NAME', () => import('./commands/why.ts')],
  nodes: ['Show how close each node is to an eviction', () => import('./commands/nodes.ts')],
  node: ['Show the pods of a node in eviction order', () => import('./commands/node.ts')],
  pods: ['List 7-day ratios, QoS classes, groups and ranks', () => import('./commands/pods.ts')],
  pod: ['Explain when and why a pod is evicted, and what helps', () => import('./commands/pod.ts')],
  simulate: ['Show which pods are evicted if more memory is used', () => import('./commands/simulate.ts')],
  protect: ['Find the smallest changes that keep important pods', () => import('./commands/protect.ts')],
  'lose-node': ['Show what is evicted if a node is lost', () => import('./commands/lose-node.ts')],
  admit: ['Show what is evicted if a manifest is applied', () => import('./commands/admit.ts')],
  review: ['Review the capacity of node pools, and recommend requests', () => import('./commands/review.ts')],
  evictions: ['List past evictions, or explain one', () => import('./commands/evictions.ts')],
  backtest: [
    'Check predictions and recommendations against the past',
    () => import('./commands/backtest.ts'),
  ],
  check: ['Check permissions, or the metrics in a Prometheus', () => import('./commands/check.ts')],
  message: ['Explain an eviction message', () => import('./commands/message.ts')],
  thresholds: [
    "Check the eviction thresholds in a kubelet's configuration",
    () => import('./commands/thresholds.ts'),
  ],
  snapshot: ['Save everything known about a cluster to a file', () => import('./commands/snapshot.ts')],
  alerts: ['Print the alert rules, or preview the ratio alerts', () => import('./commands/alerts.ts')],
  serve: ['Export the metrics for Grafana, with an API and a web UI', () => import('./commands/serve.ts')],
  completion: ['Print a completion script for a shell', () => import('./commands/completion.ts')],
  options: ['List connection options and other sources', () => import('./commands/options.ts')],
};

/** The commands in `--help`, by the user's question. `why` is not listed, because a name alone does the same. */
const helpGroups: Readonly<Record<string, readonly string[]>> = {
  'Dashboards, ratio alerts and capacity reviews:': ['pods', 'serve', 'alerts', 'review'],
  'What is in danger now, and what helps?': ['nodes', 'node', 'pod', 'protect'],
  'What happened?': ['evictions', 'message'],
  'What would happen if?': ['simulate', 'admit', 'lose-node'],
  'Is the data right?': ['check', 'thresholds', 'backtest'],
  'Other commands:': ['snapshot', 'completion', 'options'],
};

const helpOrder = [...Object.values(helpGroups).flat(), 'why'];

/** Matches the options that `evictrank pods` has, but `evictrank NAME` doesn't. */
const listOption =
  /^(?:-[Alow]|--(?:all-|min-|no-headers|node(?:=|$)|output|peaks|qos|selector|signal|sort-by|team|watch|workload))/;

/** Options without a value, or with their value in the same word. */
const singleWord =
  /^(?:-[AhVw]|--(?:all-namespaces|help|no-headers|peaks|verbose|version|watch|history)|-\w.+|.*=.*)$/;

/** The words with the command first. As in kubectl, options may precede it, and plurals and TYPE/NAME work. */
function withCommand(words: readonly string[]): readonly string[] {
  let at = 0;
  while (words[at]?.startsWith('-')) at += singleWord.test(words[at] ?? '') ? 1 : 2;
  const [name, ...more] = words.slice(at);
  const options = words.slice(0, at);
  if (name === undefined) {
    if (words.some((word) => /^(?:-h|-V|--help|--version)$/.test(word))) return words;
    return words.some((word) => /^(?:-n|--namespace)/.test(word))
      ? ['pods', ...words]
      : ['nodes', '--overview', ...words];
  }
  if (name === 'version') return ['--version'];
  if (readWorkloadName(name).kind !== undefined && !/^pods?\//.test(name)) {
    const isList = words.some((word) => listOption.test(word));
    return [isList ? 'pods' : 'why', name, ...options, ...more];
  }
  const [, kind, objectName] = /^(node|pod)s?(?:\/(.+))?$/.exec(name) ?? [];
  if (kind !== undefined && objectName !== undefined) return [kind, objectName, ...options, ...more];
  if (!isCommand(name)) return ['why', name, ...options, ...more];
  return [kind !== undefined && hasName(more) ? kind : name, ...options, ...more];
}

function isCommand(word: string): boolean {
  return ['help', '__complete', ...Object.keys(commands)].includes(word);
}

/** Whether the words after `nodes` or `pods` name one of them. `deploy/api` names several. */
function hasName([first, ...more]: readonly string[]): boolean {
  // Options of several values, such as --pods, belong to the plural.
  if (first === undefined || /^--(?:pods|nodes|summary)\b/.test(first)) return false;
  if (!first.startsWith('-')) return /^pods?\//.test(first) || readWorkloadName(first).kind === undefined;
  return hasName(more.slice(singleWord.test(first) ? 0 : 1));
}

/** @throws UsageError for an unknown command after `help`. */
function checkHelpTopic(program: Command, [first, topic]: readonly string[]): void {
  if (
    first !== 'help' ||
    topic === undefined ||
    topic.startsWith('-') ||
    commandNames(program).includes(topic)
  )
    return;
  const meant = similarCommand(program, [topic]) ?? `${program.name()} --help`;
  throw new UsageError(`unknown command ${topic}; did you mean: ${meant}`);
}

const helpLayout: HelpConfiguration = {
  minWidthToWrap: 20,
  // Commander wraps only the cells of its lists. Paragraphs, which get the whole width, are wrapped when they are written.
  boxWrap(this: Help, text, width) {
    return width === this.helpWidth ? text : Help.prototype.boxWrap.call(this, text, width);
  },
  optionDescription: ({ description, argChoices = [], defaultValue }) =>
    [description, argChoices.map((one) => (one === defaultValue ? `${one} (default)` : one)).join(', ')]
      .filter(Boolean)
      .join(': '),
};

/** The errors that mean exit code 2. They are matched by name, so that their modules need not be loaded. */
const badUsage: readonly string[] = ['ConfigError', 'UsageError'];

/** Loads the settings only if there is a variable to check. */
async function variableWarnings({ environment }: Terminal): Promise<readonly string[]> {
  if (!Object.keys(environment).some((name) => name.startsWith('EVICTRANK_'))) return [];
  return (await import('../../base/config/unknown-variables.ts')).unknownVariableWarnings(environment);
}

/** `alerts` and `message` read a source only on request, and then choose its cluster themselves. */
function readsSource(command: Command): boolean {
  const hasSource = command.options.some(({ long }) => long === '--prometheus.service');
  return hasSource && !['alerts', 'message'].includes(command.name());
}

/** Runs the command line. Resolves to its exit code: 0 done, 1 failed, 2 bad usage. */
export async function runProgram(
  given: readonly string[],
  surroundings: { readonly terminal?: Terminal; readonly clock?: Clock; readonly name?: string } = {},
): Promise<number> {
  const { clock = systemClock, name: programName = 'evictrank' } = surroundings;
  const terminal: Terminal = { ...(surroundings.terminal ?? processTerminal()) };
  const words = withCommand(await withSwitchValues(given));
  const layout = { ...layoutOf(terminal), width: terminal.columns ?? 80 };
  let exitCode = 0;
  const notes: string[] = [];
  let lastStep: PastedStep | undefined;
  function tell({ text, commands }: PastedStep): void {
    const lines = [
      ...noteLines(`evictrank: ${terminal.withRunOptions?.(text) ?? text}`, layoutOf(terminal)),
      ...commands.map((one) => `  ${one}`),
    ];
    terminal.note(`${lines.join('\n')}\n`);
  }
  const tellNotes = (): void => {
    for (const text of new Set(notes.splice(0)))
      tell({ text, commands: text === openShiftLoginText ? openShiftLoginCommands : [] });
    if (lastStep !== undefined) tell(lastStep);
    lastStep = undefined;
  };
  const context: CommandContext = {
    terminal,
    clock,
    kubectl: keptOpen(),
    note: (text) => void notes.push(text),
    endWith(step) {
      lastStep = step;
    },
    tellNotes,
    markFailed() {
      exitCode = 1;
    },
  };
  const program: Command = new Command(programName)
    .description(
      "Compares each pod's 7-day memory peak with its request, and ranks pods as the kubelet evicts them: for SRE dashboards, ratio alerts and capacity reviews.",
    )
    .usage('[NAME | command] [options]')
    .commandsGroup('Other commands:')
    .helpCommand(true)
    .version(packageFile.version)
    .exitOverride()
    .showHelpAfterError('(run with --help for usage)')
    .configureOutput({
      writeOut(text) {
        const lines = text.replaceAll(/(?<=\$ |: )evictrank\b/g, programName).split('\n');
        // Lists are wrapped already, and commands stay whole, to be copied.
        const wrapped = lines.flatMap((line) => (line.startsWith(' ') ? line : wrap(line, layout)));
        terminal.write(wrapped.join('\n'));
      },
      // The value may be a secret, as in --prometheus.password=VALUE.
      outputError: (text, write) =>
        write(withOptionHint(text.replace(/^(error: unknown option '[^=']*)=.*'/s, "$1'"), program)),
      writeErr: (text) => terminal.note(text),
      getOutHelpWidth: () => layout.width,
    })
    .configureHelp(helpLayout)
    .addHelpText(
      'after',
      `
Examples:
  $ evictrank pods               # ratio, QoS class, group and rank
  $ evictrank alerts --preview   # which ratio alerts would fire
  $ evictrank review             # capacity, and which requests to change
  $ evictrank                    # what is in danger, and why
  $ evictrank shop/checkout      # any node, pod or workload, running or gone

Exit codes: 0 done, 1 failed, 2 bad usage.`,
    );
  program.hook('preAction', (_program, command) => checkNameLengths(command));
  program.hook('preAction', async (_program, command) => {
    // `serve` writes these warnings to its log instead.
    if (command.name() !== 'serve') notes.push(...(await variableWarnings(terminal)));
  });
  program.hook('preAction', async (_program, command) => {
    Object.assign(context, { given: command.opts() });
    const { commandCompleter } = await import('./options/command-target.ts');
    Object.assign(terminal, { withRunOptions: commandCompleter(command.opts()) });
    const { at } = command.opts<{ at?: string }>();
    if (at === undefined) return;
    const presentMs = clock();
    const atMs = parseMoment(at, presentMs);
    Object.assign(context, { presentMs, clock: () => atMs });
  });
  let hintOnError: string | undefined;
  program.hook('preAction', async (_program, command) => {
    if (!readsSource(command)) return;
    const { chooseCluster, clusterHint } = await import('./reading/choose-cluster.ts');
    await chooseCluster(command, context);
    hintOnError = clusterHint(command);
  });
  try {
    for (const [name, [summary, load]] of sortBy(Object.entries(commands), ([name]) =>
      helpOrder.indexOf(name),
    )) {
      const group = Object.keys(helpGroups).find((title) => helpGroups[title]?.includes(name));
      const command = program.command(name, { hidden: group === undefined }).description(summary);
      if (group !== undefined) command.helpGroup(group);
      if (words.includes(name)) (await load()).define(command, context);
    }
    if (words[0] === '__complete') {
      const { complete } = await import('./commands/completion.ts');
      terminal.write(await complete(program, words.slice(1), terminal.environment));
    } else {
      checkHelpTopic(program, words);
      await program.parseAsync(words, { from: 'user' });
    }
  } catch (error) {
    if (error instanceof CommanderError) {
      // commander has already written its message or the help.
      exitCode = error.exitCode === 0 ? 0 : 2;
    } else {
      notes.push(...describeError(error).split('\n'), ...(hintOnError ? [hintOnError] : []));
      const isUsage = error instanceof Error && badUsage.includes(error.name);
      exitCode = isUsage ? 2 : 1;
    }
  }
  await context.kubectl.close();
  tellNotes();
  return exitCode;
}
