/** An entry of the list of dangers, as the page of its node shows it. */
import type { ComponentChildren } from 'preact';
import { capitalized, count } from '../../../base/foundation/words.ts';
import type { DangerTime } from '../../../explain/dangers/danger.ts';
import type { DangerList, DangerRow } from '../../answers/incidents/dangers.ts';
import { type Address, apiPath, formatAddress } from '../address.ts';
import { useResource } from '../service.tsx';
import { CommandStep } from './actions.tsx';
import { useCluster } from './cluster-choice.tsx';

const timeTones: Readonly<Record<DangerTime, string>> = {
  now: 'evicting',
  soon: 'tight',
  any_time: 'tight',
  past: 'system',
  steady: 'system',
};

/**
 * Returns undefined while loading. For a past time or a failed request, the list is empty, and the view shows its own verdict.
 */
export function useDangers(address: Address): readonly DangerRow[] | undefined {
  const { at } = address.scope;
  const cluster = useCluster(address);
  const { data, error } = useResource<DangerList>(
    'dangers',
    at ? undefined : apiPath(['dangers'], { cluster }),
  );
  return data?.dangers ?? (at || error ? [] : undefined);
}

export function WhenChip({ danger: { when, whenText } }: { readonly danger: DangerRow }) {
  return <span class={`chip when when--${when} tone-${timeTones[when]}`}>{whenText}</span>;
}

interface LeadProps {
  readonly danger: DangerRow;
  /** What is shown between the cause and the step, such as the node's queue. */
  readonly children?: ComponentChildren;
}

/** Shows the problem, its cause, the pods that are first in line, and a command that helps. */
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

/** Says how many pods the node evicted in the last hour. It renders nothing if there were none. */
export function RecentEvictions({
  danger: { ends, lastEndAt, cluster, node },
}: {
  readonly danger: DangerRow;
}) {
  if (lastEndAt === null) return null;
  return (
    <p>
      <a href={formatAddress(['evictions'], { cluster, search: node, since: '1d' })}>
        {count(ends, 'pod')} evicted in the last hour
      </a>
      , {ends > 1 && 'the last one '}at {lastEndAt.slice(11, 16)} UTC.
    </p>
  );
}

export function Step({ danger: { step, when } }: { readonly danger: DangerRow }) {
  if (step === null) return when === 'steady' ? <p>Usage is not heading there: nothing to do.</p> : null;
  return <CommandStep step={step} />;
}
