import { endianness } from 'node:os';
import { crc32 } from 'node:zlib';
import { z } from 'zod';
import { EvictrankError } from '../../base/foundation/errors.ts';
import { type HourRow, peakAt, raise } from '../../rank/ledger/hour-rows.ts';
import { createLedger, type Ledger } from '../../rank/ledger/ledger.ts';
import type { LedgerNames } from './adopt-ledger.ts';
import { factsSchema, namesSchema, restoreFormat1, restoreLedger, storeLedger } from './stored-ledger.ts';
import { lookBackSchema } from './stored-look-back.ts';
import { nodesSchema, restoreNodes, storeNodes } from './stored-nodes.ts';

/**
 * A window file is this line, the length of the header, the header and the facts (both JSON), the rows, and the CRC-32 of all
 * that. A row has one float per hour, at the hour's number modulo the row length: 32 bits, or 64 in format 1.
 * Format 3 adds the week of nodes after the rows: its facts (JSON), and its arrays of 32-bit floats.
 * It is not compressed, because it must be written in the few seconds that a process has to stop.
 */
const firstLine = Buffer.from('evictrank window\n');
const formatVersion = 3;
/** The header of a cache has the earlier weeks of its workloads, about a kilobyte for each. */
const maxHeaderBytes = 2 ** 27;
const rowsAtOnce = 1024;

const count = z.int().nonnegative();
const cacheMarkSchema = z.object({
  /** When all hours were last read from the store. */
  createdAtMs: z.number(),
  savedAtMs: z.number(),
  /** The digests of complete hours, from `firstHour` on. */
  firstHour: count,
  digests: z.array(z.string()),
  /** Other versions store it differently. Their fingerprint differs too, so their cache is replaced. */
  lookBack: lookBackSchema.optional().catch(undefined),
});
/** Marks a window file as the cache of commands. The service's file has no mark. See window-cache.ts. */
export type CacheMark = z.output<typeof cacheMarkSchema>;

const anyHeader = z.object({
  cache: cacheMarkSchema.optional(),
  byteOrder: z.literal(endianness()),
  fingerprint: z.string(),
  /** If a file lacks the tenant, only its fingerprint is compared. */
  tenant: z.string().optional(),
  /** Files of version 0.17 and before lack these three. The label is also part of both fingerprints. */
  store: z.string().optional(),
  clusterLabel: z.string().optional(),
  clusters: z.array(z.string()).readonly().optional(),
  hoursKept: z.int().positive().max(10_000),
  newestHour: count,
  namesBytes: count,
});
const headerSchema = z.discriminatedUnion('version', [
  anyHeader.extend({ version: z.literal(1), covered: z.array(z.int()), podRows: count, workloadRows: count }),
  anyHeader.extend({ version: z.literal(2), rows: count }),
  anyHeader.extend({
    version: z.literal(formatVersion),
    rows: count,
    nodeNamesBytes: count,
    nodeArrayBytes: count,
  }),
]);
type Header = z.output<typeof headerSchema>;

const rowCountOf = (header: Header): number =>
  header.version === 1 ? header.podRows + header.workloadRows : header.rows;
const floatsOf = ({ version }: Header): typeof Float32Array | typeof Float64Array =>
  version === 1 ? Float64Array : Float32Array;

/** Hashes of where the peaks were read. Peaks of another origin are not used. */
export interface WindowOrigin extends LedgerNames {
  readonly fingerprint: string;
  /** The same hash without the matchers that choose clusters. */
  readonly store?: string | undefined;
  readonly tenant: string;
  readonly cache?: CacheMark;
}

export interface ExpectedWindow {
  readonly origin: WindowOrigin;
  /** The window may differ from the file's. The hours that both cover are used. */
  readonly windowMs: number;
}

export interface ByteSource {
  readonly sizeBytes: number;
  /** Reads the next bytes into a new buffer. It returns fewer at the end of the file. */
  read(length: number): Promise<Buffer>;
}

export class WindowFileError extends EvictrankError {
  override readonly name = 'WindowFileError';
}

/** Yields the bytes of the file, part by part. The ledger must not change until the last part. */
export function* encodeWindow(ledger: Ledger, origin: WindowOrigin): Generator<Uint8Array> {
  let checksum = 0;
  for (const part of encodeParts(ledger, origin)) {
    checksum = crc32(part, checksum);
    yield part;
  }
  yield uint32(checksum);
}

const sizeOf = (parts: readonly ArrayBufferView[]): number =>
  parts.reduce((sum, { byteLength }) => sum + byteLength, 0);

function* encodeParts(ledger: Ledger, origin: WindowOrigin): Generator<Uint8Array> {
  const { hoursKept } = ledger.rows;
  const { facts, rows } = storeLedger(ledger);
  const nodes = storeNodes(ledger.nodeWeek);
  const nodeNames = Buffer.from(JSON.stringify(nodes.facts));
  const newestHour = rows.reduce((newest, row) => Math.max(newest, row?.lastHour ?? 0), hoursKept);
  const header = Buffer.from(
    JSON.stringify({
      // The mark comes first, so that a cache is still recognized if the rest is damaged.
      cache: origin.cache,
      version: formatVersion,
      byteOrder: endianness(),
      ...origin,
      hoursKept,
      newestHour,
      rows: rows.length,
      namesBytes: sizeOf(facts),
      nodeNamesBytes: nodeNames.length,
      nodeArrayBytes: sizeOf(nodes.arrays),
    } satisfies Header),
  );
  yield Buffer.concat([firstLine, uint32(header.length), header]);
  yield* facts;
  for (let from = 0; from < rows.length; from += rowsAtOnce) {
    const some = rows.slice(from, from + rowsAtOnce);
    const slots = new Float32Array(some.length * hoursKept).fill(Number.NaN);
    for (const [i, row] of some.entries()) {
      for (let hour = newestHour - hoursKept + 1; row !== undefined && hour <= row.lastHour; hour++)
        slots[i * hoursKept + (hour % hoursKept)] = peakAt(row, hour);
    }
    yield new Uint8Array(slots.buffer);
  }
  yield nodeNames;
  for (const { buffer, length } of nodes.arrays) if (length > 0) yield new Uint8Array(buffer);
}

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32LE(value);
  return bytes;
}

/** @throws WindowFileError if the bytes are damaged, or of another origin. */
export async function decodeWindow(source: ByteSource, expected: ExpectedWindow): Promise<Ledger> {
  let checksum = 0;
  async function read(length: number): Promise<Buffer> {
    const bytes = await source.read(length);
    if (bytes.length < length) throw new WindowFileError('it is cut off');
    checksum = crc32(bytes, checksum);
    return bytes;
  }

  const header = await readHeader({ sizeBytes: source.sizeBytes, read });
  const { fingerprint, tenant } = expected.origin;
  if (header.fingerprint !== fingerprint || (header.tenant ?? tenant) !== tenant) {
    throw new WindowFileError('it was saved with another URL, tenant, selector or label names');
  }
  const ledger = createLedger(expected.windowMs);
  const names = await read(header.namesBytes);
  const rows =
    header.version === 1
      ? restoreFormat1(ledger, parse(namesSchema, names, 'list of names'), header)
      : restoreLedger(ledger, parse(factsSchema, names, 'list of names'));
  if (rows.length !== rowCountOf(header)) throw new WindowFileError('its names do not match its rows');
  await readRows(read, header, rows);
  if (header.version === formatVersion) {
    const facts = parse(nodesSchema, await read(header.nodeNamesBytes), 'list of nodes');
    await restoreNodes(ledger.nodeWeek, facts, async (length) => {
      const bytes = length * Float32Array.BYTES_PER_ELEMENT;
      if (bytes > header.nodeArrayBytes) throw new WindowFileError('its list of nodes is damaged');
      return bytes === 0 ? new Float32Array() : new Float32Array((await read(bytes)).buffer);
    });
  }
  // If the window is longer than the file's, the hours before the file's first one must not count as read.
  for (const { hours } of Object.values(ledger.cursors))
    for (const hour of hours) if (hour <= header.newestHour - header.hoursKept) hours.delete(hour);
  const computed = checksum;
  if ((await read(4)).readUInt32LE() !== computed) throw new WindowFileError('its checksum is wrong');
  return ledger;
}

const cacheHeaderStart = Buffer.from('{"cache":');

/** Whether the bytes begin as a cache does. */
export async function beginsAsCache({ read }: ByteSource): Promise<boolean> {
  const headerAt = firstLine.length + 4;
  const bytes = await read(headerAt + cacheHeaderStart.length);
  return (
    bytes.subarray(0, firstLine.length).equals(firstLine) && bytes.subarray(headerAt).equals(cacheHeaderStart)
  );
}

/** @throws WindowFileError */
export async function readHeader({ read, sizeBytes }: ByteSource): Promise<Header> {
  if (!(await read(firstLine.length)).equals(firstLine)) throw new WindowFileError('it is not a window file');
  const headerBytes = (await read(4)).readUInt32LE();
  if (headerBytes > Math.min(sizeBytes, maxHeaderBytes)) throw new WindowFileError('its header is damaged');
  const bytes = await read(headerBytes);
  const { version } = parse(z.object({ version: z.number() }), bytes, 'header');
  if (version > formatVersion) throw new WindowFileError(`it has format ${version}, not ${formatVersion}`);
  const header = parse(headerSchema, bytes, 'header');
  const rowBytes = rowCountOf(header) * header.hoursKept * floatsOf(header).BYTES_PER_ELEMENT;
  const nodeBytes = header.version === formatVersion ? header.nodeNamesBytes + header.nodeArrayBytes : 0;
  const writtenBytes = firstLine.length + 4 + headerBytes + header.namesBytes + rowBytes + nodeBytes + 4;
  if (sizeBytes !== writtenBytes) throw new WindowFileError(`it has ${sizeBytes} bytes, not ${writtenBytes}`);
  return header;
}

async function readRows(read: ByteSource['read'], header: Header, rows: readonly HourRow[]): Promise<void> {
  const { hoursKept, newestHour } = header;
  const Floats = floatsOf(header);
  for (let from = 0; from < rows.length; from += rowsAtOnce) {
    const some = rows.slice(from, from + rowsAtOnce);
    const slots = new Floats(
      (await read(some.length * hoursKept * Floats.BYTES_PER_ELEMENT)).buffer as ArrayBuffer,
    );
    for (const [i, row] of some.entries()) {
      for (let hour = newestHour - hoursKept + 1; hour <= newestHour; hour++) {
        const bytes = slots[i * hoursKept + (hour % hoursKept)] ?? Number.NaN;
        if (Number.isFinite(bytes)) raise(row, hour, bytes);
      }
    }
  }
}

function parse<Output>(schema: z.ZodType<Output>, bytes: Buffer, what: string): Output {
  try {
    return schema.parse(JSON.parse(bytes.toString()));
  } catch {
    throw new WindowFileError(`its ${what} is damaged`);
  }
}
