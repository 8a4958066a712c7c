import { NotFoundError } from '../foundation/errors.ts';
import { KubernetesApiError } from '../kubernetes/api.ts';
import { DiscoveryError } from '../sources/discovery/discover.ts';
import type { PrometheusSource, SourceOfNow } from '../sources/source.ts';
import type { CommandContext } from './command-context.ts';
import { type EvictionSearch, evictionsFromObjects } from './endings.ts';
import type { Answer } from './terminal/output.ts';

/**
 * A running cluster has two records of evictions. A list comes from its Prometheus, which goes back further. A single pod
 * is first looked up in pods and events, which have the kubelet's own message.
 */
export async function answerEvictions(
  source: PrometheusSource | SourceOfNow,
  search: EvictionSearch,
  context: CommandContext,
  fromHistory: (source: PrometheusSource) => Promise<Answer>,
): Promise<Answer> {
  if (source.kind === 'prometheus') return fromHistory(source);
  const fromObjects = (): Promise<Answer> => evictionsFromObjects(source, search, context);
  const prometheus = source.kind === 'live' ? source.prometheus : undefined;
  if (prometheus === undefined) return fromObjects();
  const fromHistoryIfFound = (): Promise<Answer | undefined> =>
    fromHistory(prometheus).catch((error: unknown) => {
      // The answer from pods and events states its own limits.
      if (error instanceof DiscoveryError) error.rejections.forEach(context.note);
      else if (!(error instanceof KubernetesApiError)) throw error;
      return undefined;
    });
  if (search.name === undefined) return (await fromHistoryIfFound()) ?? fromObjects();
  try {
    return await fromObjects();
  } catch (error) {
    const answer = error instanceof NotFoundError ? await fromHistoryIfFound() : undefined;
    if (answer === undefined) throw error;
    return answer;
  }
}
