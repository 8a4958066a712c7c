/** An entry of the list of dangers, as the page of its node shows it. */
import type { ComponentChildren } from 'preact';
import { count } from '../../../base/foundation/words.ts';
import type { DangerTime } from '../../../explain/dangers/danger.ts';
import type { DangerList, DangerRow } from '../../answers/incidents/dangers.ts';
import { type Address, apiPath, formatAddress } from '../address.ts';
import { useResource } from '../service.tsx';
import { CommandStep } from './actions.tsx';
import { useCluster } from './cluster-choice.tsx';
import { capitalized } from './layout.tsx';

const timeTones: Readonly<Record<DangerTime, string>> = {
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
  /** The picture. */
  readonly children?: ComponentChildren;
}

/** Verdict, cause, who is hit, and one step. */
export function DangerLead({ danger, children }: LeadProps) {
  const { when, problem, cause, hitText, workload } = danger;
  return (
    <section class={`card verdict tone-${timeTones[when]}`} aria-label={`Danger: ${problem}`}>
      <h2 class="headline">
        <WhenChip danger={danger} /> {capitalized(problem)}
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
      {workload === null && <RecentEvictions danger={danger} />}
      {children}
      <Step danger={danger} />
    </section>
  );
}

/** Those of the last hour from a node. Nothing if there were none. */
export function RecentEvictions({ danger: { ends, lastEndAt, cluster } }: { readonly danger: DangerRow }) {
  if (lastEndAt === null) return null;
  return (
    <p>
      <a href={formatAddress(['evictions'], { cluster })}>{count(ends, 'pod')} evicted in the last hour</a>,{' '}
      {ends > 1 && 'the last one '}at {lastEndAt.slice(11, 16)} UTC.
    </p>
  );
}

export function Step({ danger: { step, when } }: { readonly danger: DangerRow }) {
  if (step === null) return when === 'steady' ? <p>Usage is not heading there: nothing to do.</p> : null;
  return <CommandStep step={step} />;
}
