import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { onTestFinished } from 'vitest';

const root = fileURLToPath(new URL('.', import.meta.url));

/** A recorded file, such as `pod-level/before/ksm.txt`. */
export const recordedText = (path: string) => gunzipSync(readFileSync(join(root, `${path}.gz`))).toString();

export const recordedJson = (path: string) => JSON.parse(recordedText(path));

/** Unpacks a moment, such as `sidecars/after`, into a directory that is removed after the current test. */
export function unpack(moment: string) {
  const directory = mkdtempSync(join(tmpdir(), 'evictrank-recording-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const file of readdirSync(join(root, moment))) {
    const name = basename(file, '.gz');
    writeFileSync(join(directory, name), recordedText(`${moment}/${name}`));
  }
  return directory;
}
