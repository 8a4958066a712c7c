import { expect, it } from 'vitest';
import { silentLogger } from '../../../src/base/foundation/logger.ts';
import { extraProblems } from '../../../src/rank/cluster/problems/extra-problems.ts';
import { type InputProblem, problem } from '../../../src/rank/cluster/problems/problem.ts';
import { noAnswerYet } from '../../../src/rank/inputs/refresh/extras.ts';
import { createProblemLog } from '../../../src/show/service/problem-log.ts';

const gap = (subject: string, message = 'no usage'): InputProblem =>
  problem('node_without_usage', { subject, message, remedy: 'scrape it' });

/** The lines after each refresh. */
function logged(...refreshes: readonly (readonly InputProblem[] | 'failed')[]): object[][] {
  const lines: object[] = [];
  const at = (level: string) => (fields: unknown, msg?: string) =>
    void lines.push({ level, ...Object(fields), msg });
  const log = createProblemLog({ ...silentLogger, warn: at('warn'), info: at('info') });
  return refreshes.map((problems) => {
    log(problems === 'failed' ? { lastOutcome: 'failed' } : { lastOutcome: 'ok', snapshot: { problems } });
    return lines.splice(0);
  });
}

it('logs a problem when it begins, ends and returns, but not when its message changes', () => {
  const fields = { problem: 'node_without_usage', subject: 'n1' };
  const begun = { ...fields, level: 'warn', remedy: 'scrape it', msg: 'no usage' };
  const ended = { ...fields, level: 'info', msg: 'the problem has ended' };
  expect(logged([gap('n1')], [gap('n1', 'other pods')], [], [gap('n1')])).toEqual([
    [begun],
    [],
    [ended],
    [begun],
  ]);
});

it('ends no problem because a refresh failed', () => {
  expect(logged([gap('n1')], 'failed', [gap('n1')]).slice(1)).toEqual([[], []]);
});

it('keeps the nodes of two clusters apart', () => {
  expect(logged(['a', 'b'].map((cluster) => ({ ...gap('n1'), cluster })))).toMatchObject([
    [{ cluster: 'a' }, { cluster: 'b' }],
  ]);
});

it('counts all but ten problems of one kind', () => {
  const gaps = Array.from({ length: 5000 }, (_, node) => gap(`n${node}`));
  expect(logged(gaps, []).map((lines) => lines.slice(10))).toMatchObject([
    [{ count: 4990 }],
    [{ count: 4990 }],
  ]);
});

it('logs a late query only when it fails', () => {
  const query = (error: string): InputProblem[] => [
    problem('input_failed', { subject: 'pools', message: error, remedy: 'retry' }),
  ];
  const lines = logged(query(noAnswerYet), query('timeout'), query(noAnswerYet));
  expect(lines).toMatchObject([[], [{ msg: 'timeout' }], []]);
});

it('does not call a late query failed, and does not log it', () => {
  const late = extraProblems([
    { name: 'pools', what: 'pools', cost: 'Pools are unknown.', error: noAnswerYet },
  ]);
  expect(late).toMatchObject([
    {
      message: 'The query for pools has no answer yet. Pools are unknown.',
      remedy: expect.stringMatching(/^wait for it/),
    },
  ]);
  expect(logged(late)).toEqual([[]]);
});
