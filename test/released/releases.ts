import { readFileSync } from 'node:fs';

/** What the last release offered and wrote, and the stored files of the commit that introduced each format. */
export const recorded = 'test/released/recorded';

export const lastRelease = '6e83b94';

const read = (name: string) => JSON.parse(readFileSync(`${recorded}/${lastRelease}/${name}`, 'utf8'));

interface Surface {
  commands: Record<
    string,
    { aliases: string[]; arguments?: string[]; flags: Record<string, { short?: string; choices?: string[] }> }
  >;
  configKeys: string[];
  environment: string[];
  metrics: Record<string, string[]>;
  rules: Record<string, { name: string }[]>;
  dashboards: Record<string, { uid: string; variables: string[]; panels?: Record<string, string> }>;
  helmSchemaKeys: string[];
  package: { bin: Record<string, string>; files: string[] };
}

interface Case {
  name: string;
  args: string[];
  exit: number;
  stderr?: string;
  fields?: string[];
  columns?: string[];
}

export const surface: Surface = read('surface.json');
export const cases: Case[] = read('cases.json');
export const alertLinks: string[] = read('alert-links.json');
export const openapi = read('openapi.json');

export function missing(released: readonly string[], current: readonly unknown[]) {
  return released.filter((name) => !current.includes(name));
}
