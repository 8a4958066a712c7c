import { clusterOf } from '../cluster/keys.ts';
import { UsageError } from '../foundation/errors.ts';
import type { Ending } from '../history/endings.ts';
import type { Eviction } from '../history/evictions.ts';
import { rulesOutEviction } from '../history/unrecorded-evictions.ts';
import type { Backend } from '../inputs/ask-in-parts.ts';
import {
  collectEnding,
  collectPodLives,
  type EndingInputs,
  type Period,
  type WantedPod,
} from '../inputs/ending-inputs.ts';
import { endingCause } from '../kubelet/ending-cause.ts';
import { findEvictions } from './past.ts';

/** The current pod of a StatefulSet and its predecessors. */
const mostLives = 3;

/**
 * How a pod ended, according to Prometheus. Undefined if no series shows it.
 * @param known the evictions of the period, if they have been read.
 * @throws UsageError if the name is ambiguous, PrometheusError
 */
export async function findPastEnding(
  backend: Backend,
  wanted: WantedPod,
  period: Period,
  known?: readonly Eviction[],
): Promise<Ending | undefined> {
  const keys = backend.scope.labels.ksm;
  const lives = await collectPodLives(backend, wanted, period);
  if (lives.length === 0) return undefined;
  if (new Set(lives.map((life) => `${clusterOf(life, keys)}/${life.labels[keys.namespace]}`)).size > 1) {
    throw new UsageError(`several pods were named ${wanted.name}`, {
      remedy: 'add -n NAMESPACE, or choose a cluster with --prometheus.selector',
    });
  }
  const evictions = known ?? (await findEvictions(backend, period));
  for (const life of lives.slice(0, mostLives)) {
    const pod = {
      cluster: clusterOf(life, keys),
      namespace: life.labels[keys.namespace] ?? '',
      name: wanted.name,
      node: life.labels[keys.node],
    };
    const found = causeOf(await collectEnding(backend, life, period.nowMs));
    const eviction = evictions.find(
      (one) => one.namespace === pod.namespace && one.name === pod.name && one.node === pod.node,
    );
    if (eviction !== undefined && !rulesOutEviction(found)) {
      const { evidence, workload, beforeMs } = eviction;
      return { ...pod, cause: 'evicted', evidence, workload, atMs: beforeMs };
    }
    // An ended pod keeps its series until it is deleted, so the last sample doesn't date the end.
    if (found !== undefined) return { ...pod, ...found, atMs: undefined };
  }
  return undefined;
}

type FoundCause = Pick<Ending, 'cause' | 'evidence' | 'container'>;

function causeOf({
  reasons,
  oomKilledContainer: container,
  hasLeftCordonedNode,
}: EndingInputs): FoundCause | undefined {
  const cause = endingCause({ reasons });
  // Without the message, the reason Evicted may also be a rejection. Only the history tells them apart.
  if (cause !== undefined) return { cause, evidence: cause === 'evicted' ? 'probable' : 'status' };
  if (hasLeftCordonedNode) return { cause: 'drained', evidence: 'probable' };
  return container === undefined ? undefined : { cause: 'oom_killed', evidence: 'status', container };
}
