/** Saves a file in one step. If that fails or is interrupted, the previous file is unchanged, and no temporary file is left. */
import { randomUUID } from 'node:crypto';
import { rmSync } from 'node:fs';
import { chmod, readdir, readlink, realpath, rename, rm, stat, writeFile } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { FileError } from './file-limits.ts';
import { withCleanup } from './scratch-folder.ts';
import { minuteMs } from './time.ts';

interface Replacement {
  /** The permissions of the saved file. By default, the umask decides. */
  readonly mode?: number | undefined;
  /** True if no other process saves this file. Each save then reuses one temporary name, so crashes can't fill the disk. */
  readonly isOnlyWriter?: boolean;
}

/** A temporary file that has not changed for this long belongs to no running save. */
const abandonedAfterMs = 10 * minuteMs;
const temporarySuffix = /^\.[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}\.tmp$/;

/** A link stays, and its target is replaced. @throws FileError, and errors of the file system */
export async function replaceFile(
  file: string,
  content: Uint8Array | Iterable<Uint8Array>,
  { mode, isOnlyWriter = false }: Replacement = {},
): Promise<void> {
  const path = await regularPath(file);
  const temporary = isOnlyWriter ? `${path}.tmp` : `${path}.${randomUUID()}.tmp`;
  // A process that was killed outright could not remove its temporary file.
  await (isOnlyWriter ? rm(temporary, { force: true }) : removeAbandoned(path).catch(() => undefined));
  await withCleanup(
    () => rmSync(temporary, { force: true }),
    async () => {
      await writeFile(temporary, content, { flag: 'wx', mode, flush: true });
      // The umask may have removed permissions. Some file systems have none to set.
      if (mode !== undefined) await chmod(temporary, mode).catch(() => undefined);
      await rename(temporary, path);
    },
  );
}

async function removeAbandoned(path: string): Promise<void> {
  const prefix = basename(path);
  for (const name of await readdir(dirname(path))) {
    if (!name.startsWith(prefix) || !temporarySuffix.test(name.slice(prefix.length))) continue;
    const leftover = join(dirname(path), name);
    if (Date.now() - (await stat(leftover)).mtimeMs > abandonedAfterMs) await rm(leftover, { force: true });
  }
}

/** Follows links, and refuses folders, pipes and devices: a rename would replace them. */
export async function regularPath(file: string): Promise<string> {
  const found = await stat(file).catch(ignoreMissing);
  if (found?.isFile()) return realpath(file);
  if (found !== undefined) throw new FileError('it is not a regular file');
  const target = await readlink(file).catch(ignoreMissing);
  return target === undefined ? file : regularPath(resolve(await realpath(dirname(file)), target));
}

/** For `catch`: a file that doesn't exist is no error. */
export function ignoreMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT') throw error;
  return undefined;
}
