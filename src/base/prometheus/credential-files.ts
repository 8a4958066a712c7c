import { resolve } from 'node:path';
import type { FileError } from '../foundation/file-limits.ts';
import { readText } from '../foundation/files.ts';
import { QueryFailure } from './failures.ts';

/**
 * Trims whitespace: editors and `kubectl create secret` leave a newline at the end.
 * @param setting the option or variable that names the file
 * @throws QueryFailure naming only the setting, because users may have given the secret itself as the path
 */
export async function readCredential(path: string, setting: string): Promise<string> {
  const text = await readText(resolve(path)).catch((error: FileError) => {
    throw new QueryFailure('unreadable_file', `the file of ${setting} ${error.problem}`);
  });
  if (text.trim() === '') throw new QueryFailure('unreadable_file', `the file of ${setting} is empty`);
  return text.trim();
}

export async function readOptional(path: string | undefined, setting: string): Promise<string | undefined> {
  return path === undefined ? undefined : await readCredential(path, setting);
}
