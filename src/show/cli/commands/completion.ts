import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { Argument, type Command } from 'commander';
import { addExamples, type CommandContext } from '../options/command-context.ts';
import { kubectlFlags } from '../options/repeated-flags.ts';

/**
 * Each script runs `evictrank __complete`, which answers as kubectl does: one `CHOICE<tab>DESCRIPTION` per line, and then `:4`,
 * which means "don't complete file names".
 */
const scripts: Readonly<Record<string, string>> = {
  bash: `_evictrank() {
  local IFS=$'\\n' word="\${COMP_WORDS[COMP_CWORD]}"
  COMPREPLY=($(compgen -W "$(evictrank __complete "\${COMP_WORDS[@]:1:COMP_CWORD}" | grep -v '^:' | cut -f1)" -- "$word"))
}
complete -o default -F _evictrank evictrank
`,
  zsh: `#compdef evictrank
_evictrank() {
  compadd -- \${(f)"$(evictrank __complete "\${(@)words[2,CURRENT]}" | grep -v '^:' | cut -f1)"}
}
compdef _evictrank evictrank
`,
  fish: `complete -c evictrank -f -a '(evictrank __complete (commandline -opc)[2..-1] (commandline -ct) | string match -v ":*")'
`,
  kubectl: `#!/bin/sh
exec kubectl evictrank __complete "$@"
`,
};

export function define(command: Command, { terminal }: CommandContext): void {
  command.addArgument(
    new Argument('<bash|zsh|fish|kubectl>', 'shell, or kubectl for the plugin').choices(Object.keys(scripts)),
  );
  addExamples(command, [
    'source <(evictrank completion bash)',
    'kubectl evictrank completion kubectl > ~/.local/bin/kubectl_complete-evictrank',
    'chmod +x ~/.local/bin/kubectl_complete-evictrank',
  ]);
  command.action((shell: string) => terminal.write(scripts[shell] ?? ''));
}

export async function complete(
  program: Command,
  words: readonly string[],
  environment: NodeJS.ProcessEnv,
): Promise<string> {
  const [current = '', previous] = words.toReversed();
  const command = program.commands.find((one) => words.slice(0, -1).includes(one.name()));
  const option = command?.options.find((one) => one.required && [one.long, one.short].includes(previous));
  const choices = async (): Promise<readonly string[]> => {
    if (command === undefined) {
      // No command is named yet, but the current word may be the value of an option that precedes it.
      const question = questions[previous === '-n' ? 'namespace' : (previous?.replace('--', '') ?? '')];
      if (question !== undefined) return askKubectl([...question, current], environment);
      return program.commands.map((one) => `${one.name()}\t${one.description()}`);
    }
    if (option?.argChoices !== undefined) return option.argChoices;
    if (option === undefined && current.startsWith('-')) {
      return command.options.filter(({ hidden }) => !hidden).map((one) => `${one.long}\t${one.description}`);
    }
    command.parseOptions(words.slice(0, option === undefined ? -1 : -2));
    const { namespace, ...given } = command.opts();
    const flags = [...kubectlFlags(given), ...(namespace === undefined ? [] : [`--namespace=${namespace}`])];
    const question = questions[option?.attributeName() ?? command.name()];
    return question === undefined ? [] : askKubectl([...flags, ...question, current], environment);
  };
  return [...(await choices()).filter((line) => line.startsWith(current)), ':4', ''].join('\n');
}

/** kubectl completes the names of objects and contexts. These are the arguments that it needs for each kind of name. */
const questions: Readonly<Record<string, readonly string[]>> = {
  node: ['get', 'nodes'],
  pod: ['get', 'pods'],
  namespace: ['get', 'namespaces'],
  context: ['--context'],
};

/** Empty if kubectl fails or is slow. */
async function askKubectl(words: readonly string[], env: NodeJS.ProcessEnv): Promise<readonly string[]> {
  try {
    const { stdout } = await promisify(execFile)('kubectl', ['__complete', ...words], {
      env,
      timeout: 5_000,
    });
    return stdout.split('\n').filter((line) => !/^(?::|$)/.test(line));
  } catch {
    return [];
  }
}
