import { spawn } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { program } from '../../demo/service.ts';

export interface RunningCommand {
  /** Its standard output, or its standard error if it printed no answer. */
  readonly output: Promise<string>;
  /** Whether all its threads sleep. It needs Linux. */
  isIdle(): boolean;
}

/** The flag of Node.js that holds a program's clock, and lets it take its output for a terminal. */
export function terminalSetup(nowMs: number): string {
  return `--import=data:text/javascript,Date.now=()=>${nowMs};Object.assign(process.stdout,{isTTY:true,columns:120})`;
}

/** @param cacheHome the user's cache folder, as far as the command knows. */
export function startOnTerminal(args: readonly string[], nowMs: number, cacheHome: string): RunningCommand {
  const child = spawn(process.execPath, [terminalSetup(nowMs), program, ...args], {
    env: { NO_COLOR: '1', XDG_CACHE_HOME: cacheHome },
  });
  const threads = `/proc/${child.pid}/task`;
  return {
    output: Promise.all([text(child.stdout), text(child.stderr)]).then(([answer, notes]) => answer || notes),
    isIdle() {
      try {
        return readdirSync(threads).every((id) =>
          readFileSync(`${threads}/${id}/stat`, 'utf8').includes(') S '),
        );
      } catch {
        // The thread or the process has ended.
        return true;
      }
    },
  };
}
