import { spawnSync } from 'node:child_process';
import { findInPath, tools } from '../../demo/tools.ts';
import { obtainDebianServers } from './debian-servers.ts';

/** promtool is among them, because it evaluates the rules with an engine of its own. */
const servers = [tools.prometheus, tools.promtool, tools.victoriaMetrics];

function versionText(program: string): string {
  const { stdout, stderr } = spawnSync(program, ['--version'], { encoding: 'utf8' });
  return `${stdout ?? ''}${stderr ?? ''}`.split('\n')[0] ?? '';
}

/** Vitest runs this before the tests, which inherit the variables. A variable that is already set is kept. */
export async function setup(): Promise<void> {
  const major = Number(/, version (\d+)/.exec(versionText(process.env.PROMETHEUS_BIN || 'prometheus'))?.[1]);
  const folders = major >= 3 ? process.env.PATH : await obtainDebianServers();
  for (const { environmentVariable: variable, programs } of servers) {
    const program = process.env[variable] || findInPath(programs, folders);
    if (program === undefined)
      throw new Error(`${programs[0]} is missing: put it in your PATH, or set ${variable}`);
    process.env[variable] = program;
    console.log(`${variable}=${program} ${versionText(program)}`);
  }
}
