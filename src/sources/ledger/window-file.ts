import { type FileHandle, mkdir, open, readdir, rename, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { ignoreMissing, regularPath, replaceFile } from '../../base/foundation/replace-file.ts';
import type { Ledger } from '../../rank/ledger/ledger.ts';
import {
  type ByteSource,
  decodeWindow,
  type ExpectedWindow,
  encodeWindow,
  readHeader,
  type WindowOrigin,
} from './window-format.ts';

/** How many unusable files are kept after they were set aside. Older ones are deleted, so that they can't fill the disk. */
const setAsideFilesKept = 2;

/** @returns undefined if there is no file yet. @throws WindowFileError, and errors of the file system */
export function readWindowFile(file: string, expected: ExpectedWindow): Promise<Ledger | undefined> {
  return withWindowBytes(file, (fromStart) => decodeWindow(fromStart(), expected));
}

/** Like `readWindowFile`, but reads only where the peaks are from. */
export function readWindowHeader(file: string): Promise<Omit<WindowOrigin, 'tenant' | 'cache'> | undefined> {
  return withWindowBytes(file, (fromStart) => readHeader(fromStart()));
}

/**
 * Each call of `fromStart` reads the same bytes from the beginning, even if the file is replaced meanwhile.
 * @returns undefined if there is no file yet.
 * @throws WindowFileError, and errors of the file system
 */
export async function withWindowBytes<Result>(
  file: string,
  use: (fromStart: () => ByteSource) => Promise<Result>,
): Promise<Result | undefined> {
  const handle = await open(await regularPath(file)).catch(ignoreMissing);
  if (handle === undefined) return undefined;
  try {
    const { size } = await handle.stat();
    return await use(() => bytesOf(handle, size));
  } finally {
    await handle.close();
  }
}

/** Replaces the file in one step. If that fails, the previous file is unchanged. */
export async function writeWindowFile(file: string, ledger: Ledger, origin: WindowOrigin): Promise<void> {
  const path = await regularPath(file);
  await mkdir(dirname(path), { recursive: true });
  // Several commands may save one cache at the same time.
  await replaceFile(path, encodeWindow(ledger, origin), { mode: 0o600, isOnlyWriter: !origin.cache });
}

/**
 * Renames a file that can't be used, so that the next save doesn't replace it.
 * @param move copies it instead, if a part of it is still used.
 * @returns its new path
 */
export async function setWindowFileAside(
  file: string,
  nowMs: number,
  move: (from: string, to: string) => Promise<void> = rename,
): Promise<string> {
  const path = await regularPath(file);
  const folder = dirname(path);
  const prefix = `${basename(path)}.damaged-`;
  const earlier = (await readdir(folder))
    .filter((name) => name.startsWith(prefix))
    .sort()
    .reverse();
  const movedTo = join(folder, prefix + new Date(nowMs).toISOString().replaceAll(/[:.]/g, '-'));
  await move(path, movedTo);
  for (const name of earlier.slice(setAsideFilesKept - 1)) await rm(join(folder, name), { force: true });
  return movedTo;
}

function bytesOf(handle: FileHandle, sizeBytes: number): ByteSource {
  let position = 0;
  async function read(length: number): Promise<Buffer> {
    const bytes = Buffer.alloc(length);
    let filled = 0;
    while (filled < length) {
      const { bytesRead } = await handle.read(bytes, filled, length - filled, position + filled);
      if (bytesRead === 0) break;
      filled += bytesRead;
    }
    position += filled;
    return bytes.subarray(0, filled);
  }
  return { sizeBytes, read };
}
