/** The evictions and OOM kills that belong in the list of dangers. */

import { killCause } from '../../base/kubelet/kill-cause.ts';
import { PrometheusError } from '../../base/prometheus/failures.ts';
import { withNodeCounts } from '../../explain/dangers/alert-state.ts';
import { recentMs, type WatchedSnapshot } from '../../explain/dangers/danger.ts';
import type { ScrapedKill } from '../../explain/incidents/kills.ts';
import { isEviction, type PodEnd } from '../../explain/incidents/pod-end.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import type { Backend } from '../../rank/inputs/queries/ask-in-parts.ts';
import { withPrometheus } from '../backend.ts';
import { createShortageReader } from '../outlook/shortages.ts';
import type { Loaded, Source, SourceContext } from '../source.ts';
import { findEndHistory } from './series-ends.ts';
import { examineKills, findScrapedKills } from './series-kills.ts';

/**
 * Finding the cause of a kill costs queries, so at most this many kills are examined. The latest kill of each
 * workload comes first.
 */
const maxExaminedKills = 10;

/** Undefined if a query fails. */
export async function readRecentEnds(backend: Backend, nowMs: number): Promise<PodEnd[] | undefined> {
  try {
    return (await Promise.all([readRecentEvictions(backend, nowMs), readRecentKills(backend, nowMs)])).flat();
  } catch (error) {
    if (error instanceof PrometheusError) return undefined;
    throw error;
  }
}

/** @throws PrometheusError */
export async function readRecentEvictions(backend: Backend, nowMs: number): Promise<readonly PodEnd[]> {
  return withNodeCounts(await findEndHistory(backend, { sinceMs: nowMs - recentMs, nowMs }), nowMs);
}

/** @throws PrometheusError */
export async function readRecentKills(backend: Backend, nowMs: number): Promise<readonly ScrapedKill[]> {
  const search = { sinceMs: nowMs - recentMs, nowMs };
  const kills = await findScrapedKills(backend, search);
  const latest = lastOfEach(kills, workloadKey).slice(0, maxExaminedKills);
  const withCauses = await examineKills(backend, latest, search);
  // If a full node caused the latest kill of a workload, its kills on other nodes are examined too. Those
  // nodes may also have been full, and must not be reported as fine.
  const onFullNodes = new Set(withCauses.filter(({ kill }) => killCause(kill) === 'node').map(workloadKey));
  const earlier = lastOfEach(kills, (one) => joinKey(workloadKey(one), one.node))
    .filter((one) => onFullNodes.has(workloadKey(one)) && !latest.includes(one))
    .slice(0, maxExaminedKills - latest.length);
  const examined = await Promise.all([
    createShortageReader(backend)(withCauses),
    examineKills(backend, earlier, search),
  ]);
  return [...examined.flat(), ...kills.filter((one) => !latest.includes(one) && !earlier.includes(one))];
}

function workloadKey(kill: ScrapedKill): string {
  return joinKey(kill.cluster, kill.namespace, (kill.workload ?? kill).name);
}

/** @param kills newest first. */
function lastOfEach(kills: readonly ScrapedKill[], keyOf: (kill: ScrapedKill) => string): ScrapedKill[] {
  return [...Map.groupBy(kills, keyOf).values()].flatMap((same) => same.slice(0, 1));
}

/** Undefined for a source without the objects of Kubernetes. */
function endsOfObjects({ ends, kills = [] }: Loaded): PodEnd[] | undefined {
  return ends && [...ends.filter(isEviction), ...kills];
}

/**
 * Adds the recent evictions and OOM kills to a snapshot. A snapshot file has none.
 * @throws DiscoveryError, KubernetesApiError
 */
export async function withRecentEnds(
  loaded: Loaded,
  source: Source,
  context: SourceContext,
): Promise<WatchedSnapshot> {
  const { snapshot, fallback } = loaded;
  if (loaded.recentEnds !== undefined) return { ...snapshot, recentEnds: loaded.recentEnds };
  const read = fallback ?? source;
  const recentEnds =
    read.kind === 'prometheus'
      ? await withPrometheus(read, context, (backend) => readRecentEnds(backend, snapshot.evaluatedAtMs))
      : endsOfObjects(loaded);
  return { ...snapshot, recentEnds };
}
