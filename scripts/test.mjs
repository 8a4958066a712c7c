// `npm test` and `npm run test:slow`: installs what a set of tests needs, builds, and runs the set.
// The first argument is the set: fast, slow or all. It first checks types, and except for slow, format and lint.
// Only the slow tests need system packages. On a terminal it asks before it installs them, unless it gets `--yes`.
// Further arguments go to vitest: `npm test -- test/base/kubelet -t threshold`.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { isBuilt } from './build-stamp.mjs';
import { installDependencies, requireNode, root } from './dependencies.mjs';

const [set, ...args] = process.argv.slice(2);
if (!['fast', 'slow', 'all'].includes(set)) {
  console.error('usage: node scripts/test.mjs fast|slow|all [--yes] [arguments of vitest]');
  process.exit(2);
}

requireNode();
// Grafana's packages are large, and only slow tests and their types need them.
await (set === 'fast' ? installDependencies() : import('./install-test-packages.mjs'));

// The type checker is a Go program, and then spends less time collecting garbage.
const env = { GOGC: '300', ...process.env };
if (!process.stdout.isTTY) {
  // Plain text in logs: the counts at the end are read by people and by programs.
  delete env.FORCE_COLOR;
  env.NO_COLOR = '1';
}

/** Resolves with whether the step passed. */
async function passes(title, script, args = []) {
  console.log(`\n== ${title}`);
  // With a larger young generation, the spell checker and Vitest spend less time collecting garbage.
  const words = ['--max-semi-space-size=64', `${root}${script}`, ...args];
  const child = spawn(process.execPath, words, { cwd: root, env, stdio: 'inherit' });
  // A step must not keep running, and writing to dist/, after this process was stopped.
  const stop = () => child.kill('SIGTERM');
  process.once('SIGTERM', stop).once('SIGINT', stop);
  const [status] = await once(child, 'exit');
  process.off('SIGTERM', stop).off('SIGINT', stop);
  if (status !== 0) console.error(`\n${title} failed`);
  return status === 0;
}

async function run(...step) {
  if (!(await passes(...step))) process.exit(1);
}

// With several threads, the type checker repeats part of its work in each.
const types = (...args) => ['node_modules/typescript/bin/tsc', ['--singleThreaded', ...args]];

const checkTypes = () =>
  passes('types', ...types('--noEmit', '-p', set === 'fast' ? 'test/tsconfig.fast.json' : '.'));

if (set === 'slow') {
  if (!(await checkTypes())) process.exit(1);
} else {
  const checks = await Promise.all([
    passes('format and lint', 'node_modules/@biomejs/biome/bin/biome', ['check', '.']),
    passes('spelling', 'node_modules/cspell/bin.mjs', ['lint', '--no-progress']),
    checkTypes(),
    passes('types of the page', ...types('-p', 'src/show/web')),
  ]);
  if (checks.includes(false)) process.exit(1);
}
if (!isBuilt()) await run('build', 'scripts/build.mjs');
console.log('\n== programs that the tests run');
const { skipped } = await import('./obtain-test-programs.mjs');
// For vitest.config.ts and the reporter.
if (skipped !== undefined) env.TEST_SKIPPED_FILES = JSON.stringify(skipped);
const reporters = ['--reporter=default', '--reporter=./scripts/skipped-reporter.mjs'];
await run('tests', 'node_modules/vitest/vitest.mjs', [
  'run',
  `--mode=${set}`,
  ...reporters,
  ...args.filter((arg) => arg !== '--yes'),
]);
