import pLimit from 'p-limit';
import type { z } from 'zod';
import { describeError, EvictrankError } from '../foundation/errors.ts';
import { isDenied } from './api.ts';
import { DocumentError, type DocumentProblem, parseIncluded, parseList } from './documents.ts';
import { eventKind } from './events.ts';
import { includedPolicies, joinPolicies } from './namespace-policies.ts';
import { readObjectFile } from './object-files.ts';
import { kinds, type ObjectKind } from './objects.ts';
import { parseStatsSummary } from './stats-summary.ts';

/** Documents to read: files written by kubectl, or API paths. */
export interface DocumentNames {
  /** May include Jobs, events and the policies of namespaces, as written by `kubectl get pods,jobs,events`. */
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
  read: (name: string, wanted?: ObjectKind<z.ZodType>) => AsyncIterable<unknown>,
  atOnce = 1,
) {
  const unusable: DocumentProblem[] = [];
  const limit = pLimit(atOnce);

  async function readOne<T>(
    file: string,
    parse: (content: unknown) => readonly T[],
    wanted: ObjectKind<z.ZodType> | undefined,
    isRetry = false,
  ): Promise<readonly T[]> {
    const pages: (readonly T[])[] = [];
    try {
      for await (const content of read(file, wanted)) pages.push(parse(content));
      return pages.flat();
    } catch (error) {
      if (!(error instanceof EvictrankError)) throw error;
      // The API server may fail briefly, or drop a list that is read slowly.
      if (pages.length > 0 && !isRetry && !(error instanceof DocumentError))
        return readOne(file, parse, wanted, true);
      unusable.push({ file, message: describeError(error), ...(isDenied(error) && { isDenied: true }) });
      return [];
    }
  }
  async function readEach<T>(
    files: readonly string[] = [],
    parse: (content: unknown) => readonly T[],
    wanted?: ObjectKind<z.ZodType>,
  ) {
    return (await limit.map(files, (file) => readOne(file, parse, wanted))).flat();
  }
  function readLists<Schema extends z.ZodType>(
    files: readonly string[] | undefined,
    wanted: ObjectKind<Schema>,
  ) {
    return readEach(files, (content) => parseList(content, wanted), wanted);
  }

  const podLists = await readEach(
    names.pods,
    (content) => [
      {
        pods: parseList(content, kinds.pods),
        jobs: parseIncluded(content, kinds.jobs),
        events: parseIncluded(content, eventKind),
        ...includedPolicies(content),
      },
    ],
    kinds.pods,
  );
  const listedJobs = await readLists(names.jobs, kinds.jobs);
  const listedEvents = await readLists(names.events, eventKind);
  return {
    pods: podLists.flatMap(({ pods }) => pods),
    jobs: [...podLists.flatMap(({ jobs }) => jobs), ...listedJobs],
    events: [...podLists.flatMap(({ events }) => events), ...listedEvents],
    nodes: await readLists(names.nodes, kinds.nodes),
    priorityClasses: await readLists(names.priorityClasses, kinds.priorityClasses),
    summaries: await readEach(names.summaries, (content) => [parseStatsSummary(content)]),
    unusable,
    ...(podLists.length > 0 && { policies: joinPolicies(podLists) }),
  };
}

/** Reads files written by kubectl. Calls `onFile` before each. */
export function readClusterFiles(
  names: Partial<DocumentNames>,
  onFile: (file: string) => void = () => undefined,
): Promise<ClusterObjects> {
  return readClusterObjects(names, (file, wanted) => {
    onFile(file);
    return readObjectFile(file, wanted);
  });
}
