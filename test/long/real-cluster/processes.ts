import { type ChildProcess, spawn } from 'node:child_process';
import { openSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';

const children: ChildProcess[] = [];

function killChildren(): void {
  for (const child of children) child.kill();
}

/** Starts a program that ends with this process, and writes its output to the file `log`. */
export function start(
  log: string,
  command: string,
  args: readonly string[],
  environment: NodeJS.ProcessEnv = {},
): number {
  const output = openSync(log, 'w');
  const child = spawn(command, args, {
    stdio: ['ignore', output, output],
    env: { ...process.env, ...environment },
  });
  child.on('error', (error) => console.error(`${command}: ${error.message}`));
  child.unref();
  if (children.length === 0) process.on('exit', killChildren);
  children.push(child);
  return child.pid ?? -1;
}

/** Calls `ask` every second until it returns a value. After the timeout, rejects with an error that contains `what`. */
export async function until<T>(what: string, seconds: number, ask: () => Promise<T | undefined>): Promise<T> {
  const deadlineMs = performance.now() + seconds * 1000;
  let last = '';
  for (;;) {
    try {
      const answer = await ask();
      if (answer !== undefined && answer !== false) return answer;
    } catch (error) {
      last = `: ${error instanceof Error ? error.message : String(error)}`;
    }
    if (performance.now() > deadlineMs)
      throw new Error(`Gave up after ${seconds} s waiting for ${what}${last}`);
    await delay(1000);
  }
}

export async function answers(url: string): Promise<true | undefined> {
  const response = await fetch(url);
  await response.arrayBuffer();
  return response.ok ? true : undefined;
}
