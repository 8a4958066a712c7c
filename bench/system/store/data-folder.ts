/** Writes Prometheus' data folder directly, because remote write would take hours for billions of samples. */

import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { hourMs } from '../../../demo/cluster/units.ts';
import { compareText } from '../../../src/base/foundation/text.ts';
import { createIndexWriter, type IndexWriter, type LabelPairs } from './block-index.ts';
import { Bytes, crc32c } from './bytes.ts';
import { writeChunk } from './chunk.ts';
import { constantIn, type Outline, type Samples, type Span, samplesAt, timesIn } from './samples.ts';

export interface Written {
  readonly series: number;
  readonly samples: number;
}

interface Labeled extends Outline {
  readonly pairs: LabelPairs;
}

const samplesPerChunk = 120;
const flushBytes = 2 ** 22;
const wal = { pageBytes: 2 ** 15, headerBytes: 7, whole: 1, series: 1, samples: 2, idsPerLayer: 2 ** 24 };
/** What compaction leaves with the stack's retention of 10 days. */
const blockLengthsMs = [18 * hourMs, 6 * hourMs] as const;
const shortestBlockMs = 2 * hourMs;

/**
 * Blocks, and a write-ahead log for the last one to three hours.
 * @param layer from 0 to 9. The files of different layers can be in one folder.
 */
export function writeDataFolder(folder: string, outlines: Iterable<Outline>, span: Span, layer = 0): Written {
  const series = sorted(outlines);
  const indexOf = createIndexWriter(series.map(({ pairs }) => pairs));
  const headMs = Math.floor((span.untilMs - hourMs) / shortestBlockMs) * shortestBlockMs;
  let samples = writeLog(join(folder, 'wal'), series, { ...span, fromMs: headMs }, layer);
  for (let { fromMs } = span; fromMs < headMs;) {
    const endOf = (lengthMs: number): number => (Math.floor(fromMs / lengthMs) + 1) * lengthMs;
    const untilMs = blockLengthsMs.map(endOf).find((ms) => ms < headMs) ?? endOf(shortestBlockMs);
    const id = `0${layer}${String(fromMs).padStart(24, '0')}`;
    samples += writeBlock(folder, { id, fromMs, untilMs }, series, indexOf);
    fromMs = untilMs;
  }
  return { series: series.length, samples };
}

/** Outlines with the same labels, such as those of a name that returns, become one series. */
function sorted(outlines: Iterable<Outline>): Labeled[] {
  const byKey = new Map<string, Labeled>();
  for (const outline of outlines) {
    const pairs = Object.entries(outline.labels)
      .filter(([, value]) => value !== '')
      .sort(([a], [b]) => (a < b ? -1 : 1));
    const key = pairs.map((pair) => pair.join('\0')).join('\0');
    const other = byKey.get(key);
    byKey.set(key, { ...(other === undefined ? outline : joined(other, outline)), pairs });
  }
  return [...byKey.keys()].sort(compareText).map((key) => byKey.get(key) as Labeled);
}

function joined(a: Outline, b: Outline): Outline {
  const changes = [a, b]
    .flatMap(({ changesMs, values }) => changesMs.map((atMs, i) => ({ atMs, value: values[i] as number })))
    .sort((x, y) => x.atMs - y.atMs);
  return {
    ...a,
    changesMs: changes.map(({ atMs }) => atMs),
    values: changes.map(({ value }) => value),
    untilMs: Math.max(a.untilMs, b.untilMs),
  };
}

function writeBlock(
  parent: string,
  block: Span & { readonly id: string },
  series: readonly Outline[],
  indexOf: IndexWriter,
): number {
  const folder = join(parent, block.id);
  mkdirSync(join(folder, 'chunks'), { recursive: true });
  const out = new Bytes().all([0x85, 0xbd, 0x40, 0xdd, 1, 0, 0, 0]);
  const chunk = new Bytes();
  let flushed = 0;
  function flush(): void {
    appendFileSync(join(folder, 'chunks/000001'), out.written);
    flushed += out.length;
    out.clear();
  }
  function writeChunks(samples: Samples): Buffer {
    const { length } = samples.timesMs;
    const time = (i: number): number => samples.timesMs[i] as number;
    const list = new Bytes().unsigned(Math.ceil(length / samplesPerChunk));
    for (let from = 0, before = 0; from < length; from += samplesPerChunk) {
      const until = Math.min(from + samplesPerChunk, length);
      const [at, lengthMs] = [flushed + out.length, time(until - 1) - time(from)];
      if (from === 0) list.signed(time(0)).unsigned(lengthMs).unsigned(at);
      else
        list
          .unsigned(time(from) - time(from - 1))
          .unsigned(lengthMs)
          .signed(at - before);
      before = at;
      out.unsigned(writeChunk(chunk.clear(), samples, from, until).length - 1).checked(chunk);
    }
    if (out.length > flushBytes) flush();
    return list.written;
  }

  // Constant series with the same times and value share their chunks. Prometheus still decodes them for each.
  const shared = new Map<Float64Array, Map<number | undefined, Buffer>>();
  const stats = { numSamples: 0, numSeries: 0 };
  const lists = series.map((one) => {
    const timesMs = timesIn(one, block);
    if (timesMs.length === 0) return undefined;
    stats.numSamples += timesMs.length;
    stats.numSeries++;
    const value = constantIn(one, block);
    const byValue = shared.get(one.gridMs) ?? new Map<number | undefined, Buffer>();
    const list = byValue.get(value) ?? writeChunks(samplesAt(one, timesMs));
    if (value !== undefined) shared.set(one.gridMs, byValue.set(value, list));
    return list;
  });
  flush();
  writeFileSync(join(folder, 'index'), indexOf(lists));
  const { id: ulid, fromMs: minTime, untilMs: maxTime } = block;
  const meta = { version: 1, ulid, minTime, maxTime, stats, compaction: { level: 3, sources: [ulid] } };
  writeFileSync(join(folder, 'meta.json'), JSON.stringify(meta));
  return stats.numSamples;
}

/** Two records for each series, neither of which crosses a page (`tsdb/docs/format/wal.md`). */
function writeLog(folder: string, series: readonly Labeled[], span: Span, layer: number): number {
  mkdirSync(folder, { recursive: true });
  const [page, body] = [new Bytes(), new Bytes()];
  function flush(): void {
    appendFileSync(join(folder, String(layer).padStart(8, '0')), page.padTo(wal.pageBytes).written);
    page.clear();
  }
  function record({ written }: Bytes): void {
    if (page.length + wal.headerBytes + written.length > wal.pageBytes) flush();
    page.byte(wal.whole).uint16(written.length).uint32(crc32c(written)).all(written);
  }
  let samples = 0;
  for (const [index, one] of series.entries()) {
    const timesMs = timesIn(one, span);
    const [firstMs] = timesMs;
    if (firstMs === undefined) continue;
    samples += timesMs.length;
    const id = layer * wal.idsPerLayer + index + 1;
    body.clear().byte(wal.series).uint64(id).unsigned(one.pairs.length);
    for (const [name, value] of one.pairs) body.text(name).text(value);
    record(body);
    const { words } = samplesAt(one, timesMs);
    body.clear().byte(wal.samples).uint64(id).uint64(firstMs);
    for (let i = 0; i < timesMs.length; i++) {
      body.byte(0).signed((timesMs[i] as number) - firstMs);
      body.uint32(words[2 * i + 1] as number).uint32(words[2 * i] as number);
    }
    record(body);
  }
  flush();
  return samples;
}
