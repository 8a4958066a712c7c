import { spawn, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { obtainControlPlane, obtainParts, type Parts } from './parts/parts.ts';
import { loadSuite, type Suite, suiteNames } from './suite.ts';

const here = (name: string): string => fileURLToPath(new URL(name, import.meta.url));
const report = (line: string): void => console.error(line);

/** `npm run test:cluster -- [SUITE [ARGUMENT...]]`. Without a name, runs every suite that is not optional. */
export async function run([chosen, ...args]: string[]): Promise<void> {
  const obstacle = findObstacle(chosen);
  if (obstacle !== undefined) {
    console.error(`Cannot run the cluster test: ${obstacle}`);
    process.exitCode = 1;
    return;
  }
  const isLight = chosen !== undefined && (await loadSuite(chosen)).needsOnlyControlPlane?.(args);
  const parts = await (isLight ? obtainControlPlane(report) : obtainParts(report));
  process.env.PATH = [...parts.folders, process.env.PATH].join(delimiter);
  for (const name of chosen === undefined ? suiteNames() : [chosen]) {
    const suite = await loadSuite(name);
    if (suite.isOptional && chosen === undefined) continue;
    report(`Suite ${name}`);
    process.exitCode = await runOnMachine(suite, [name, ...args], parts);
    if (process.exitCode !== 0) return;
  }
}

/** Returns the exit status. */
async function runOnMachine(suite: Suite, words: readonly string[], { image }: Parts): Promise<number> {
  const prepared = await suite.prepare?.(report);
  // Other clones and commands get another folder and cgroup. The same command removes what a killed run left.
  const id = createHash('sha256')
    .update([here('.'), ...words].join())
    .digest('hex')
    .slice(0, 8);
  const folder = join(process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache'), 'evictrank', `cluster-${id}`);
  report(`Logs and data: ${folder}`);
  const program = [process.execPath, here('run.mjs'), 'machine.ts', folder, image, ...words];
  // In its own session, so that Ctrl-C ends only this process. The pipe then closes, and machine.sh cleans up.
  const machine = spawn('sh', [here('machine.sh'), folder, ...program], {
    detached: true,
    stdio: ['pipe', 'inherit', 'inherit'],
    env: {
      ...process.env,
      ...prepared,
      KUBECONFIG: join(folder, 'kubeconfig'),
      EVICTRANK_WINDOW_CACHE: 'none',
    },
  });
  const stop = (): void => void machine.stdin.end();
  process.on('SIGINT', stop).on('SIGTERM', stop);
  const code = await new Promise<number | null>((resolve) => machine.on('exit', resolve));
  // If machine.sh was killed, another run cleans up.
  if (code === null) spawnSync('sh', [here('machine.sh'), folder, 'true']);
  process.off('SIGINT', stop).off('SIGTERM', stop);
  return code ?? 1;
}

function findObstacle(suite: string | undefined): string | undefined {
  if (suite !== undefined && !suiteNames().includes(suite))
    return `there is no suite "${suite}". Choose one of: ${suiteNames().join(', ')}.`;
  if (process.platform !== 'linux') return 'it needs Linux, because it starts a real kubelet.';
  if (process.getuid?.() !== 0)
    return 'it needs root, because it starts a real kubelet in its own namespaces.';
  if (!existsSync('/sys/fs/cgroup/memory'))
    return 'it needs cgroup v1 (boot with systemd.unified_cgroup_hierarchy=0).';
  return undefined;
}
