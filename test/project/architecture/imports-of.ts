import { readFileSync } from 'node:fs';

export interface Import {
  readonly file: string;
  readonly target: string;
}

/** Everything that a file imports, also types and on demand. */
export function importsOf(file: string): Import[] {
  return found(file, /(?:from|import)\s*\(?\s*'([^']+)'/g);
}

/** Only what is loaded with the file. */
export function eagerImportsOf(file: string): Import[] {
  return found(file, /^(?:import|export) (?!type )[^;]*?from '([^']+)'/gm);
}

function found(file: string, pattern: RegExp): Import[] {
  return [...readFileSync(file, 'utf8').matchAll(pattern)].map(([, target = '']) => ({ file, target }));
}
