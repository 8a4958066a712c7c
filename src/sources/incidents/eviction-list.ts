import { describeError } from '../../base/foundation/errors.ts';
import { count, sentences } from '../../base/foundation/words.ts';
import { PrometheusError } from '../../base/prometheus/failures.ts';
import type { EvictionHistory } from '../../explain/incidents/evictions.ts';
import { type Kill, mergeKills } from '../../explain/incidents/kills.ts';
import { isEviction, type PodEnd } from '../../explain/incidents/pod-end.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import { withPrometheus } from '../backend.ts';
import { prefixOfPod } from '../ledger/selection.ts';
import type { PrometheusSource, SourceContext, SourceWithoutHistory } from '../source.ts';
import type { HistoryContext } from './object-ends.ts';
import { factsOfPeriod } from './period-facts.ts';
import {
  type EndSearch,
  ifPrometheusIsFound,
  inPeriod,
  readObjectsBehind,
  readOwnObjects,
} from './records.ts';
import { findEndHistory } from './series-ends.ts';
import { findScrapedKills } from './series-kills.ts';
import { requireStoredPods } from './stored-pods.ts';

export interface FoundEvictions {
  /** The evictions that Prometheus shows in all namespaces. Undefined without a Prometheus. */
  readonly history: EvictionHistory | undefined;
  /** The evictions that only pods and events show, newest first. */
  readonly onlyReported: readonly PodEnd[];
  /** The OOM kills of the period. Their causes are not examined, because the list of evictions only mentions them. */
  readonly kills: readonly Kill[];
  /** Notes on what pods and events add or miss, and on what could not be read. */
  readonly caveats: readonly string[];
  /** Pods that were read, which show that their namespaces exist. */
  readonly seen: readonly { readonly namespace: string }[];
}

/**
 * Lists the evictions in Prometheus and in pods and events, as far as the source has each.
 * @throws PrometheusError, SourceError, KubernetesApiError
 */
export async function listEvictions(
  source: PrometheusSource | SourceWithoutHistory,
  search: EndSearch,
  context: HistoryContext,
): Promise<FoundEvictions> {
  if (source.kind === 'prometheus') return listFromBoth(source, search, context);
  const both = await ifPrometheusIsFound(source, context, (found) => listFromBoth(found, search, context));
  if (both !== undefined) return both;
  const { ends, kills, found, active, gaps, limit } = await readOwnObjects(
    source,
    search,
    isEviction,
    context,
  );
  return {
    history: undefined,
    onlyReported: found,
    kills: kills.filter(inPeriod(search)),
    caveats: [...gaps, limit],
    seen: [...ends, ...active],
  };
}

/**
 * Lists the evictions of a pod's workload, and possibly others. Only the nodes that the workload ran on are examined.
 * @throws PrometheusError
 */
export function listWorkloadEvictions(
  prometheus: PrometheusSource,
  search: EndSearch & { readonly pod: Pod },
  context: SourceContext,
): Promise<readonly PodEnd[]> {
  const only = prefixOfPod(search.pod);
  return withPrometheus(prometheus, context, async (backend) => {
    const { proxy } = backend;
    const reported = await readObjectsBehind(prometheus, search, { ...context, ...(proxy && { proxy }) });
    const { evictions, ends } = await findEndHistory(backend, { ...search, only }, reported.ends);
    return [...evictions, ...onlyReportedIn(ends, search)];
  });
}

function onlyReportedIn(ends: readonly PodEnd[], search: EndSearch): readonly PodEnd[] {
  return ends.filter((end) => isEviction(end) && !end.isScraped).filter(inPeriod(search));
}

function listFromBoth(
  prometheus: PrometheusSource,
  search: EndSearch,
  context: SourceContext,
): Promise<FoundEvictions> {
  return withPrometheus(prometheus, context, async (backend) => {
    const reported = await readObjectsBehind(prometheus, search, context);
    const [history, { unchecked }] = await Promise.all([
      findEndHistory(backend, search, reported.ends),
      factsOfPeriod(backend, search),
    ]);
    const onlyReported = onlyReportedIn(history.ends, search);
    const caveats = sentences(
      ...unchecked.map(({ reason }) => `${reason}.`),
      ...reported.gaps,
      onlyReported.length > 0 &&
        `Pods and events show ${count(onlyReported.length, 'eviction')} that Prometheus does not name. Such evictions are too recent or were not scraped, and may also be counted as unattributed.`,
    );
    const unread: string[] = [];
    const scraped = await findScrapedKills(backend, search).catch((error: unknown) => {
      // The user asked for evictions, so a failed query for kills only adds a caveat.
      if (!(error instanceof PrometheusError)) throw error;
      unread.push(`The OOM kills of this period could not be read: ${describeError(error)}`);
      return [];
    });
    const kills = mergeKills(scraped, reported.kills.filter(inPeriod(search)));
    if (history.ends.length + history.unattributed.length + kills.length === 0)
      await requireStoredPods(backend, search);
    return { history, onlyReported, kills, caveats: [...caveats, ...unread], seen: history.ends };
  });
}
