/** How pods ended, according to Prometheus. */

import { UsageError } from '../../base/foundation/errors.ts';
import { forHistory } from '../../base/prometheus/history-client.ts';
import { labelMatcher } from '../../base/prometheus/promql.ts';
import { joinEvictions } from '../../explain/incidents/evictions.ts';
import { endInLastSamples } from '../../explain/incidents/last-samples.ts';
import { type EndHistory, mergeEnds } from '../../explain/incidents/merge-ends.ts';
import type { PodEnd } from '../../explain/incidents/pod-end.ts';
import { clusterOf } from '../../rank/cluster/names/keys.ts';
import { collectEvictions } from '../../rank/inputs/incidents/eviction-inputs.ts';
import {
  collectLastSamples,
  collectPodLives,
  type PodLife,
  type SearchRange,
  type WantedPod,
} from '../../rank/inputs/incidents/last-samples.ts';
import type { Backend } from '../../rank/inputs/queries/ask-in-parts.ts';
import { podsWithPrefix } from '../ledger/selection.ts';
import type { NarrowedSearch } from './records.ts';

/**
 * Returns the evictions of a period, including those without a known pod, and says what the search can miss.
 * @param others the ends that were found another way, as in pods and events. They are merged into the result.
 * @throws PrometheusError
 */
export async function findEndHistory(
  { client, scope }: Backend,
  { sinceMs, nowMs, only }: SearchRange & NarrowedSearch,
  others: readonly PodEnd[] = [],
): Promise<EndHistory> {
  const keys = scope.labels.ksm;
  const ofPods = only && [
    labelMatcher(keys.namespace, '=', only.namespace),
    ...podsWithPrefix(only, keys.pod),
  ];
  return mergeEnds(
    joinEvictions(
      await collectEvictions({ client: forHistory(client), scope, timeMs: nowMs, sinceMs, ofPods }),
    ),
    others,
  );
}

/** Returns the pods that had the wanted name, newest first. @throws UsageError if the name is ambiguous, PrometheusError */
export async function findLives(backend: Backend, wanted: WantedPod, range: SearchRange): Promise<PodLife[]> {
  const keys = backend.scope.labels.ksm;
  const lives = await collectPodLives({ ...backend, client: forHistory(backend.client) }, wanted, range);
  if (new Set(lives.map((life) => `${clusterOf(life, keys)}/${life.labels[keys.namespace]}`)).size < 2)
    return lives;
  throw new UsageError(`several pods were named ${wanted.name}`, {
    remedy: 'add -n NAMESPACE, or choose a cluster with --cluster',
  });
}

/** How many pods with one name are examined, such as the current pod of a StatefulSet and its predecessors. */
const maxLives = 3;

/** The end of the newest of these pods whose last samples show one. @throws PrometheusError */
export async function findSampledEnd(
  backend: Backend,
  lives: readonly PodLife[],
  nowMs: number,
): Promise<PodEnd | undefined> {
  const keys = backend.scope.labels.ksm;
  for (const life of lives.slice(0, maxLives)) {
    const end = endInLastSamples(
      await collectLastSamples({ ...backend, client: forHistory(backend.client) }, life, nowMs),
    );
    if (end === undefined) continue;
    const { [keys.namespace]: namespace = '', [keys.pod]: name = '', [keys.uid]: uid } = life.labels;
    return { cluster: clusterOf(life, keys), namespace, name, uid, node: life.labels[keys.node], ...end };
  }
  return undefined;
}
