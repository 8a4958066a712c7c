/**
 * Finds the clusters that a cut would starve, although they ran the workload only before the window. No review has it there, but
 * they may still deploy its file, as for a monthly job or a Deployment that is scaled to zero.
 */

import type { OpenSelector } from '../../base/config/cluster-selector.ts';
import { groupBy, valueAt } from '../../base/foundation/maps.ts';
import { compareText } from '../../base/foundation/text.ts';
import { oneOf } from '../../base/prometheus/promql.ts';
import { loweredParts } from '../../plan/review/fleet-plan.ts';
import type { ReviewPatch } from '../../plan/review/patch-plan.ts';
import { podNamesOf } from '../../rank/cluster/names/pod-names.ts';
import type { WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { Backend } from '../../rank/inputs/queries/ask-in-parts.ts';
import { acrossClusters, narrow } from '../../rank/inputs/queries/scope.ts';
import { slotAt } from '../../rank/inputs/queries/slots.ts';
import {
  askNamedPeaks,
  type FoundPeaks,
  type NamesInNamespace,
} from '../../rank/inputs/workloads/named-peaks.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import { askNamedKills } from '../look-back/kills.ts';
import { readStoredClusters } from './other-clusters.ts';

type ClustersOf = (workload: WorkloadKey) => readonly string[];
/** The bytes by the container's name. */
type ContainerPeaks = Map<string, number>;

interface Search {
  readonly selector: OpenSelector;
  /** The clusters that the snapshot has. */
  readonly measured: readonly string[];
  readonly snapshot: Snapshot;
  readonly changes: readonly ReviewPatch[];
  /** The other clusters in which a workload ran in the window. */
  readonly othersOf: ClustersOf;
}

interface Cut extends NamesInNamespace {
  readonly change: ReviewPatch;
  /** The clusters without a run in the window. */
  readonly idle: readonly string[];
}

/** @throws PrometheusError */
export async function findEarlierNeeds(search: Search, backend: Backend): Promise<ClustersOf> {
  const { selector, snapshot } = search;
  const { evaluatedAtMs: timeMs, windowSeconds, lookBackSeconds = windowSeconds } = snapshot;
  const lowering = search.changes.filter((change) => loweredParts(change).length > 0);
  if (lowering.length === 0 || lookBackSeconds <= windowSeconds) return () => [];
  const cuts = cutsIn(await readStoredClusters(selector, snapshot, backend), {
    ...search,
    changes: lowering,
  });
  const slots = {
    first: slotAt(timeMs - 1000 * lookBackSeconds),
    last: slotAt(timeMs - 1000 * windowSeconds),
  };
  const found = new Map<Cut, Map<string, ContainerPeaks>>();
  function record(cut: Cut, { cluster, container, bytes }: FoundPeaks): void {
    const byCluster = valueAt(found, cut, () => new Map<string, ContainerPeaks>());
    const peaks = valueAt(byCluster, cluster, (): ContainerPeaks => new Map());
    peaks.set(container, Math.max(peaks.get(container) ?? 0, ...bytes));
  }
  for (const alike of groupBy(cuts, ({ idle }) => JSON.stringify(idle)).values()) {
    const scope = narrow(acrossClusters(backend.scope, selector), [
      oneOf(selector.label, alike[0]?.idle ?? []),
    ]);
    const question = { id: 'other_clusters', client: backend.client, scope, timeMs, slots };
    await Promise.all([
      askNamedPeaks(alike, { ...question, usage: 'containers' }, record),
      askNamedKills(alike, question, record),
    ]);
  }
  const starved = new Map(
    found
      .entries()
      .map(([{ change }, byCluster]) => [
        workloadKeyText(change.review.workload),
        [...byCluster]
          .flatMap(([cluster, peaks]) => (starves(change, peaks) ? cluster : []))
          .sort(compareText),
      ]),
  );
  return (workload) => starved.get(workloadKeyText(workload)) ?? [];
}

function starves(change: ReviewPatch, peaks: ContainerPeaks): boolean {
  const podBytes = peaks.values().reduce((sum, bytes) => sum + bytes, 0);
  return loweredParts(change).some(
    ({ name, recommendedRequestBytes = 0 }) =>
      (change.review.podLevel ? podBytes : (peaks.get(name) ?? 0)) > recommendedRequestBytes,
  );
}

function cutsIn(clusters: readonly string[], { changes, measured, snapshot, othersOf }: Search): Cut[] {
  const reviewed = new Set(
    snapshot.workloads.map(({ workload }) =>
      workloadKeyText({ ...workload, cluster: workload.cluster ?? measured[0] }),
    ),
  );
  return changes.flatMap((change) => {
    const { workload } = change.review;
    const names = podNamesOf(workload);
    const idle = clusters.filter(
      (cluster) =>
        !reviewed.has(workloadKeyText({ ...workload, cluster })) && !othersOf(workload).includes(cluster),
    );
    if (names === undefined || idle.length === 0) return [];
    return { ...names, namespace: workload.namespace, change, idle };
  });
}
