import { count, sentences } from '../advice/wording.ts';
import { describeError, NotFoundError } from '../foundation/errors.ts';
import type { Ending } from '../history/endings.ts';
import type { Eviction } from '../history/evictions.ts';
import { unrecordedEvictions } from '../history/unrecorded-evictions.ts';
import { KubernetesApiError } from '../kubernetes/api.ts';
import { PrometheusError } from '../prometheus/failures.ts';
import { DiscoveryError } from '../sources/discovery/discover.ts';
import { readEndings } from '../sources/endings.ts';
import { UnusableInputsError } from '../sources/refresh.ts';
import { type PrometheusSource, SourceError, type SourceOfNow } from '../sources/source.ts';
import type { CommandContext } from './command-context.ts';
import { type EvictionSearch, evictionsFromObjects, type SeenEndings } from './endings.ts';
import { sourceContext } from './load-source.ts';
import type { Answer } from './terminal/output.ts';

/**
 * A running cluster has two records of evictions. A list comes from its Prometheus, which goes back further. A single pod
 * is first looked up in pods and events, which have the kubelet's own message. The newest eviction in either record
 * is explained, and takes precedence over other endings, such as an OOM kill.
 */
export async function answerEvictions(
  source: PrometheusSource | SourceOfNow,
  search: EvictionSearch,
  context: CommandContext,
  fromHistory: (source: PrometheusSource, seen?: SeenEndings) => Promise<Answer>,
): Promise<Answer> {
  if (source.kind === 'prometheus') return fromHistory(source);
  const fromObjects = (): Promise<Answer> => evictionsFromObjects(source, search, context);
  const prometheus = source.kind === 'live' ? source.prometheus : undefined;
  if (prometheus === undefined) return fromObjects();
  const fromHistoryIfFound = (seen?: SeenEndings): Promise<Answer | undefined> =>
    fromHistory(prometheus, seen).catch((error: unknown) => {
      // The answer from pods and events states its own limits.
      if (error instanceof DiscoveryError) error.rejections.forEach(context.note);
      else if (!(error instanceof KubernetesApiError)) throw error;
      return undefined;
    });
  if (search.name === undefined) return (await fromHistoryIfFound()) ?? fromObjects();
  const evictionInstead = (seen: SeenEndings): Promise<Answer | undefined> =>
    fromHistoryIfFound(seen).catch((error: unknown) => {
      if (
        !(
          error instanceof PrometheusError ||
          error instanceof NotFoundError ||
          error instanceof UnusableInputsError
        )
      )
        throw error;
      context.note(`An eviction that only Prometheus has may be missing: ${describeError(error)}`);
      return undefined;
    });
  try {
    return await evictionsFromObjects(source, search, context, evictionInstead);
  } catch (error) {
    const answer = error instanceof NotFoundError ? await fromHistoryIfFound() : undefined;
    if (answer === undefined) throw error;
    return answer;
  }
}

export interface ClusterComparison {
  /** Evictions that only pods and events show, newest first. */
  readonly unrecorded: readonly Ending[];
  /** What could not be read. */
  readonly gaps: readonly string[];
  /** For a list. They include the gaps. */
  readonly caveats: readonly string[];
}

/** Compares the history of a Service with the pods and events of its cluster. A URL may belong to any cluster. */
export async function compareWithCluster(
  { service, config, kubectlFlags: flags = [] }: PrometheusSource,
  history: readonly Eviction[],
  { namespace, sinceMs }: EvictionSearch,
  context: CommandContext,
): Promise<ClusterComparison> {
  if (service === undefined) return { unrecorded: [], gaps: [], caveats: [] };
  const { endings, failures } = await readEndings({ kind: 'live', config, flags }, sourceContext(context), {
    namespace,
  }).catch((error: unknown) => {
    if (!(error instanceof SourceError || error instanceof KubernetesApiError)) throw error;
    return { endings: [], failures: [describeError(error)] };
  });
  const untilMs = context.presentMs === undefined ? Infinity : context.clock();
  const evicted = endings.filter(({ cause }) => cause === 'evicted');
  const unrecorded = unrecordedEvictions(evicted, history).filter(
    ({ atMs }) => atMs === undefined || (atMs >= sinceMs && atMs <= untilMs),
  );
  const gaps = failures.map(
    (failure) => `Evictions that Prometheus has not scraped may be missing: ${failure}`,
  );
  return {
    unrecorded,
    gaps,
    caveats: sentences(
      ...gaps,
      unrecorded.length > 0 &&
        `Pods and events show ${count(unrecorded.length, 'eviction')} that Prometheus does not name. Such evictions are too recent or were not scraped, and may also be counted as unattributed.`,
    ),
  };
}
