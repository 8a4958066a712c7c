/** UTF-8 bytes as one character each, and the offset in the original text at which each byte begins. */
interface Layer {
  readonly bytes: string;
  /** Has one more entry, for the end. */
  readonly offsets: readonly number[];
}

/** A message can be escaped by the backend, a gateway and a logger. */
const maxLayers = 3;

/** Escapes of URLs, of strings in JSON, Go and Python, and of HTML. */
const escapes = new RegExp(
  [
    /(?:%|\\x)(?<byte>\p{AHex}{2})/u,
    /(?<units>\\u[dD][89abAB]\p{AHex}{2}\\u\p{AHex}{4}|\\u\p{AHex}{4})/u,
    /(?<hex>\\U\p{AHex}{8}|&#[xX]\p{AHex}{1,6};)/u,
    /&#(?<decimal>\d{1,7});/u,
    /&(?<entity>amp|lt|gt|quot|apos);/u,
    /\\(?<letter>[\\/"'nrt])/u,
  ]
    .map(({ source }) => source)
    .join('|'),
  'gu',
);

const named: Readonly<Record<string, string>> = {
  amp: '&',
  lt: '<',
  gt: '>',
  quot: '"',
  apos: "'",
  n: '\n',
  r: '\r',
  t: '\t',
};

export function bytesOf(text: string): string {
  return Buffer.from(text).toString('latin1');
}

/** The bytes as they are, and after each round of decoding their escapes. */
export function layersOf(bytes: string): Layer[] {
  let layer: Layer = { bytes, offsets: Array.from({ length: bytes.length + 1 }, (_, offset) => offset) };
  const layers = [layer];
  while (layers.length <= maxLayers && layer.bytes.search(escapes) >= 0) {
    layer = decodeOnce(layer);
    layers.push(layer);
  }
  return layers;
}

function decodeOnce(layer: Layer): Layer {
  const offsets: number[] = [];
  let copied = 0;
  const copyUntil = (end: number): void => {
    for (; copied < end; copied++) offsets.push(layer.offsets[copied] ?? 0);
  };
  let bytes = '';
  for (const { 0: found, index, groups = {} } of layer.bytes.matchAll(escapes)) {
    const decoded = decode(groups);
    bytes += layer.bytes.slice(copied, index) + decoded;
    copyUntil(index);
    for (const _ of decoded) offsets.push(layer.offsets[index] ?? 0);
    copied += found.length;
  }
  bytes += layer.bytes.slice(copied);
  copyUntil(layer.offsets.length);
  return { bytes, offsets };
}

function decode(groups: Readonly<Record<string, string | undefined>>): string {
  const { byte, units, hex, decimal, entity, letter = '' } = groups;
  const fromHex = (digits: string): number => Number.parseInt(digits.replace(/^\P{AHex}+/u, ''), 16);
  if (byte !== undefined) return String.fromCharCode(fromHex(byte));
  if (units !== undefined) return bytesOf(String.fromCharCode(...units.split('\\u').slice(1).map(fromHex)));
  if (hex === undefined && decimal === undefined) return named[entity ?? letter] ?? letter;
  return bytesOf(
    String.fromCodePoint(Math.min(hex === undefined ? Number(decimal) : fromHex(hex), 0x10ffff)),
  );
}
