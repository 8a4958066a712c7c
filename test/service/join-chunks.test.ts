import { gunzipSync, gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { joinChunks } from '../../src/service/join-chunks.ts';

it.each([1, 2 ** 20])('joins chunks of %i bytes into a buffer that can move to another thread', (length) => {
  const chunks = [Buffer.alloc(length, 'a'), Buffer.alloc(length, 'b')];
  const joined = joinChunks(chunks);
  const moved = structuredClone(joined, { transfer: [joined.buffer] });
  expect(joined.buffer.byteLength).toBe(0);
  expect(Buffer.from(moved.buffer).equals(Buffer.concat(chunks))).toBe(true);
  expect(gunzipSync(gzipSync(moved.subarray(1))).equals(Buffer.concat(chunks).subarray(1))).toBe(true);
});
