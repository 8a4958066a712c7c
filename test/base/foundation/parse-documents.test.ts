import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import { JsonSplitter } from '../../../src/base/foundation/json-pieces.ts';
import { objectsOf, parseDocuments } from '../../../src/base/foundation/parse-documents.ts';

it.each([
  ['a: 1\r\n---\r\n# nothing\r\n---\r\nb: 2\r\n', [{ a: 1 }, { b: 2 }]],
  ['{"a": 1}\n{"b": 2}', [{ a: 1 }, { b: 2 }]],
  ['{"a": 1}\n---\n{b: 2}', [{ a: 1 }, { b: 2 }]],
  ['a: 1\na: 2', [{ a: 2 }]],
  ['a: &a {x: 1, z: 1}\nb: {<<: *a, z: 2}', [{ a: { x: 1, z: 1 }, b: { x: 1, z: 2 } }]],
  ['x: 0\n<<: [{x: 1}, {x: 2, z: 2}]', [{ x: 1, z: 2 }]],
  ['at: 2026-12-17T03:10:00Z', [{ at: '2026-12-17T03:10:00Z' }]],
  ['', []],
])('reads %j', (text, documents) => {
  expect(parseDocuments(text)).toEqual(documents);
});

it.each([
  ['a:\n\tb: 1', 'is not valid YAML: line 2, column 1: a tab'],
  ['a: &a [*a]', 'is not valid YAML: line 1, column 8: an alias'],
  ['a: {{ .Values.a }}', 'is not valid YAML: line 1, column 5: a key that is not text'],
  ['{"a": [\n1,\n2', 'is not JSON: line 3: it was cut off'],
  ['{"first": 1,\n"second": 2,\n"third": @, "fourth": 4}', 'is not JSON: line 3: unexpected text'],
])('names the file, place and cause for %j', (text, problem) => {
  expect(() => parseDocuments(text, 'input')).toThrow(`input: ${problem}`);
});

it.each([true, false])('loses no item of a long YAML list (indented: %s)', (indentSeq) => {
  const list = {
    items: Array.from({ length: 1000 }, (_, n) => ({ n, text: 'a\n- b', of: [n] })),
    kind: 'List',
  };
  expect(parseDocuments(stringify(list, { indentSeq }))).toEqual([list]);
});

it('opens Lists, but not other objects with items', () => {
  const cart = { kind: 'Cart', items: [1] };
  expect(
    objectsOf([
      { kind: 'List', items: [{ items: [cart] }] },
      { kind: 'PodList', items: null },
    ]),
  ).toEqual([cart]);
});

it('finds the same items as JSON.parse, wherever the chunks end', async () => {
  const property = fc.property(
    fc.array(fc.jsonValue()),
    fc.integer({ min: 1, max: 90 }),
    fc.nat(4),
    (items, size, indent) => {
      const text = JSON.stringify({ other: [{ items: [1] }], items, kind: 'List' }, null, indent);
      const splitter = new JsonSplitter('items');
      const pieces = [];
      for (let at = 0; at < text.length; at += size) pieces.push(...splitter.push(text.slice(at, at + size)));
      splitter.end();
      const whole = JSON.parse(text);
      expect(pieces.map(({ value }) => value)).toEqual([...whole.items, { ...whole, items: [] }]);
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 200 });
});
