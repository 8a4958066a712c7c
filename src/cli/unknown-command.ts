import type { Command } from 'commander';
import { closest, distance } from 'fastest-levenshtein';

export function commandNames(program: Command): readonly string[] {
  return ['help', ...program.commands.flatMap((one) => [one.name(), ...one.aliases()])];
}

/** The command line that was probably meant, if the first word is no command. */
export function similarCommand(
  program: Command,
  [word = '', second, ...more]: readonly string[],
): string | undefined {
  const names = commandNames(program);
  const near = closest(word, [...names]);
  // A verb of kubectl, such as in `get pods`.
  if (second !== undefined && names.includes(second)) return [program.name(), second, ...more].join(' ');
  if (word === 'top') return `${program.name()} pods`;
  // A digit or a slash is the sign of a name, as in node-7.
  return !/[\d/]/.test(word) && distance(word, near) <= Math.ceil(word.length / 3)
    ? `${program.name()} ${near}`
    : undefined;
}
