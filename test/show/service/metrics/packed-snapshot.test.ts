import { gunzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { shortened } from '../../../../src/show/service/metrics/gauge.ts';
import { gzipWithTail } from '../../../../src/show/service/metrics/packed-text.ts';
import { packSnapshot, renderSnapshot } from '../../../../src/show/service/metrics/render.ts';
import { TextWriter } from '../../../../src/show/service/metrics/text-writer.ts';
import { nodeOf, podOf, snapshotOf } from '../../../rank/ranking/sample-snapshot.ts';

it('writes every number as String does', async () => {
  const edges = [0, -0, 9, 10, -10, 1e15 - 1, 1e15, 2 ** 53 - 1, 2 ** 53, 1e21];
  const others = await fc.sample(fc.oneof(fc.maxSafeInteger(), fc.integer(), fc.double()), {
    seed: 1,
    numRuns: 500,
  });
  const text = new TextWriter({ reusesPieces: true });
  for (const value of [...edges, ...others]) {
    text.addNumber(value);
    expect(text.take().toString()).toBe(String(value));
  }
});

it('escapes label values, and copies any part of the text unchanged', async () => {
  const value = fc.string({ unit: fc.constantFrom('a', '"', '\\', '\n', '\x7f', '\x80', 'ü', '🙂') });
  await fc.assert(
    fc.property(fc.array(value), (values) => {
      const source = new TextWriter();
      const parts = values.map((one) => {
        const start = source.length;
        source.addLabelValue(one);
        return [start, source.length];
      });
      const text = new TextWriter();
      for (const [start = 0, end = 0] of parts.toReversed()) text.addPart(source, start, end);
      const escaped = values.map((one) => JSON.stringify(one).slice(1, -1));
      expect(text.take().toString()).toBe(escaped.toReversed().join(''));
    }),
    { seed: 1 },
  );
});

it('rounds every ratio to four digits', async () => {
  const ratio = fc.tuple(fc.integer({ min: -(10 ** 9), max: 10 ** 9 }), fc.integer({ min: -20, max: 10 }));
  const edges = [0, 1, 0.1, 0.001, 0.99996, 999.96, 1000, 9999.6, 10_000, 1 / 3];
  const others = (await fc.sample(ratio, { seed: 1, numRuns: 2_000 })).map(
    ([n, power]) => (n / 7) * 10 ** power,
  );
  for (const value of [...edges, ...others]) expect(shortened(value)).toBe(Number(value.toPrecision(4)));
  expect(shortened(undefined)).toBeUndefined();
});

it('compresses the same text from reused buffers as from fresh ones', async () => {
  const pods = (await fc.sample(fc.nat(), { seed: 1, numRuns: 1_500 })).map((usageBytes, i) =>
    podOf({ name: `api-${i}`, uid: `u${i}`, usageBytes, requestBytes: 2 ** 30 }),
  );
  const snapshot = snapshotOf([nodeOf({ pods })]);
  const fresh = [...renderSnapshot(snapshot)];
  const packed = gzipWithTail(await packSnapshot(snapshot, 0, []), '');
  expect(fresh.length).toBeGreaterThan(10);
  expect(gunzipSync(Buffer.concat(packed)).equals(Buffer.concat(fresh))).toBe(true);
});
