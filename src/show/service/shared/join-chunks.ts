const largeBytes = 2 ** 20;

/** Joins chunks in a new buffer, which can be transferred to another thread. Buffer.concat may use a shared pool. */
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

/** This reserves only address space, not memory. The largest cluster needs a fortieth of it. */
const maxBytes = 2 ** 30;

/** Joins chunks as they arrive. If they were kept until the end, their size would make V8 collect the whole heap. */
export class ChunkJoiner {
  readonly #buffer = new ArrayBuffer(0, { maxByteLength: maxBytes });

  add(chunk: Uint8Array): void {
    const at = this.#buffer.byteLength;
    this.#buffer.resize(at + chunk.length);
    new Uint8Array(this.#buffer).set(chunk, at);
  }

  /** The same as `joinChunks` of all chunks. Add none afterwards. */
  finish(): Uint8Array<ArrayBuffer> {
    const joined = new Uint8Array(this.#buffer, 0, this.#buffer.byteLength);
    // Small buffers are freed late, and their reservations would add up.
    return joined.length < largeBytes ? joinChunks([joined]) : joined;
  }
}
