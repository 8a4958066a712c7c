import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runProgram } from '../../../src/show/cli/program.ts';
import type { Progress } from '../../../src/show/cli/terminal/progress.ts';

export interface SessionResult {
  readonly status: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface Session {
  /** Writes a file to the session's folder and returns its path. Text is written unchanged, anything else as JSON. */
  file(name: string, content: unknown): string;
  /** Runs `evictrank …` in this process, through the parsing of its arguments. */
  run(...args: readonly string[]): Promise<SessionResult>;
  end(): void;
}

/** Runs the command line in its own folder, with an empty environment. */
export function startSession(
  surroundings: {
    /** Time of the clock; default: the start of 2026. */
    readonly nowMs?: number;
    readonly columns?: number;
    readonly isTerminal?: boolean;
    readonly progress?: Progress;
    readonly environment?: Readonly<Record<string, string>>;
  } = {},
): Session {
  const folder = mkdtempSync(join(tmpdir(), 'evictrank-cli-'));
  return {
    file(name, content) {
      const path = join(folder, name);
      writeFileSync(path, typeof content === 'string' ? content : exactJson(content));
      return path;
    },
    async run(...args) {
      let [stdout, stderr] = ['', ''];
      const status = await runProgram(args, {
        clock: () => surroundings.nowMs ?? Date.parse('2026-01-01T00:00:00Z'),
        terminal: {
          write(text) {
            stdout += text;
          },
          note(text) {
            stderr += text;
          },
          isOutputTerminal: surroundings.isTerminal ?? false,
          progress: surroundings.progress,
          columns: surroundings.columns,
          environment: surroundings.environment ?? {},
        },
      });
      return { status, stdout, stderr };
    },
    end: () => rmSync(folder, { recursive: true }),
  };
}

/** JSON with bigints as plain numbers, as Go writes them. */
function exactJson(content: unknown): string {
  const marked = JSON.stringify(content, (_key, value: unknown) =>
    typeof value === 'bigint' ? `bigint:${value}` : value,
  );
  return marked.replaceAll(/"bigint:(-?\d+)"/g, '$1');
}
