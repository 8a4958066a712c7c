import { gunzipSync, gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { ChunkJoiner, joinChunks } from '../../../src/show/service/shared/join-chunks.ts';

function joinOneByOne(chunks: readonly Uint8Array[]) {
  const joiner = new ChunkJoiner();
  for (const chunk of chunks) joiner.add(chunk);
  return joiner.finish();
}

it.each([
  [1, 'at once', joinChunks],
  [2 ** 20, 'at once', joinChunks],
  [1, 'one by one', joinOneByOne],
  [2 ** 20, 'one by one', joinOneByOne],
])('joins chunks of %i bytes %s into a buffer that can move to another thread', (length, _, join) => {
  const chunks = [Buffer.alloc(length, 'a'), Buffer.alloc(length, 'b')];
  const joined = join(chunks);
  const moved = structuredClone(joined, { transfer: [joined.buffer] });
  expect(joined.buffer.byteLength).toBe(0);
  expect(Buffer.from(moved.buffer).equals(Buffer.concat(chunks))).toBe(true);
  expect(gunzipSync(gzipSync(moved.subarray(1))).equals(Buffer.concat(chunks).subarray(1))).toBe(true);
});
