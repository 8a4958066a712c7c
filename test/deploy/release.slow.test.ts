import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { missingBuild } from '../support/build.ts';
import { missingProgram, obtainProgram } from '../support/test-programs.ts';
import { run } from '../support/tool-cache.ts';

const missing = missingProgram('helm') || missingProgram('krew') || missingProgram('actionlint');
const noJsonnet = missingProgram('jsonnet');
const { version } = JSON.parse(readFileSync('package.json', 'utf8')) as { version: string };
const example = resolve('docs/example');
const rank = ['node', '--pods', join(example, 'pods.json'), '--summary', join(example, 'node-7.json')];
const ranking = /1 +logging\/log-shipper .*\n2 +ingress\/ingress-nginx /;

function emptyFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'evictrank-release-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

describe.skipIf(missing || missingBuild())(`a release${missing}${missingBuild()}`, () => {
  beforeAll(async () => {
    const helm = await obtainProgram('helm');
    const PATH = [dirname(helm), process.env.PATH].join(delimiter);
    // The quickest compression, for the executable of more than 100 MB.
    await run('npm', ['run', 'release:check'], { PATH, GZIP: '-1' });
  });

  it('has an npm package that runs without other packages', async () => {
    const archive = resolve(`.cache/release/npm/evictrank-${version}.tgz`);
    const folder = emptyFolder();
    await run('tar', ['-xzf', archive, '-C', folder]);
    expect(await run(process.execPath, [join(folder, 'package/dist/main.js'), ...rank])).toMatch(ranking);
  });

  it('has a single executable that krew installs', async () => {
    const folder = emptyFolder();
    const files = readdirSync('.cache/release/files');
    const archive = files.find((name) => name.includes(`${process.platform}-`));
    const [manifest, packed] = ['evictrank.yaml', archive ?? ''].map((name) =>
      join('.cache/release/files', name),
    );
    const environment = { KREW_ROOT: folder, XDG_CACHE_HOME: folder };
    const krew = await obtainProgram('krew');
    await run(krew, ['install', `--manifest=${manifest}`, `--archive=${packed}`], environment);
    const program = join(folder, 'bin/kubectl-evictrank');
    expect(await run(program, rank, environment)).toMatch(ranking);
    const installed = (name: string) =>
      readFileSync(join(folder, `store/evictrank/v${version}`, name), 'utf8');
    expect(installed('LICENSE.node')).toMatch(/^Node.js is licensed/);
    expect(installed('packages.cdx.json')).toContain('pkg:npm/express@');
    expect(files.filter((name) => name.endsWith('.yaml'))).toEqual(['evictrank.yaml']);
  });

  it('has a chart and release notes of its version', () => {
    expect(readdirSync('.cache/release/chart')).toEqual([`evictrank-${version}.tgz`]);
    expect(readFileSync('.cache/release/notes.md', 'utf8')).toMatch(/^(### .+\n\n)?- /);
  });

  it('is published by a workflow that actionlint accepts', async () => {
    expect(await run(await obtainProgram('actionlint'), [])).toBe('');
  });
});

it.skipIf(noJsonnet !== '')(`the mixin has the built rules and dashboards${noJsonnet}`, async () => {
  const jsonnet = await obtainProgram('jsonnet');
  const code = `local m = import 'mixin.libsonnet';
    { alerts: m.prometheusAlerts, rules: m.prometheusRules, dashboards: m.grafanaDashboards }`;
  const readYaml = (path: string): unknown => parse(readFileSync(path, 'utf8'));
  const boards = readdirSync('dashboards').filter((name) => name.endsWith('.json'));
  expect(JSON.parse(await run(jsonnet, ['--exec', code]))).toEqual({
    alerts: readYaml('alerts/evictrank.rules.yaml'),
    rules: readYaml('alerts/recording.rules.yaml'),
    dashboards: Object.fromEntries(boards.map((name) => [name, readYaml(`dashboards/${name}`)])),
  });
});
