import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, expect, test } from 'vitest';
import { readPieces } from '../../../src/base/foundation/file-pieces.ts';
import { readTextSync } from '../../../src/base/foundation/files.ts';

const folder = mkdtempSync(join(tmpdir(), 'evictrank-refusals-'));
const file = join(folder, 'input');
afterAll(() => rmSync(folder, { recursive: true }));

test('a packed settings file is refused as such', () => {
  writeFileSync(file, gzipSync('log.level: debug'));
  expect(() => readTextSync(file)).toThrow('is packed with gzip');
});

test('a comment before JSON is named', async () => {
  writeFileSync(file, '// pods\n{\n"kind": "List",\n"items": []\n}');
  await expect(readPieces(file).next()).rejects.toThrow('has a comment before its JSON');
});
