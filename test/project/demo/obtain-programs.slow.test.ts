import { execFile, execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { prometheusRelease, releaseName } from '../../../demo/prometheus-release.ts';
import { findInPath, findTool } from '../../../demo/tools.ts';

const archivePath = `/v${prometheusRelease}/${releaseName}.tar.gz`;

/** A copy of the project without unpacked programs. Its folder `bin` is the whole PATH. */
let project: string;
let requests: string[];
const published = new Map<string, Buffer | string>();

/** The mirror redirects each download, as GitHub does. */
const mirror = createServer(({ url = '' }, response) => {
  if (url.startsWith('/files/')) {
    const body = published.get(url.slice('/files'.length));
    response.writeHead(body === undefined ? 404 : 200).end(body);
  } else {
    requests.push(url);
    response.writeHead(302, { location: `/files${url}` }).end();
  }
});
beforeAll(() => new Promise<void>((done) => mirror.listen(0, '127.0.0.1', done)));
afterAll(() => void mirror.close());

beforeEach(() => {
  project = mkdtempSync(join(tmpdir(), 'evictrank-obtain-'));
  for (const path of ['demo', 'scripts', 'test/support', 'src/base/foundation', 'package.json']) {
    cpSync(path, join(project, path), { recursive: true });
  }
  symlinkSync(resolve('node_modules'), join(project, 'node_modules'));
  mkdirSync(join(project, 'bin'));
  for (const program of ['curl', 'tar', 'gzip', 'sh', 'rm', 'mkdir', 'cp']) {
    symlinkSync(findInPath([program], process.env.PATH) ?? program, join(project, 'bin', program));
  }
  writeFileSync(join(project, 'test/pure.test.ts'), '');
  writeFileSync(join(project, 'test/server.test.ts'), "import './support/prometheus.ts';");
  requests = [];
  providePrometheus(releaseName, prometheusRelease);
  publish(execFileSync('tar', ['-czf', '-', releaseName], { cwd: project }));
});
afterEach(() => rmSync(project, { recursive: true }));

/** Offers an archive on the mirror, and pins its checksum in the copy of the project. */
function publish(archive: Buffer | string): void {
  const checksum = createHash('sha256').update(archive).digest('hex');
  published.set(archivePath, archive);
  const source = join(project, 'demo/prometheus-release.ts');
  writeFileSync(source, readFileSync(source, 'utf8').replaceAll(/\b[\da-f]{64}\b/g, checksum));
}

function provide(path: string, script: string): void {
  mkdirSync(dirname(join(project, path)), { recursive: true });
  writeFileSync(join(project, path), `#!/bin/sh\nset -eu\n${script}\n`, { mode: 0o755, flag: 'wx' });
}

function providePrometheus(folder: string, version: string): void {
  for (const name of ['prometheus', 'promtool'])
    provide(`${folder}/${name}`, `echo "${name}, version ${version}"`);
}

/** Provides an apt that records its arguments, and whose package has this version. */
function provideApt(version: string): void {
  providePrometheus('package/usr/bin', version);
  provide('bin/apt-get', `echo "$@" >>'${project}/calls'; : >prometheus.deb`);
  provide('bin/dpkg-deb', `cp -R '${project}/package/usr' .`);
}

interface Outcome {
  readonly status: unknown;
  readonly output: string;
}

function obtain(environment: NodeJS.ProcessEnv = { CI: 'true' }): Promise<Outcome> {
  const script = "console.log(JSON.stringify((await import('./scripts/obtain-test-programs.mjs')).skipped))";
  const args = ['--input-type=module', '-e', script, 'test', 'fast', '--yes'];
  const url = `http://user:secret@127.0.0.1:${(mirror.address() as AddressInfo).port}/`;
  const env = { PATH: join(project, 'bin'), PROMETHEUS_DOWNLOAD_URL: url, ...environment };
  return new Promise((done) => {
    execFile(process.execPath, args, { cwd: project, env }, (error, stdout, stderr) =>
      done({ status: error?.code ?? 0, output: stderr + stdout }),
    );
  });
}

async function expectToObtain(version: string): Promise<void> {
  const { status, output } = await obtain();
  expect(status, output).toBe(0);
  for (const name of ['prometheus', 'promtool'] as const) {
    const path = findTool(name, { PATH: join(project, 'bin') }, join(project, '.cache/tools'));
    expect(readFileSync(path ?? '', 'utf8')).toContain(`${name}, version ${version}`);
  }
}

it('prefers a Prometheus in PATH', async () => {
  providePrometheus('bin', '2.42.0');
  provideApt('2.53.3');
  await expectToObtain('2.42.0');
  expect(readdirSync(project)).not.toContain('calls');
  expect(requests).toEqual([]);
});

it("unpacks apt's package if the program in PATH is too old, and installs nothing, even with --yes", async () => {
  providePrometheus('bin', '2.9.2');
  provideApt('2.53.3');
  await expectToObtain('2.53.3');
  expect(readFileSync(join(project, 'calls'), 'utf8')).toMatch(/^.* download .*\n$/);
  expect(requests).toEqual([]);
});

it("downloads the release once if apt's package is too old", async () => {
  provideApt('2.31.2');
  await expectToObtain(prometheusRelease);
  await expectToObtain(prometheusRelease);
  expect(requests).toEqual([archivePath]);
});

it('replaces an unpacked program that does not run', async () => {
  provide('.cache/tools/prometheus/usr/bin/prometheus', 'exit 126');
  await expectToObtain(prometheusRelease);
});

it.each<[string, () => unknown, RegExp]>([
  ['the archive was changed', () => published.set(archivePath, 'changed'), /The SHA-256 of .* but must be/],
  ['the archive is missing', () => published.clear(), /tar.gz from .* failed: .*404/],
  ['the file is no archive', () => publish('text'), /Unpacking .* failed/],
  ['curl is missing', () => rmSync(join(project, 'bin/curl')), /needs the program curl/],
])('fails in CI, and keeps nothing, if %s', async (_name, arrange, cause) => {
  arrange();
  const { status, output } = await obtain();
  expect(status).toBe(1);
  expect(output).toMatch(cause);
  expect(output).not.toContain('secret');
  expect(readdirSync(join(project, '.cache/tools'))).toEqual([]);
});

it('skips only the files that need Prometheus outside CI, and says how to get it', async () => {
  published.clear();
  const { output } = await obtain({});
  expect(JSON.parse(output.trim().split('\n').at(-1) ?? '')).toEqual({
    files: ['test/server.test.ts'],
    reason: expect.stringMatching(/is missing\.\n.*404.*\nPut prometheus and promtool in your PATH/),
  });
});

it('refuses a PROMETHEUS_BIN that is too old for the rules, also outside CI', async () => {
  providePrometheus('old', '2.9.2');
  expect(await obtain({ PROMETHEUS_BIN: join(project, 'old/prometheus') })).toEqual({
    status: 1,
    output: expect.stringContaining('has version 2.9, but 2.42 or later is needed'),
  });
  expect(requests).toEqual([]);
});
