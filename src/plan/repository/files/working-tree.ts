/** The files of a Git working tree, with edits that exist only in memory. Paths are relative to its top, with `/`. */
import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, isAbsolute, join, posix, relative, sep } from 'node:path';
import { readableBytes } from '../../../base/foundation/byte-text.ts';
import { describeFileFailure, encodingOf } from '../../../base/foundation/files.ts';
import { compareText } from '../../../base/foundation/text.ts';
import { RenderError, RepositoryError, repositoryLimits } from './limits.ts';
import type { Programs } from './programs.ts';

/** New texts by real path. */
export type Edits = ReadonlyMap<string, string>;

interface Disk {
  readonly root: string;
  /** Maps the path of each file to its real path. The two differ for symbolic links. */
  readonly files: ReadonlyMap<string, string>;
  /** Files that a commit would not include, and those that Git attributes mark as generated. */
  readonly foreign: ReadonlySet<string>;
  readonly remotes: readonly string[];
  /** The branch that is checked out, or undefined if there is none. */
  readonly branch: string | undefined;
  readonly contents: Map<string, Buffer>;
  readonly texts: Map<string, string>;
  readonly listings: Map<string, readonly string[]>;
  readBytes: number;
}

export class WorkingTree {
  readonly #disk: Disk;
  readonly edits: Edits;

  constructor(disk: Disk, edits: Edits = new Map()) {
    this.#disk = disk;
    this.edits = edits;
  }

  get root(): string {
    return this.#disk.root;
  }

  /** The URLs of the Git remotes, which may contain credentials. */
  get remotes(): readonly string[] {
    return this.#disk.remotes;
  }

  get branch(): string | undefined {
    return this.#disk.branch;
  }

  with(edits: Edits): WorkingTree {
    return new WorkingTree(this.#disk, new Map([...this.edits, ...edits]));
  }

  has(path: string): boolean {
    return this.#disk.files.has(path) || this.edits.has(path);
  }

  isNew(path: string): boolean {
    return !this.#disk.files.has(path);
  }

  real(path: string): string {
    return this.#disk.files.get(path) ?? path;
  }

  isForeign(path: string): boolean {
    return this.#disk.foreign.has(this.real(path));
  }

  /** Lists the files in a folder at any depth, without those that an edit has added. */
  under(folder: string): readonly string[] {
    const { listings, files } = this.#disk;
    return listings.getOrInsertComputed(folder, () =>
      [...files.keys()].filter((path) => isUnder(path, folder)),
    );
  }

  /** Lists all folders that contain a file at any depth. */
  folders(): readonly string[] {
    return this.#disk.listings.getOrInsertComputed('/', () => {
      const all = new Set<string>();
      for (const file of this.under('.'))
        for (let folder = posix.dirname(file); folder !== '.'; folder = posix.dirname(folder))
          all.add(folder);
      return [...all].sort(compareText);
    });
  }

  isReadOnly(path: string): boolean {
    return ((statSync(join(this.root, path), { throwIfNoEntry: false })?.mode ?? 0o200) & 0o200) === 0;
  }

  /** @throws RenderError, RepositoryError */
  text(path: string): string {
    const real = this.real(path);
    return (
      this.edits.get(real) ?? this.#disk.texts.getOrInsertComputed(real, () => decoded(this.original(path)))
    );
  }

  /** Reads a file from disk without caching it, for a search of all files. Returns '' if it is large, binary or unreadable. */
  glance(path: string): string {
    const file = join(this.root, path);
    try {
      const text = statSync(file).size > repositoryLimits.searchedBytes ? '' : decoded(readFileSync(file));
      return text.includes('\0') ? '' : text;
    } catch {
      return '';
    }
  }

  /** @throws RenderError, RepositoryError */
  content(path: string): string | Buffer {
    return this.edits.get(this.real(path)) ?? this.original(path);
  }

  /**
   * Returns a file's content without the edits.
   * @throws RenderError, RepositoryError
   */
  original(path: string): Buffer {
    const real = this.#disk.files.get(path);
    if (real === undefined) throw new RenderError(`${path} is not in the repository`);
    return this.#disk.contents.getOrInsertComputed(real, () => this.#load(real));
  }

  #load(path: string): Buffer {
    const { fileBytes, totalBytes } = repositoryLimits;
    const file = join(this.root, path);
    let content: Buffer | undefined;
    try {
      if (statSync(file).size <= fileBytes) content = readFileSync(file);
    } catch (error) {
      throw new RenderError(`${path} can't be read: ${describeFileFailure(error)}`);
    }
    if (content === undefined) throw new RenderError(`${path} is larger than ${readableBytes(fileBytes)}`);
    this.#disk.readBytes += content.length;
    if (this.#disk.readBytes > totalBytes) throw tooLarge(`${readableBytes(totalBytes)} of manifests`);
    return content;
  }
}

/** Keeps a byte order mark and the line ends, because an edit writes them back. */
function decoded(content: Buffer): string {
  return new TextDecoder(encodingOf(content), { ignoreBOM: true }).decode(content);
}

/** Empty for a file that is missing or too large. */
export function readableText(tree: WorkingTree, file: string): string {
  try {
    return tree.text(file);
  } catch (error) {
    if (error instanceof RenderError) return '';
    throw error;
  }
}

/** Whether a path is in a folder, or is the folder itself. The top of the repository is `.`. */
export function isUnder(path: string, folder: string): boolean {
  return folder === '.' || path === folder || path.startsWith(`${folder}/`);
}

export function pathFrom(folder: string, path: string): string {
  return posix.join(folder, path).replace(/\/$/, '');
}

export interface OpenedTree {
  readonly tree: WorkingTree;
  /** The path that the user named. */
  readonly scope: string;
}

/** Opens the working tree that contains a path. @throws RepositoryError */
export async function openWorkingTree(given: string, programs: Programs): Promise<OpenedTree> {
  let path: string;
  try {
    path = realpathSync(given);
  } catch (error) {
    throw new RepositoryError(`cannot open ${given}: ${describeFileFailure(error)}`);
  }
  let root = path;
  for (; !existsSync(join(root, '.git')); root = dirname(root)) {
    if (root === dirname(root))
      throw new RepositoryError(`${given} is not in a Git working tree`, {
        remedy: 'name a folder of a clone, or run git init there',
      });
  }
  const git = async (args: readonly string[], input = '', separator = '\0'): Promise<string[]> => {
    try {
      // A repository's settings can name a command as its file system monitor.
      const options = { folder: root, input, alsoAccepts: 1 };
      const output = await programs.run('git', ['-c', 'core.fsmonitor=false', ...args], options);
      return output.split(separator).slice(0, -1);
    } catch (error) {
      if (!(error instanceof RenderError)) throw error;
      throw new RepositoryError(`cannot list the files of ${given}, because ${error.message}`);
    }
  };
  const listed = await git(['ls-files', '-z', '--cached', '--others', '--exclude-standard']);
  const files = resolveFiles(root, listed);
  const attributes = await git(
    ['check-attr', '-z', '--stdin', 'linguist-generated', 'linguist-vendored'],
    listed.map((name) => `${name}\0`).join(''),
  );
  const listedFiles = new Set(listed);
  const foreign = new Set([
    ...[...files.values()].filter((real) => !listedFiles.has(real)),
    ...attributes.filter((_, i) => i % 3 === 0 && ['set', 'true'].includes(attributes[i + 2] ?? '')),
  ]);
  const remotes = await git(['config', '-z', '--get-regexp', '^remote\\..*\\.url$']);
  const [branch] = await git(['symbolic-ref', '--short', '--quiet', 'HEAD'], '', '\n');
  const caches = { contents: new Map(), texts: new Map(), listings: new Map(), readBytes: 0 };
  const disk = { root, files, foreign, remotes, branch, ...caches };
  return { tree: new WorkingTree(disk), scope: insidePath(root, path) ?? '.' };
}

/** Adds submodules, linked folders and the downloaded dependencies of charts. Drops links that leave the repository. */
function resolveFiles(root: string, listed: readonly string[]): ReadonlyMap<string, string> {
  const files = new Map<string, string>();
  let visits = 0;
  const visit = (path: string, parents: readonly string[]): void => {
    if (++visits > repositoryLimits.files) throw tooLarge(`${repositoryLimits.files} files`);
    const found = inspect(root, path);
    if (found === undefined || parents.includes(found.real)) return;
    if (found.names === undefined) files.set(path, found.real);
    else if (path === found.real || !isUnder(path, found.real))
      for (const name of found.names) visit(`${path}/${name}`, [...parents, found.real]);
  };
  for (const path of listed) {
    visit(pathFrom('.', path), []);
    if (posix.basename(path) === 'Chart.yaml') visit(pathFrom(path, '../charts'), []);
  }
  return files;
}

interface Entry {
  readonly real: string;
  /** The names of a folder's entries. Undefined for a file. */
  readonly names?: readonly string[];
}

/** Undefined for what is deleted, outside the working tree, or neither a file nor a folder. */
function inspect(root: string, path: string): Entry | undefined {
  try {
    const file = realpathSync.native(join(root, path));
    const real = insidePath(root, file);
    if (real === undefined || real.split('/').includes('.git')) return undefined;
    const stats = statSync(file);
    if (stats.isDirectory()) return { real, names: readdirSync(file).sort() };
    return stats.isFile() ? { real } : undefined;
  } catch {
    return undefined;
  }
}

function insidePath(root: string, file: string): string | undefined {
  const parts = relative(root, file).split(sep);
  return parts[0] === '..' || isAbsolute(parts.join(sep)) ? undefined : parts.join('/') || '.';
}

function tooLarge(limit: string): RepositoryError {
  return new RepositoryError(`the repository has more than ${limit}`, {
    remedy: 'use a sparse checkout with the folders that deploy something',
  });
}
