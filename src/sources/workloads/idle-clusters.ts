/** Reads what a workload has used in the running clusters whose reviews lack it, as far back as a cut must look. */

import type { OpenSelector } from '../../base/config/cluster-selector.ts';
import { groupBy, valueAt } from '../../base/foundation/maps.ts';
import { compareText } from '../../base/foundation/text.ts';
import { oneOf } from '../../base/prometheus/promql.ts';
import { type IdleCluster, loweredParts } from '../../plan/review/idle-clusters.ts';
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

interface Search {
  readonly selector: OpenSelector;
  /** The clusters that the snapshot has. */
  readonly measured: readonly string[];
  readonly snapshot: Snapshot;
  /** The snapshot of the clusters outside the selector, if those were reviewed too. */
  readonly compared?: Snapshot | undefined;
  readonly changes: readonly ReviewPatch[];
}

interface Cut extends NamesInNamespace {
  readonly key: string;
  /** The clusters whose reviews lack the workload. */
  readonly clusters: readonly string[];
}

type Peaks = Map<string, number>;

/** Returns a lookup for the workloads that the changes lower. @throws PrometheusError */
export async function findIdleClusters(
  search: Search,
  backend: Backend,
): Promise<(workload: WorkloadKey) => readonly IdleCluster[]> {
  const { selector, snapshot } = search;
  const changes = search.changes.filter((change) => loweredParts(change).length > 0);
  if (changes.length === 0) return () => [];
  const cuts = cutsIn(await readStoredClusters(selector, snapshot, backend), { ...search, changes });
  const { evaluatedAtMs: timeMs, windowSeconds, lookBackSeconds = 0 } = snapshot;
  const slots = {
    first: slotAt(timeMs - 1000 * Math.max(lookBackSeconds, windowSeconds)),
    last: slotAt(timeMs),
  };
  const found = new Map<string, Map<string, Peaks>>();
  function record({ key }: Cut, { cluster, container, bytes }: FoundPeaks): void {
    const byCluster = valueAt(found, key, () => new Map<string, Peaks>());
    const peaks = valueAt(byCluster, cluster, (): Peaks => new Map());
    peaks.set(container, Math.max(peaks.get(container) ?? 0, ...bytes));
  }
  for (const alike of groupBy(cuts, ({ clusters }) => JSON.stringify(clusters)).values()) {
    const scope = narrow(acrossClusters(backend.scope, selector), [
      oneOf(selector.label, alike[0]?.clusters ?? []),
    ]);
    const question = { id: 'other_clusters', client: backend.client, scope, timeMs, slots };
    await Promise.all([
      askNamedPeaks(alike, { ...question, usage: 'containers' }, record),
      askNamedKills(alike, question, record),
    ]);
  }
  return (workload) =>
    Array.from(found.get(workloadKeyText(workload)) ?? [], ([cluster, peaks]) => ({ cluster, peaks })).sort(
      (a, b) => compareText(a.cluster, b.cluster),
    );
}

function cutsIn(stored: readonly string[], { changes, measured, snapshot, compared }: Search): Cut[] {
  const reviewed = new Set(
    [...snapshot.workloads, ...(compared?.workloads ?? [])].map(({ workload }) =>
      workloadKeyText({ ...workload, cluster: workload.cluster ?? measured[0] }),
    ),
  );
  return changes.flatMap(({ review: { workload } }) => {
    const names = podNamesOf(workload);
    const clusters = stored.filter((cluster) => !reviewed.has(workloadKeyText({ ...workload, cluster })));
    if (names === undefined || clusters.length === 0) return [];
    return { ...names, namespace: workload.namespace, key: workloadKeyText(workload), clusters };
  });
}
