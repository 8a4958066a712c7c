import { Fragment, type JSX } from 'preact';

/** A command wraps only between words, so that it can be retyped. */
export function Command({ text }: { readonly text: string }): JSX.Element {
  return (
    <code>
      {text.split(' ').map((word, i) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: words may repeat
        <Fragment key={i}>
          <span>{word}</span>{' '}
        </Fragment>
      ))}
    </code>
  );
}
