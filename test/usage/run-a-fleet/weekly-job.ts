/** Runs the scripts of the guide's weekly job against a bare repository, with stand-ins for `gh` and `npm`. */
import { execFile, execFileSync } from 'node:child_process';
import { chmodSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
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

/** Leaves this checkout's build in the job's clone. `test/deploy/package.slow.test.ts` tests the installation. */
const npm = `#!/bin/bash
[ "$1 $2" = "ci --prefix" ] && [ -f "$3/package.json" ] && ln -s "$BUILT/dist" "$3/dist"
`;

interface Step {
  readonly uses?: string;
  readonly with?: Readonly<Record<string, unknown>>;
  readonly run?: string;
}

export const workflow: { on: object; jobs: { review: { steps: Step[] } } } = parse(
  /```yaml\n(name: Memory requests.*?)```/s.exec(readFileSync('docs/several-clusters.md', 'utf8'))?.[1] ?? '',
);

export async function weeklyJob(root: string, variables: Readonly<Record<string, string>>) {
  const [temporary, origin] = [folderWith({ gh, npm }), folderWith({})];
  const copy = folderWith({ 'package.json': '{}' });
  for (const name of ['gh', 'npm']) chmodSync(join(temporary, name), 0o755);
  const env = {
    ...variables,
    PATH: [temporary, (await environmentWithPrograms()).PATH].join(delimiter),
    EVICTRANK_WINDOW_CACHE: 'none',
    BUILT: resolve('.'),
    GIT_CONFIG_COUNT: '1',
    GIT_CONFIG_KEY_0: `url.file://${copy}.insteadOf`,
    GIT_CONFIG_VALUE_0: 'https://git.example.org/evictrank.git',
    GIT_ALLOW_PROTOCOL: 'file',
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
  git(copy, 'init');
  git(copy, 'add', '--all');
  git(copy, 'commit', '--message', 'Add the project');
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
      rmSync(join(temporary, 'evictrank'), { recursive: true, force: true });
      for (const { run } of workflow.jobs.review.steps)
        if (run !== undefined) await promisify(execFile)('bash', ['-e', '-c', run], { cwd, env });
      return text('calls').split('\n').filter(Boolean);
    },
  };
}
