// Bundles the program with its packages into dist/, then builds the page into dist/web/.
import { chmodSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build, runnerImport } from 'vite';
import { buildRunbook } from './build-runbook.mjs';
import { recordBuild, stampOfSources } from './build-stamp.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));

/** The program, and modules that are loaded by URL: threads, and what tests start. */
const entries = {
  main: 'src/main.ts',
  'show/service/refresh-thread': 'src/show/service/refresh-thread.ts',
  'show/service/refresh-worker': 'src/show/service/refresh-worker.ts',
  'show/service/progress-worker': 'src/show/cli/terminal/progress-worker.ts',
  'show/service/password-worker': 'src/show/service/access/password-worker.ts',
};

// Otherwise `runnerImport` chooses `development`, in which every JSX element carries the path of its source file.
process.env.NODE_ENV = 'production';

const sourceStamp = stampOfSources();
const license = { fileName: 'licenses.json' };
const { minify } = (await runnerImport(join(root, 'scripts/minify.ts'), { configFile: false })).module;

/** Importing `node:process`, as commander does, opens standard input. That takes time, and makes a shared pipe non-blocking. */
const globalProcess = {
  name: 'global-process',
  enforce: 'pre',
  resolveId: (id, importer) =>
    id === 'node:process' && importer.includes('/commander/') ? '\0process' : undefined,
  load: (id) => (id === '\0process' ? 'export default globalThis.process' : undefined),
};

// Built in a temporary folder and moved into place when complete, so that programs running from dist/ find their
// modules.
mkdirSync(join(root, '.cache'), { recursive: true });
const scratch = mkdtempSync(join(root, '.cache/build-'));
try {
  const next = join(scratch, 'next');
  await build({
    root,
    configFile: false,
    logLevel: 'warn',
    ssr: { noExternal: true },
    plugins: [globalProcess],
    build: {
      ssr: true,
      license,
      outDir: next,
      copyPublicDir: false,
      target: 'node26',
      minify: false,
      rolldownOptions: {
        input: entries,
        // Without a comment for each source file, which would only enlarge the package.
        experimental: { attachDebugInfo: 'none' },
        // Shared chunks are next to the threads and as deep as in src/, so that relative URLs to the threads and
        // dist/web/ work.
        output: {
          entryFileNames: '[name].js',
          chunkFileNames: 'show/service/[name].js',
          comments: { legal: true, annotation: false, jsdoc: false },
          minify,
        },
      },
    },
  });
  await build({
    configFile: join(root, 'scripts/vite.config.ts'),
    build: { license, outDir: join(next, 'web') },
  });
  buildRunbook(join(next, 'web'));
  const bill = await runnerImport(join(root, 'scripts/bill-of-materials.ts'), { configFile: false });
  bill.module.writeBillOfMaterials(root, next);
  // `npm install --global .` links the commands to this file, and sets its mode only once.
  chmodSync(join(next, 'main.js'), 0o755);
  if (existsSync(join(root, 'dist'))) renameSync(join(root, 'dist'), join(scratch, 'previous'));
  renameSync(next, join(root, 'dist'));
  recordBuild(sourceStamp);
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
