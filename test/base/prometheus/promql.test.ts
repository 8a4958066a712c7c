import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { oneOf, quoteRegex, quoteString, select } from '../../../src/base/prometheus/promql.ts';

test.each([
  ['a plain value', 'default', '"default"'],
  ['a quote', 'a"b', '"a\\"b"'],
  ['a backslash', 'a\\b', '"a\\\\b"'],
  ['a newline', 'a\nb', '"a\\nb"'],
  ['a brace and a comma', '"},x{', '"\\"},x{"'],
  ['unicode', 'größe ☃ 𝕏', '"größe ☃ 𝕏"'],
  ['a control character', 'a\u0000\u007fb', '"a\\u0000\\u007fb"'],
  ['the replacement character, which the lexer rejects', 'a\uFFFDb', '"a\\ufffdb"'],
  ['nothing', '', '""'],
])('%s is quoted', (_name, text, expected) => {
  expect(quoteString(text)).toBe(expected);
});

test('no text can end a literal early', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: 'binary' }), (text) => {
      expect(quoteString(text)).toMatch(/^"([^"\\\p{Cc}\uFFFD]|\\["\\nrt]|\\u[0-9a-f]{4})*"$/u);
    }),
  );
});

test('a quoted regular expression matches only its text', async () => {
  await fc.assert(
    fc.property(fc.string(), fc.string(), (text, other) => {
      const pattern = new RegExp(`^(?:${quoteRegex(text)})$`, 's');
      expect(pattern.test(text)).toBe(true);
      expect(pattern.test(other)).toBe(other === text);
    }),
  );
});

test('matches one value with =, several with =~, and rejects an empty list', () => {
  expect(oneOf('pod', ['a.b'])).toBe('pod="a.b"');
  expect(oneOf('pod', ['a.b', 'c|d'])).toBe('pod=~"a\\\\.b|c\\\\|d"');
  expect(() => oneOf('pod', [])).toThrow(RangeError);
});

test('a selector omits empty matchers', () => {
  expect(select('up')).toBe('up');
  expect(select('up', 'a="b"', '', 'c="d"')).toBe('up{a="b",c="d"}');
});
