/** An entry of the list of dangers, as the page of its node or pod shows it. */
import type { ComponentChildren } from 'preact';
import type { DangerList, DangerRow } from '../../answers/dangers.ts';
import type { DangerTime } from '../../dangers/danger.ts';
import { type Address, apiPath } from '../address.ts';
import { useResource } from '../service.tsx';
import { Command } from './actions.tsx';
import { useCluster } from './cluster-choice.tsx';
import { CopyButton } from './fields.tsx';
import { capitalized, sentence } from './layout.tsx';

export const timeTones: Readonly<Record<DangerTime, string>> = {
  now: 'evicting',
  soon: 'tight',
  any_time: 'tight',
  past: 'system',
  steady: 'system',
};

/** Undefined while loading. Empty for a past time or if the request fails: the view then has its own verdict. */
export function useDangers(address: Address): readonly DangerRow[] | undefined {
  const { at } = address.scope;
  const cluster = useCluster(address);
  const { data, error } = useResource<DangerList>(at ? undefined : apiPath(['dangers'], { cluster }));
  return data?.dangers ?? (at || error ? [] : undefined);
}

export function WhenChip({ danger: { when, whenText } }: { readonly danger: DangerRow }) {
  return <span class={`chip when when--${when} tone-${timeTones[when]}`}>{whenText}</span>;
}

interface LeadProps {
  readonly danger: DangerRow;
  /** Instead of the problem alone. */
  readonly title?: ComponentChildren;
  /** The picture. */
  readonly children?: ComponentChildren;
}

/** Verdict, cause, who is hit, and one step. */
export function DangerLead({ danger, title, children }: LeadProps) {
  const { when, problem, cause, hitText, workload } = danger;
  return (
    <section class={`card verdict tone-${timeTones[when]}`} aria-label={`Danger: ${problem}`}>
      <h2 class="headline">
        <WhenChip danger={danger} /> {title ?? capitalized(problem)}
      </h2>
      <p>
        {cause.sentence}
        {workload === null && hitText !== null && (
          <>
            {' '}
            First in line: <strong>{hitText}</strong>.
          </>
        )}
      </p>
      {children}
      <Step danger={danger} />
    </section>
  );
}

export function Step({ danger: { step, when } }: { readonly danger: DangerRow }) {
  if (step === null) return when === 'steady' ? <p>Usage is not heading there: nothing to do.</p> : null;
  return (
    <div class="step">
      <div>
        <Command text={step.command} />
        <p class="minor">{sentence(step.effect)}</p>
      </div>
      <CopyButton label="Copy" text={step.command} />
    </div>
  );
}
