import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { projectFiles } from '../../../scripts/project-files.ts';

/** Stilted phrases, and synonyms for terms in docs/reference/terms.md. Single words are in cspell.json. */
const banned =
  /\b(goes? on|going on|(is|are) told|told otherwise|mind that|the one that|of which|stands? (where|behind|there)|is there\b(?! a)|takes? back|asks? for|where there (is|are)|before it goes?|memory figures|free headroom|eviction ladder)\b/gi;

const files = projectFiles(/\.md$|^src\/.*\.tsx?$/);

/** Strings of a source file, without comments. */
function stringsIn(source: string): string {
  const code = source.replaceAll(/\/\*[\s\S]*?\*\/|(?<=^|\s)\/\/.*$/gm, '');
  return [...code.matchAll(/'[^'\n]*'|"[^"\n]*"|`[^`]*`/g)].join('\n');
}

it('the docs and the messages use plain words', () => {
  const found = files.flatMap((file) => {
    const text = readFileSync(file, 'utf8');
    const read = file.endsWith('.md') ? text : stringsIn(text);
    return [...read.matchAll(banned)].map(
      ({ 0: words, index }) => `${file}: ${words} (…${read.slice(Math.max(0, index - 40), index + 40)}…)`,
    );
  });
  expect(found).toEqual([]);
});
