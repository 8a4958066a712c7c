/** The last eviction of a pod or workload, or else how it ended. */

import { describeError, NotFoundError, UsageError } from '../../base/foundation/errors.ts';
import { enumerate } from '../../base/foundation/words.ts';
import { PrometheusError } from '../../base/prometheus/failures.ts';
import { lastEvictionOrEnd, noEvictionError } from '../../explain/incidents/last-end.ts';
import { isEviction, isScrapedEviction, type PodEnd } from '../../explain/incidents/pod-end.ts';
import { asPodName, podOrWorkloadMatcher } from '../../rank/cluster/names/workload-name.ts';
import { withPrometheus } from '../backend.ts';
import { refreshParts } from '../prometheus.ts';
import type { PrometheusSource, SourceContext, SourceWithoutHistory } from '../source.ts';
import { UnusableInputsError } from '../unusable-inputs.ts';
import { type FoundKills, findKills, reportedKills } from './kill-list.ts';
import type { HistoryContext } from './object-ends.ts';
import { type ExplainedEviction, explainPastEviction, type SizingReader } from './past-eviction.ts';
import {
  type EndSearch,
  ifPrometheusIsFound,
  inPeriod,
  type ReportedEnds,
  readObjectsBehind,
  readOwnObjects,
} from './records.ts';
import { findEndHistory, findLives, findSampledEnd } from './series-ends.ts';
import { requireStoredPods } from './stored-pods.ts';

interface NamedSearch extends EndSearch {
  /** The name of a pod, or of a workload with or without its kind. */
  readonly name: string;
  readonly readSizing?: SizingReader;
}

export interface NamedEnd {
  readonly end: PodEnd;
  /** Set if the eviction is explained from the state of its node just before it. */
  readonly explained?: ExplainedEviction;
  /** Set if there were only OOM kills. `end` is the last one. */
  readonly killed?: FoundKills;
  /** True if the name was found only in the history of OOM kills. The exit code then treats it as not found. */
  readonly isOnlyKilled?: boolean;
}

/** @throws NotFoundError, UsageError, PrometheusError, SourceError, KubernetesApiError */
export async function findNamedEnd(
  source: PrometheusSource | SourceWithoutHistory,
  search: NamedSearch,
  context: HistoryContext,
): Promise<NamedEnd> {
  if (source.kind === 'prometheus') return findInBoth(source, search, context);
  const { ends, kills, found, gaps, limit } = await readOwnObjects(
    source,
    search,
    matcherOf(search),
    context,
  );
  for (const gap of gaps) context.note(gap);
  const end = lastNamed(found, search);
  if (end !== undefined && isFinal(end, search)) return { end };
  const inBoth = await ifPrometheusIsFound(source, context, (prometheus) =>
    findInBoth(prometheus, search, context, { ends, kills, gaps: [] }),
  ).catch((error: unknown) => {
    if (end === undefined || !isMissingHistory(error)) throw error;
    context.note(`An eviction that only Prometheus has may be missing: ${describeError(error)}`);
    return undefined;
  });
  if (inBoth !== undefined) return inBoth;
  if (end === undefined) throw noEvictionError(search, limit);
  return end.cause === 'oom_killed' ? { end, killed: reportedKills(kills, search) } : { end };
}

/** @param knownEnds the ends in pods and events, if those are the chosen source. Their report is then the explanation. */
function findInBoth(
  prometheus: PrometheusSource,
  search: NamedSearch,
  context: SourceContext,
  knownEnds?: ReportedEnds,
): Promise<NamedEnd> {
  const { namespace, name, nowMs } = search;
  return withPrometheus(prometheus, context, async (backend) => {
    const reported = knownEnds ?? (await readObjectsBehind(prometheus, search, context));
    for (const gap of reported.gaps) context.note(gap);
    const { ends, evictions } = await findEndHistory(backend, search, reported.ends);
    const end =
      lastNamed(ends.filter(matcherOf(search)).filter(inPeriod(search)), search) ??
      (await findSampledEnd(backend, await findLives(backend, asPodName(name, namespace), search), nowMs));
    if (end === undefined || end.cause === 'oom_killed') {
      const killed = await findKills(backend, search, { reported: reported.kills });
      const [last] = killed.kills;
      if (last !== undefined) return { end: last, killed, isOnlyKilled: end === undefined };
    }
    if (end === undefined) {
      await requireStoredPods(backend, search);
      throw noEvictionError(search);
    }
    if (!isScrapedEviction(end) || (knownEnds !== undefined && end.report !== undefined)) return { end };
    const parts = await refreshParts(prometheus, backend);
    return { end, explained: await explainPastEviction(end, evictions, parts, nowMs, search.readSizing) };
  });
}

/** @throws UsageError if a bare name is that of pods or workloads in several namespaces. */
function lastNamed(ends: readonly PodEnd[], { name }: NamedSearch): PodEnd | undefined {
  const namespaces = [...new Set(ends.map(({ namespace }) => namespace))];
  if (name.includes('/') || namespaces.length < 2) return lastEvictionOrEnd(ends);
  throw new UsageError(`${name} is in several namespaces: ${enumerate(namespaces)}`, {
    remedy: 'add -n NAMESPACE',
  });
}

function matcherOf({ namespace, name }: NamedSearch): (end: PodEnd) => boolean {
  const isNamed = podOrWorkloadMatcher(name);
  return (end) => end.namespace === (namespace ?? end.namespace) && isNamed(end);
}

/** While the evicted pod exists, no later pod can have had its name. */
function isFinal(end: PodEnd, { namespace, name }: NamedSearch): boolean {
  return isEviction(end) && end.report?.object !== undefined && end.name === asPodName(name, namespace).name;
}

function isMissingHistory(error: unknown): boolean {
  return [PrometheusError, NotFoundError, UnusableInputsError].some((kind) => error instanceof kind);
}
