/** The parts of a screen, which is the short form of an answer for people: a verdict, and a few labeled lines below it. */

import { printable } from '../../../base/foundation/text.ts';
import { capitalized } from '../../../base/foundation/words.ts';
import type { Action } from '../../../explain/advice/remedies/commands.ts';
import { foldedLines, wrap } from './table.ts';
import type { Color, Layout } from './terminal.ts';

const labelWidth = 9;
const margin = ' '.repeat(labelWidth);

/** `word` is in capitals, so that it stands out without color too. */
export function verdictLines(word: string, rest: string, color: Color, layout: Layout): string[] {
  const [first = '', ...more] = wrap(`${word}${rest}`, layout);
  return [
    layout.colors[color](first.slice(0, word.length)) + layout.colors.bold(first.slice(word.length)),
    ...more,
  ];
}

/** A paragraph next to its label. Empty without a text. */
export function field(label: string, text: string | false | undefined, layout: Layout): string[] {
  if (!text) return [];
  return labeled(label, wrap(text, layout, { indent: labelWidth }), layout);
}

function labeled(label: string, [first = '', ...more]: readonly string[], layout: Layout): string[] {
  return [layout.colors.dim(label.padEnd(labelWidth)) + first.slice(labelWidth), ...more];
}

/** Continues a field with a line whose spaces matter, such as the axis of a chart. */
export function plainField(text: string, { colors }: Layout): string[] {
  return [margin + colors.dim(text)];
}

/** A command stays on one line, so that it can be copied. */
export function commandField(label: string, command: string, layout: Layout): string[] {
  return labeled(label, [margin + layout.colors.cyan(printable(command))], layout);
}

/** An action from the planner, or from an answer, in which the optional fields may be undefined. */
type ShownAction = Pick<Action, 'command' | 'effect'> & {
  readonly [Key in 'undo' | 'isFinal']?: Action[Key] | undefined;
};

/** The command, with its effect below it. */
export function stepLines(
  label: string,
  { command, effect, undo, isFinal }: ShownAction,
  layout: Layout,
): string[] {
  return [
    ...(isFinal
      ? labeled(
          label,
          [margin + layout.colors.red('Only as a last resort, because it cannot be undone:')],
          layout,
        )
      : []),
    ...commandField(isFinal ? '' : label, command, layout),
    ...field('', `${capitalized(effect)}.`, layout),
    ...(undo === undefined ? [] : [`${margin}Afterward: ${printable(undo)}`]),
  ];
}

export type Block = readonly string[];

/** Puts a title above the lines. Returns an empty block if there are no lines. */
export function titled(title: string, lines: Block, layout: Layout): Block {
  return lines.length === 0 ? [] : [...wrap(title, layout).map(layout.colors.bold), ...lines];
}

export function showsDetails({ isVerbose, isWide }: Layout): boolean {
  return isVerbose === true || isWide === true;
}

interface Details {
  /** Completes "Add --verbose for". */
  readonly about: string;
  readonly blocks: () => readonly Block[];
}

/** Every output starts with the screen. `--verbose` and `-o wide` only append the details. */
export function withDetails(screen: readonly Block[], { about, blocks }: Details, layout: Layout): string {
  const rest = showsDetails(layout) ? blocks() : [foldedLines(`Add --verbose for ${about}.`, layout)];
  return screenText(...screen, ...rest);
}

/** Blocks of lines with an empty line between them. */
export function screenText(...blocks: readonly Block[]): string {
  const filled = blocks.filter((lines) => lines.length > 0);
  return `${filled.map((lines) => lines.join('\n')).join('\n\n')}\n`;
}
