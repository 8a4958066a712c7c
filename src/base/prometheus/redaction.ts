import { bytesOf, layersOf } from './escapes.ts';

/** A long text keeps this much of each end, because VictoriaMetrics names the cause after the whole query. */
const keptLength = 250;
const longestSearchedText = 64 * 1024;
/** Shorter secrets are not redacted, because replacing them would make texts unreadable. */
const shortestSecret = 4;
/** Servers also cut off or wrap what they repeat, so any piece of this length counts as the secret. */
const pieceLength = 16;

export type Redaction = (text: string) => string;

export function base64(text: string): string {
  return Buffer.from(text).toString('base64');
}

/** A value as it is written in a form. */
export function formEncoded(value: string): string {
  return new URLSearchParams({ '': value }).toString().slice(1);
}

/** Prepares a server's text for messages: one line, limited length, without credentials that it may repeat. */
export function redaction(sent: readonly string[]): Redaction {
  // The pieces are computed on first use, because most answers have no message to redact.
  let pieces: ReadonlySet<string> | undefined;
  return (text) => {
    pieces ??= new Set(sent.flatMap(secretsIn).flatMap(formsOf).flatMap(piecesOf));
    const cleared = withoutPieces(text.slice(0, longestSearchedText), pieces);
    const line = cleared.replace(/[\p{Cc}\s]+/gu, ' ').trim();
    return line.length > 2 * keptLength ? `${line.slice(0, keptLength)}…${line.slice(-keptLength)}` : line;
  };
}

/** A value, and what a server unpacks from it: the credentials after a scheme, the password in them, and cookies. */
function secretsIn(value: string): string[] {
  const [, scheme = '', credentials = value] = /^([a-z][\w-]*) +(\S+)$/i.exec(value) ?? [];
  const isBasic = scheme.toLowerCase() === 'basic';
  const pair = isBasic ? Buffer.from(credentials, 'base64').toString() : '';
  const cookies = [...value.matchAll(/(?:^|; *)[\w.-]+="?([^;"]+)/g)].map(([, cookie = '']) => cookie);
  const whole = isBasic || scheme.toLowerCase() === 'bearer' ? [] : [value];
  const [user = '', password = ''] = pair.split(/:(.*)/s);
  // Some services take an API key as the user, without a password.
  return [...whole, credentials, pair, password || user, ...cookies].filter(
    (secret) => secret.length >= shortestSecret,
  );
}

/** The bytes that can stand for a secret in a text whose escapes are decoded. */
function formsOf(secret: string): string[] {
  const buffer = Buffer.from(secret);
  const bytes = bytesOf(secret);
  return [
    // What looks like an escape in the secret is decoded with the text around it.
    ...layersOf(bytes).map((layer) => layer.bytes),
    // Latin-1, and UTF-8 that was read as Latin-1.
    secret,
    bytesOf(bytes),
    buffer.toString('hex'),
    // How Go prints bytes.
    buffer.join(' '),
    ...base64Forms(buffer),
  ].filter((form) => form.length >= shortestSecret);
}

/** The base64 forms of a secret, encoded alone or inside a longer text, where it can begin at any byte of a three-byte group. */
function base64Forms(secret: Buffer): string[] {
  const inside = [0, 1, 2].map((shift) => {
    const shifted = Buffer.concat([Buffer.alloc(shift), secret]);
    return shifted.toString('base64').slice(Math.ceil((shift * 4) / 3), Math.floor((shifted.length * 4) / 3));
  });
  return [secret.toString('base64'), ...inside].flatMap((form) => [
    form,
    form.replaceAll('+', '-').replaceAll('/', '_'),
  ]);
}

function piecesOf(form: string): string[] {
  const folded = fold(form);
  const length = Math.max(1, folded.length - pieceLength + 1);
  return Array.from({ length }, (_, start) => folded.slice(start, start + pieceLength));
}

/** Converts to lowercase and turns `+`, which is a space in a form, into a space. The length stays the same. */
function fold(bytes: string): string {
  return bytes.toLowerCase().replaceAll('+', ' ');
}

function withoutPieces(text: string, pieces: ReadonlySet<string>): string {
  const original = bytesOf(text);
  const isSecret = new Uint8Array(original.length);
  const lengths = new Set([...pieces].map(({ length }) => length));
  for (const { bytes, offsets } of layersOf(original)) {
    const folded = fold(bytes);
    for (const length of lengths) {
      for (let start = 0; start + length <= folded.length; start++) {
        if (pieces.has(folded.slice(start, start + length)))
          isSecret.fill(1, offsets[start], offsets[start + length]);
      }
    }
  }
  const cleared = [...original].map((byte, offset) => {
    if (!isSecret[offset]) return byte;
    return isSecret[offset - 1] ? '' : '[redacted]';
  });
  return Buffer.from(cleared.join(''), 'latin1').toString();
}
