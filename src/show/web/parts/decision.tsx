/** A question for a workload's owner: its mark, its card, and the link to all open ones. */

import type { ComponentChildren, JSX } from 'preact';
import { count } from '../../../base/foundation/words.ts';
import type { DecisionAnswer } from '../../answers/workloads/decision.ts';
import { formatAddress, type Scope } from '../address.ts';
import { Command } from './command.tsx';
import { CopyButton } from './fields.tsx';

export function DecisionMark(): JSX.Element {
  return <span class="chip decision__mark">Open decision</span>;
}

/** A sentence that follows the plan's headline. */
export function DecisionsLink({ total, cluster }: Scope & { readonly total: number }): ComponentChildren {
  if (total === 0) return null;
  const address = formatAddress(['workloads'], { cluster, only: 'decisions' });
  return (
    <>
      Answer <a href={address}>{count(total, 'open decision')}</a>.
    </>
  );
}

interface DecisionCardProps {
  readonly decision: DecisionAnswer;
  /** The facts that the page doesn't have elsewhere. */
  readonly children: ComponentChildren;
}

/** If both answers have their text in the same place, that is said once, at the end. */
export function DecisionCard({
  decision: { question, answers, note },
  children,
}: DecisionCardProps): JSX.Element {
  const [place, otherPlace] = answers.map(({ copy }) => copy?.place);
  const sharedPlace = place === otherPlace ? place : undefined;
  return (
    <section class="card verdict decision" aria-label="Decision">
      <h2 class="headline">
        <DecisionMark /> {question}
      </h2>
      {children}
      <div class="columns">
        {answers.map(({ label, step, risk, copy }) => (
          <section key={label} class="decision__answer" aria-label={label}>
            <h3>{label}</h3>
            <p>
              <strong>{step}</strong> {risk}
            </p>
            {copy && (
              <div class="step">
                <div>
                  <Command text={copy.text} />
                  {!sharedPlace && <p class="minor">{copy.place}</p>}
                </div>
                <CopyButton
                  label={copy.kind === 'command' ? 'Copy command' : 'Copy entry'}
                  text={copy.text}
                />
              </div>
            )}
          </section>
        ))}
      </div>
      {sharedPlace && <p class="minor">{sharedPlace}</p>}
      {note && <p>{note}</p>}
    </section>
  );
}
