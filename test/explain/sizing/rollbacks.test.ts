import { expect, test } from 'vitest';
import { findRolledBack } from '../../../src/explain/sizing/rollbacks.ts';

/** One word for each hour, with a letter for each revision that ran in it. The last is the present. */
function revisionsOf(text: string, line = '') {
  const words = text.split(' ');
  return [...new Set(words.join(''))].map((name) => ({
    name,
    line,
    firstHour: words.findIndex((word) => word.includes(name)),
    hours: words.flatMap((word, hour) => (word.includes(name) ? hour : [])),
  }));
}

test.each([
  ['a release that was undone', 'a ab b ab a a', 'b'],
  ['one that was undone within its hour', 'a ab a a', 'b'],
  ['one that was undone just now', 'a ab b ab a', 'b'],
  ['an aborted canary', 'a ab ab ab a a', 'b'],
  ['one that was tried twice', 'a ab a ab a', 'b'],
  ['one whose fix came later', 'a ab ab a ac c', 'b'],
  ['no daily release', 'a ab b bc c cd d', ''],
  ['no release that is back', 'a ab a ab b b', ''],
  ['no rollout that is under way', 'a a ab ab', ''],
  ['no revision of a schedule', 'a ab a ab a ab a', ''],
  ['no release next to a pod that is stuck', 'a ab ab abc ac ac', ''],
])('finds %s', (_what, text, names) => {
  expect(findRolledBack(revisionsOf(text)).map(({ name }) => name)).toEqual([...names]);
});

test('an image is not rolled back because another container kept its own', () => {
  expect(findRolledBack([...revisionsOf('p p p p', 'proxy'), ...revisionsOf('a b c c', 'app')])).toEqual([]);
});
