/** Flux's `postBuild`, which fills in `${name}` and `${name:=default}`. */
import { descendants, mapTexts, textAt } from '../files/data.ts';
import type { Variables } from './source.ts';

const variable = /(?<!\$)\$\{(\w+)(?::?[-=]([^}]*))?\}/g;

/** An unknown variable without a default stays as it is. */
export function substituted(object: unknown, { values }: Variables): unknown {
  return mapTexts(object, (text) =>
    text.replaceAll(
      variable,
      (all, name: string, fallback?: string) => textAt(values, name) ?? fallback?.replaceAll('"', '') ?? all,
    ),
  );
}

/** The names of the variables that decide an amount of memory. */
export function memoryVariables(object: unknown): string[] {
  return descendants(object)
    .filter(({ path }) => /mem/i.test(String(path.at(-1))))
    .flatMap(({ value }) => (typeof value === 'string' ? [...value.matchAll(variable)] : []))
    .map(([, name = '']) => name);
}

/** The name of a variable that decides an amount of memory, and that the cluster may set. */
export function openVariable(object: unknown, { values, isComplete }: Variables): string | undefined {
  return isComplete ? undefined : memoryVariables(object).find((name) => textAt(values, name) === undefined);
}

/** The variable whose default starts at an offset. */
export function variableAt(text: string, offset: number): string | undefined {
  return /\$\{(\w+):?[-=]"?$/.exec(text.slice(Math.max(0, offset - 200), offset))?.[1];
}
