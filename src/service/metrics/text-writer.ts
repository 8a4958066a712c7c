/** Pieces are about this long, so that the whole text, hundreds of MB on the largest clusters, is never held. */
const pieceLength = 1 << 18;
const nothing: Buffer = Buffer.alloc(0);
const zero = '0'.charCodeAt(0);

/** Collects text as bytes, piece by piece. */
export class TextWriter {
  #bytes = nothing;
  #length = 0;
  #spare = nothing;
  readonly #reusesPieces: boolean;

  /** With `reusesPieces`, two buffers take turns: a piece is overwritten once the one after the next is begun. */
  constructor({ reusesPieces = false } = {}) {
    this.#reusesPieces = reusesPieces;
  }

  isFull(): boolean {
    return this.#length > pieceLength * 0.9;
  }

  add(more: Buffer): void {
    this.#reserve(more.length);
    this.#bytes.set(more, this.#length);
    this.#length += more.length;
  }

  /** Faster than encoding, for short texts. */
  addAscii(text: string): void {
    this.#reserve(text.length);
    for (let i = 0; i < text.length; i++) this.#bytes[this.#length++] = text.charCodeAt(i);
  }

  /** As `String` writes it. Most are whole numbers, which need no string. */
  addNumber(value: number): void {
    if (!Number.isSafeInteger(value)) {
      this.addAscii(String(value));
      return;
    }
    if (value < 0) this.addAscii('-');
    let rest = Math.abs(value);
    let digits = 1;
    for (let limit = 10; limit <= rest; limit *= 10) digits++;
    this.#reserve(digits);
    for (let i = digits - 1; i >= 0; i--) {
      const tens = Math.floor(rest / 10);
      this.#bytes[this.#length + i] = zero + (rest - 10 * tens);
      rest = tens;
    }
    this.#length += digits;
  }

  /** Returns the text so far, and begins the next piece. */
  take(): Buffer {
    const taken = this.#bytes.subarray(0, this.#length);
    [this.#bytes, this.#spare] = [this.#spare, this.#reusesPieces ? this.#bytes : nothing];
    this.#length = 0;
    return taken;
  }

  #reserve(more: number): void {
    if (this.#length + more <= this.#bytes.length) return;
    const larger = Buffer.allocUnsafe(Math.max(pieceLength, 2 * (this.#length + more)));
    larger.set(this.#bytes.subarray(0, this.#length));
    this.#bytes = larger;
  }
}
