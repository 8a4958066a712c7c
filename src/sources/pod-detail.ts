import NodeCache from 'node-cache';
import type { MeasuredSpec } from '../advice/request-change.ts';
import { joinKey } from '../cluster/keys.ts';
import type { Pod } from '../cluster/pod.ts';
import { buildPodDetail, type PodDetail } from '../cluster/pod-detail.ts';
import { describeError, EvictrankError } from '../foundation/errors.ts';
import type { Clock } from '../foundation/time.ts';
import type { Backend, Question } from '../inputs/ask-in-parts.ts';
import { collectPodDetail } from '../inputs/collect.ts';
import { collectContainerUsage } from '../inputs/container-usage.ts';
import { listContainers, type PodSpec } from '../kubelet/pod-spec.ts';
import { isCanceled, PrometheusError } from '../prometheus/failures.ts';

/** The containers of a pod, or a sentence that explains why they are unknown. */
export type PodDetailOutcome = PodDetail | { readonly unavailable: string };

export interface PodDetailBackend extends Backend {
  readonly clock: Clock;
  /** Longest wait for all queries of one pod: a user is waiting for the page. */
  readonly timeoutMs?: number;
}

/** Doesn't reject if the backend fails: an explanation without containers is better than none. */
export async function askForPodDetail(pod: Pod, backend: PodDetailBackend): Promise<PodDetailOutcome> {
  const { client, scope, clock, timeoutMs = 5_000 } = backend;
  try {
    const signal = AbortSignal.timeout(timeoutMs);
    const question = { client, scope, timeMs: clock(), signal };
    const detail = buildPodDetail(await collectPodDetail({ ...question, pod }));
    return { ...detail, spec: await measure(detail.spec, pod, question) };
  } catch (error) {
    if (!(error instanceof EvictrankError)) throw error;
    const why = isCanceled(error)
      ? `Prometheus did not answer within ${timeoutMs / 1000} s`
      : describeError(error);
    return { unavailable: `Its containers are not shown: ${why}.` };
  }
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

/** @param atMs undefined = now. */
export type PodDetailReader = (pod: Pod, atMs?: number) => Promise<PodDetailOutcome>;

/** Specs hardly change, and a resize should show soon. */
const keptSeconds = 60;
/** Reloading a page must not add load to a failing backend. */
const failureKeptSeconds = 10;
const maxPods = 1_000;

/** Queries Prometheus when a pod is viewed, and caches the answer. */
export function createPodDetailReader(backend: PodDetailBackend): PodDetailReader {
  // Not cloned, because these are promises: simultaneous requests share one query.
  const cache = new NodeCache({ useClones: false, stdTTL: keptSeconds, checkperiod: keptSeconds });
  return (pod, atMs) => {
    const key = joinKey(pod.cluster, pod.namespace, pod.name, pod.uid, atMs?.toString());
    const known = cache.get<Promise<PodDetailOutcome>>(key);
    if (known !== undefined) return known;
    const asked = askForPodDetail(pod, atMs === undefined ? backend : { ...backend, clock: () => atMs });
    if (cache.keys().length < maxPods) cache.set(key, asked);
    asked.then(
      (outcome) => 'unavailable' in outcome && cache.ttl(key, failureKeptSeconds),
      () => cache.del(key),
    );
    return asked;
  };
}
