import pLimit from 'p-limit';
import { describeError, EvictrankError } from '../foundation/errors.ts';
import { readFileOrInput } from '../foundation/files.ts';
import { DocumentError, type DocumentProblem, parseIncluded, parseList } from './documents.ts';
import { eventKind } from './events.ts';
import { kinds } from './objects.ts';
import { parseStatsSummary } from './stats-summary.ts';

/** Documents to read: files written by kubectl, or API paths. */
export interface DocumentNames {
  /** May include Jobs and events, as written by `kubectl get pods,jobs,events`. */
  readonly pods: readonly string[];
  readonly jobs?: readonly string[];
  readonly events?: readonly string[];
  readonly nodes: readonly string[];
  readonly priorityClasses: readonly string[];
  readonly summaries: readonly string[];
}

export type ClusterObjects = Awaited<ReturnType<typeof readClusterObjects>>;

/**
 * Reads the objects of a cluster.
 * @param read returns the JSON of a document, which may have several pages.
 * @param atOnce maximum number of documents in memory.
 */
export async function readClusterObjects(
  names: Partial<DocumentNames>,
  read: (name: string) => AsyncIterable<unknown>,
  atOnce = 1,
) {
  const unusable: DocumentProblem[] = [];
  const limit = pLimit(atOnce);

  async function readOne<T>(
    file: string,
    parse: (content: unknown) => readonly T[],
    isRetry = false,
  ): Promise<readonly T[]> {
    const pages: (readonly T[])[] = [];
    try {
      for await (const content of read(file)) pages.push(parse(content));
      return pages.flat();
    } catch (error) {
      if (!(error instanceof EvictrankError)) throw error;
      // The API server may fail briefly, or drop a list that is read slowly.
      if (pages.length > 0 && !isRetry) return readOne(file, parse, true);
      unusable.push({ file, message: describeError(error) });
      return [];
    }
  }
  async function readEach<T>(files: readonly string[] = [], parse: (content: unknown) => readonly T[]) {
    return (await limit.map(files, (file) => readOne(file, parse))).flat();
  }

  const podLists = await readEach(names.pods, (content) => [
    {
      pods: parseList(content, kinds.pods),
      jobs: parseIncluded(content, kinds.jobs),
      events: parseIncluded(content, eventKind),
    },
  ]);
  const listedJobs = await readEach(names.jobs, (content) => parseList(content, kinds.jobs));
  const listedEvents = await readEach(names.events, (content) => parseList(content, eventKind));
  return {
    pods: podLists.flatMap(({ pods }) => pods),
    jobs: [...podLists.flatMap(({ jobs }) => jobs), ...listedJobs],
    events: [...podLists.flatMap(({ events }) => events), ...listedEvents],
    nodes: await readEach(names.nodes, (content) => parseList(content, kinds.nodes)),
    priorityClasses: await readEach(names.priorityClasses, (content) =>
      parseList(content, kinds.priorityClasses),
    ),
    summaries: await readEach(names.summaries, (content) => [parseStatsSummary(content)]),
    unusable,
  };
}

/** Reads files written by kubectl. Calls `onFile` before each. */
export function readClusterFiles(
  names: Partial<DocumentNames>,
  onFile: (file: string) => void = () => undefined,
): Promise<ClusterObjects> {
  return readClusterObjects(names, async function* (file) {
    onFile(file);
    yield await readJsonFile(file);
  });
}

/** @param file `-` is standard input. @throws DocumentError */
async function readJsonFile(file: string): Promise<unknown> {
  let text: string;
  try {
    const bytes = await readFileOrInput(file);
    // In Windows PowerShell, `>` writes UTF-16.
    const isUtf16 = bytes[0] === 0xff && bytes[1] === 0xfe;
    text = bytes.toString(isUtf16 ? 'utf16le' : 'utf8').replace(/^\uFEFF/, '');
  } catch (cause) {
    const { code = 'unknown error' } = cause as NodeJS.ErrnoException;
    const remedy = 'write one file per node: kubectl get pods -A --field-selector spec.nodeName=NODE -o json';
    const isTooLong = code === 'ERR_STRING_TOO_LONG';
    throw new DocumentError(`cannot be read (${code})`, isTooLong ? { cause, remedy } : { cause });
  }
  try {
    return JSON.parse(text);
  } catch (cause) {
    const reason = text.trim() === '' ? 'it is empty' : (cause as Error).message.replaceAll(/\s+/g, ' ');
    throw new DocumentError(`is not JSON (${reason.slice(0, 120)}); write it with kubectl … -o json`, {
      cause,
    });
  }
}
