import { type SpawnSyncReturns, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';

/** A copy of the project without unpacked programs. Its folder `bin` is the whole PATH. */
let project: string;

beforeEach(() => {
  project = mkdtempSync(join(tmpdir(), 'evictrank-obtain-'));
  for (const path of ['demo', 'scripts', 'test/support', 'src/foundation', 'package.json']) {
    cpSync(path, join(project, path), { recursive: true });
  }
  symlinkSync(resolve('node_modules'), join(project, 'node_modules'));
  mkdirSync(join(project, 'bin'));
  writeFileSync(join(project, 'test/pure.test.ts'), '');
  writeFileSync(join(project, 'test/server.test.ts'), "import './support/prometheus.ts';");
});
afterEach(() => rmSync(project, { recursive: true }));

function provide(name: string, script: string): void {
  writeFileSync(join(project, 'bin', name), `#!/bin/sh\nset -eu\n${script}\n`, { mode: 0o755 });
}

/**
 * A package manager that records its arguments, and installs empty programs. It is also called with `--version`, so
 * no path comes from its arguments. A link can't overwrite a file.
 */
function provideManager(name: string, folder: string): void {
  mkdirSync(join(project, folder), { recursive: true });
  provide('empty', '');
  const links = ['prometheus', 'promtool'].map(
    (program) => `/bin/ln -s '${join(project, 'bin/empty')}' '${join(project, folder, program)}'`,
  );
  const record = `echo ${name} "$@" >>'${join(project, 'calls')}'`;
  provide(name, ['[ "$1" != --version ] || exit 0', record, ...links].join('\n'));
}

function obtain(environment: NodeJS.ProcessEnv = {}): SpawnSyncReturns<string> {
  const script = "console.log(JSON.stringify((await import('./scripts/obtain-test-programs.mjs')).skipped))";
  return spawnSync(process.execPath, ['--input-type=module', '-e', script, 'test', 'fast'], {
    cwd: project,
    env: { PATH: join(project, 'bin'), ...environment },
    encoding: 'utf8',
  });
}

it('skips only the files that need Prometheus, and gives the command that gets it', () => {
  expect(JSON.parse(obtain().stdout)).toEqual({
    files: ['test/server.test.ts'],
    reason: expect.stringMatching(/prometheus is missing.*\n.*curl .* -C \.cache\/tools\/usr\/bin$/),
  });
});

it('fails without Prometheus in CI', () => {
  expect(obtain({ CI: 'true' })).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('prometheus is missing'),
  });
});

it('refuses a Prometheus that is too old for the rules', () => {
  provide('prometheus', 'echo "prometheus, version 2.9.2 (branch: HEAD)"');
  expect(obtain().stdout).toContain('has version 2.9, but 2.42 or later is needed');
});

it('prefers conda-forge to Homebrew', () => {
  provideManager('micromamba', '.cache/tools/conda/bin');
  provideManager('brew', 'bin');
  expect(obtain({ CI: 'true' }).status).toBe(0);
  const calls = readFileSync(join(project, 'calls'), 'utf8');
  expect(calls).toMatch(/^micromamba create .*\/tools\/conda .*conda-forge prometheus>=2.42,<4\n$/);
});

it('uses Homebrew if conda-forge fails', () => {
  provide('conda', 'exit 1');
  provideManager('brew', 'bin');
  expect(obtain({ CI: 'true' }).status).toBe(0);
  expect(readFileSync(join(project, 'calls'), 'utf8')).toBe('brew install prometheus\n');
});
