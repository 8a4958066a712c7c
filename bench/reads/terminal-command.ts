import { spawn } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { program } from '../../demo/service.ts';

export interface RunningCommand {
  /** Its standard output, or its standard error if it printed no answer. */
  readonly output: Promise<string>;
  /** The CPU time of all its threads. */
  readonly cpuSeconds: Promise<number>;
  /** Whether all its threads sleep. It needs Linux. */
  isIdle(): boolean;
}

/** The flag of Node.js that holds a program's clock, and lets it take its output for a terminal. */
export function terminalSetup(nowMs: number): string {
  return `--import=data:text/javascript,Date.now=()=>${nowMs};Object.assign(process.stdout,{isTTY:true,columns:120})`;
}

const reportCpuTime =
  "--import=data:text/javascript,import{writeSync}from'node:fs';process.on('exit',()=>writeSync(3,JSON.stringify(process.cpuUsage())))";

function secondsIn(report: string): number {
  const { user = Number.NaN, system = 0 }: Partial<NodeJS.CpuUsage> = JSON.parse(report || '{}');
  return (user + system) / 1e6;
}

/** @param cacheHome the user's cache folder, as far as the command knows. */
export function startOnTerminal(args: readonly string[], nowMs: number, cacheHome: string): RunningCommand {
  const child = spawn(process.execPath, [terminalSetup(nowMs), reportCpuTime, program, ...args], {
    env: { NO_COLOR: '1', XDG_CACHE_HOME: cacheHome },
    stdio: ['pipe', 'pipe', 'pipe', 'pipe'],
  });
  const threads = `/proc/${child.pid}/task`;
  return {
    output: Promise.all([text(child.stdout), text(child.stderr)]).then(([answer, notes]) => answer || notes),
    cpuSeconds: text(child.stdio[3] as Readable).then(secondsIn),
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
