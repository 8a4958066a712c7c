/** A decision in JSON and in the API. */

import { z } from 'zod';
import { type Decision, decisionKinds } from '../../../explain/decisions/decision.ts';
import { bytesOrNull } from '../schema.ts';

const answer = z.object({
  label: z.enum(['Yes', 'No']),
  step: z.string().describe('A sentence with the amount, and with what it frees or adds.'),
  requestBytes: bytesOrNull.describe('The request per pod. It is null if no node has room for it.'),
  changeBytes: bytesOrNull.describe('What that adds for all pods; negative = freed.'),
  risk: z.string(),
  copy: z
    .object({
      kind: z.enum(['command', 'exception']),
      text: z.string().describe('An entry of review.exception has an empty reason, which you must fill in.'),
      place: z.string().describe('Where the text goes, as a sentence.'),
    })
    .nullable(),
});

export const decisionAnswer = z.object({
  kind: z.enum(decisionKinds),
  question: z.string(),
  facts: z.array(z.string()).describe('What was measured, in sentences.'),
  answers: z.array(answer),
  note: z.string().nullable().describe('Where the request is set, if no patch reaches it.'),
  effectBytes: z.number().describe('The difference between the answers, for all pods.'),
});
export type DecisionAnswer = z.infer<typeof decisionAnswer>;

export function decisionField(decision: Decision | undefined): { readonly decision?: DecisionAnswer } {
  if (decision === undefined) return {};
  const answers = decision.answers.map((one) => ({
    ...one,
    requestBytes: one.requestBytes ?? null,
    changeBytes: one.changeBytes ?? null,
    copy: one.copy ?? null,
  }));
  return { decision: { ...decision, facts: [...decision.facts], answers, note: decision.note ?? null } };
}
