import { execFile, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { basename, join, posix } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { isRunning } from './processes.ts';

/**
 * Programs that only tests use. Each version is installed once, in the user's cache, which all clones share.
 */
const cache = join(process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache'), 'evictrank', 'test-tools');

/** In PATH, or in the folder from Go's installation instructions. */
export const goCommand = ['go', '/usr/local/go/bin/go'].find((command) => runs(command, ['version']));
export const condaCommand = ['micromamba', 'mamba', 'conda'].find((command) => runs(command, ['--version']));
const hasPip = runs('python3', ['-c', 'import pip']);

/** For the titles of tests that need Go: why they are skipped, or empty if they can run. */
export const missingGo = goCommand === undefined ? ' (skipped: Go is missing)' : '';
/** The same for pip. */
export const missingPip = hasPip ? '' : ' (skipped: pip for python3 is missing)';

export interface GoProgram {
  readonly name: string;
  readonly module: string;
  /** Path of the main package in the module. */
  readonly path: string;
  readonly version: string;
  readonly linkerFlags?: string;
  /** True for programs whose speed matters more than their build time. */
  readonly isOptimized?: boolean;
}

/** Path of the program. Runs `go install` if it is not in the cache, and rejects with Go's output if that fails. */
export async function obtainGoProgram(program: GoProgram): Promise<string> {
  const { name, module, path, version } = program;
  const folder = await obtain(`${name}-${version}`, async (into) => {
    const target = `${posix.join(module, path)}@${version}`;
    await run(goCommand ?? 'go', ['install', ...buildFlags(program), target], {
      GOBIN: into,
      CGO_ENABLED: '0',
      GOFLAGS: '',
    });
  });
  // Go names the file after its package.
  return join(folder, path === '.' ? name : basename(path));
}

function buildFlags({ linkerFlags = '', isOptimized = false }: GoProgram): string[] {
  const flags = ['-trimpath', `-ldflags=-s -w ${linkerFlags}`];
  // Without optimization, the build takes a third less time.
  return isOptimized ? flags : [...flags, '-gcflags=all=-N -l'];
}

/** Path of a program in a package of conda-forge, given as `NAME=VERSION`. Installs it if it is not in the cache. */
export async function obtainCondaProgram(name: string, pinned: string): Promise<string> {
  const folder = await obtain(`conda-${pinned.replace('=', '-')}`, async (into) => {
    const channel = ['--override-channels', '--channel', 'conda-forge'];
    await run(condaCommand ?? 'micromamba', [
      'create',
      '--yes',
      '--prefix',
      join(into, 'env'),
      ...channel,
      pinned,
    ]);
  });
  return join(folder, 'env/bin', name);
}

/** Folder with a PyPI package and its dependencies. Installs them if they are not in the cache. */
export function obtainPythonPackage(name: string, version: string): Promise<string> {
  return obtain(`${name}-${version}`, async (into) => {
    const quiet = ['--quiet', '--disable-pip-version-check', '--root-user-action=ignore'];
    await run('python3', ['-m', 'pip', 'install', ...quiet, '--target', into, `${name}==${version}`]);
  });
}

/** Folder of that name in the cache. If it is missing, `fill` creates its content. */
export async function obtain(key: string, fill: (folder: string) => Promise<void>): Promise<string> {
  const folder = join(cache, key);
  if (existsSync(folder)) return folder;
  await mkdir(cache, { recursive: true });
  const release = await lock(`${folder}.lock`);
  try {
    if (existsSync(folder)) return folder;
    // Filled under another name and renamed, so that an existing folder is always complete.
    const unfinished = await mkdtemp(`${folder}.`);
    try {
      await fill(unfinished);
      await rename(unfinished, folder);
    } catch (error) {
      await rm(unfinished, { recursive: true, force: true });
      throw error;
    }
    return folder;
  } finally {
    await release();
  }
}

/** Waits for the lock, so that concurrent test files don't build the same program twice. */
async function lock(file: string): Promise<() => Promise<void>> {
  for (;;) {
    try {
      await writeFile(file, String(process.pid), { flag: 'wx' });
      return () => rm(file, { force: true });
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
      if (await isHeld(file)) await delay(200);
      else await rm(file, { force: true });
    }
  }
}

/** False if the process that created the lock has ended. */
async function isHeld(file: string): Promise<boolean> {
  const holder = await readFile(file, 'utf8').catch(() => '');
  return holder === '' || isRunning(Number(holder));
}

/** Returns standard output. Asynchronous, because Vitest gives up on a worker that is blocked for a minute. */
export async function run(
  command: string,
  args: readonly string[],
  environment: Readonly<Record<string, string>> = {},
): Promise<string> {
  const env = { ...process.env, ...environment };
  const { stdout } = await promisify(execFile)(command, args, { env, maxBuffer: 64 * 1024 * 1024 });
  return stdout;
}

function runs(command: string, args: readonly string[]): boolean {
  return spawnSync(command, args, { stdio: 'ignore' }).status === 0;
}
