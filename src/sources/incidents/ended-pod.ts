/** Finds out how a named pod ended. The name is `namespace/name`, or a bare name if that is unique. */
import { kubectl, nameInTarget } from '../../explain/commands/spelling.ts';
import { endingTitle } from '../../explain/incidents/ending-wording.ts';
import { lastEndOfPod } from '../../explain/incidents/last-end.ts';
import { isScrapedEviction, type PodEnd } from '../../explain/incidents/pod-end.ts';
import type { PodName } from '../../rank/cluster/pods/pod-identity.ts';
import type { WantedPod } from '../../rank/inputs/incidents/last-samples.ts';
import type { Backend } from '../../rank/inputs/queries/ask-in-parts.ts';
import { withPrometheus } from '../backend.ts';
import type { Loaded, Source, SourceContext, SourceWithoutHistory } from '../source.ts';
import { findKills } from './kill-list.ts';
import { type HistoryContext, readObjectEnds } from './object-ends.ts';
import { findEndHistory, findLives, findSampledEnd } from './series-ends.ts';

/** How far back Prometheus is searched. */
const searchedMs = 7 * 86_400_000;

/**
 * Undefined if a pod with this name is on a node now, or if no record shows an end.
 * @throws UsageError if the name is ambiguous, PrometheusError, SourceError, KubernetesApiError
 */
export async function findEndedPod(
  wanted: string,
  source: Source,
  loaded: Loaded,
  context: SourceContext,
): Promise<PodEnd | undefined> {
  const isWanted = hasName(wanted);
  const known = loaded.ends?.filter(isWanted) ?? [];
  if (loaded.snapshot.nodes.some(({ pods }) => pods.some(({ pod }) => isWanted(pod)))) {
    const stopping = known.find(
      ({ cause, report }) => cause !== 'oom_killed' && report?.object?.phase === 'Running',
    );
    if (stopping !== undefined) context.note(`${endingTitle(stopping)} Its status is still Running.`);
    return undefined;
  }
  const [name, namespace] = wanted.split('/').reverse();
  if (!name) return undefined;
  if (source.kind === 'prometheus') {
    const nowMs = context.clock();
    const end = await withPrometheus(source, context, (backend) =>
      endInSeries(backend, { namespace, name }, nowMs),
    );
    if (end !== undefined && isScrapedEviction(end))
      context.note(
        `to see why, run: ${kubectl(['evictrank', 'evictions', nameInTarget(`${end.namespace}/${name}`, end, loaded.snapshot)], loaded.snapshot)}`,
      );
    return end;
  }
  if (known.length > 0 || source.kind !== 'live') return lastEndOfPod(known);
  const { ends, failures } = await readObjectEnds(source, context, { namespace, name });
  for (const failure of failures) context.note(failure);
  return lastEndOfPod(ends.filter(isWanted));
}

async function endInSeries(backend: Backend, wanted: WantedPod, nowMs: number): Promise<PodEnd | undefined> {
  const range = { sinceMs: nowMs - searchedMs, nowMs };
  const lives = await findLives(backend, wanted, range);
  if (lives.length === 0) return undefined;
  const sampled = await findSampledEnd(backend, lives, nowMs);
  const { ends } = await findEndHistory(backend, range, sampled && [sampled]);
  const end = lastEndOfPod(
    ends.filter(
      ({ namespace, name }) => name === wanted.name && namespace === (wanted.namespace ?? namespace),
    ),
  );
  if (end?.cause !== 'oom_killed') return end;
  const isWanted = (kill: PodEnd): boolean => kill.name === end.name;
  const { kills } = await findKills(backend, { ...range, namespace: end.namespace }, { isWanted });
  return kills[0] ?? end;
}

interface PodInObjects {
  /** A pod with this name is on a node, and has not finished. */
  readonly isActive: boolean;
  /** Undefined for an active pod. */
  readonly end: PodEnd | undefined;
  /** What the source can miss. */
  readonly limit: string;
}

/**
 * Looks for the pod in a source that has no usage, and so gives no snapshot.
 * @throws UsageError if the name is ambiguous, SourceError
 */
export async function findPodInObjects(
  wanted: string,
  source: SourceWithoutHistory,
  context: HistoryContext,
): Promise<PodInObjects> {
  const { ends, active, failures, limit } = await readObjectEnds(source, context, {});
  for (const failure of failures) context.note(failure);
  if (failures.length > 0) context.markFailed();
  const isActive = active.some(hasName(wanted));
  return { isActive, end: isActive ? undefined : lastEndOfPod(ends.filter(hasName(wanted))), limit };
}

function hasName(wanted: string): (pod: PodName) => boolean {
  return ({ namespace, name }) => wanted === name || wanted === `${namespace}/${name}`;
}
