import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ToolMissingError } from './tools.ts';

/** The release is pinned, so that the demo does not change by itself. Compose uses the same version. */
export const prometheusRelease = '3.5.0';

const officialUrl = 'https://github.com/prometheus/prometheus/releases/download';

/** The SHA-256 of the release's archive for each platform. They are pinned, so that no mirror has to be trusted. */
const checksums: Readonly<Record<string, string>> = {
  'darwin-amd64': '5856d0c306e7d852d9a79788b20acb630501b3fab120b69f5317d6b0732dea57',
  'darwin-arm64': 'c17bc2c992f0b5515eebe2b4ccd626214f8e309a0fe6ec40ed13c42ec13d05fb',
  'linux-amd64': 'e811827af26d822afb09a4f28314f61b618b12cff5369835a67f674d8b46f39a',
  'linux-arm64': '173389cc42bf09c4e6e54cb53fa07a5a835d7c261e14775d2183181d6e385d1c',
};

const platform = `${process.platform}-${process.arch === 'x64' ? 'amd64' : process.arch}`;

/** The name of this machine's archive without its extension, and of the folder in it. */
export const releaseName = `prometheus-${prometheusRelease}.${platform}`;

const curlOptions = [
  ...['--fail', '--location', '--show-error'],
  ...['--connect-timeout', '20', '--speed-time', '30', '--max-time', '1800', '--max-filesize', '500M'],
];

/**
 * Downloads the release, compares its SHA-256 with the pinned value, and unpacks Prometheus and promtool into
 * `usr/bin` of the folder. curl does the download, because it follows the machine's proxy settings and certificates.
 * @throws ToolMissingError
 */
export function downloadRelease(folder: string, report: (line: string) => void): void {
  const mirror = process.env.PROMETHEUS_DOWNLOAD_URL?.replace(/\/+$/, '');
  // A mirror's address is not printed, because it can contain a password.
  const source = mirror ? 'PROMETHEUS_DOWNLOAD_URL' : officialUrl;
  const expected = checksums[platform];
  if (expected === undefined) throw new ToolMissingError(`No download is pinned for ${platform}`);

  report(`Downloading Prometheus ${prometheusRelease} from ${source} into .cache/tools`);
  const archive = `${releaseName}.tar.gz`;
  const url = `${mirror || officialUrl}/v${prometheusRelease}/${archive}`;
  const progress = process.stderr.isTTY ? '--progress-bar' : '--silent';
  const args = [...curlOptions, progress, '--output', join(folder, archive), '--url', url];
  run('curl', args, `Downloading ${archive} from ${source}`);
  const actual = createHash('sha256')
    .update(readFileSync(join(folder, archive)))
    .digest('hex');
  if (actual !== expected) {
    throw new ToolMissingError(`The SHA-256 of ${archive} is ${actual}, but must be ${expected}`);
  }

  const programsFolder = join(folder, 'usr/bin');
  mkdirSync(programsFolder, { recursive: true });
  const members = [`${releaseName}/prometheus`, `${releaseName}/promtool`];
  const target = ['--no-same-owner', '--strip-components=1', '-C', programsFolder];
  run('tar', ['-xzf', join(folder, archive), ...target, ...members], `Unpacking ${archive}`);
  rmSync(join(folder, archive));
}

/** On a terminal, the program writes its progress and its errors there. */
function run(program: string, args: readonly string[], step: string): void {
  const { status, stderr, error } = spawnSync(program, args, {
    encoding: 'utf8',
    stdio: ['ignore', 'ignore', process.stderr.isTTY ? 'inherit' : 'pipe'],
  });
  if (error !== undefined) throw new ToolMissingError(`${step} needs the program ${program}`);
  if (status !== 0)
    throw new ToolMissingError(`${step} failed: ${stderr?.trim() ?? `${program} exited with ${status}`}`);
}
