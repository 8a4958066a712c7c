import { compareText } from '../../../src/base/foundation/text.ts';
import { Bytes } from './bytes.ts';

export type LabelPairs = readonly (readonly [name: string, value: string])[];

/** Takes the encoded list of chunks of each series, or undefined if the block lacks it. */
export type IndexWriter = (chunkLists: readonly (Uint8Array | undefined)[]) => Buffer;

const header = [0xba, 0xaa, 0xd7, 0, 2];
const seriesAlignment = 16;

/** For blocks of these sorted series (prometheus/prometheus `tsdb/docs/format/index.md`). */
export function createIndexWriter(series: readonly LabelPairs[]): IndexWriter {
  const texts = new Set(['']);
  for (const pairs of series) for (const [name, value] of pairs) texts.add(name).add(value);
  const symbols = [...texts].sort(compareText);
  const numbers = new Map(symbols.map((text, i) => [text, i]));
  const symbolTable = new Bytes().uint32(symbols.length);
  for (const text of symbols) symbolTable.text(text);

  const members = new Map([[0, series.map((_, i) => i)]]);
  const labels = series.map((pairs, i) => {
    const encoded = new Bytes().unsigned(pairs.length);
    for (const pair of pairs) {
      const [name, value] = pair.map((text) => numbers.get(text)) as [number, number];
      encoded.unsigned(name).unsigned(value);
      const key = name * symbols.length + value;
      if (members.get(key)?.push(i) === undefined) members.set(key, [i]);
    }
    return encoded.written;
  });
  const postings = [...members].sort(([a], [b]) => a - b);

  return (chunkLists) => {
    const file = new Bytes().all(header).section(symbolTable);
    const body = new Bytes();
    const seriesAt = file.length;
    const ids = chunkLists.map((chunks, i) => {
      if (chunks === undefined) return 0;
      const id = file.padTo(seriesAlignment).length / seriesAlignment;
      body.clear().all(labels[i] as Buffer);
      file.unsigned(body.all(chunks).length).checked(body);
      return id;
    });
    const postingsAt = file.padTo(4).length;
    const present = postings.filter(([, all]) => all.some((i) => ids[i] !== 0));
    const offsets = new Bytes().uint32(present.length);
    for (const [key, all] of present) {
      offsets.byte(2).text(symbols[Math.floor(key / symbols.length)] as string);
      offsets.text(symbols[key % symbols.length] as string).unsigned(file.length);
      const own = all.filter((i) => ids[i] !== 0);
      body.clear().uint32(own.length);
      for (const i of own) body.uint32(ids[i] as number);
      file.section(body);
    }
    const labelOffsetsAt = file.length;
    const offsetsAt = file.section(body.clear().uint32(0)).length;
    body.clear();
    for (const at of [header.length, seriesAt, postingsAt, labelOffsetsAt, postingsAt, offsetsAt])
      body.uint64(at);
    return file.section(offsets).checked(body).written;
  };
}
