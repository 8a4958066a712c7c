import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { onTestFinished } from 'vitest';

const main = fileURLToPath(new URL('../../dist/main.js', import.meta.url));

export interface TestProcess {
  readonly pid: number;
  /** All of standard output and standard error so far. */
  output(): string;
  /** Waits until the output matches. Rejects with the output after three minutes. */
  outputWhen(pattern: RegExp): Promise<string>;
  /** Exit code, or the signal that ended it. */
  readonly ended: Promise<number | string | null>;
  stop(): Promise<void>;
}

/** Starts the built program, with PATH as the only inherited variable. It ends with the test. */
export function startProcess(
  args: readonly string[],
  environment: Readonly<Record<string, string>> = {},
): TestProcess {
  const child = spawn(process.execPath, [main, ...args], {
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { PATH: process.env.PATH, KUBECONFIG: '/dev/null', ...environment },
  });
  let output = '';
  let changed: () => void = () => undefined;
  const take = (chunk: Buffer): void => {
    output += chunk.toString();
    changed();
  };
  child.stdout.on('data', take);
  child.stderr.on('data', take);
  const ended = new Promise<number | string | null>((resolve) =>
    child.once('close', (code, signal) => resolve(code ?? signal)),
  );
  const stop = async (): Promise<void> => {
    child.kill('SIGTERM');
    await ended;
  };
  onTestFinished(stop);
  return {
    pid: child.pid ?? -1,
    output: () => output,
    async outputWhen(pattern) {
      const deadlineMs = performance.now() + 180_000;
      while (!pattern.test(output)) {
        if (performance.now() > deadlineMs) throw new Error(`no ${pattern} in: ${output}`);
        await new Promise<void>((resolve) => {
          changed = resolve;
          setTimeout(resolve, 200);
        });
      }
      return output;
    },
    ended,
    stop,
  };
}

/** Runs the built program until it exits. */
export async function runProcess(
  args: readonly string[],
  environment: Readonly<Record<string, string>> = {},
): Promise<{ readonly status: number | string | null; readonly output: string }> {
  const child = startProcess(args, environment);
  const status = await child.ended;
  return { status, output: child.output() };
}
