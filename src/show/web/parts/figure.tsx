import type { ComponentChildren } from 'preact';
import type { Totals } from '../../../plan/review/totals.ts';
import { bytesText, Unknown } from './amount.tsx';

interface FigureProps {
  /** null = unknown. */
  readonly value: string | null;
  readonly label: string;
  readonly tone?: 'evicting' | 'tight' | undefined;
  readonly href?: string;
  /** A small chart. */
  readonly children?: ComponentChildren;
}

/** A large number in a row of class `figures`. */
export function Figure({ value, label, tone, href, children }: FigureProps) {
  return (
    <div class={`figure${tone === undefined ? '' : ` figure--${tone} tone-${tone}`}`}>
      <p>
        <strong>{value ?? <Unknown />}</strong>{' '}
        {href === undefined ? (
          label
        ) : (
          <a class="figure__link" href={href}>
            {label}
          </a>
        )}
      </p>
      {children}
    </div>
  );
}

/**
 * Shows what workloads request, and what the plan's patches free and add. Without a plan, it shows how far the requests are from
 * the recommendations.
 */
export function TotalFigures({ totals, isPlan }: { readonly totals: Totals; readonly isPlan: boolean }) {
  const { requestedBytes, unknownRequests, dailyRequestedBytes, freedBytes, addedBytes } = totals;
  const amount = (bytes: number | null): string | null => (bytes === null ? null : bytesText(bytes));
  return (
    <div class="figures">
      <Figure
        value={amount(requestedBytes)}
        label={unknownRequests > 0 ? 'requested now, at least' : 'requested now'}
      />
      {(dailyRequestedBytes ?? 0) > (requestedBytes ?? 0) && (
        <Figure value={amount(dailyRequestedBytes)} label="requested at the day's highest pod count" />
      )}
      <Figure value={amount(freedBytes)} label={isPlan ? 'freed by the patches' : 'requested too much'} />
      <Figure value={amount(addedBytes)} label={isPlan ? 'added by the patches' : 'requested too little'} />
    </div>
  );
}
