import type { ComponentChildren } from 'preact';
import { Unknown } from './amount.tsx';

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
