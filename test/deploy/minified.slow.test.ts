import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from 'vite';
import { expect, onTestFinished, test } from 'vitest';
import { minify } from '../../scripts/minify.ts';

test('in the minified program, a slow extra does not keep the snapshot that it began with', async () => {
  const outDir = mkdtempSync(join(tmpdir(), 'evictrank-minified-'));
  onTestFinished(() => rmSync(outDir, { recursive: true }));
  await build({
    configFile: false,
    logLevel: 'warn',
    ssr: { noExternal: true },
    build: {
      ssr: 'test/deploy/hung-extra.ts',
      outDir,
      emptyOutDir: false,
      copyPublicDir: false,
      target: 'node26',
      minify: false,
      rolldownOptions: { output: { entryFileNames: 'main.mjs', minify } },
    },
  });
  const output = execFileSync(process.execPath, ['--expose-gc', join(outDir, 'main.mjs')], {
    encoding: 'utf8',
  });
  expect(JSON.parse(output)).toEqual({ running: 1, isKept: false });
});
