import { z } from 'zod';
import { EvictrankError } from '../foundation/errors.ts';
import type { ObjectKind } from './objects.ts';

export class DocumentError extends EvictrankError {
  override readonly name = 'DocumentError';
}

export interface DocumentProblem {
  /** The file or API path that the document came from. */
  readonly file: string;
  readonly message: string;
  /** The API answered 403. */
  readonly isDenied?: true;
}

export function describeProblem({ file, message }: DocumentProblem): string {
  return `${file}: ${message}`;
}

export interface FileObject {
  readonly value: unknown;
  readonly kind: unknown;
  readonly place: readonly PropertyKey[];
}

/** Some objects of a file that is read in pieces. The wanted kind may be in another part. */
export class FilePart {
  readonly #byKind: ReadonlyMap<string, readonly FileObject[]>;

  constructor(objects: readonly FileObject[]) {
    this.#byKind = Map.groupBy(objects, ({ kind }) => (typeof kind === 'string' ? kind : ''));
  }

  ofKind(kind: string): readonly FileObject[] {
    return this.#byKind.get(kind) ?? [];
  }
}

export function listOf({ kind, command }: ObjectKind<z.ZodType>): string {
  return `a list of ${kind} objects (${command})`;
}

const list = z.looseObject({ kind: z.string().optional(), items: z.array(z.unknown()).nullish() });

/**
 * Reads objects of one kind from a `List` (kubectl get), a list of that kind (kubectl get --raw) or a single object.
 * @throws DocumentError if there is none, or an invalid one.
 */
export function parseList<Schema extends z.ZodType>(
  content: unknown,
  objectKind: ObjectKind<Schema>,
): readonly z.output<Schema>[] {
  if (content instanceof FilePart) return parseIncluded(content, objectKind);
  const { kind, schema } = objectKind;
  const wanted = listOf(objectKind);
  const { data } = list.safeParse(content);
  if (data?.kind === kind) return [parseObject(content, schema)];
  if (data?.items === undefined || ![undefined, 'List', `${kind}List`].includes(data.kind)) {
    throw notWanted(content, wanted);
  }
  const items = data.items ?? [];
  const objects = items.flatMap((value, index) => {
    // A file may contain both pods and nodes.
    const { kind: itemKind = kind } = (value ?? {}) as { kind?: unknown };
    return itemKind === kind ? [parseObject(value, schema, ['items', index])] : [];
  });
  if (objects.length === 0 && items.length > 0) {
    throw new DocumentError(`has no ${kind} objects, expected ${wanted}`);
  }
  return objects;
}

/** Reads objects that a `List` may have in addition to the expected kind. @throws DocumentError for an invalid one. */
export function parseIncluded<Schema extends z.ZodType>(
  content: unknown,
  { kind, schema }: ObjectKind<Schema>,
): readonly z.output<Schema>[] {
  if (content instanceof FilePart) {
    return content.ofKind(kind).map(({ value, place }) => parseObject(value, schema, place));
  }
  return (list.safeParse(content).data?.items ?? []).flatMap((value, index) =>
    (value as { kind?: unknown } | null)?.kind === kind ? [parseObject(value, schema, ['items', index])] : [],
  );
}

/** @throws DocumentError with the location, such as `items[3].spec.priority`. */
export function parseObject<Schema extends z.ZodType>(
  value: unknown,
  schema: Schema,
  place: readonly PropertyKey[] = [],
): z.output<Schema> {
  const { data, error } = schema.safeParse(value);
  if (error === undefined) return data;
  const [issue] = error.issues;
  throw new DocumentError(`${z.core.toDotPath([...place, ...(issue?.path ?? [])])}: ${issue?.message}`);
}

export function notWanted(content: unknown, wanted: string): DocumentError {
  const { kind, message } = (content ?? {}) as { kind?: unknown; message?: unknown };
  if (typeof content === 'string') return new DocumentError(`is not JSON or YAML, expected ${wanted}`);
  if (kind === 'Status') return new DocumentError(`is a Kubernetes error, not data: ${String(message)}`);
  return new DocumentError(typeof kind === 'string' ? `is a ${kind}, not ${wanted}` : `is not ${wanted}`);
}
