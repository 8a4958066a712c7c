import { styleText } from 'node:util';
import { printable } from '../../../base/foundation/text.ts';
import { type Progress, processProgress } from './progress.ts';
import { typographyFor, withUnits } from './typography.ts';

/** Input and output of a command: those of the process, or of a test. */
export interface Terminal {
  /** Data: standard output. */
  write(text: string): void;
  /** Everything else: standard error. */
  note(text: string): void;
  readonly isOutputTerminal: boolean;
  /** Only if standard error is a terminal. Any output clears it. */
  readonly progress?: Progress | undefined;
  /** Width of the terminal; undefined if the output goes elsewhere. */
  readonly columns: number | undefined;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Adds the options of this run to the commands that a sentence names. */
  readonly withRunOptions?: ((text: string) => string) | undefined;
}

const styles = ['bold', 'dim', 'red', 'green', 'yellow', 'cyan'] as const;

export type Color = (typeof styles)[number];

/** How text for people is laid out. A pipe and a terminal get the same words, and differ only in these properties. */
export interface Layout {
  /** Undefined = unlimited. */
  readonly width: number | undefined;
  /** True if tables show all their columns. */
  readonly isWide?: boolean;
  /** True if tables omit their column titles, for other programs. */
  readonly isBare?: boolean;
  /** True if a long list is cut to fit on one screen. It changes which rows are shown, and nothing else. */
  readonly cutsLists?: boolean;
  /** True if the details follow the screen. */
  readonly isVerbose?: boolean;
  readonly colors: Readonly<Record<Color, (text: string) => string>>;
  /** Adapts units and symbols, and completes commands. It is applied before text is wrapped or aligned. */
  readonly typography: (text: string) => string;
}

/** Colors only on a terminal, and not with NO_COLOR (https://no-color.org). */
export function layoutOf({
  isOutputTerminal,
  environment,
  columns,
  withRunOptions = (text) => text,
}: Pick<Terminal, 'isOutputTerminal' | 'environment' | 'columns' | 'withRunOptions'>): Layout {
  const isColored = isOutputTerminal && !environment.NO_COLOR && environment.TERM !== 'dumb';
  // styleText would check the output of the process instead of this terminal.
  const paint = (style: (typeof styles)[number]) => (text: string) =>
    isColored ? styleText(style, printable(text), { validateStream: false }) : printable(text);
  const colors = Object.fromEntries(styles.map((style) => [style, paint(style)])) as Layout['colors'];
  const adapt = isOutputTerminal ? typographyFor(environment) : withUnits;
  return { width: columns, colors, typography: (text) => withRunOptions(adapt(text)) };
}

/** The terminal of this process. If its reader ends early, as `head` does, the process ends without an error. */
export function processTerminal(): Terminal {
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE')
      process.stderr.write(`evictrank: cannot write (${error.code ?? error.message})\n`);
    process.exit(error.code === 'EPIPE' ? 0 : 1);
  });
  process.stderr.on('error', () => undefined);
  const progress = process.stderr.isTTY && process.env.TERM !== 'dumb' ? processProgress() : undefined;
  return {
    write(text) {
      progress?.clear();
      process.stdout.write(text);
    },
    note(text) {
      progress?.clear();
      process.stderr.write(text);
    },
    isOutputTerminal: process.stdout.isTTY === true,
    progress,
    columns: process.stdout.isTTY === true ? process.stdout.columns : undefined,
    environment: process.env,
  };
}

export { printable };
