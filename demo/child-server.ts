import { spawn } from 'node:child_process';
import { rm } from 'node:fs/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { EvictrankError } from '../src/base/foundation/errors.ts';

/** A server started by this program did not start, or ended. */
export class ChildServerError extends EvictrankError {
  override readonly name = 'ChildServerError';
}

export interface ChildServerSpec {
  /** For messages. */
  readonly name: string;
  readonly command: string;
  readonly args: readonly string[];
  /** Answers 2xx once the server can be used. */
  readonly readyUrl: string;
  readonly startTimeoutMs?: number;
  /** How long it may take to stop before it is killed. */
  readonly stopTimeoutMs?: number;
  /** Its folder, removed once it has stopped. */
  readonly folder?: string;
  readonly environment?: NodeJS.ProcessEnv;
}

export interface ChildServer {
  readonly pid: number;
  /** Resolves once the process is gone. */
  readonly gone: Promise<void>;
  /** The last part of what it wrote to standard output and standard error. */
  output(): string;
  /** SIGTERM, SIGKILL after a bound; then the folder is removed. May be called more than once. */
  stop(): Promise<void>;
}

const keptOutputCharacters = 16_384;

/** Starts a server and waits until it is ready. If it fails to start, cleans up and rejects with ChildServerError. */
export async function startChildServer(spec: ChildServerSpec): Promise<ChildServer> {
  const child = spawn(spec.command, spec.args, {
    // Its own process group, so that Ctrl-C reaches only this program, which then stops its servers in order.
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...process.env, ...spec.environment },
  });
  let output = '';
  const keep = (chunk: Buffer): void => {
    output = (output + chunk.toString()).slice(-keptOutputCharacters);
  };
  child.stdout.on('data', keep);
  child.stderr.on('data', keep);
  let isGone = false;
  const gone = new Promise<void>((resolve) => {
    const finish = (): void => {
      isGone = true;
      resolve();
    };
    child.once('exit', finish);
    child.once('error', (error) => {
      output += error.message;
      finish();
    });
  });
  const { pid } = child;
  const untie = pid === undefined ? () => undefined : stopWithParent(pid, spec.folder);

  const stopOnce = async (): Promise<void> => {
    if (!isGone) {
      child.kill('SIGTERM');
      await Promise.race([gone, delay(spec.stopTimeoutMs ?? 10_000, undefined, { ref: false })]);
      child.kill('SIGKILL');
      await gone;
    }
    if (spec.folder !== undefined) {
      await rm(spec.folder, { recursive: true, force: true, maxRetries: 3 });
    }
    untie();
  };
  let stopping: Promise<void> | undefined;
  const stop = (): Promise<void> => {
    stopping ??= stopOnce();
    return stopping;
  };

  const deadlineMs = performance.now() + (spec.startTimeoutMs ?? 30_000);
  while (!isGone && performance.now() < deadlineMs) {
    if (await answersReady(spec.readyUrl)) {
      return { pid: pid ?? -1, gone, output: () => output, stop };
    }
    await Promise.race([gone, delay(100)]);
  }
  const what = isGone ? 'ended before it was ready' : 'was not ready in time';
  await stop();
  throw new ChildServerError(`${spec.name} (${spec.command}) ${what}: ${lastLines(output)}`);
}

/** Whether the address answers with 2xx within two seconds. */
export async function answersReady(url: string): Promise<boolean> {
  try {
    const response = await fetch(url, { signal: AbortSignal.timeout(2_000) });
    await response.arrayBuffer();
    return response.ok;
  } catch {
    return false;
  }
}

function lastLines(output: string): string {
  const text = output.trim().split('\n').slice(-5).join('\n');
  return text === '' ? 'no output' : text;
}

/**
 * Waits until its standard input ends, which happens however this process ends. Then stops the process `$1` (SIGTERM,
 * SIGKILL after 10 s) and removes the folder `$2`, if given.
 */
const watchScript = `
while read -r _; do :; done
kill -TERM "$1" 2>/dev/null
tries=0
while kill -0 "$1" 2>/dev/null && [ "$tries" -lt 100 ]; do sleep 0.1; tries=$((tries + 1)); done
kill -KILL "$1" 2>/dev/null
[ -z "$2" ] || rm -rf -- "$2"
`;

/**
 * Stops a child process and removes its folder when this process ends, even if it is killed.
 * Returns a function that cancels this, to be called once the child has stopped normally.
 */
export function stopWithParent(pid: number, folder = ''): () => void {
  const watcher = spawn('sh', ['-c', watchScript, 'watch', String(pid), folder], {
    // Its own session: a Ctrl-C in the terminal must not end it before this process.
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  // Without `sh`, nothing watches. The child is still stopped on a normal exit.
  watcher.on('error', () => undefined);
  watcher.stdin.on('error', () => undefined);
  watcher.unref();
  return () => {
    watcher.kill('SIGKILL');
    watcher.stdin.destroy();
  };
}
