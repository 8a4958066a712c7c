/** Finds OOM kills in Prometheus and in the status of pods, as far as the source has each. */

import { describeError } from '../../base/foundation/errors.ts';
import { dayMs, hourAt, hourMs } from '../../base/foundation/time.ts';
import { enumerate, sentences } from '../../base/foundation/words.ts';
import { PrometheusError } from '../../base/prometheus/failures.ts';
import { forHistory } from '../../base/prometheus/history-client.ts';
import { oneOf } from '../../base/prometheus/promql.ts';
import { failedRunsText } from '../../explain/advice/words/kill-wording.ts';
import { type Kill, mergeKills, type ScrapedKill } from '../../explain/incidents/kills.ts';
import { podOrWorkloadMatcher } from '../../rank/cluster/names/workload-name.ts';
import type { Unchecked } from '../../rank/inputs/facts/catalogue.ts';
import {
  askLacksEndReasons,
  askNamespacesWithout,
  endReasonMetric,
} from '../../rank/inputs/incidents/failed-runs.ts';
import { askByName, type Backend } from '../../rank/inputs/queries/ask-in-parts.ts';
import { inCluster, narrow } from '../../rank/inputs/queries/scope.ts';
import { type FailedRun, serviceKinds } from '../../rank/ledger/ledger.ts';
import { withPrometheus } from '../backend.ts';
import { findFailedRuns } from '../ledger/failed-runs.ts';
import { createShortageReader } from '../outlook/shortages.ts';
import type { PrometheusSource, SourceWithoutHistory } from '../source.ts';
import type { KnownKills } from './known-kills.ts';
import { type HistoryContext, readObjectEnds } from './object-ends.ts';
import { factsOfPeriod } from './period-facts.ts';
import { type EndSearch, ifPrometheusIsFound, inPeriod, readObjectsBehind } from './records.ts';
import { examineKills, findScrapedKills, maxExaminedKills } from './series-kills.ts';
import { requireStoredPods } from './stored-pods.ts';

export interface FoundKills {
  /** Newest first. */
  readonly kills: readonly Kill[];
  readonly caveats: readonly string[];
  /** False if only the last kill of each container is known. */
  readonly isComplete: boolean;
  /** The unchecked facts that may hide kills. */
  readonly unchecked?: readonly Unchecked[];
  /** The length of the store's data, if that is shorter than the period. */
  readonly dataSeconds?: number | undefined;
}

const onlyLast =
  'Pods show only the last OOM kill of each container, and deleted pods show none. For all kills, use --prometheus.url.';

/** @param search its `name` may name a pod or a workload. @throws PrometheusError, SourceError, KubernetesApiError */
export async function listKills(
  source: PrometheusSource | SourceWithoutHistory,
  search: EndSearch,
  context: HistoryContext,
): Promise<FoundKills> {
  const fromBoth = (prometheus: PrometheusSource): Promise<FoundKills> =>
    withPrometheus(prometheus, context, async (backend) => {
      const reported = await readObjectsBehind(prometheus, search, context);
      const found = await findKills(backend, search, { reported: reported.kills });
      if (found.kills.length === 0) await requireStoredPods(backend, search);
      return withMissedKills(found, backend, search);
    });
  if (source.kind === 'prometheus') return fromBoth(source);
  const both = await ifPrometheusIsFound(source, context, fromBoth);
  if (both !== undefined) return both;
  const { kills, failures } = await readObjectEnds(source, context, { namespace: search.namespace });
  if (source.kind === 'files' && failures.length > 0) context.markFailed();
  return reportedKills(kills, search, failures);
}

/** The wanted kills among those that pods show. */
export function reportedKills(
  kills: readonly Kill[],
  search: EndSearch,
  gaps: readonly string[] = [],
): FoundKills {
  return { kills: kills.filter(matcherOf(search)), caveats: [...gaps, onlyLast], isComplete: false };
}

interface KillRecords {
  /** The kills that the status of pods shows. */
  readonly reported?: readonly Kill[];
  /** The kills that the ledger already has. Prometheus is searched only for earlier ones. */
  readonly known?: KnownKills | undefined;
  readonly isWanted?: (kill: Kill) => boolean;
  /** If true, only the last kill is returned, which saves the queries for the causes of earlier ones. */
  readonly isOnlyLast?: boolean;
}

/** A workload's kills of the week are counted from a whole hour. A list of the week starts there too, so that both agree. */
function alignedWithWeek(search: EndSearch): EndSearch {
  const isWeek = search.nowMs - search.sinceMs === 7 * dayMs;
  return isWeek ? { ...search, sinceMs: Math.floor(search.sinceMs / hourMs) * hourMs } : search;
}

/** @throws PrometheusError */
export async function findKills(
  backend: Backend,
  asked: EndSearch,
  { reported = [], known, isWanted = () => true, isOnlyLast }: KillRecords = {},
): Promise<FoundKills> {
  const search = alignedWithWeek(asked);
  const wanted: readonly ScrapedKill[] = (await scrapedKills(backend, search, known))
    .filter(matcherOf(search))
    .filter(isWanted)
    .slice(0, isOnlyLast ? 1 : undefined);
  const kills = mergeKills(await examineKills(backend, wanted, search), reported.filter(matcherOf(search)));
  // A search by name explains the last kill in detail, so it also reads what filled that kill's node, as for an eviction.
  const [{ shortage } = {}] =
    search.name === undefined ? [] : await createShortageReader(backend)(kills.slice(0, 1));
  return {
    kills: kills.map((kill, i) => (i === 0 && shortage ? { ...kill, shortage } : kill)),
    caveats: sentences(
      wanted.length > maxExaminedKills &&
        `The cause was examined for only ${maxExaminedKills} kills. For the others, choose a namespace or a shorter period.`,
    ),
    isComplete: true,
  };
}

/** Adds what a whole list may lack: the kills that no series shows, those before the data begins, and those of failed runs. */
export async function withMissedKills(
  found: FoundKills,
  backend: Backend,
  search: EndSearch & { readonly cluster?: string | undefined },
  known?: KnownKills,
): Promise<FoundKills> {
  const ofCluster = { ...backend, scope: inCluster(backend.scope, search.cluster) };
  const [withRuns, facts] = await Promise.all([
    withFailedRuns(found, backend, search, known),
    factsOfPeriod(ofCluster, search, ['oom_kills', 'sidecar_kills']),
  ]);
  return { ...withRuns, ...facts };
}

/**
 * Adds a caveat about the runs that failed for an unknown reason, because the list may lack their kills.
 * @param known if the ledger has the failed runs, only those of its window count.
 */
async function withFailedRuns(
  found: FoundKills,
  backend: Backend,
  search: EndSearch & { readonly cluster?: string | undefined },
  known?: KnownKills,
): Promise<FoundKills> {
  const { namespace, name, cluster, sinceMs } = search;
  const withCaveat = (caveat: string): FoundKills => ({ ...found, caveats: [...found.caveats, caveat] });
  const pathOf = (pod: Pick<Kill, 'namespace' | 'name'>): string => `${pod.namespace}/${pod.name}`;
  const killed = new Set(found.kills.map(pathOf));
  try {
    const paths = (known?.failedRuns ?? (await searchFailedRuns(backend, search)))
      .filter(
        (run) => run.cluster === (cluster ?? run.cluster) && run.namespace === (namespace ?? run.namespace),
      )
      .filter((run) => run.hour >= hourAt(sinceMs) && (name === undefined || podOrWorkloadMatcher(name)(run)))
      .map(pathOf)
      .filter((path) => !killed.has(path));
    if (paths.length === 0) return found;
    return withCaveat(
      `${failedRunsText(paths.length)}: ${enumerate(paths, 3)}. To see OOM kills among such runs, collect ${endReasonMetric}.`,
    );
  } catch (error) {
    if (!(error instanceof PrometheusError)) throw error;
    return withCaveat(
      `The search for runs that failed for an unknown reason did not finish: ${describeError(error)}`,
    );
  }
}

async function searchFailedRuns(
  { client, scope }: Backend,
  { namespace, sinceMs, nowMs }: EndSearch,
): Promise<readonly FailedRun[]> {
  const hours = { first: hourAt(sinceMs), last: hourAt(nowMs) };
  const question = { client: forHistory(client), scope, timeMs: nowMs, hours };
  if (!(await askLacksEndReasons(question))) return [];
  // The search reads every sample of each pod's phase, so it leaves out the namespaces that have only services.
  const namespaces = namespace ? [namespace] : await askNamespacesWithout(serviceKinds, question);
  return askByName(namespaces, (some) =>
    findFailedRuns(question, narrow(scope, [oneOf(scope.labels.ksm.namespace, some)])),
  );
}

async function scrapedKills(backend: Backend, search: EndSearch, known?: KnownKills): Promise<ScrapedKill[]> {
  const { afterMs = search.nowMs, kills = [] } = known ?? {};
  const isCovered = known !== undefined && afterMs <= search.sinceMs;
  return [...kills, ...(isCovered ? [] : await findScrapedKills(backend, { ...search, nowMs: afterMs }))];
}

function matcherOf(search: EndSearch): (kill: Kill) => boolean {
  const isNamed = search.name === undefined ? () => true : podOrWorkloadMatcher(search.name);
  const isInPeriod = inPeriod(search);
  return (kill) =>
    kill.namespace === (search.namespace ?? kill.namespace) && isNamed(kill) && isInPeriod(kill);
}
