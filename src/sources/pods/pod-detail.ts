import { describeError, EvictrankError } from '../../base/foundation/errors.ts';
import { listContainers, type PodSpec } from '../../base/kubelet/pod-spec.ts';
import { canceledBy } from '../../base/prometheus/cancellation.ts';
import { isCanceled, PrometheusError } from '../../base/prometheus/failures.ts';
import type { MeasuredSpec } from '../../explain/sizing/request-change.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import { type MemoryByContainer, memoryInStats } from '../../rank/cluster/pods/container-memory.ts';
import { boundsFromSeries } from '../../rank/cluster/pods/namespace-bounds.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import { buildPodDetail, type PodDetail } from '../../rank/cluster/pods/pod-detail.ts';
import { collectContainerUsage } from '../../rank/inputs/containers/container-usage.ts';
import type { Backend, Question } from '../../rank/inputs/queries/ask-in-parts.ts';
import { collectBounds, collectPodDetail } from '../../rank/inputs/refresh/collect.ts';
import { BusyError, createSharedQuestions } from '../shared-questions.ts';
import type { Loaded } from '../source.ts';
import { readContainerMemory } from './container-memory.ts';
import { measuredSpec } from './measured-spec.ts';

/** The containers of a pod, or a sentence that explains why they are unknown. */
export type PodDetailOutcome =
  (PodDetail & { readonly memory?: MemoryByContainer | undefined }) | { readonly unavailable: string };

interface PodDetailBackend extends Backend {
  /** The time of the snapshot that has the pod. If the store lags, the present has no series of it. */
  readonly timeMs: number;
  /** Longest wait for all queries of one pod: a user is waiting for the page. */
  readonly timeoutMs?: number;
  /** Without a window, the peaks of containers are not read. */
  readonly windowMs?: number;
}

/** Doesn't reject if the backend fails: an explanation without containers is better than none. */
export async function askForPodDetail(pod: Pod, backend: PodDetailBackend): Promise<PodDetailOutcome> {
  const { client, scope, timeMs, timeoutMs = 5_000 } = backend;
  try {
    const signal = AbortSignal.timeout(timeoutMs);
    const question = { client, scope, timeMs, signal };
    const [detail, memory, bounds] = await Promise.all([
      readMeasuredDetail(pod, question),
      readContainerMemory(pod, question, backend.windowMs),
      readBounds(pod, question),
    ]);
    return { ...detail, memory, bounds };
  } catch (error) {
    if (!(error instanceof EvictrankError)) throw error;
    const why = isCanceled(error)
      ? `Prometheus did not answer within ${timeoutMs / 1000} s`
      : describeError(error);
    return withoutContainers(why);
  }
}

/** Adds two things from Prometheus to a detail from Kubernetes: the peaks of its containers, and the bounds of its namespace. */
export async function withContainerPeaks(
  detail: PodDetailOutcome,
  pod: Pod,
  { client, scope, timeMs, windowMs }: PodDetailBackend,
): Promise<PodDetailOutcome> {
  if ('unavailable' in detail) return detail;
  const question = { client, scope, timeMs };
  const [scraped, bounds] = await Promise.all([
    readContainerMemory(pod, question, windowMs),
    readBounds(pod, question),
  ]);
  const names = new Set([...(detail.memory?.keys() ?? []), ...(scraped?.keys() ?? [])]);
  const memory = [...names].map((name) => {
    const { peakBytes, peakHeldBytes } = scraped?.get(name) ?? {};
    return [name, { ...detail.memory?.get(name), peakBytes, peakHeldBytes }] as const;
  });
  return { ...detail, memory: new Map(memory), bounds };
}

function withoutContainers(why: string): PodDetailOutcome {
  return { unavailable: `Its containers are not shown: ${why}.` };
}

async function readBounds(pod: Pod, question: Question): Promise<PodDetail['bounds']> {
  try {
    return boundsFromSeries(await collectBounds(pod, question))(pod);
  } catch (error) {
    if (error instanceof PrometheusError) return undefined;
    throw error;
  }
}

async function readMeasuredDetail(pod: Pod, question: Question): Promise<PodDetail> {
  const detail = buildPodDetail(await collectPodDetail({ ...question, pod }));
  return { ...detail, spec: await measure(detail.spec, pod, question) };
}

/** Usage decides which of several containers gets a higher request. If it is unknown, the advice says so. */
async function measure(spec: PodSpec, pod: Pod, question: Question): Promise<MeasuredSpec> {
  const known = { ...spec, isResizePolicyUnknown: true };
  if (listContainers(spec).filter(({ kind }) => kind !== 'init').length < 2) return known;
  try {
    return { ...known, containerUsage: await collectContainerUsage(pod, question) };
  } catch (error) {
    if (error instanceof PrometheusError) return known;
    throw error;
  }
}

export type PodDetailReader = (pod: Pod, timeMs: number, caller?: AbortSignal) => Promise<PodDetailOutcome>;

/** An answer is for one snapshot, which the next refresh replaces. */
const keptSeconds = 60;
/** Reloading a page must not add load to a failing backend. */
const failureKeptSeconds = 10;
/** Further pods are refused instead of queued, so that no explanation waits longer than the timeout. */
const podsAtOnce = 32;

/** Queries Prometheus when a pod is viewed, and caches the answer. */
export function createPodDetailReader(backend: Omit<PodDetailBackend, 'timeMs'>): PodDetailReader {
  const ask = createSharedQuestions<PodDetailOutcome>({
    atOnce: Number.POSITIVE_INFINITY,
    mostOpen: podsAtOnce,
    mostKept: 1_000,
    keptSeconds: (outcome) => ('unavailable' in outcome ? failureKeptSeconds : keptSeconds),
  });
  return async (pod, timeMs, caller) => {
    const key = joinKey(pod.cluster, pod.namespace, pod.name, pod.uid, String(timeMs));
    const question = (signal: AbortSignal): Promise<PodDetailOutcome> =>
      askForPodDetail(pod, { ...backend, timeMs, client: canceledBy(signal, backend.client) });
    try {
      return await ask(key, question, caller);
    } catch (error) {
      if (error instanceof BusyError) return withoutContainers(describeError(error));
      throw error;
    }
  };
}

/** Builds the detail of a pod from the objects of a running cluster, or of kubectl's files. */
export function detailFromObjects({ namespace, name, node }: Pod, { kubernetes }: Loaded): PodDetailOutcome {
  const podResources = kubernetes?.resources
    .get(node)
    ?.find(({ pod }) => pod.namespace === namespace && pod.name === name);
  if (podResources === undefined)
    return { unavailable: 'Containers are missing: a snapshot does not have them.' };
  return {
    spec: measuredSpec(podResources),
    memory: memoryInStats(podResources.stats, podResources.object.volumes),
    isQosClassReported: podResources.object.qosClass !== undefined,
    lastTerminations: podResources.object.terminations,
    restartPolicy: podResources.object.restartPolicy,
    gaps: [],
  };
}
