import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { UsageError } from '../../src/foundation/errors.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));

/** Builds a commit of this repository once, in `.cache/`, and returns the path of its program. @throws UsageError */
export function buildCommit(name: string, say: (line: string) => void): string {
  const commit = resolveCommit(name);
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

function resolveCommit(name: string): string {
  try {
    const args = ['rev-parse', '--verify', '--quiet', '--end-of-options', `${name}^{commit}`];
    return execFileSync('git', args, { cwd: root, encoding: 'utf8' }).trim();
  } catch {
    throw new UsageError(`this clone has no commit ${name}`, {
      remedy: 'check the name; in a shallow clone, run git fetch --unshallow',
    });
  }
}
