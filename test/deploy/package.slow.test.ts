import { execFile } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { startChildServer } from '../../demo/child-server.ts';
import { seriesOf } from '../../demo/cluster/cluster-series.ts';
import { buildDemoCluster } from '../../demo/cluster/demo-cluster.ts';
import { caseNodes } from '../../demo/cluster/demo-nodes.ts';
import { minuteMs } from '../../demo/cluster/units.ts';
import { findFreePort } from '../../demo/loopback.ts';
import { priorityClassesFlag } from '../../demo/service.ts';
import { startPrometheusWith } from '../support/prometheus.ts';

const { version } = JSON.parse(readFileSync('package.json', 'utf8'));
const scratch = mkdtempSync(join(tmpdir(), 'evictrank-package-'));
const clone = join(scratch, 'clone');
const timeout = 900_000;
let files: string[];

async function runIn(cwd: string, command: string, ...args: string[]) {
  const env = {
    ...process.env,
    NODE_ENV: undefined,
    npm_config_prefer_offline: 'true',
    npm_config_audit: 'false',
  };
  return (await promisify(execFile)(command, args, { cwd, env })).stdout;
}

/** Adds the address of each archive, so that npm needn't read every list of versions. The checksums stay. */
async function addAddresses(lockFile: string) {
  const registry = (await runIn('.', 'npm', 'config', 'get', 'registry')).trim().replace(/\/$/, '');
  const lock = JSON.parse(readFileSync(lockFile, 'utf8'));
  for (const [path, entry] of Object.entries<Record<string, string>>(lock.packages)) {
    const name = entry.name ?? path.replace(/.*node_modules\//, '');
    if (path !== '') entry.resolved ??= `${registry}/${name}/-/${basename(name)}-${entry.version}.tgz`;
  }
  writeFileSync(lockFile, JSON.stringify(lock));
}

async function commitAll(folder: string) {
  const author = ['-c', 'user.name=Test', '-c', 'user.email=test@example.com'];
  await runIn(folder, 'git', 'init');
  // Each install clones it again, and would spend seconds compressing.
  await runIn(folder, 'git', 'config', 'core.compression', '0');
  await runIn(folder, 'git', 'config', 'pack.window', '0');
  await runIn(folder, 'git', 'add', '.');
  await runIn(folder, 'git', ...author, 'commit', '--no-gpg-sign', '--no-verify', '--message=Test');
}

// What a clone would contain if the working tree were committed.
beforeAll(async () => {
  const listed = await runIn('.', 'git', 'ls-files', '-z', '--cached', '--others', '--exclude-standard');
  files = listed.split('\0').filter((file) => existsSync(file));
  for (const file of files) cpSync(file, join(clone, file), { recursive: true, verbatimSymlinks: true });
  await addAddresses(join(clone, 'package-lock.json'));
  await commitAll(clone);
});
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

async function expectRanks(command: string) {
  const cluster = buildDemoCluster({ nowMs: Date.now(), nodes: 16, pods: 1 });
  const span = { startMs: cluster.nowMs - 5 * minuteMs, endMs: cluster.nowMs + 2 * minuteMs };
  const prometheus = await startPrometheusWith(seriesOf(cluster, { ...span, usageStepMs: minuteMs }));
  onTestFinished(() => prometheus.stop());
  const source = [`--prometheus.url=${prometheus.url}`, priorityClassesFlag(cluster), '--window.duration=1h'];
  expect(await runIn(scratch, command, 'node', caseNodes.seed, ...source)).toMatch(
    /1 +logging\/log-shipper.*\n *2 +ingress\/ingress/,
  );

  const address = `127.0.0.1:${await findFreePort()}`;
  const service = await startChildServer({
    name: 'evictrank',
    command: 'sh',
    args: [
      '-c',
      'cd "$0" && exec "$@"',
      scratch,
      command,
      'serve',
      ...source,
      `--web.listen-address=${address}`,
    ],
    readyUrl: `http://${address}/-/ready`,
    startTimeoutMs: 180_000,
  });
  onTestFinished(() => service.stop());
  const get = async (path: string) => (await fetch(`http://${address}${path}`)).text();
  const first = (await get('/metrics'))
    .split('\n')
    .filter((line) => /^evictrank_pod_eviction_risk_rank\{.*basis="now".* 1$/.test(line))
    .filter((line) => line.includes(`node="${caseNodes.seed}"`));
  expect(first).toEqual([expect.stringContaining('pod="log-shipper')]);
  expect(await get('/')).toContain('<script type="module"');
}

function expectContent(folder: string) {
  const shipped = files.filter((file) => /^(alerts\/|dashboards\/.*\.json$)/.test(file));
  expect(shipped).toContain('dashboards/cluster.json');
  expect(shipped.filter((file) => !existsSync(join(folder, file)))).toEqual([]);
  const { components } = JSON.parse(readFileSync(join(folder, 'dist/packages.cdx.json'), 'utf8'));
  const bundled: string[] = components.map(({ name }: { name: string }) => name);
  expect(bundled).toEqual(expect.arrayContaining(['express', 'prom-client']));
  for (const { name, licenses } of components)
    expect(licenses[0].license.text.content, name).toMatch(/permission|permitted/i);
  const scripts = readdirSync(join(folder, 'dist'), { recursive: true, encoding: 'utf8' }).filter((file) =>
    file.endsWith('.js'),
  );
  expect(scripts).toContain('main.js');
  const withPaths = scripts.filter((file) =>
    /\/src\/[\w/-]+\.tsx/.test(readFileSync(join(folder, 'dist', file), 'utf8')),
  );
  expect(withPaths, 'the package has no paths of the machine that built it').toEqual([]);
  expect(existsSync(join(folder, 'node_modules/vite')), 'the package installs no build tools').toBe(false);
}

it('a package packed from a fresh clone installs globally and serves ranks', { timeout }, async () => {
  const prefix = join(scratch, 'global');
  await runIn(clone, 'npm', 'pack', '--pack-destination', scratch);
  await runIn(scratch, 'npm', 'install', '--global', '--prefix', prefix, `./evictrank-${version}.tgz`);
  expectContent(join(prefix, 'lib/node_modules/evictrank'));
  expect(await runIn(scratch, join(prefix, 'bin/kubectl-evictrank'), '--version')).toContain(version);
  await expectRanks(join(prefix, 'bin/evictrank'));
});

it('npm start builds a clone even with ignore-scripts', { timeout }, async () => {
  rmSync(join(clone, 'dist'), { recursive: true, force: true });
  expect(await runIn(clone, 'npm', 'start', '--ignore-scripts', '--', '--help')).toContain(
    '--prometheus.url',
  );
});

it('a command that is linked to a clone still runs after a rebuild', { timeout }, async () => {
  const prefix = join(scratch, 'linked');
  await runIn(clone, 'npm', 'install', '--global', '--prefix', prefix, '.');
  await runIn(clone, 'npm', 'run', 'build');
  expect(await runIn(scratch, join(prefix, 'bin/evictrank'), '--version')).toContain(version);
});

it('a git URL installs into a project and serves ranks', { timeout }, async () => {
  const project = join(scratch, 'project');
  mkdirSync(project);
  await runIn(project, 'npm', 'init', '--yes');
  await runIn(project, 'npm', 'install', `git+${pathToFileURL(clone)}`);
  expectContent(join(project, 'node_modules/evictrank'));
  await expectRanks(join(project, 'node_modules/.bin/evictrank'));
});

it('a global install from a git URL, which npm cannot complete, says what to do instead', async () => {
  // Without the packages, which npm would install before the script can refuse.
  const bare = join(scratch, 'bare');
  cpSync('scripts', join(bare, 'scripts'), { recursive: true });
  const manifest = {
    ...JSON.parse(readFileSync('package.json', 'utf8')),
    dependencies: {},
    devDependencies: {},
  };
  writeFileSync(join(bare, 'package.json'), JSON.stringify(manifest));
  await commitAll(bare);
  const args = ['install', '--global', '--prefix', join(scratch, 'refused'), `git+${pathToFileURL(bare)}`];
  await expect(runIn(scratch, 'npm', ...args)).rejects.toThrow('Run `npm pack GIT_URL`');
});
