/** Finds the clusters outside a review that run the same workloads, because they may deploy the same files. */

import { type OpenSelector, openSelector, selectedCluster } from '../../base/config/cluster-selector.ts';
import { valueAt } from '../../base/foundation/maps.ts';
import { labelMatcher, quoteRegex } from '../../base/prometheus/promql.ts';
import { comesInRuns } from '../../explain/sizing/time-over.ts';
import { podNamesOf } from '../../rank/cluster/names/pod-names.ts';
import type { WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { Namesake } from '../../rank/cluster/workloads/workload-figures.ts';
import { askCurrentClusters, askStoreClusters } from '../../rank/inputs/audit/store-clusters.ts';
import { containerRequests } from '../../rank/inputs/catalogue/core-inputs.ts';
import type { Backend } from '../../rank/inputs/queries/ask-in-parts.ts';
import { acrossClusters, narrow } from '../../rank/inputs/queries/scope.ts';
import { slotAt } from '../../rank/inputs/queries/slots.ts';
import {
  askNamedPeaks,
  askNamedPods,
  type NamesInNamespace,
} from '../../rank/inputs/workloads/named-peaks.ts';
import { clustersIn } from '../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import type { WorkloadSummary } from '../../rank/ranking/workload-size.ts';

interface Search<Workload = Pick<WorkloadSummary, 'workload' | 'lookBack'>> {
  readonly selector: OpenSelector;
  /** The clusters that the review has. */
  readonly measured: readonly string[];
  readonly workloads: readonly Workload[];
  readonly snapshot: Pick<Snapshot, 'evaluatedAtMs' | 'windowSeconds'>;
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
  { evaluatedAtMs: timeMs, windowSeconds }: Search['snapshot'],
  { client, scope }: Backend,
): Promise<readonly string[]> {
  const question = { client, scope: acrossClusters(scope, selector), timeMs };
  const current = await askCurrentClusters(question);
  const ofWindow = { ...question, current, label: selector.label, windowMs: 1000 * windowSeconds };
  return (await askStoreClusters(ofWindow)).names;
}

/**
 * Returns a lookup of the other clusters in which a workload ran in the window. One that it has left doesn't count, because its
 * amount covers that already. This reads no samples if the store has no other cluster.
 * @throws PrometheusError
 */
export async function findOtherClusters(
  search: Search,
  backend: Backend,
): Promise<(workload: WorkloadKey) => readonly string[]> {
  const found = await readOtherPeaks(search, backend);
  return (workload) => found.get(workloadKeyText(workload))?.map(({ cluster }) => cluster) ?? [];
}

/**
 * Returns the namesakes by `workloadKeyText`, except those that are known to have another request. The requests are read first,
 * because they cost much less than a week of peaks.
 * @throws PrometheusError
 */
export async function readNamesakes(
  search: Search<WorkloadSummary>,
  backend: Backend,
): Promise<ReadonlyMap<string, readonly Namesake[]>> {
  const { selector, measured, workloads, snapshot } = search;
  const scope = acrossClusters(backend.scope, selector);
  const requests = new Map<string, Map<string, Set<number>>>();
  await askNamedPods(
    namesOf(search),
    { id, client: backend.client, scope, timeMs: snapshot.evaluatedAtMs },
    (...matchers) => containerRequests(scope, ...matchers),
    ({ key }, cluster, bytes) => {
      const byCluster = valueAt(requests, key, () => new Map<string, Set<number>>());
      valueAt(byCluster, cluster, () => new Set<number>()).add(bytes);
    },
  );
  function mayBeAlike(workload: WorkloadKey, cluster: string): boolean {
    const byCluster = requests.get(workloadKeyText(workload));
    const [own, other] = [workload.cluster ?? measured[0] ?? '', cluster].map((name) => byCluster?.get(name));
    return own === undefined || other === undefined || !own.isDisjointFrom(other);
  }
  // A job may have no pod now, and then no request.
  const sought = workloads.filter((summary) => {
    const clusters = [...(requests.get(workloadKeyText(summary.workload))?.keys() ?? [])];
    return (
      comesInRuns(summary) ||
      clusters.some((name) => !measured.includes(name) && mayBeAlike(summary.workload, name))
    );
  });
  const found = await readOtherPeaks({ ...search, workloads: sought }, backend);
  return new Map(
    sought.flatMap(({ workload }): [string, Namesake[]][] => {
      const key = workloadKeyText(workload);
      const alike = found.get(key)?.filter(({ cluster }) => mayBeAlike(workload, cluster)) ?? [];
      return alike.length > 0 ? [[key, alike]] : [];
    }),
  );
}

const id = 'other_clusters';

interface SoughtNames extends NamesInNamespace {
  readonly key: string;
  /** The clusters that the workload's own amount covers. */
  readonly known: readonly string[];
}

function namesOf({ workloads, measured }: Search): readonly SoughtNames[] {
  return workloads.flatMap(({ workload, lookBack }) => {
    const names = podNamesOf(workload);
    const known = [...measured, ...(lookBack?.formerClusters ?? [])];
    return names ? { ...names, namespace: workload.namespace, key: workloadKeyText(workload), known } : [];
  });
}

/** The peak of a namesake is the sum of its containers' peaks. */
async function readOtherPeaks(
  search: Search,
  backend: Backend,
): Promise<ReadonlyMap<string, readonly Namesake[]>> {
  const {
    selector,
    measured,
    snapshot: { evaluatedAtMs: timeMs, windowSeconds },
  } = search;
  const others = labelMatcher(selector.label, '!~', measured.map(quoteRegex).join('|'));
  const question = {
    client: backend.client,
    scope: narrow(acrossClusters(backend.scope, selector), [others]),
    timeMs,
    id,
    slots: { first: slotAt(timeMs - 1000 * windowSeconds), last: slotAt(timeMs) },
    // Another cluster may have another collector, but all of them have the series of containers.
    usage: 'containers',
  } as const;
  const found = new Map<string, Map<string, Map<string, number>>>();
  await askNamedPeaks(namesOf(search), question, ({ key, known }, { cluster, container, bytes }) => {
    if (known.includes(cluster)) return;
    const byCluster = valueAt(found, key, () => new Map<string, Map<string, number>>());
    const peaks = valueAt(byCluster, cluster, () => new Map<string, number>());
    peaks.set(container, Math.max(peaks.get(container) ?? 0, ...bytes));
  });
  return new Map(
    found.entries().map(([key, byCluster]) => [
      key,
      [...byCluster].map(([cluster, peaks]) => ({
        cluster,
        peakBytes: peaks.values().reduce((sum, bytes) => sum + bytes, 0),
      })),
    ]),
  );
}
