/** Finds the clusters outside a review that run the same workloads, because they may deploy the same files. */

import { type OpenSelector, openSelector, selectedCluster } from '../../base/config/cluster-selector.ts';
import { compareText } from '../../base/foundation/text.ts';
import { hourAt } from '../../base/foundation/time.ts';
import { labelMatcher, oneOf, quoteRegex } from '../../base/prometheus/promql.ts';
import { limitAtKill } from '../../explain/sizing/counted-hours.ts';
import { comesInRuns } from '../../explain/sizing/time-over.ts';
import type { OtherCluster } from '../../plan/review/idle-clusters.ts';
import { podNamesOf } from '../../rank/cluster/names/pod-names.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import { askCurrentClusters, askStoreClusters } from '../../rank/inputs/audit/store-clusters.ts';
import { containerRequests } from '../../rank/inputs/catalogue/core-inputs.ts';
import type { Backend, Question } from '../../rank/inputs/queries/ask-in-parts.ts';
import { acrossClusters, narrow } from '../../rank/inputs/queries/scope.ts';
import { hoursPerSlot, slotAt } from '../../rank/inputs/queries/slots.ts';
import { podUsageSources } from '../../rank/inputs/queries/usage-sources.ts';
import {
  askNamedPeaks,
  askNamedPods,
  type FoundPeaks,
  type NamesInNamespace,
  type PeaksQuestion,
} from '../../rank/inputs/workloads/named-peaks.ts';
import { clustersIn } from '../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import type { WorkloadSummary } from '../../rank/ranking/workload-size.ts';
import { readEarlierHours } from '../look-back/earlier-hours.ts';
import { killSuspectsIn } from '../look-back/kill-suspects.ts';

export interface FleetPlace {
  readonly selector: OpenSelector;
  /** The clusters that the review has. */
  readonly measured: readonly string[];
  readonly snapshot: Pick<Snapshot, 'evaluatedAtMs' | 'windowSeconds' | 'lookBackSeconds'>;
}

interface Selection {
  readonly selector: OpenSelector | undefined;
  /** Set if the selector names one cluster. */
  readonly cluster: string | undefined;
  readonly measured: readonly string[];
}

/**
 * Says which clusters a backend's queries select.
 * @param isService the selector of a shard may exclude the clusters of other shards, which still count.
 */
export function selectionOf({ scope }: Backend, { nodes }: Snapshot, isService: boolean): Selection {
  const operators = isService ? ['=', '=~', '!=', '!~'] : undefined;
  const settings = { clusterLabel: scope.labels.ksm.cluster, prometheusSelector: scope.matchers };
  const cluster = selectedCluster(settings)?.name;
  const measured = clustersIn(nodes).flatMap((name) => name ?? cluster ?? []);
  return { selector: openSelector(settings, operators), cluster, measured };
}

/** The clusters that have series in the window, also outside the selector. @throws PrometheusError */
export async function readStoredClusters(
  selector: OpenSelector,
  { evaluatedAtMs: timeMs, windowSeconds }: FleetPlace['snapshot'],
  { client, scope }: Backend,
): Promise<readonly string[]> {
  const question = { client, scope: acrossClusters(scope, selector), timeMs };
  const current = await askCurrentClusters(question);
  const ofWindow = { ...question, current, label: selector.label, windowMs: 1000 * windowSeconds };
  return (await askStoreClusters(ofWindow)).names;
}

export interface Sought {
  readonly summary: Pick<WorkloadSummary, 'workload' | 'family' | 'lookBack'>;
  /** The clusters to search; omitted = all that the review lacks, and that the workload's own amount doesn't cover. */
  readonly clusters?: readonly string[];
}

interface Search extends FleetPlace {
  /** True to leave out the clusters that run other requests now, and so deploy other files. That is cheaper to read than peaks. */
  readonly isOfSameRequests?: true;
  /** True to search as far back as a cut must look, and to count a kill as a peak at its limit. Otherwise it is the window. */
  readonly isForCut?: true;
}

interface SoughtNames extends NamesInNamespace, Sought {}

const id = 'other_clusters';

/**
 * The one search for a workload in other clusters. Returns those in which pods with its names ran, by `workloadKeyText`. This
 * reads no samples if the store has no other cluster.
 * @throws PrometheusError
 */
export async function searchClusters(
  wanted: readonly Sought[],
  search: Search,
  backend: Backend,
): Promise<ReadonlyMap<string, readonly OtherCluster[]>> {
  const { selector, measured, snapshot, isOfSameRequests, isForCut } = search;
  const { evaluatedAtMs: timeMs, windowSeconds, lookBackSeconds = 0 } = snapshot;
  const fleet = { id, client: backend.client, scope: acrossClusters(backend.scope, selector), timeMs };
  const all = wanted.flatMap((one): SoughtNames[] => {
    const names = podNamesOf(one.summary.workload);
    return names ? [{ ...one, ...names, namespace: one.summary.workload.namespace }] : [];
  });
  const requests = isOfSameRequests ? await askRequests(all, fleet) : undefined;
  function counts(one: SoughtNames, cluster: string): boolean {
    const { workload, lookBack } = one.summary;
    const covered = [...measured, ...(lookBack?.formerClusters ?? [])];
    if (!(one.clusters?.includes(cluster) ?? !covered.includes(cluster))) return false;
    const [own, other] = [workload.cluster ?? measured[0] ?? '', cluster].map((name) =>
      requests?.get(one)?.get(name),
    );
    return own === undefined || other === undefined || !own.isDisjointFrom(other);
  }
  // A job may have no pod now, and then no request.
  const clustersOf = (one: SoughtNames): readonly string[] | undefined =>
    one.clusters ??
    (requests && !comesInRuns(one.summary) ? [...(requests.get(one)?.keys() ?? [])] : undefined);
  const open = all.filter((one) => clustersOf(one)?.some((cluster) => counts(one, cluster)) ?? true);
  const slots = {
    first: slotAt(timeMs - 1000 * Math.max(windowSeconds, isForCut ? lookBackSeconds : 0)),
    last: slotAt(timeMs),
  };
  const found = new Map<SoughtNames, Map<string, Map<string, number>>>();
  function record(one: SoughtNames, { cluster, container, bytes }: Omit<FoundPeaks, 'slots'>): void {
    if (!counts(one, cluster)) return;
    const byCluster = found.getOrInsertComputed(one, () => new Map<string, Map<string, number>>());
    const peaks = byCluster.getOrInsertComputed(cluster, () => new Map<string, number>());
    peaks.set(container, Math.max(peaks.get(container) ?? 0, ...bytes));
  }
  for (const alike of Map.groupBy(open, ({ clusters }) => JSON.stringify(clusters ?? null)).values()) {
    const named = alike[0]?.clusters;
    const matcher = named
      ? oneOf(selector.label, named)
      : labelMatcher(selector.label, '!~', measured.map(quoteRegex).join('|'));
    const question = { ...fleet, scope: narrow(fleet.scope, [matcher]), slots };
    await Promise.all([
      // Another cluster may have another collector, but all of them have the series of containers.
      askNamedPeaks(alike, { ...question, usage: 'containers' }, record),
      isForCut && askLimitsAtKills(alike, question, record),
    ]);
  }
  return new Map(
    found
      .entries()
      .map(([{ summary }, byCluster]) => [
        workloadKeyText(summary.workload),
        Array.from(byCluster, ([cluster, peaks]) => ({ cluster, peaks })).sort((a, b) =>
          compareText(a.cluster, b.cluster),
        ),
      ]),
  );
}

/** The requests of today's pods, by cluster. @throws PrometheusError */
async function askRequests(
  wanted: readonly SoughtNames[],
  question: Question & { readonly id: string },
): Promise<ReadonlyMap<SoughtNames, ReadonlyMap<string, ReadonlySet<number>>>> {
  const requests = new Map<SoughtNames, Map<string, Set<number>>>();
  await askNamedPods(
    wanted,
    question,
    (...matchers) => containerRequests(question.scope, ...matchers),
    (one, cluster, bytes) => {
      const byCluster = requests.getOrInsertComputed(one, () => new Map<string, Set<number>>());
      byCluster.getOrInsertComputed(cluster, () => new Set<number>()).add(bytes);
    },
  );
  return requests;
}

/** @throws PrometheusError */
async function askLimitsAtKills(
  wanted: readonly SoughtNames[],
  question: Omit<PeaksQuestion, 'usage'>,
  onFound: (names: SoughtNames, limit: Omit<FoundPeaks, 'slots'>) => void,
): Promise<void> {
  const { slots, scope, timeMs } = question;
  const suspects = new Set<SoughtNames>();
  await askNamedPeaks(wanted, { ...question, ...killSuspectsIn(scope) }, (one) => suspects.add(one));
  const sought = [...suspects].map((one) => ({ ...one, one, pods: 1, mayHaveKills: true }));
  const hours = { first: (slots.first - 1) * hoursPerSlot + 1, last: hourAt(timeMs) };
  for (const [{ one }, templates] of await readEarlierHours(sought, {
    ...question,
    hours,
    usage: podUsageSources[0],
  }))
    for (const template of templates)
      for (const kill of template.kills) {
        const bytes = limitAtKill(template, kill);
        if (bytes)
          onFound(one, { cluster: template.spec.cluster ?? '', container: kill.container, bytes: [bytes] });
      }
}
