/** Runs the script of the guide's weekly job against a bare repository, with a stand-in for `gh`. */
import { execFile, execFileSync } from 'node:child_process';
import { chmodSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { parse } from 'yaml';
import { environmentWithPrograms, folderWith } from '../../plan/repository/sample-repository.ts';

/** Keeps the text of the open pull request in the file `pr`, and that of the open issue in `issue`. */
const gh = `#!/bin/bash
cd "$(dirname "$0")"
if [ "$2" = list ]; then [ ! -f "$1" ] || echo 7; exit; fi
echo "$1 $2" >> calls
if [ "$2" = close ]; then rm "$1"; else cp "\${@: -1}" "$1"; fi
`;

function jobScript(): string {
  const workflow = /```yaml\n(name: Memory requests.*?)```/s.exec(
    readFileSync('docs/several-clusters.md', 'utf8'),
  );
  return parse(workflow?.[1] ?? '').jobs.review.steps.at(-1).run;
}

export async function weeklyJob(root: string, variables: Readonly<Record<string, string>>) {
  const [temporary, origin] = [folderWith({ gh }), folderWith({})];
  chmodSync(join(temporary, 'gh'), 0o755);
  symlinkSync(resolve('.'), join(temporary, 'evictrank'));
  const env = {
    ...variables,
    PATH: [temporary, (await environmentWithPrograms()).PATH].join(delimiter),
    EVICTRANK_WINDOW_CACHE: 'none',
    NAME: 'all',
    RUNNER_TEMP: temporary,
  };
  const git = (cwd: string, ...args: string[]): void =>
    void execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@example.org', ...args], {
      cwd,
      env,
      stdio: 'pipe',
    });
  const commit = (file: string, text: string): void => {
    writeFileSync(join(root, file), text);
    git(root, 'add', '--all');
    git(root, 'commit', '--message', `Add ${file}`);
    git(root, 'push', origin, 'HEAD:refs/heads/main');
  };
  const text = (file: string): string => readFileSync(join(temporary, file), 'utf8');
  git(origin, 'init', '--bare', '--initial-branch=main');
  commit('README.md', '');
  return {
    commit,
    text,
    merge: (): void => git(origin, 'branch', '--force', 'main', 'memory-all'),
    /** Returns what the job changed on GitHub. */
    async run(): Promise<string[]> {
      const cwd = folderWith({});
      git(cwd, 'clone', origin, '.');
      writeFileSync(join(temporary, 'calls'), '');
      await promisify(execFile)('bash', ['-e', '-c', jobScript()], { cwd, env });
      return text('calls').split('\n').filter(Boolean);
    },
  };
}
