/** A decision in the terminal. */

import type { Decision } from '../../../explain/decisions/decision.ts';
import { type Block, commandField, field } from '../terminal/screen.ts';
import type { Layout } from '../terminal/terminal.ts';

/** If both answers have their text in the same place, that is said once, at the end. */
export function answerLines({ answers, note }: Decision, layout: Layout): Block {
  return [
    ...answers.flatMap(({ label, step, risk, copy }, i) => [
      ...field(label, `${step} ${risk}`, layout),
      ...(copy?.kind === 'command' ? field('', copy.place.replace(/\.$/, ':'), layout) : []),
      ...(copy ? commandField('', copy.text, layout) : []),
      ...field(
        'where',
        copy?.kind === 'exception' && answers[i + 1]?.copy?.place !== copy.place && copy.place,
        layout,
      ),
    ]),
    ...field('note', note, layout),
  ];
}
