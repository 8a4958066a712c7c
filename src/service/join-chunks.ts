/// <reference lib="es2024.arraybuffer" />

const largeBytes = 2 ** 20;

/** In a buffer of its own, which can be transferred to another thread. Buffer.concat may use a shared pool. */
export function joinChunks(chunks: readonly Uint8Array[]): Uint8Array<ArrayBuffer> {
  const length = chunks.reduce((sum, chunk) => sum + chunk.length, 0);
  // A resizable buffer has its own pages, which return to the system when it is freed. malloc would keep them.
  const buffer = new ArrayBuffer(length, length < largeBytes ? {} : { maxByteLength: length });
  const joined = new Uint8Array(buffer, 0, length);
  let at = 0;
  for (const chunk of chunks) {
    joined.set(chunk, at);
    at += chunk.length;
  }
  return joined;
}
