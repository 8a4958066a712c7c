import type { Command } from 'commander';
import { closest, distance } from 'fastest-levenshtein';

export function commandNames(program: Command): readonly string[] {
  return ['help', ...program.commands.map((one) => one.name())];
}

/** For each command, the words that users may type instead of its name. */
const topics: Readonly<Record<string, readonly string[]>> = {
  pods: ['top', 'qos', 'list', 'table'],
  'pods --sort-by ratio': ['ratio', 'ratios', 'peaks'],
  review: ['capacity', 'pool', 'pools', 'workload', 'workloads', 'recommend', 'recommendations', 'report'],
  'alerts --preview': ['preview'],
  alerts: ['rules'],
  serve: ['start', 'metrics', 'dashboard', 'dashboards'],
  'evictions --kills': ['oom', 'kills'],
};

/** The command line that was probably meant, if the first word is no command. */
export function similarCommand(
  program: Command,
  [word = '', second, ...more]: readonly string[],
): string | undefined {
  const names = commandNames(program);
  // The first of equally near names wins, and the first letter is rarely the typo.
  const near = closest(word, [...names.filter((name) => name[0] === word[0]), ...names]);
  // If the second word is a command, the first is probably a verb of kubectl, as in `get pods`.
  if (second !== undefined && names.includes(second)) return [program.name(), second, ...more].join(' ');
  const ofTopic = Object.keys(topics).find((command) => topics[command]?.includes(word));
  if (ofTopic !== undefined) return `${program.name()} ${ofTopic}`;
  // A digit or a slash is the sign of a name, as in node-7.
  return !/[\d/]/.test(word) && distance(word, near) <= Math.ceil(word.length / 3)
    ? `${program.name()} ${near}`
    : undefined;
}

/** The option that differs only in punctuation or by a typo. Unlike commander, this also knows those that `--help` hides. */
export function similarOption(commands: readonly Command[], given: string): string | undefined {
  const letters = (flag: string): string => flag.toLowerCase().replaceAll(/[-._]/g, '');
  const flags = commands.flatMap(({ options }) => options.flatMap(({ long }) => long ?? []));
  const wanted = letters(given);
  const near = closest(wanted, flags.map(letters));
  return near !== undefined && distance(wanted, near) <= wanted.length / 5
    ? flags.find((flag) => flag !== given && letters(flag) === near)
    : undefined;
}

/** Adds the result of `similarOption` to commander's error about an unknown option. */
export function withOptionHint(error: string, program: Command): string {
  const [line, given] = /^error: unknown option '(--[^']*)'/.exec(error) ?? [];
  const meant = given && similarOption(program.commands, given);
  return meant ? `${line}\n(Did you mean ${meant}?)\n` : error;
}
