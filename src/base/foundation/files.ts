/** Reads the files of users, and standard input: UTF-8 or UTF-16, packed with gzip or not, within `fileLimits`. */
import { closeSync, createReadStream, openSync, readSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { pipeline } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';
import { createGunzip } from 'node:zlib';
import { mebibyte } from './byte-units.ts';
import { withLineFeeds } from './copied-text.ts';
import { FileError, fileLimits, inFile, tooLarge } from './file-limits.ts';

const chunkBytes = 64 * 1024;
/** The limit on the compression ratio only applies above this unpacked size. */
const harmlessBytes = 32 * mebibyte;

const causes: ReadonlyMap<string, string> = new Map([
  ['ENOENT', 'no such file'],
  ['ENOTDIR', 'a part of its path is not a directory'],
  ['EISDIR', 'it is a directory'],
  ['EACCES', 'permission denied'],
  ['EPERM', 'permission denied'],
  ['ELOOP', 'its symbolic links form a loop'],
  ['ENAMETOOLONG', 'its name is too long'],
  ['ENOSPC', 'the disk is full'],
  ['EFBIG', 'it exceeds the limit on file sizes'],
  ['EBUSY', 'it is a mount point: mount its folder instead'],
  ['EROFS', 'the file system is read-only'],
  ['Z_BUF_ERROR', 'its gzip data was cut off'],
  ['Z_DATA_ERROR', 'its gzip data is damaged'],
]);

/** Why a file could not be read or written, such as "it is a directory". */
export function describeFileFailure(error: unknown): string {
  const { code = 'unknown error' } = error as NodeJS.ErrnoException;
  return causes.get(code) ?? code;
}

/** The text without BOM, with CRLF and CR as LF. `-` is standard input. @throws FileError */
export async function readText(file: string, limitBytes: number = fileLimits.textBytes): Promise<string> {
  let text = '';
  for await (const chunk of readChunks(file, limitBytes)) text += chunk;
  return text;
}

/**
 * Reads a settings file, which is needed before anything else. It supports neither gzip nor standard input.
 * @throws FileError
 */
export function readTextSync(file: string): string {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(file, 'r');
    const bytes = Buffer.allocUnsafe(fileLimits.yamlBytes + 1);
    for (let size = 0; size < bytes.length;) {
      const added = readSync(descriptor, bytes, size, bytes.length - size, null);
      if (added === 0) return decodeText(bytes.subarray(0, size));
      size += added;
    }
    throw tooLarge(fileLimits.yamlBytes);
  } catch (error) {
    throw unreadable(file, error);
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

const isGzip = (head: Buffer): boolean => head[0] === 0x1f && head[1] === 0x8b;

function decodeText(bytes: Buffer): string {
  if (isGzip(bytes)) throw new FileError('is packed with gzip: unpack it with gunzip');
  return withLineFeeds(new TextDecoder(encodingOf(bytes)).decode(bytes));
}

/** The text of `readText`, as it arrives. @throws FileError */
export async function* readChunks(file: string, limitBytes: number): AsyncGenerator<string> {
  try {
    if (file !== '-' && (await stat(file)).size > limitBytes) throw tooLarge(limitBytes);
    // Opening /dev/stdin fails if standard input is a socket, as with many process managers.
    const { head, all } = await peek(file === '-' ? process.stdin : createReadStream(file));
    const isPacked = isGzip(head);
    let endsWithReturn = false;
    for await (const chunk of decoded(limited(isPacked ? unpacked(all) : all, limitBytes))) {
      // A chunk may end in the middle of a CRLF.
      yield withLineFeeds(endsWithReturn && chunk.startsWith('\n') ? chunk.slice(1) : chunk);
      if (chunk !== '') endsWithReturn = chunk.endsWith('\r');
    }
  } catch (error) {
    throw unreadable(file, error);
  }
}

function unreadable(file: string, error: unknown): unknown {
  if (error instanceof FileError) return inFile(file, error);
  return new FileError(`cannot be read (${describeFileFailure(error)})`, { file });
}

/** In Windows PowerShell, `>` writes UTF-16. Without a BOM, the zero bytes of ASCII characters show it. */
export function encodingOf([first, second, third, fourth]: Buffer): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0 && fourth === 0)) return 'utf-16le';
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0 && third === 0)) return 'utf-16be';
  return 'utf-8';
}

interface Peeked {
  /** At least four bytes, unless there are fewer. */
  readonly head: Buffer;
  readonly all: AsyncIterable<Buffer>;
}

async function peek(source: AsyncIterable<Buffer>): Promise<Peeked> {
  const rest = source[Symbol.asyncIterator]();
  let head = Buffer.alloc(0);
  while (head.length < 4) {
    const { done, value } = await rest.next();
    if (done) break;
    head = Buffer.concat([head, Buffer.from(value)]);
  }
  async function* all(): AsyncGenerator<Buffer> {
    try {
      yield head;
      yield* { [Symbol.asyncIterator]: () => rest };
    } finally {
      await rest.return?.();
    }
  }
  return { head, all: all() };
}

async function* unpacked(packed: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  // The callback can ignore errors, because the loop below throws them.
  const gunzip = pipeline(packed, createGunzip({ chunkSize: chunkBytes }), () => undefined);
  let size = 0;
  for await (const chunk of gunzip) {
    size += chunk.length;
    if (size > harmlessBytes && size > fileLimits.packingRatio * gunzip.bytesWritten) {
      throw new FileError(`unpacks to more than the limit of ${fileLimits.packingRatio} times its size`, {
        remedy: 'if you trust it, unpack it with gunzip first',
      });
    }
    yield chunk;
  }
}

async function* limited(source: AsyncIterable<Buffer>, limitBytes: number): AsyncGenerator<Buffer> {
  let size = 0;
  for await (const chunk of source) {
    size += chunk.length;
    if (size > limitBytes) throw tooLarge(limitBytes);
    yield chunk;
  }
}

async function* decoded(source: AsyncIterable<Buffer>): AsyncGenerator<string> {
  const { head, all } = await peek(source);
  const encoding = encodingOf(head);
  if (encoding !== 'utf-8') {
    const decoder = new TextDecoder(encoding);
    for await (const chunk of all) yield decoder.decode(chunk, { stream: true });
    yield decoder.decode();
    return;
  }
  // StringDecoder is faster than TextDecoder on a stream, but it keeps the BOM.
  const decoder = new StringDecoder('utf8');
  for await (const chunk of all) {
    const text = decoder.write(chunk);
    yield chunk === head ? text.replace(/^\uFEFF/, '') : text;
  }
  yield decoder.end();
}
