import { clusterOf } from '../cluster/keys.ts';
import { createContainerHours, workloadText } from '../cluster/workload.ts';
import { joinWorkloadFacts } from '../cluster/workload-facts.ts';
import { describeError } from '../foundation/errors.ts';
import type { Backend } from '../inputs/ask-in-parts.ts';
import { collectReviewInputs } from '../inputs/collect.ts';
import { stagedInputs } from '../inputs/detail-inputs.ts';
import { askContainerHours, hourMs } from '../inputs/hours.ts';
import type { QueryScope } from '../inputs/scope.ts';
import type { PodSpecs } from '../kubernetes/pod-specs.ts';
import type { Sample } from '../prometheus/client.ts';
import { isCanceled, PrometheusError } from '../prometheus/failures.ts';
import type { Snapshot } from '../ranking/snapshot.ts';
import { noFacts, type ReviewFacts } from '../review/workload-sizing.ts';
import { withPrometheus } from './backend.ts';
import { loadSnapshot } from './load.ts';
import { measuredSpec } from './measured-spec.ts';
import { readPodSpecs } from './pod-specs.ts';
import { type PrometheusReading, readPrometheus } from './prometheus.ts';
import type { Loaded, Source, SourceContext, SourceOfNow } from './source.ts';

export interface ReviewReading {
  readonly snapshot: Snapshot;
  readonly facts: ReviewFacts;
}

/**
 * Loads a snapshot with the whole window, and the facts that only a review needs. @throws PrometheusError,
 * SnapshotFileError
 */
export async function readForReview(
  source: Exclude<Source, SourceOfNow>,
  context: SourceContext,
  { needsNodeDays = false } = {},
): Promise<ReviewReading> {
  if (source.kind === 'snapshot')
    return { snapshot: await loadSnapshot(source.file, context), facts: noFacts };
  const { clock } = context;
  const podSpecs = await readPodSpecs(source, context);
  return withPrometheus(source, context, async (backend) => {
    const question = { atMs: clock(), needsWindow: true, needsNodeDays, podSpecs };
    const reading = await readPrometheus(source, backend, question);
    return { snapshot: reading.snapshot, facts: await readReviewFacts({ ...reading, podSpecs }, backend) };
  });
}

/** What a snapshot was ranked with. */
export interface SnapshotHistory extends Pick<PrometheusReading, 'window' | 'sizing'> {
  readonly podSpecs: PodSpecs | undefined;
}

/** The service reviews no larger cluster, because it would hold the hours of every container. */
export const mostReviewedPods = 10_000;

/** @throws PrometheusError if it is canceled */
export async function readReviewFacts(
  { snapshot, window, sizing, podSpecs }: SnapshotHistory & { readonly snapshot: Snapshot },
  backend: Backend,
): Promise<ReviewFacts> {
  const pods = snapshot.nodes.flatMap((node) => node.pods.map(({ pod }) => pod));
  const collected = await collectReviewInputs({
    ...backend,
    timeMs: snapshot.evaluatedAtMs,
    windowMs: snapshot.windowSeconds * 1000,
    isRunning: runningLookup(snapshot, backend.scope),
  });
  const containers = await askContainers(snapshot, pods, backend);
  const joined = joinWorkloadFacts(collected, pods);
  return {
    ...joined,
    specOf: (pod) => podSpecs?.byUid.get(pod.uid ?? '')?.podLevelSpec ?? joined.specOf(pod),
    source: 'prometheus',
    gaps: [...joined.gaps, ...containers.gaps],
    oomKills: sizing.oomKills,
    killedContainers: sizing.killedContainers,
    hasMemoryAutoscaler: sizing.hasMemoryAutoscaler,
    limitBytes: sizing.limitBytes,
    requestRatios: sizing.requestRatios,
    revisionNotes: sizing.revisionNotes,
    workloadHours(workload) {
      const hours = window.workloadHours(workload);
      return hours && sizing.neededHours(workload, hours);
    },
    containerHours(workload) {
      // Containers lack the running hour.
      const needed = (hours: readonly number[]) =>
        sizing.neededContainerHours(workload, [...hours, Number.NaN]).slice(0, -1);
      return new Map([...containers.hoursOf(workload)].map(([name, hours]) => [name, needed(hours)]));
    },
  };
}

/** A running cluster and files have containers, but no history and not the CPU of nodes. */
export function factsFromObjects({ kubernetes }: Pick<Loaded, 'kubernetes'>): ReviewFacts {
  const resources = [...(kubernetes?.resources.values() ?? [])].flat();
  const specs = new Map(resources.map((one) => [one.pod, measuredSpec(one)]));
  return { ...noFacts, specOf: (pod) => specs.get(pod) };
}

function runningLookup({ workloads }: Snapshot, { labels }: QueryScope): (job: Sample) => boolean {
  const keys = labels.ksm;
  const running = new Set(workloads.map(({ workload }) => workloadText(workload)));
  return (job) =>
    running.has(
      workloadText({
        cluster: clusterOf(job, keys),
        namespace: job.labels[keys.namespace] ?? '',
        kind: job.labels.owner_kind ?? '',
        name: job.labels.owner_name ?? '',
      }),
    );
}

/** Hourly peaks of the containers of all current pods. If the query fails, `gaps` has the consequences. */
async function askContainers(
  { evaluatedAtMs, windowSeconds }: Snapshot,
  pods: Parameters<typeof createContainerHours>[0],
  backend: Backend,
): Promise<Pick<ReturnType<typeof createContainerHours>, 'hoursOf'> & { readonly gaps: readonly string[] }> {
  const last = Math.floor(evaluatedAtMs / hourMs);
  const hours = { first: Math.min(last, last - Math.round((windowSeconds * 1000) / hourMs) + 1), last };
  const table = createContainerHours(pods, backend.scope.labels.cadvisor, hours);
  try {
    for await (const { rows } of askContainerHours(backend, pods.length, hours)) table.take(rows);
    return { hoursOf: table.hoursOf, gaps: [] };
  } catch (error) {
    if (!(error instanceof PrometheusError) || isCanceled(error)) throw error;
    return {
      hoursOf: () => new Map(),
      gaps: [`The query for containers failed. ${stagedInputs.container_hours.cost} ${describeError(error)}`],
    };
  }
}
