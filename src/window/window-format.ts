import { endianness } from 'node:os';
import { crc32 } from 'node:zlib';
import { z } from 'zod';
import { EvictrankError } from '../foundation/errors.ts';
import { createPeakRows, type PeakRow, type PeakRows, type WindowState } from './peak-rows.ts';

/**
 * Format 1: this line, the length of the header, the header and the names of the rows (both JSON), the rows of pods and
 * then of workloads, and the CRC-32 of all that. A row has one 64-bit float per hour, at the hour's number modulo the row
 * length. It is not compressed, because it must be written in the few seconds that a process has to stop.
 */
const firstLine = Buffer.from('evictrank window\n');
const formatVersion = 1;
const maxHeaderBytes = 65_536;
const rowsAtOnce = 1024;

const headerSchema = z.object({
  version: z.literal(formatVersion),
  byteOrder: z.literal(endianness()),
  fingerprint: z.string(),
  /** Not in every file. */
  tenant: z.string().optional(),
  hoursKept: z.int().positive().max(10_000),
  newestHour: z.int().nonnegative(),
  covered: z.array(z.int()),
  podRows: z.int().nonnegative(),
  workloadRows: z.int().nonnegative(),
  namesBytes: z.int().nonnegative(),
});
type Header = z.output<typeof headerSchema>;

const namesSchema = z.object({
  /** Key, and index of the workload; negative = none known. */
  pods: z.array(z.tuple([z.string(), z.int()])),
  workloads: z.array(z.string()),
});

/** Hashes of where the peaks were read. Peaks of another origin are not used. */
export interface WindowOrigin {
  readonly fingerprint: string;
  readonly tenant: string;
}

export interface ExpectedWindow {
  readonly origin: WindowOrigin;
  /** May differ from the file's: the hours that both have are used. */
  readonly hoursKept: number;
}

export interface ByteSource {
  readonly sizeBytes: number;
  /** The next bytes, in a buffer of their own. Fewer at the end. */
  read(length: number): Promise<Buffer>;
}

export class WindowFileError extends EvictrankError {
  override readonly name = 'WindowFileError';
}

/** The bytes of the file, part by part. The state must not change until the last one. */
export function* encodeWindow(state: WindowState, origin: WindowOrigin): Generator<Uint8Array> {
  let checksum = 0;
  for (const part of encodeParts(state, origin)) {
    checksum = crc32(part, checksum);
    yield part;
  }
  yield uint32(checksum);
}

function* encodeParts({ rows, readHours }: WindowState, origin: WindowOrigin): Generator<Uint8Array> {
  const { pods, workloads, hoursKept } = rows;
  const newestHour = rows.runningHour();
  const indexOf = new Map<PeakRow | undefined, number>([...workloads.values()].map((row, i) => [row, i]));
  const names = Buffer.from(
    JSON.stringify({
      pods: [...pods].map(([key, { workload }]) => [key, indexOf.get(workload) ?? -1]),
      workloads: [...workloads.keys()],
    }),
  );
  const header = Buffer.from(
    JSON.stringify({
      version: formatVersion,
      byteOrder: endianness(),
      ...origin,
      hoursKept,
      newestHour,
      covered: [...readHours].filter((hour) => hour > newestHour - hoursKept).sort((a, b) => a - b),
      podRows: pods.size,
      workloadRows: workloads.size,
      namesBytes: names.length,
    } satisfies Header),
  );
  yield Buffer.concat([firstLine, uint32(header.length), header, names]);

  const all = [...pods.values(), ...workloads.values()];
  const oldestSlot = (newestHour + 1) % hoursKept;
  for (let from = 0; from < all.length; from += rowsAtOnce) {
    const some = all.slice(from, from + rowsAtOnce);
    const slots = new Float64Array(some.length * hoursKept);
    for (const [i, { hours }] of some.entries()) {
      slots.set(hours.subarray(0, hoursKept - oldestSlot), i * hoursKept + oldestSlot);
      slots.set(hours.subarray(hoursKept - oldestSlot), i * hoursKept);
    }
    yield new Uint8Array(slots.buffer);
  }
}

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32LE(value);
  return bytes;
}

/** @throws WindowFileError if the bytes are damaged, or of another origin. */
export async function decodeWindow(source: ByteSource, expected: ExpectedWindow): Promise<WindowState> {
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
  const rows = createPeakRows(expected.hoursKept);
  rows.moveTo(header.newestHour);
  await readRows(read, header, rows);
  const computed = checksum;
  if ((await read(4)).readUInt32LE() !== computed) throw new WindowFileError('its checksum is wrong');
  return { rows, readHours: new Set(header.covered.filter((hour) => hour < header.newestHour)) };
}

async function readHeader({ read, sizeBytes }: ByteSource): Promise<Header> {
  if (!(await read(firstLine.length)).equals(firstLine)) throw new WindowFileError('it is not a window file');
  const headerBytes = (await read(4)).readUInt32LE();
  if (headerBytes > maxHeaderBytes) throw new WindowFileError('its header is damaged');
  const bytes = await read(headerBytes);
  const { version } = parse(z.object({ version: z.number() }), bytes, 'header');
  if (version !== formatVersion) throw new WindowFileError(`it has format ${version}, not ${formatVersion}`);
  const header = parse(headerSchema, bytes, 'header');
  const rowBytes = (header.podRows + header.workloadRows) * header.hoursKept * Float64Array.BYTES_PER_ELEMENT;
  const writtenBytes = firstLine.length + 4 + headerBytes + header.namesBytes + rowBytes + 4;
  if (sizeBytes !== writtenBytes) throw new WindowFileError(`it has ${sizeBytes} bytes, not ${writtenBytes}`);
  return header;
}

async function readRows(read: ByteSource['read'], header: Header, rows: PeakRows): Promise<void> {
  const names = parse(namesSchema, await read(header.namesBytes), 'list of names');
  if (names.pods.length !== header.podRows || names.workloads.length !== header.workloadRows) {
    throw new WindowFileError('its names do not match its rows');
  }
  const workloads = names.workloads.map(rows.workloadRow);
  const pods = names.pods.map(([key, owner]) => rows.savedPodRow(key, names.workloads[owner]));
  const all = [...pods, ...workloads];
  for (let from = 0; from < all.length; from += rowsAtOnce) {
    const some = all.slice(from, from + rowsAtOnce);
    const { buffer } = await read(some.length * header.hoursKept * Float64Array.BYTES_PER_ELEMENT);
    const slots = new Float64Array(buffer);
    for (const [i, row] of some.entries()) fillRow(row, slots.subarray(i * header.hoursKept));
  }
  // Linked last: a pod may have had another workload in earlier hours.
  for (const [i, row] of pods.entries()) {
    const workload = workloads[names.pods[i]?.[1] ?? -1];
    if (workload !== undefined) row.workload = workload;
  }

  function fillRow(row: PeakRow, slots: Float64Array): void {
    for (let hour = header.newestHour - header.hoursKept + 1; hour <= header.newestHour; hour++) {
      const bytes = slots[hour % header.hoursKept] ?? Number.NaN;
      if (Number.isFinite(bytes)) rows.raise(row, hour, bytes);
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
