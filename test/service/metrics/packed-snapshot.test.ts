import { gunzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { gzipWithTail } from '../../../src/service/metrics/metrics-page.ts';
import { packSnapshot, renderSnapshot } from '../../../src/service/metrics/render.ts';
import { TextWriter } from '../../../src/service/metrics/text-writer.ts';
import { nodeOf, podOf, snapshotOf } from '../../ranking/sample-snapshot.ts';

it('writes every number as String does', () => {
  const edges = [0, -0, 9, 10, -10, 1e15 - 1, 1e15, 2 ** 53 - 1, 2 ** 53, 1e21];
  const others = fc.sample(fc.oneof(fc.maxSafeInteger(), fc.integer(), fc.double()), {
    seed: 1,
    numRuns: 500,
  });
  const text = new TextWriter({ reusesPieces: true });
  for (const value of [...edges, ...others]) {
    text.addNumber(value);
    expect(text.take().toString()).toBe(String(value));
  }
});

it('compresses the same text from reused buffers as from fresh ones', async () => {
  const pods = fc
    .sample(fc.nat(), { seed: 1, numRuns: 1_500 })
    .map((usageBytes, i) => podOf({ name: `api-${i}`, uid: `u${i}`, usageBytes, requestBytes: 2 ** 30 }));
  const snapshot = snapshotOf([nodeOf({ pods })]);
  const fresh = [...renderSnapshot(snapshot)];
  const packed = gzipWithTail(await packSnapshot(snapshot, 0, []), '');
  expect(fresh.length).toBeGreaterThan(10);
  expect(gunzipSync(Buffer.concat(packed)).equals(Buffer.concat(fresh))).toBe(true);
});
