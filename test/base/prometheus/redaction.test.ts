import { describe, expect, it } from 'vitest';
import { base64, formEncoded, redaction } from '../../../src/base/prometheus/redaction.ts';

const hex = (char: string, digits: number) => (char.codePointAt(0) ?? 0).toString(16).padStart(digits, '0');
const json = (text: string) => JSON.stringify(text).slice(1, -1);
const unusual = /[^a-z\d]/giu;

const encodings: Record<string, (text: string) => string> = {
  'as it is': (text) => text,
  'in upper case': (text) => text.replace(/[a-z]/g, (letter) => letter.toUpperCase()),
  'as in a URL': encodeURIComponent,
  'as in a form': formEncoded,
  'as in a URL, twice': (text) => encodeURIComponent(encodeURIComponent(text)),
  'with every byte escaped': (text) => Buffer.from(text).toString('hex').replace(/../g, '%$&'),
  'as JSON': json,
  'as JSON in JSON': (text) => json(json(text)),
  'as ASCII JSON': (text) => text.replace(/[^a-z\d]/gi, (unit) => `\\u${hex(unit, 4)}`),
  'with escapes of Go': (text) => text.replace(unusual, (char) => `\\U${hex(char, 8)}`),
  'with decimal entities': (text) => text.replace(unusual, (char) => `&#${char.codePointAt(0)};`),
  'with hexadecimal entities': (text) => text.replace(unusual, (char) => `&#x${hex(char, 2)};`),
  'with named entities': (text) =>
    text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('"', '&quot;'),
  'as Latin-1': (text) => Buffer.from(text).toString('latin1'),
  'in Base64': base64,
  'in Base64 for URLs': (text) => Buffer.from(text).toString('base64url'),
  'in hexadecimal': (text) => Buffer.from(text).toString('hex'),
  'as a list of bytes': (text) => Buffer.from(text).join(' '),
};

describe.each(['made-up-password', 'p:a "s"<&>/+~?', 'größe🔑1', 'a%41\\n&lt;b'])(
  'the password %s',
  (password) => {
    const clear = redaction([`Basic ${base64(`me:${password}`)}`]);
    it.each(Object.entries(encodings))('is redacted %s', (_name, encode) => {
      expect(clear(`für (${encode(password)}) 100%25`)).toMatch(/^für \(\[redacted\].?\) 100%25$/);
    });
  },
);

it.each([
  ['a short password after its user', `Basic ${base64('me:pw')}`, 'bad me:pw', 'bad [redacted]'],
  ['a key that is sent as the user', `basic ${base64('made-up:')}`, 'bad made-up', 'bad [redacted]'],
  ['a key after any scheme', 'ApiKey made-up', 'bad made-up', 'bad [redacted]'],
  ['one of several cookies', 'a=1; session=made-up', 'bad made-up', 'bad [redacted]'],
  [
    'the start of a token',
    `Bearer ${'made-up-token.'.repeat(300)}`,
    'bad made-up-token.made...',
    'bad [redacted]...',
  ],
  ['a token inside other Base64', 'Bearer made-up-token', base64('a made-up-token!'), 'YSB[redacted]IQ=='],
])('redacts %s', (_name, header, text, cleared) => {
  expect(redaction([header])(text)).toBe(cleared);
});

it('keeps the user, the scheme and short values', () => {
  const text = 'Basic login of reader failed in zone 1';
  expect(redaction([`Basic ${base64('reader:made-up')}`, '1'])(text)).toBe(text);
});
