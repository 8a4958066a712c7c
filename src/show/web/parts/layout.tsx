import type { ComponentChildren } from 'preact';
import { useEffect, useId, useRef } from 'preact/hooks';
import { capitalized } from '../../../base/foundation/words.ts';
import type { FieldError } from '../../answers/schema.ts';
import { useResource } from '../service.tsx';
import { Unknown } from './amount.tsx';

/** The heading of a view. It gets the focus when the view changes, so that screen readers announce it. */
export function PageHead({
  title,
  subject,
  trail = [],
  isHidden,
  children,
}: {
  readonly title: string;
  /** Follows the title. A filter may change it without losing the focus. */
  readonly subject?: string | undefined;
  readonly trail?: readonly (readonly [text: string, address: string])[];
  /** Only screen readers get the heading. */
  readonly isHidden?: true;
  readonly children?: ComponentChildren;
}) {
  const heading = useRef<HTMLHeadingElement>(null);
  const fullTitle = subject === undefined ? title : `${title} ${subject}`;
  useEffect(() => {
    document.title = `${fullTitle} · evictrank`;
  }, [fullTitle]);
  // biome-ignore lint/correctness/useExhaustiveDependencies: another title is another view.
  useEffect(() => {
    // The first view doesn't take the focus, so that the page opens at the top.
    if (hasShownView) {
      heading.current?.focus({ preventScroll: true });
      scrollTo(0, 0);
    }
    hasShownView = true;
  }, [title]);
  return (
    <div class={`page-head${isHidden ? ' page-head--hidden' : ''}`}>
      <div>
        {trail.length > 0 && (
          <nav aria-label="Path" class="minor">
            {trail.map(([text, address]) => (
              <span key={address}>
                <a href={address}>{text}</a>
                <span aria-hidden="true"> / </span>
              </span>
            ))}
          </nav>
        )}
        <h1 ref={heading} tabIndex={-1} class={isHidden && 'only-read'}>
          {fullTitle}
        </h1>
      </div>
      <div class="toolbar">{children}</div>
    </div>
  );
}

let hasShownView = false;

export function Card({
  title,
  tools,
  children,
}: {
  readonly title: string;
  readonly tools?: ComponentChildren;
  readonly children: ComponentChildren;
}) {
  const id = useId();
  return (
    <section class="card" aria-labelledby={id}>
      <div class="card__head">
        <h2 id={id}>{title}</h2>
        {tools}
      </div>
      {children}
    </section>
  );
}

/** Folds its content into one line that opens on a click. If `isFolded` is false, it renders only the content. */
export function Fold({
  title,
  isFolded,
  children,
}: {
  readonly title: string;
  readonly isFolded: boolean;
  readonly children: ComponentChildren;
}) {
  if (!isFolded) return <>{children}</>;
  return (
    <details class="fold">
      <summary>{title}</summary>
      <div>{children}</div>
    </details>
  );
}

export function Notice({
  tone,
  title,
  children,
}: {
  readonly tone?: 'warning' | 'failed';
  readonly title?: string;
  readonly children: ComponentChildren;
}) {
  return (
    <div class={`notice tone-${tone}`} role={tone === 'failed' ? 'alert' : 'status'}>
      {title !== undefined && <strong>{title}</strong>}
      <span>{children}</span>
    </div>
  );
}

/** For a place that doesn't show the field. */
export function fieldErrorText({ field, message }: FieldError): string {
  return field === '' ? sentence(message) : `Check "${field}": ${message.replace(/\.?$/, '.')}`;
}

/** Renders an answer of the API, once it has arrived. */
export function Answer<T>({
  to,
  what,
  children,
}: {
  readonly to: string;
  readonly what: string;
  readonly children: (data: T) => ComponentChildren;
}) {
  const { data } = useResource<T>(what, to);
  return <>{data !== undefined && children(data)}</>;
}

/** The answer in one sentence, and what else to know. */
export function Result({
  lead,
  notes,
  isOutdated,
  children,
}: {
  readonly lead: string;
  /** True while the answer to a newer question loads. */
  readonly isOutdated?: boolean;
  readonly notes: readonly string[];
  readonly children?: ComponentChildren;
}) {
  return (
    <section class="card verdict" aria-label="Result" aria-busy={isOutdated}>
      <p class="lead" role="status">
        {lead}
      </p>
      {children}
      {notes.map((note) => (
        <p key={note}>{note}</p>
      ))}
    </section>
  );
}

/** Named values. null = unknown; false = omitted. */
export function Facts({ facts }: { readonly facts: Readonly<Record<string, ComponentChildren>> }) {
  return (
    <dl class="facts">
      {Object.entries(facts)
        .filter(([, value]) => value !== false)
        .map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value ?? <Unknown />}</dd>
          </div>
        ))}
    </dl>
  );
}

/** Turns a lower-case phrase of the API into a sentence. */
export function sentence(text: string): string {
  return `${capitalized(text).replace(/\.$/, '')}.`;
}

export function Sentences({
  title,
  sentences,
}: {
  readonly title?: string;
  readonly sentences: readonly string[];
}) {
  if (sentences.length === 0) return null;
  return (
    <>
      {title !== undefined && <h3>{title}</h3>}
      <ul>
        {sentences.map((sentence) => (
          <li key={sentence}>{sentence}</li>
        ))}
      </ul>
    </>
  );
}
