import type { z } from 'zod';
import { FileError, fileLimits, tooMany } from '../foundation/file-limits.ts';
import { readPieces } from '../foundation/file-pieces.ts';
import { DocumentError, FileObject, listOf, notWanted } from './documents.ts';
import type { ObjectKind } from './objects.ts';

/**
 * Reads a file written by kubectl; `-` is standard input. Yields a FileObject for each object in it or, if no kind is
 * wanted, its documents.
 * @throws DocumentError
 */
export async function* readObjectFile(file: string, wanted?: ObjectKind<z.ZodType>): AsyncGenerator<unknown> {
  try {
    yield* wanted === undefined ? readDocuments(file) : readObjects(file, wanted);
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    const { problem, remedy } = error;
    throw new DocumentError(problem, remedy === undefined ? {} : { remedy });
  }
}

function emptyFile(file: string): DocumentError {
  const once = file === '-' ? '; only one option can read standard input' : '';
  return new DocumentError('is empty', { remedy: `check the command that wrote it${once}` });
}

async function* readDocuments(file: string): AsyncGenerator<unknown> {
  let isEmpty = true;
  for await (const { value, index } of readPieces(file)) {
    isEmpty = false;
    if (index === undefined) yield* [value].flat();
  }
  if (isEmpty) throw emptyFile(file);
}

async function* readObjects(file: string, wanted: ObjectKind<z.ZodType>): AsyncGenerator<FileObject> {
  const search = new ObjectSearch(wanted);
  for await (const { value, index, listKind } of readPieces(file)) {
    yield* index === undefined ? search.inDocument(value) : search.inItem(value, ['items', index], listKind);
  }
  search.end(file);
}

interface Fields {
  readonly apiVersion?: unknown;
  readonly kind?: unknown;
  readonly items?: unknown;
}

/** Gives each object its kind, and notices if a file is not the one that was asked for. */
class ObjectSearch {
  readonly #wanted: ObjectKind<z.ZodType>;
  #documents = 0;
  #objects = 0;
  #isFound = false;
  /** The current list has items without a kind, which were taken for the wanted one. */
  #isKindAssumed = false;
  #mismatch: DocumentError | undefined;

  constructor(wanted: ObjectKind<z.ZodType>) {
    this.#wanted = wanted;
  }

  *inDocument(document: unknown): Generator<FileObject> {
    const { apiVersion, kind, items }: Fields = Array.isArray(document)
      ? { items: document }
      : (document ?? {});
    const isList = items === null || Array.isArray(items);
    if (kind === 'Status' || (!isList && typeof kind !== 'string')) throw this.#notWanted(document);
    // kubectl writes the kind after the items, and YAML that was cut off is often still valid.
    if (kind === undefined && apiVersion !== undefined) {
      throw new DocumentError('was cut off: "kind: List" is missing after the items', {
        remedy: 'write it again',
      });
    }
    if (isList) yield* this.#inList(items ?? [], [], kind);
    else yield* this.inItem(document, [], undefined);
    if (!isList || ![undefined, 'List', `${this.#wanted.kind}List`].includes(kind as string)) {
      if (this.#isKindAssumed) throw this.#notWanted(document);
      this.#mismatch ??= this.#notWanted(document);
    }
    this.#isKindAssumed = false;
    this.#documents++;
  }

  *inItem(value: unknown, place: readonly PropertyKey[], listKind: unknown): Generator<FileObject> {
    // The items of a PodList have no kind of their own.
    const { kind = /^(\w+)List$/.exec(typeof listKind === 'string' ? listKind : '')?.[1], items }: Fields =
      value ?? {};
    if (Array.isArray(items)) return yield* this.#inList(items, place, kind);
    if (++this.#objects > fileLimits.objects) throw tooMany(fileLimits.objects, 'objects');
    const inFile = this.#documents === 0 ? place : ['documents', this.#documents, ...place];
    const object = new FileObject(value, kind ?? this.#wanted.kind, inFile);
    this.#isKindAssumed ||= kind === undefined;
    this.#isFound ||= object.kind === this.#wanted.kind;
    yield object;
  }

  /** @throws DocumentError unless the file had the wanted kind, or an empty list. */
  end(file: string): void {
    if (this.#documents === 0) throw emptyFile(file);
    if (this.#isFound) return;
    if (this.#mismatch !== undefined) throw this.#mismatch;
    if (this.#objects > 0)
      throw new DocumentError(`has no ${this.#wanted.kind} objects, expected ${listOf(this.#wanted)}`);
  }

  *#inList(items: readonly unknown[], place: readonly PropertyKey[], kind: unknown): Generator<FileObject> {
    for (const [index, item] of items.entries()) yield* this.inItem(item, [...place, 'items', index], kind);
  }

  #notWanted(document: unknown): DocumentError {
    return notWanted(document, listOf(this.#wanted));
  }
}
