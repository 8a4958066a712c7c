import * as fc from 'fast-check';
import { describe, expect, it, test } from 'vitest';
import {
  createAnswerReader,
  type RowReader,
  readSample,
  readSeries,
} from '../../../src/base/prometheus/answer-reader.ts';

/** Reads a body in pieces of these lengths, repeatedly. Without lengths, reads it at once. */
function read<Row>(body: string, readRow: RowReader<Row>, lengths: readonly number[] = [body.length]) {
  const reader = createAnswerReader(readRow, 64);
  for (let at = 0, i = 0; at < body.length; i++) {
    const length = lengths[i % lengths.length] ?? 1;
    reader.write(body.slice(at, at + length));
    at += length;
  }
  return reader.end();
}

const answer = (resultType: string, result: unknown, rest: object = {}): string =>
  JSON.stringify({ status: 'success', data: { resultType, result, stats: { samples: {} } }, ...rest });
const vector = (...texts: string[]) =>
  answer(
    'vector',
    texts.map((text, i) => ({ metric: { pod: `pod-${i}` }, value: [1, text] })),
  );

test.each([
  ['0', 0],
  ['-1.5', -1.5],
  ['1e+06', 1_000_000],
  ['9007199254740991', 9_007_199_254_740_991],
])('the value "%s" is %d', (text, value) => {
  expect(read(vector(text), readSample).rows).toEqual([{ labels: { pod: 'pod-0' }, value }]);
});

test('amounts of any length are exact, and a label that looks like one stays text', () => {
  const texts = ['1024', '0123', '4294967296', '68719476736', '1024.5', '-4096', '7'];
  const metric = { note: ',"1024"]', port: '8080' };
  const body = answer(
    'vector',
    texts.map((text) => ({ metric, value: [1, text] })),
  );
  expect(read(body, readSample).rows).toEqual(texts.map((text) => ({ labels: metric, value: Number(text) })));
});

test.each(['NaN', '+Inf', '-Inf', '1e308', '-1e308'])('rejects the value "%s"', (text) => {
  expect(() => read(vector('1', text), readSample)).toThrow(`the value of {"pod":"pod-1"} is ${text}`);
});

test('omits unknown points, and series without any known point', () => {
  const body = answer('matrix', [
    {
      metric: { pod: 'a' },
      values: [
        [1_700_000_000.123, '1'],
        [1_700_000_060, 'NaN'],
      ],
    },
    { metric: { pod: 'b' }, values: [[1, '+Inf']] },
  ]);
  const series = { labels: { pod: 'a' }, timesMs: [1_700_000_000_123], values: [1] };
  expect(read(body, readSeries).rows).toEqual([series]);
});

/** Label values that look like JSON structure. */
const trickyText = fc.oneof(
  fc.string(),
  fc.constantFrom(
    '},{"metric":',
    '"result":[{"metric":{}',
    '\\"},{\\"metric\\":',
    ']},"status":"error"',
    '\\',
    'ä€😀',
  ),
);
const value = fc.double({ noNaN: true, min: -(2 ** 63), max: 2 ** 63 }).map(String);
const metric = fc.dictionary(fc.string(), trickyText, { maxKeys: 4 });
const pieces = fc.array(fc.integer({ min: 1, max: 200 }), { minLength: 1, maxLength: 5 });

describe('a response that is read in pieces', () => {
  it('gives the same samples as when read at once', async () => {
    const rows = fc.array(fc.record({ metric, value: fc.tuple(fc.nat(), value) }), { maxLength: 30 });
    await fc.assert(
      fc.property(rows, pieces, (result, lengths) => {
        const body = answer('vector', result, { warnings: ['careful'] });
        const whole = read(JSON.stringify(JSON.parse(body), null, 1), readSample);
        const inPieces = read(body, readSample, lengths);
        expect({ ...inPieces, envelope: undefined }).toEqual({ ...whole, envelope: undefined });
        expect(inPieces.envelope.warnings).toEqual(['careful']);
      }),
    );
  });

  it('does not keep the text in memory', () => {
    const body = vector(...Array.from({ length: 100 }, (_, i) => `${i}`));
    const { rows, envelope } = read(body, readSample, [40]);
    expect(rows).toHaveLength(100);
    expect(envelope.data.result.length).toBeLessThan(5);
  });

  it.each([
    ['cut off within a row', (body: string) => body.slice(0, -60)],
    ['invalid within a row', (body: string) => body.replace('"pod-5"', 'pod-5')],
    ['without rows', () => '{"status":"success","data":{}}'],
    ['other JSON', () => '{"hello":1}'],
    ['an HTML page', () => '<!DOCTYPE html>'],
    ['empty', () => ''],
  ])('is rejected if it is %s', (_, harm) => {
    const body = harm(vector('1', '2', '3', '4', '5', '6', '7'));
    expect(() => read(body, readSample, [40])).toThrow();
  });
});
