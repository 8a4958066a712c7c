import { expect } from 'vitest';
import { type SessionResult, startSession } from './session.ts';

const wordsOf = ({ status, stdout, stderr }: SessionResult) => ({
  status,
  words: `${stdout} ${stderr}`.split(/\s+/).filter(Boolean),
});

/** Runs commands in a pipe, and on a terminal that is wide enough for every column. */
export function pipeAndTerminal(nowMs: number) {
  const pipe = startSession({ nowMs });
  const terminal = startSession({ nowMs, isTerminal: true, columns: 500, environment: { NO_COLOR: '1' } });
  return {
    async expectSameWords(...args: readonly string[]): Promise<void> {
      const piped = await pipe.run(...args);
      expect(piped.stdout, piped.stderr).not.toBe('');
      expect(wordsOf(piped)).toEqual(wordsOf(await terminal.run(...args)));
    },
    /** For a list that a terminal cuts. Only the lines that say so are missing from the pipe. */
    async expectMoreRows(...args: readonly string[]): Promise<void> {
      const linesOf = ({ stdout }: Pick<SessionResult, 'stdout'>) =>
        stdout.replaceAll(/ +/g, ' ').split('\n');
      const piped = linesOf(await pipe.run(...args));
      const [shown = ''] = (await terminal.run(...args)).stdout.split(
        /^(?:Rank 1|Complete:|\d+ more nodes)/m,
      );
      expect(piped).toEqual(expect.arrayContaining(linesOf({ stdout: shown })));
      expect(piped.length).toBeGreaterThan(shown.split('\n').length + 2);
    },
    end() {
      pipe.end();
      terminal.end();
    },
  };
}
