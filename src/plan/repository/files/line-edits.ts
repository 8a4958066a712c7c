/** Edits as replaced lines, so that those of many workloads can be made to one file at once. */
import type { Edits, WorkingTree } from './working-tree.ts';

export interface LineEdit {
  readonly file: string;
  /** Indexes of the old lines. They are equal for an insertion. */
  readonly start: number;
  readonly end: number;
  readonly lines: readonly string[];
}

function linesOf(tree: WorkingTree, file: string): string[] {
  return tree.has(file) ? tree.text(file).split('\n') : [''];
}

export function lineEditsOf(tree: WorkingTree, edits: Edits): LineEdit[] {
  return [...edits].map(([file, text]) => {
    const [old, now] = [linesOf(tree, file), text.split('\n')];
    if (!tree.has(file)) return { file, start: 0, end: 1, lines: now };
    const most = Math.min(old.length, now.length);
    let [start, tail] = [0, 0];
    while (start < most && old[start] === now[start]) start++;
    while (start + tail < most && old.at(-1 - tail) === now.at(-1 - tail)) tail++;
    return { file, start, end: old.length - tail, lines: now.slice(start, now.length - tail) };
  });
}

/**
 * Whether two edits can't both be made. Insertions at the same place are compatible if they are items of one list, or different
 * keys of one mapping.
 */
export function collide(a: LineEdit, b: LineEdit): boolean {
  if (a.file !== b.file) return false;
  if (a.start < b.end && b.start < a.end) return true;
  if (a.start !== a.end || b.start !== b.end || a.start !== b.start) return false;
  const [first = '', second = ''] = [a.lines[0], b.lines[0]];
  if (first.search(/\S/) !== second.search(/\S/)) return true;
  return first.split(':')[0] === second.split(':')[0] && !first.trimStart().startsWith('- ');
}

/** @param all must not collide. */
export function combined(tree: WorkingTree, all: readonly LineEdit[]): Edits {
  return new Map(
    [...Map.groupBy(all, ({ file }) => file)].map(([file, edits]) => {
      const lines = linesOf(tree, file);
      for (const one of edits.sort((a, b) => a.start - b.start || a.end - b.end).reverse())
        lines.splice(one.start, one.end - one.start, ...one.lines);
      return [file, lines.join('\n')];
    }),
  );
}
