import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { beforeAll, describe, expect, it } from 'vitest';
import { projectFiles } from '../../../scripts/project-files.ts';
import { loadedBy, programsOf, testFilesOf, textOf } from '../../support/test-sets.ts';

const { scripts } = JSON.parse(readFileSync('package.json', 'utf8')) as { scripts: Record<string, string> };

function linesOf(command: string, args: readonly string[]): string[] {
  const env = { ...process.env, TEST_SKIPPED_FILES: undefined };
  return execFileSync(command, args, { encoding: 'utf8', env }).trim().split('\n');
}

/** The files that Vitest finds for a script of package.json. */
function filesOf(script: string): string[] {
  const set = /^node scripts\/test\.mjs (\w+)$/.exec(scripts[script] ?? '')?.[1];
  const args = ['node_modules/vitest/vitest.mjs', 'list', '--filesOnly', `--mode=${set}`];
  return linesOf(process.execPath, args).flatMap((line) => line.match(/\S+\.ts$/) ?? []);
}

describe('npm test and npm run test:slow', () => {
  let run: string[];
  beforeAll(() => {
    run = [...filesOf('test'), ...filesOf('test:slow')];
  });

  it('run every test file, and none twice', () => {
    const files = projectFiles(/\.(test|spec)\.[cm]?[jt]sx?$/);
    expect(new Set(run)).toEqual(new Set(files));
    expect(run).toHaveLength(files.length);
  });

  it('are both called by CI', () => {
    expect(readFileSync('.ci/run', 'utf8')).toMatch(/^export CI=true\nnpm test\b.*\nnpm run test:slow\b/m);
    for (const name of ['pull-request', 'release']) {
      const workflow = readFileSync(`.github/workflows/${name}.yaml`, 'utf8');
      expect(workflow).toContain('script: [test, "test:slow"]');
      expect(workflow).toMatch(/runner: macos-\d+,.* script: test /);
      expect(workflow).toMatch(/run: npm run \$\{\{ matrix\.script \}\}/);
    }
  });
});

it('npm test needs no program but those of Prometheus', () => {
  const allowed = ['prometheus', 'promtool'];
  const files = testFilesOf('fast');
  expect(files.filter((file) => programsOf([file]).some((name) => !allowed.includes(name)))).toEqual([]);
  expect(new Set(programsOf(files))).toEqual(new Set(allowed));
});

it('no test starts a program by its bare name, which would miss an unpacked one', () => {
  const bare = /\b(?:spawn|execFile|run)(?:Sync)?\(\s*'(?:prometheus|promtool|kubectl|helm|kustomize)'/;
  // The suites of the real cluster set their own PATH.
  const files = loadedBy(testFilesOf('all')).filter((file) => /^test\/(?!long\/real-cluster)/.test(file));
  expect(files.filter((file) => bare.test(textOf(file)))).toEqual([]);
});

it('npm run unit has pure files, and none that starts a server or a process through its imports', () => {
  const unit = testFilesOf('unit');
  expect(unit).toContain('test/base/kubelet/rank.test.ts');
  expect(unit).not.toContain('test/project/demo/remote-write.test.ts');
  expect(unit).not.toContain('test/show/service/api/openapi.test.ts');
  expect(unit).not.toContain('test/usage/list-pods-and-nodes/pods.test.ts');
});
