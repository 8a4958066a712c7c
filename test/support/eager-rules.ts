import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { withoutDefaultWait } from '../../src/show/alerts/default-lines.ts';

/** Writes a copy of the rules whose alerts fire exactly while their expression is true. Returns its path. */
export function withoutWaiting(file: string, folder: string): string {
  const rules = parse(readFileSync(file, 'utf8')) as {
    groups: { interval?: string; rules: { expr: string; for?: string; keep_firing_for?: string }[] }[];
  };
  for (const group of rules.groups) delete group.interval;
  for (const rule of rules.groups.flatMap((group) => group.rules)) {
    rule.expr = withoutDefaultWait(rule.expr);
    delete rule.for;
    delete rule.keep_firing_for;
  }
  const copy = join(folder, 'rules.yaml');
  writeFileSync(copy, stringify(rules));
  return copy;
}
