/** Answers of `pod` and `evictions` about pods that have ended. */

import { count, enumerate, sentences } from '../advice/wording.ts';
import { asPodName, podOrWorkloadMatcher } from '../cluster/workload-name.ts';
import { NotFoundError, UsageError } from '../foundation/errors.ts';
import { endingTitle } from '../history/ending-wording.ts';
import type { Ending } from '../history/endings.ts';
import type { EndingScope } from '../kubernetes/live-endings.ts';
import { readEndings } from '../sources/endings.ts';
import { findPastEnding } from '../sources/past-ending.ts';
import type { Loaded, Source, SourceOfNow } from '../sources/source.ts';
import type { CommandContext } from './command-context.ts';
import { suggestNamespace } from './known-namespace.ts';
import { sourceContext } from './load-source.ts';
import { withBackend } from './prometheus-source.ts';
import { noSummary } from './source-options.ts';
import type { Answer } from './terminal/output.ts';
import { noteUnusedHistory } from './unused-history.ts';
import { endingFormats, endingListFormats } from './views/endings.ts';

/** What pods and events show of one pod or workload. */
export interface SeenEndings {
  /** Newest first. */
  readonly endings: readonly Ending[];
  /** Explains the newest eviction among them, or else the newest ending. */
  readonly explain: () => Answer;
}

export interface EvictionSearch extends EndingScope {
  readonly sinceMs: number;
}

/**
 * `evictions` from pods and events.
 * @param evictionInstead searches elsewhere for a newer eviction than pods and events show.
 * @throws NotFoundError, SourceError, KubernetesApiError
 */
export async function evictionsFromObjects(
  source: SourceOfNow,
  search: EvictionSearch,
  context: CommandContext,
  evictionInstead?: (seen: SeenEndings) => Promise<Answer | undefined>,
): Promise<Answer> {
  const { namespace, name, sinceMs } = search;
  const { endings, active, failures, limit } = await readEndings(source, sourceContext(context), {
    namespace,
    name: name && asPodName(name, namespace).name,
  });
  if (source.kind === 'files' && failures.length > 0) context.markFailed();
  const isEviction = ({ cause }: Ending): boolean => cause === 'evicted';
  const wanted = endings.filter(name === undefined ? isEviction : podOrWorkloadMatcher(name));
  const recent = wanted.filter(({ atMs }) => atMs === undefined || atMs >= sinceMs);
  const older = wanted.length - recent.length;
  const gaps = sentences(
    ...failures,
    older > 0 && `${count(older, 'more pod')} ended before the period of --since`,
  );
  for (const gap of gaps) context.note(gap);
  if (name === undefined) {
    await suggestNamespace(namespace, [...endings, ...active], source, context);
    context.note(limit);
    return endingListFormats(recent, [...gaps, limit]);
  }
  const found = recent.find(isEviction) ?? recent[0];
  if (found !== undefined) {
    const explain = (): Answer => {
      if (isEviction(found)) noteUnusedHistory(source, 'see the node before the eviction', context);
      return endingFormats(found);
    };
    // While the evicted pod exists, no later pod can have had its name.
    const isLast =
      isEviction(found) && found.object !== undefined && found.name === asPodName(name, namespace).name;
    return (isLast ? undefined : await evictionInstead?.({ endings: recent, explain })) ?? explain();
  }
  throw new NotFoundError(`no eviction of ${namespace ? `${namespace}/` : ''}${name} found in this period`, {
    remedy: limit,
  });
}

export interface PodSearch {
  readonly source: Source;
  readonly loaded: Loaded;
  readonly context: CommandContext;
}

/** How far back `pod` searches Prometheus. */
const searchedMs = 7 * 86_400_000;

/**
 * How a pod ended, unless a pod with its name is on a node now.
 * @param wanted `namespace/name`, or a name that is unique.
 */
export async function findEndedPod(
  wanted: string,
  { source, loaded, context }: PodSearch,
): Promise<Ending | undefined> {
  const isWanted = hasName(wanted);
  const known = loaded.endings?.filter(isWanted) ?? [];
  if (loaded.snapshot.nodes.some(({ pods }) => pods.some(({ pod }) => isWanted(pod)))) {
    const stopping = known.find(({ cause, object }) => cause !== 'oom_killed' && object?.phase === 'Running');
    if (stopping !== undefined) context.note(`${endingTitle(stopping)} Its status is still Running.`);
    return undefined;
  }
  const [name, namespace] = wanted.split('/').reverse();
  if (!name) return undefined;
  if (source.kind === 'prometheus') {
    const nowMs = context.clock();
    const ending = await withBackend(source, context, (backend) =>
      findPastEnding(backend, { namespace, name }, { sinceMs: nowMs - searchedMs, nowMs }),
    );
    if (ending?.cause === 'evicted' && ending.atMs !== undefined)
      context.note(`to see why, run evictrank evictions ${ending.namespace}/${name}`);
    return ending;
  }
  if (known.length > 0 || source.kind !== 'live') return newestOfOneName(known);
  const { endings, failures } = await readEndings(source, sourceContext(context), { namespace, name });
  for (const failure of failures) context.note(failure);
  return newestOfOneName(endings.filter(isWanted));
}

/** How a pod ended, from files without usage. @throws UsageError if it has not ended, NotFoundError, SourceError */
export async function requireEndedPod(
  wanted: string,
  source: SourceOfNow,
  context: CommandContext,
): Promise<Ending> {
  const { endings, active, failures, limit } = await readEndings(source, sourceContext(context), {});
  for (const failure of failures) context.note(failure);
  if (failures.length > 0) context.markFailed();
  if (active.some(hasName(wanted))) throw new UsageError(`pod ${wanted} has not ended, and ${noSummary}`);
  const ending = newestOfOneName(endings.filter(hasName(wanted)));
  if (ending === undefined) throw new NotFoundError(`pod ${wanted} not found on any node`, { remedy: limit });
  return ending;
}

function hasName(wanted: string): (pod: Pick<Ending, 'namespace' | 'name'>) => boolean {
  return ({ namespace, name }) => wanted === name || wanted === `${namespace}/${name}`;
}

/** @throws UsageError if the pods are in several namespaces. */
function newestOfOneName(endings: readonly Ending[]): Ending | undefined {
  const names = [...new Set(endings.map(({ namespace, name }) => `${namespace}/${name}`))];
  if (names.length < 2) return endings[0];
  throw new UsageError(`several pods had this name: ${enumerate(names)}`, { remedy: 'add -n NAMESPACE' });
}
