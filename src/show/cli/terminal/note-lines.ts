import { printable } from '../../../base/foundation/text.ts';
import { wrap } from './table.ts';
import type { Layout } from './terminal.ts';

/** Wraps a note. A command at its end stays on one line, so that it can be pasted with all its options. */
export function noteLines(note: string, layout: Layout): readonly string[] {
  const lines = wrap(note, layout, { hang: 2 });
  const start = note.lastIndexOf(': kubectl evictrank ');
  const command = note.slice(start + 2);
  if (start < 0 || lines.at(-1)?.endsWith(command)) return lines;
  return [...wrap(note.slice(0, start + 1), layout, { hang: 2 }), `  ${printable(command)}`];
}
