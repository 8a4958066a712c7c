/** Writes the edits of a working tree, or shows them as a diff. */
import { randomUUID } from 'node:crypto';
import { chmodSync, lstatSync, readFileSync, realpathSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { devNull } from 'node:os';
import { dirname, join } from 'node:path';
import { describeFileFailure } from '../foundation/files.ts';
import { RepositoryError } from './limits.ts';
import { inScratchFolder, type Programs } from './programs.ts';
import type { WorkingTree } from './working-tree.ts';

/** Undefined for a new file. */
function originalOf(tree: WorkingTree, path: string): Buffer | undefined {
  return tree.under(path).includes(path) ? tree.original(path) : undefined;
}

/** All files or none: each is first written next to its place, and then all are renamed. @throws RepositoryError */
export function saveEdits(tree: WorkingTree): void {
  const files = [...tree.edits].map(([path, text]) => {
    const file = join(tree.root, path);
    const temporary = join(dirname(file), `.evictrank-${randomUUID()}`);
    return { path, text, file, temporary, original: originalOf(tree, path) };
  });
  const renamed: typeof files = [];
  let current = '';
  try {
    for (const { path, text, file, temporary, original } of files) {
      current = path;
      const stats = lstatSync(file, { throwIfNoEntry: false });
      const isAsRead =
        original === undefined ? stats === undefined : stats?.isFile() && original.equals(readFileSync(file));
      if (!isAsRead || realpathSync(dirname(file)) !== dirname(file)) {
        const cause =
          original === undefined ? 'exists, but is not in the repository' : 'changed in the meantime';
        throw new RepositoryError(`no file was changed, because ${path} ${cause}`, {
          remedy: 'check it, and run the command again',
        });
      }
      writeFileSync(temporary, text, { flag: 'wx', mode: stats?.mode ?? 0o666 });
      if (stats !== undefined) chmodSync(temporary, stats.mode);
    }
    for (const one of files) {
      current = one.path;
      renameSync(one.temporary, one.file);
      renamed.push(one);
    }
  } catch (error) {
    for (const { file, original } of renamed) {
      if (original === undefined) rmSync(file);
      else writeFileSync(file, original);
    }
    for (const { temporary } of files) rmSync(temporary, { force: true });
    if (error instanceof RepositoryError) throw error;
    throw new RepositoryError(
      `no file was changed, because ${current} can't be written: ${describeFileFailure(error)}`,
    );
  }
}

/** For `git apply` at the top of the repository. */
export function diffOf(tree: WorkingTree, programs: Programs): Promise<string> {
  const contents = new Map<string, string | Buffer>([
    ['a/.keep', ''],
    ['b/.keep', ''],
  ]);
  for (const [path, text] of tree.edits) {
    const original = originalOf(tree, path);
    if (original !== undefined) contents.set(`a/${path}`, original);
    contents.set(`b/${path}`, text);
  }
  const settings = ['-c', 'core.autocrlf=false', '-c', `core.attributesFile=${devNull}`];
  const args = [
    ...settings,
    'diff',
    '--no-index',
    '--no-prefix',
    '--no-color',
    '--no-ext-diff',
    '--no-renames',
    'a',
    'b',
  ];
  return inScratchFolder(contents, (folder) => programs.run('git', args, { folder, alsoAccepts: 1 }));
}
