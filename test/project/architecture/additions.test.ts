import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';

/** Rows of the table in CONTRIBUTING.md: what to add, the files to edit, and an example. */
const additions = [
  ...readFileSync('CONTRIBUTING.md', 'utf8').matchAll(/^\| (an? [\w ]+) \| (.+?) \|.*\| `([\w-]+)` \|$/gm),
].map(([, what = '', edits = '', example = '']) => ({
  what,
  example,
  files: [...edits.matchAll(/`(\w+\/[^`]+)`/g)].map(([, file = '']) => file),
}));

const sources = ['src', 'dashboards/source', 'demo', 'scripts'].flatMap((folder) =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((file) => /\.(tsx?|mjs)$/.test(file))
    .map((file) => join(folder, file)),
);

it('CONTRIBUTING.md says how to add each kind of thing', () => {
  expect(additions.map(({ what }) => what)).toEqual([
    'a metric',
    'an input',
    'a fact about the past',
    'an extra',
    'an alert',
    'a setting',
    'a command',
  ]);
});

it.each(additions)(
  '$what takes at most three files: no other file mentions $example',
  ({ example, files }) => {
    expect(files.length).toBeLessThanOrEqual(3);
    expect(files.filter((file) => !existsSync(file))).toEqual([]);
    const isNamed = new RegExp(`(?<![\\w-])${example}(?![\\w-])`);
    const naming = sources.filter((file) => isNamed.test(readFileSync(file, 'utf8')));
    expect(naming).not.toEqual([]);
    expect(naming.filter((file) => !files.includes(file))).toEqual([]);
  },
);
