import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { withPlainSpaces, withPlainYamlSpaces } from '../../../src/base/foundation/copied-text.ts';
import { parseDocuments } from '../../../src/base/foundation/parse-documents.ts';

/** `_` stands for a no-break space, and three apostrophes for a fence. */
const copied = (text: string) => text.replaceAll('_', '\u00a0').replaceAll("'''", '```');

test.each([
  ['a:_\n__b:_1Mi_#_note\n__c:\n__-_x_\n__-_[1,_2]', [{ a: { b: '1Mi', c: ['x', [1, 2]] } }]],
  ['a:\u202f1', [{ a: 1 }]],
  ['a: x_y\nb:_"_x_"\nc:_|\n__x_y\n__z', [{ a: copied('x_y'), b: copied('_x_'), c: copied('x_y\nz\n') }]],
  ['a: Note:_this', [{ a: copied('Note:_this') }]],
  ['_{_"a":_"x_\\"_",\n__"b":_[1,_2]}_', [{ a: copied('x_"_'), b: [1, 2] }]],
  ["'''yaml\na: 1\n'''\n\n'''\nb: 2\n'''", [{ a: 1 }, { b: 2 }]],
  ["'''json\n{\"a\": 1}\n'''\n", [{ a: 1 }]],
  ["'''yaml\na: 1\n", [{ a: 1 }]],
  ["a: 1\n'''\n", [{ a: 1 }]],
  ["a: |\n  '''sh\n  ls\n  '''\n", [{ a: '```sh\nls\n```\n' }]],
  ['a: 1\n---\n\ufeffb: 2', [{ a: 1 }, { b: 2 }]],
  ['a: “x” – y', [{ a: '“x” – y' }]],
])('reads %j', (text, documents) => {
  expect(parseDocuments(copied(text))).toEqual(documents);
});

test.each([
  ["Try this:\n'''\na: 1\n'''", 'line 2 is a Markdown fence with text before it'],
  ["'''\na: 1\n'''\nb: 2", 'line 3 is a Markdown fence with text after it'],
  ["'''\na: 1\n\tb: 2\n'''", 'line 3'],
  ['a: 1\n\u200bb: 2', 'line 2, column 1: a key has an invisible character (U+200B)'],
  ['a:\n\u3000b: 2', 'line 2, column 1: a key has a typographic space (U+3000)'],
  ['a:\n  “b”: 2', 'line 2, column 3: a key has a typographic quote (U+201C)'],
  ['a:\n– b: 2', 'line 2, column 1: a key has a typographic dash (U+2013)'],
  ['a: 1\nb:\u20032\nc: 3', /line 2.*the line has a typographic space \(U\+2003\)/],
  ['a:\n  b: 1\n_c: 2', /line 3/],
  ['{"a": 1,\n“b”: 2}', 'line 2: a typographic quote (U+201C)'],
  ['{"a": 1}\n\u200b', 'line 2: an invisible character (U+200B)'],
])('names the cause and line in %j', (text, message) => {
  expect(() => parseDocuments(copied(text))).toThrow(message);
});

test('changes nothing in YAML but no-break spaces', async () => {
  const unit = fc.constantFrom(...'a:-#"\'|>[]{},\n \u00a0', '---', '\ufeff', 'a: ', '\n  ', '\u0018');
  await fc.assert(
    fc.property(fc.string({ unit, maxLength: 30 }), (text) => {
      expect(withPlainSpaces(withPlainYamlSpaces(text))).toBe(withPlainSpaces(text));
    }),
    { numRuns: 3000 },
  );
});
