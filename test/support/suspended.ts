import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { hasProc } from './proc.ts';

const timeoutMs = 60_000;

/** True if every thread has stopped, which may take a moment after `kill` returns (`man 5 proc`, `stat`). */
function isStopped(pid: number): boolean {
  if (!hasProc)
    return execFileSync('ps', ['-o', 'state=', '-p', `${pid}`], { encoding: 'utf8' }).includes('T');
  return readdirSync(`/proc/${pid}/task`).every((thread) => {
    const stat = readFileSync(`/proc/${pid}/task/${thread}/stat`, 'utf8');
    // The state follows the program's name, which is in parentheses and may contain some itself.
    return stat.slice(stat.lastIndexOf(')') + 2).startsWith('T');
  });
}

/** Runs an action while a process is suspended, as if it hung. The process always continues afterwards. */
export async function whileSuspended<T>(pid: number, act: () => Promise<T>): Promise<T> {
  process.kill(pid, 'SIGSTOP');
  try {
    for (const deadlineMs = performance.now() + timeoutMs; !isStopped(pid); await delay(5)) {
      if (performance.now() > deadlineMs) throw new Error(`process ${pid} has not stopped`);
    }
    return await act();
  } finally {
    process.kill(pid, 'SIGCONT');
  }
}
