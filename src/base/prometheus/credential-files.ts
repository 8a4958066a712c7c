import { resolve } from 'node:path';
import type { FileError } from '../foundation/file-limits.ts';
import { readText } from '../foundation/files.ts';
import { QueryFailure } from './failures.ts';

/**
 * Trims whitespace: editors and `kubectl create secret` leave a newline at the end.
 * @throws QueryFailure naming the file that cannot be read
 */
export async function readCredential(path: string, what: string): Promise<string> {
  const text = await readText(resolve(path)).catch((error: FileError) => {
    throw new QueryFailure('unreadable_file', `the ${what} ${path} ${error.problem}`);
  });
  if (text.trim() === '') throw new QueryFailure('unreadable_file', `the ${what} ${path} is empty`);
  return text.trim();
}

export async function readOptional(path: string | undefined, what: string): Promise<string | undefined> {
  return path === undefined ? undefined : await readCredential(path, what);
}
