import { type ExtraState, noAnswerYet } from '../../inputs/refresh/extras.ts';
import { type InputProblem, problem } from './problem.ts';

export function failureText({ what, error }: ExtraState): string {
  if (error === noAnswerYet) return `The query for ${what} has ${noAnswerYet}.`;
  return `The query for ${what} failed: ${error}.`;
}

/** Returns one problem for each extra that failed or is late. An extra reads data that ratios and ranks don't need. */
export function extraProblems(states: readonly ExtraState[]): InputProblem[] {
  return states.flatMap((state) => {
    const { name, cost, subject = name, error, isReported, ageSeconds } = state;
    if (error === undefined || isReported) return [];
    const message = `${failureText(state)} ${ageSeconds === undefined ? cost : 'The last result is used.'}`;
    return problem('input_failed', {
      subject,
      message,
      remedy:
        error === noAnswerYet
          ? 'wait for it; if that takes minutes, check the load of the backend'
          : 'see the error of the backend; the query is retried',
    });
  });
}
