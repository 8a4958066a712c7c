/** A problem in its two forms: for a column, and for a sentence. */
import type { Danger } from './danger.ts';

export type Problem = Pick<Danger, 'problem' | 'predicate'>;

export const being = (problem: string, verb = 'is'): Problem => ({
  problem,
  predicate: `${verb} ${problem}`,
});
export const having = (problem: string): Problem => ({ problem, predicate: `has ${problem}` });
export const doing = (problem: string): Problem => ({ problem, predicate: problem });
