/** Names in a table are shortened together with the others of their column. */
import { type Context, createContext, type JSX } from 'preact';
import { useContext } from 'preact/hooks';
import type { Shortener } from '../../foundation/short-names.ts';

/** Outside of such a column, names are whole. */
export const ColumnNames: Context<Shortener> = createContext<Shortener>(String);

/** A pod or workload whose namespace is shown separately counts as one with an empty namespace. */
export function withoutNamespace(name: string): string {
  return `/${name}`;
}

export function ShortName({ name }: { readonly name: string }): JSX.Element {
  const short = useContext(ColumnNames)(name).replace(/^\//, '');
  const whole = name.replace(/^\//, '');
  if (short === whole) return <>{whole}</>;
  return (
    <span class="short-name" title={whole}>
      {short}
    </span>
  );
}
