// Writes dashboards/*.json from dashboards/source. With --check, only compares them and fails if a file differs.
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { generateFiles } from '../dashboards/source/generation.ts';
import { copyToChart } from './chart-files.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const folder = join(root, 'dashboards');
const wanted = generateFiles();
mkdirSync(folder, { recursive: true });
const present = readdirSync(folder).filter((name) => name.endsWith('.json'));
const stale = present.filter((name) => !wanted.has(name));
const differing = [...wanted].filter(
  ([name, text]) => !present.includes(name) || readFileSync(join(folder, name), 'utf8') !== text,
);

if (process.argv.includes('--check')) {
  for (const name of [...stale, ...differing.map(([name]) => name)]) {
    console.error(`dashboards/${name} is not what dashboards/source builds: run npm run build:dashboards`);
    process.exitCode = 1;
  }
} else {
  for (const name of stale) rmSync(join(folder, name));
  for (const [name, text] of differing) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  copyToChart('dashboards');
  console.log(`dashboards: ${differing.length} of ${wanted.size} written, ${stale.length} removed`);
}
