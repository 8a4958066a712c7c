import { spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { replaceFile } from '../../../src/base/foundation/replace-file.ts';
import { writeSnapshotFile } from '../../../src/sources/snapshot-file/file.ts';

// cspell:ignore mkfifo
let folder: string;
let file: string;
beforeEach(() => {
  folder = fs.mkdtempSync(join(tmpdir(), 'evictrank-replace-'));
  file = join(folder, 'saved');
  fs.writeFileSync(file, 'old');
  return () => fs.rmSync(folder, { recursive: true });
});

function expectOnly(content: string): void {
  expect(fs.readdirSync(folder)).toEqual(['saved']);
  expect(fs.readFileSync(file, 'utf8')).toBe(content);
}

it('keeps the old file if the content fails halfway', async () => {
  function* content(): Generator<Uint8Array> {
    yield Buffer.from('half');
    throw new Error('no more');
  }
  await expect(replaceFile(file, content())).rejects.toThrow('no more');
  expectOnly('old');
});

it.each([true, false])('removes the leftover of a killed process (only writer: %s)', async (isOnlyWriter) => {
  const leftover = isOnlyWriter ? `${file}.tmp` : `${file}.${randomUUID()}.tmp`;
  fs.writeFileSync(leftover, 'half');
  fs.utimesSync(leftover, 0, 0);
  await replaceFile(file, Buffer.from('new'), { isOnlyWriter });
  expectOnly('new');
});

it("keeps the temporary file of a running save, and the user's own files", async () => {
  const [running, own] = [`${file}.${randomUUID()}.tmp`, `${file}.tmp`];
  for (const path of [running, own]) fs.writeFileSync(path, '');
  fs.utimesSync(own, 0, 0);
  await replaceFile(file, Buffer.from('new'));
  expect(fs.readdirSync(folder)).toHaveLength(3);
});

it('saves a snapshot through a link, with the permissions of the old one', async () => {
  fs.chmodSync(file, 0o660);
  fs.symlinkSync(file, join(folder, 'link'));
  await writeSnapshotFile(join(folder, 'link'), 'new');
  expect(fs.readFileSync(file, 'utf8')).toBe('new');
  expect(fs.statSync(file).mode & 0o777).toBe(0o660);
});

it('writes a snapshot into a named pipe', async () => {
  const pipe = join(folder, 'pipe');
  spawnSync('mkfifo', [pipe]);
  const [read] = await Promise.all([fs.promises.readFile(pipe, 'utf8'), writeSnapshotFile(pipe, 'new')]);
  expect(read).toBe('new');
});
