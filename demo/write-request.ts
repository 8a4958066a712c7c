import protobuf from 'protobufjs';
import type { Labels } from '../src/base/prometheus/client.ts';

export const stalenessMarker = 'stale';

export interface RequestSeries {
  readonly labels: Labels;
  readonly timesMs: readonly number[];
  readonly values: readonly (number | typeof stalenessMarker)[];
}

/**
 * Remote write 1.0 (https://prometheus.io/docs/specs/prw/remote_write_spec/). A series is its encoded labels, followed by
 * its encoded samples.
 */
const schema = protobuf.parse(`
  syntax = "proto3";
  message WriteRequest { repeated bytes timeseries = 1; }
  message TimeSeries { repeated Label labels = 1; }
  message Label { string name = 1; string value = 2; }
`).root;
const writeRequest = schema.lookupType('WriteRequest');
const timeSeries = schema.lookupType('TimeSeries');

/** The body of a request. @throws RangeError if a sample has no time, or one before 1970. */
export function encodeRequest(all: readonly RequestSeries[]): Uint8Array<ArrayBuffer> {
  const timeseries = all.map((one) =>
    Buffer.concat([timeSeries.encode({ labels: sortedLabels(one.labels) }).finish(), encodeSamples(one)]),
  );
  return asSnappy(writeRequest.encode({ timeseries }).finish());
}

/** The specification requires labels sorted by name, without empty ones. */
function sortedLabels(labels: Labels): { name: string; value: string }[] {
  return Object.entries(labels)
    .filter(([, value]) => value !== '')
    .map(([name, value]) => ({ name, value }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** Field 2 of a series is a `Sample { double value = 1; int64 timestamp = 2; }`. */
const tags = { sample: 0x12, value: 0x09, timestamp: 0x10 } as const;
const longestSample = 20;
/** A specific NaN (prometheus/prometheus `model/value/value.go`). JavaScript may change the bits of a NaN. */
const stalenessBits = 0x7ff0000000000002n;

/** Without the library, whose objects for each sample would take longer than generating the samples. */
function encodeSamples({ labels, timesMs, values }: RequestSeries): Buffer {
  const bytes = Buffer.allocUnsafe(longestSample * values.length);
  let end = 0;
  values.forEach((value, index) => {
    const timeMs = Math.floor(timesMs[index] ?? Number.NaN);
    if (!Number.isSafeInteger(timeMs) || timeMs < 0) {
      throw new RangeError(`a sample of ${labels.__name__} has the invalid time ${timesMs[index]}`);
    }
    const start = end;
    bytes[start] = tags.sample;
    bytes[start + 2] = tags.value;
    if (value === stalenessMarker) bytes.writeBigUInt64LE(stalenessBits, start + 3);
    else bytes.writeDoubleLE(value, start + 3);
    bytes[start + 11] = tags.timestamp;
    end = writeVarint(bytes, start + 12, timeMs);
    bytes[start + 1] = end - start - 2;
  });
  return bytes.subarray(0, end);
}

/** Returns the offset after the number. */
function writeVarint(bytes: Buffer, offset: number, whole: number): number {
  let [at, rest] = [offset, whole];
  for (; rest >= 128; rest = Math.floor(rest / 128)) bytes[at++] = (rest & 127) | 128;
  bytes[at] = rest;
  return at + 1;
}

/**
 * One literal in Snappy's block format (google/snappy `format_description.txt`). The receiver is on the same machine, so
 * compressing would only cost time.
 */
function asSnappy(data: Uint8Array): Uint8Array<ArrayBuffer> {
  const head = Buffer.alloc(10);
  const tagAt = writeVarint(head, 0, data.length);
  const literalWithLongLength = 63 << 2;
  head[tagAt] = literalWithLongLength;
  return Buffer.concat([head.subarray(0, head.writeUInt32LE(data.length - 1, tagAt + 1)), data]);
}
