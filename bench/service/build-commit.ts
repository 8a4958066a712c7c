import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../..', import.meta.url));

/** Builds a commit of this repository once, in `.cache/`, and returns the path of its program. */
export function buildCommit(name: string, say: (line: string) => void): string {
  const commit = findCommit(name);
  if (commit === undefined)
    throw new Error(`there is no commit ${name} (in a shallow clone, run git fetch --unshallow)`);
  const folder = join(root, '.cache', `commit-${commit}`);
  const program = join(folder, 'dist/main.js');
  if (existsSync(program)) return program;
  say(`building ${name}`);
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  const archive = join(folder, 'source.tar');
  execFileSync('git', ['archive', `--output=${archive}`, commit], { cwd: root });
  execFileSync('tar', ['-xf', archive], { cwd: folder });
  execFileSync('npm', ['ci', '--ignore-scripts', '--include=dev', '--silent'], { cwd: folder });
  execFileSync('npm', ['run', '--silent', 'build'], { cwd: folder });
  return program;
}

/** The full name of a commit; undefined if this clone doesn't have it. */
export function findCommit(name: string): string | undefined {
  const args = ['rev-parse', '--verify', '--quiet', '--end-of-options', `${name}^{commit}`];
  const { status, stdout } = spawnSync('git', args, { cwd: root, encoding: 'utf8' });
  return status === 0 ? stdout.trim() : undefined;
}
