import type { ExtraState } from '../inputs/refresh/extras.ts';
import { type InputProblem, problem } from './problem.ts';

/** One problem for each extra that failed or is late. */
export function extraProblems(states: readonly ExtraState[]): InputProblem[] {
  return states.flatMap(({ name, what, cost, subject = name, error, isReported, ageSeconds }) => {
    if (error === undefined || isReported) return [];
    const message = `The query for ${what} failed: ${error}. ${ageSeconds === undefined ? cost : 'The last result is used.'}`;
    return problem('input_failed', {
      subject,
      message,
      remedy: 'see the error of the backend; the query is retried',
    });
  });
}
