// Writes all that a release publishes, except the image, to .cache/release/. Needs dist/ and helm. The single executable
// contains the running Node. `npm run release:check` downloads the official build, which comes with its license.
// `--only-executable` packs the executable for this platform and nothing else.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { stringify } from 'yaml';

process.chdir(fileURLToPath(new URL('..', import.meta.url)));
const { version, repository, description } = JSON.parse(readFileSync('package.json', 'utf8'));
const project = repository.replace('github:', '');
const home = `https://github.com/${project}`;
const [npm, chart, files] = ['npm', 'chart', 'files'].map((name) => join('.cache/release', name));
const archived = ['evictrank', 'LICENSE', 'LICENSE.node', 'packages.cdx.json'];
const run = (command, ...args) => execFileSync(command, args, { stdio: 'pipe' });

const { GITHUB_REF_TYPE, GITHUB_REF_NAME, GITHUB_REPOSITORY } = process.env;
if (GITHUB_REF_TYPE === 'tag' && `${GITHUB_REF_NAME} ${GITHUB_REPOSITORY}` !== `v${version} ${project}`) {
  throw new Error(
    `package.json has version ${version} of ${project}, but the tag is ${GITHUB_REF_NAME} of ${GITHUB_REPOSITORY}: correct package.json, then run npm run build:docs`,
  );
}

// The archives of other platforms may already be in `files`.
mkdirSync(files, { recursive: true });
packExecutable();
if (!process.argv.includes('--only-executable')) {
  for (const folder of [npm, chart]) {
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder);
  }
  run('npm', 'pack', '--ignore-scripts', '--silent', '--pack-destination', npm);
  run('helm', 'lint', '--strict', '--set=prometheus.url=http://prometheus:9090', 'deploy/helm/evictrank');
  run('helm', 'package', 'deploy/helm/evictrank', '--destination', chart);
  copyFileSync('dist/packages.cdx.json', join(files, 'packages.cdx.json'));
  writeNotes();
  writeKrewManifest();
}

/** The section of this version in the changelog, with links that work outside the repository. */
function writeNotes() {
  const changes = readFileSync('CHANGELOG.md', 'utf8').split(/^## /m);
  const notes = changes.find((section) => section.startsWith(version));
  if (notes === undefined) throw new Error(`CHANGELOG.md has no section ${version}`);
  const links = /\]\((?!https?:)/g;
  const text = notes.replace(/.*\n+/, '').replaceAll(links, `](${home}/blob/v${version}/`);
  writeFileSync('.cache/release/notes.md', text);
}

/** The single executable is Node with the npm package inside: see executable.cjs. */
function packExecutable() {
  const scratch = mkdtempSync(join(tmpdir(), 'evictrank-executable-'));
  const names = readdirSync('dist', { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));
  const assets = Object.fromEntries(['package.json', ...names].map((name) => [name, name]));
  const [program, settings] = ['evictrank', 'config.json'].map((name) => join(scratch, name));
  const config = {
    main: 'scripts/executable.cjs',
    output: program,
    assets,
    disableExperimentalSEAWarning: true,
  };
  writeFileSync(settings, JSON.stringify(config));
  run(process.execPath, '--build-sea', settings);
  // macOS runs only signed programs.
  if (process.platform === 'darwin') run('codesign', '--sign', '-', program);
  copyFileSync('LICENSE', join(scratch, 'LICENSE'));
  copyFileSync(nodeLicense(), join(scratch, 'LICENSE.node'));
  copyFileSync('dist/packages.cdx.json', join(scratch, 'packages.cdx.json'));
  const platform = `${process.platform}-${process.arch === 'x64' ? 'amd64' : process.arch}`;
  const archive = join(files, `evictrank-${version}-${platform}.tar.gz`);
  run('tar', '--create', '--gzip', '--file', archive, '--directory', scratch, ...archived);
  rmSync(scratch, { recursive: true });
}

/** The license file of the running Node: from its official archive, from its packages on npm, or from a Linux package. */
function nodeLicense() {
  const platform = `${process.platform}-${process.arch}`;
  const found = [
    '.',
    `node_modules/node-${platform}`,
    `node_modules/node-bin-${platform}`,
    'share/doc/nodejs',
  ]
    .map((folder) => join(process.execPath, '../..', folder, 'LICENSE'))
    .find((file) => existsSync(file) && readFileSync(file, 'utf8').startsWith('Node.js is licensed'));
  if (found === undefined)
    throw new Error(
      `${process.execPath} has no license file: run npm run release:check, which downloads a Node that has one`,
    );
  return found;
}

/** For `kubectl krew install --manifest`, and for a pull request to the krew index. */
function writeKrewManifest() {
  const archives = readdirSync(files).filter((name) => name.startsWith(`evictrank-${version}-`));
  const platforms = archives.map((name) => {
    const [, os, arch] = /(\w+)-(\w+)\.tar\.gz$/.exec(name);
    const archive = readFileSync(join(files, name));
    return {
      selector: { matchLabels: { os, arch } },
      uri: `${home}/releases/download/v${version}/${name}`,
      sha256: createHash('sha256').update(archive).digest('hex'),
      bin: 'evictrank',
      files: archived.map((from) => ({ from, to: '.' })),
    };
  });
  const manifest = {
    apiVersion: 'krew.googlecontainertools.github.com/v1alpha2',
    kind: 'Plugin',
    metadata: { name: 'evictrank' },
    spec: {
      version: `v${version}`,
      homepage: home,
      shortDescription: 'Shows which pods would be evicted next',
      description: `${description}.\n`,
      platforms,
    },
  };
  // The index takes the plugin's name from the file name.
  writeFileSync(join(files, 'evictrank.yaml'), stringify(manifest));
}
