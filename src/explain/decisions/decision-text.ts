/** A decision as one paragraph, for a view that has no room for the things to copy. */

import { sentences } from '../../base/foundation/words.ts';
import type { Answer, Decision } from './decision.ts';

const lowered = (text: string): string => `${text.charAt(0).toLowerCase()}${text.slice(1)}`;

/** The question, and what to do for each answer. */
export function choiceText({ question, answers: [yes, no], note }: Decision): string {
  return sentences(question, `If so, ${lowered(yes.step)}`, `If not, ${lowered(no.step)}`, note).join(' ');
}

export function decisionText(decision: Decision): string {
  return [...decision.facts, choiceText(decision)].join(' ');
}

/** A note of the plan, or the remedy of a finding, starts in lowercase and has no final period. */
export function asNote(text: string): string {
  return lowered(text).replace(/\.$/, '');
}

/** An answer in sentences. If the answer before it has its text in the same place, that is not repeated. */
export function answerText(answer: Answer, { answers: [first] }: Decision): string {
  const { step, risk, copy } = answer;
  return sentences(step, risk, (answer === first || copy?.place !== first.copy?.place) && copy?.place).join(
    ' ',
  );
}
