import { createHash } from 'node:crypto';
import { access, constants, stat, writeFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { z } from 'zod';
import { EvictrankError } from '../../base/foundation/errors.ts';
import { FileError, fileLimits } from '../../base/foundation/file-limits.ts';
import { describeFileFailure, readText } from '../../base/foundation/files.ts';
import { parseJsonDocuments } from '../../base/foundation/json-pieces.ts';
import { ignoreMissing, replaceFile } from '../../base/foundation/replace-file.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import { snapshotOfFormat1 } from './format-1.ts';
import type { StoredSnapshot } from './format-4.ts';
import { fromStored } from './from-stored.ts';
import { type FieldFilter, storedJson } from './to-stored.ts';

const formatName = 'evictrank-snapshot';
/** Increased whenever older versions would misread a file. They ignore added fields. */
const formatVersion = 4;
const document = z.object({
  format: z.literal(formatName),
  version: z.int(),
  digest: z.string().nullish(),
  snapshot: z.unknown(),
});

/** The digest makes a check of every field unnecessary: if it matches, the snapshot is unchanged since evictrank wrote it. */
function digestOf(json: string): string {
  return createHash('sha256').update(json).digest('hex');
}

/** Snapshots have about 20 bytes per value. Much denser JSON would need too much memory. */
const minBytesPerValue = 10;

export class SnapshotFileError extends EvictrankError {
  override readonly name = 'SnapshotFileError';
}

/** @throws SnapshotFileError naming the file. */
export async function readSnapshotFile(file: string): Promise<Snapshot> {
  const { data } = document.safeParse(await readJson(file));
  if (data === undefined) {
    throw new SnapshotFileError(`${file}: is not a snapshot`, {
      remedy: 'create one with evictrank snapshot, or pass files of kubectl with --pods and --summary',
    });
  }
  const { version, digest, snapshot } = data;
  if (version === 1) return migrateFormat1(unknownForNull(snapshot), file);
  if (version !== formatVersion) {
    throw new SnapshotFileError(
      `${file}: has format version ${version}; this evictrank reads versions 1 and ${formatVersion}`,
      { remedy: 'use the evictrank version that wrote it, or create it again' },
    );
  }
  if (digest === digestOf(JSON.stringify(snapshot ?? null)))
    return fromStored(unknownForNull(snapshot) as StoredSnapshot);
  throw new SnapshotFileError(`${file}: has been changed since it was written`, {
    remedy: 'create it again',
  });
}

function migrateFormat1(stored: unknown, file: string): Snapshot {
  const { data, error } = snapshotOfFormat1.safeParse(stored);
  if (data !== undefined) return Object.freeze(data);
  const { path = [], message = 'cannot be read' } = error?.issues[0] ?? {};
  throw new SnapshotFileError(`${file}: ${['snapshot', ...path].join('.')}: ${message}`, {
    remedy: 'correct this field, or create the snapshot again',
  });
}

/** Undefined unless the file has exactly one document. */
async function readJson(file: string): Promise<unknown> {
  try {
    const text = await readText(file, fileLimits.snapshotBytes);
    const values = Math.max(fileLimits.values, Math.ceil(text.length / minBytesPerValue));
    const documents = parseJsonDocuments(text, { bytes: fileLimits.snapshotBytes, values });
    return documents.length === 1 ? documents[0] : undefined;
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    throw new SnapshotFileError(`${file}: ${error.problem}`, {
      remedy: error.remedy ?? 'create it with evictrank snapshot',
    });
  }
}

/**
 * Turns each null, which marks an unknown value in the file, into undefined. The keys stay, or answers would omit those fields.
 */
function unknownForNull(value: unknown): unknown {
  if (value === null || typeof value !== 'object') return value ?? undefined;
  const fields = value as Record<string, unknown>;
  for (const key of Array.isArray(value) ? value.keys() : Object.keys(value))
    fields[key] = unknownForNull(fields[key]);
  return value;
}

/**
 * Returns the text of a snapshot file.
 * @param writtenBy the version of evictrank, which is stored only for people to read.
 * @param filter gets each stored field, and returns the value to write.
 */
export function serializeSnapshot(snapshot: Snapshot, writtenBy: string, filter?: FieldFilter): string {
  const stored = storedJson(snapshot, filter);
  const head = { format: formatName, version: formatVersion, writtenBy, digest: digestOf(stored) };
  // Serializing a large snapshot again would take seconds.
  return `${JSON.stringify(head).slice(0, -1)},"snapshot":${stored}}\n`;
}

const descriptorPath = /^\/(?:dev\/stdout$|(?:dev|proc\/self)\/fd\/)/;

/** Compressed if the name ends in .gz. If it fails, an earlier file is unchanged. @throws SnapshotFileError */
export async function writeSnapshotFile(file: string, text: string): Promise<void> {
  const bytes = file.endsWith('.gz') ? await promisify(gzip)(text) : Buffer.from(text);
  try {
    const earlier = await stat(file).catch(ignoreMissing);
    // Pipes, devices and open descriptors can only be written in place.
    if (earlier?.isFile() === false || descriptorPath.test(file)) return await writeFile(file, bytes);
    // A rename would also replace a file that is write-protected.
    if (earlier) await access(file, constants.W_OK);
    await replaceFile(file, bytes, { mode: earlier && earlier.mode & 0o777 });
  } catch (error) {
    throw new SnapshotFileError(`${file}: cannot be written (${describeFileFailure(error)})`, {
      cause: error,
    });
  }
}
