/**
 * Reads when and where pods ran with a request that has changed since. It samples the same moments as the week of nodes, with the
 * same expression, so each amount is a part of its node's sum. An hour is read again whenever that sum was.
 */

import { type HourRange, hourMs } from '../../base/foundation/time.ts';
import type { Series } from '../../base/prometheus/client.ts';
import { oneOf } from '../../base/prometheus/promql.ts';
import { clusterOf, joinKey } from '../../rank/cluster/names/keys.ts';
import { nameStem } from '../../rank/cluster/names/role.ts';
import { controllerOf, topController } from '../../rank/cluster/workloads/owner.ts';
import { podRequestsQuery } from '../../rank/inputs/pools/pool-queries.ts';
import { askHistoryInParts, type Question } from '../../rank/inputs/queries/ask-in-parts.ts';
import type { LabelKeys } from '../../rank/inputs/queries/scope.ts';
import { addedLabels } from '../../rank/inputs/workloads/role-inputs.ts';
import { type ChangedRequest, creatorKey } from '../../rank/ledger/changed-requests.ts';
import { hoursIn, rangesOf } from '../../rank/ledger/hour-states.ts';
import type { WeekSampling } from '../../rank/ledger/pool-week.ts';
import { askSteps } from './steps.ts';

/** One pod held this request in every sample from the first to the last. */
export interface PodSpan {
  /** The node's cluster and name. */
  readonly node: string;
  readonly requestBytes: number;
  readonly firstMs: number;
  lastMs: number;
}

interface EarlierPods {
  readonly hours: HourRange;
  readonly readAtMs: number;
  readonly spans: readonly PodSpan[];
}

/** The keys are those of `ChangedRequest`. */
export type KnownPods = Map<string, EarlierPods>;

/** A query covers at most this many steps, which bounds the size of its answer. */
const maxSteps = 576;

/** Updates `known`. After a failure, the next call continues. @throws PrometheusError */
export async function readEarlierPods(
  question: Question,
  all: readonly ChangedRequest[],
  { requestsMs: stepMs, readTimesMs }: WeekSampling,
  known: KnownPods,
): Promise<void> {
  const { scope, timeMs } = question;
  const wanted = new Set(all.map(({ key }) => key));
  for (const key of known.keys()) if (!wanted.has(key)) known.delete(key);
  const firstHour = Math.min(...readTimesMs.keys());
  function dueHours({ key, hours }: ChangedRequest): number[] {
    const read = known.get(key);
    return hoursIn({ first: Math.max(firstHour, hours.first), last: hours.last }).filter((hour) => {
      const sumReadAtMs = readTimesMs.get(hour);
      if (sumReadAtMs === undefined) return false;
      return !read || hour < read.hours.first || hour > read.hours.last || sumReadAtMs > read.readAtMs;
    });
  }
  const hoursAtOnce = (maxSteps * stepMs) / hourMs;
  const due = all.filter((change) => dueHours(change).length > 0);
  // Pods are selected by namespace, because an operator may give them any name, and a list of names can be too long for a URL.
  for (const [namespace, changes] of Map.groupBy(due, ({ creator }) => creator.namespace)) {
    const matcher = oneOf(scope.labels.ksm.namespace, [namespace]);
    const keyOf = creatorLookup(changes, scope.labels.ksm);
    const spans = new Map(changes.map(({ key }) => [key, known.get(key)?.spans ?? []]));
    for (const hours of rangesOf(new Set(changes.flatMap(dueHours)), hoursAtOnce)) {
      const pods = await askHistoryInParts(scope.labels.ksm.pod, (matchers) =>
        askSteps(podRequestsQuery(scope, [matcher, ...matchers]), { ...question, hours, stepMs }),
      );
      const byCreator = Map.groupBy(pods, keyOf);
      for (const [key, old] of spans) {
        const found = (byCreator.get(key) ?? []).flatMap((pod) => spansOf(pod, scope.labels.ksm, stepMs));
        spans.set(key, [...outside(old, hours, stepMs), ...found]);
      }
    }
    for (const { key, hours } of changes) {
      const inWindow = spans.get(key)?.filter(({ lastMs }) => lastMs > (firstHour - 1) * hourMs) ?? [];
      known.set(key, { hours, readAtMs: timeMs, spans: inWindow });
    }
  }
}

/** The ledger forgets the owners of Jobs. A CronJob names a Job after the minute of its run, and other owners add a random suffix. */
function creatorLookup(changes: readonly ChangedRequest[], keys: LabelKeys): (pod: Series) => string {
  const byName = Map.groupBy(changes, ({ creator }) =>
    joinKey(creator.cluster, creator.namespace, creator.name),
  );
  return (pod) => {
    const { [keys.pod]: podName = '', [keys.namespace]: namespace = '' } = pod.labels;
    const cluster = clusterOf(pod, keys);
    function ownerOfJob(job: string): ChangedRequest | undefined {
      const [, name, suffix = ''] = /^(.*)-(\w+)$/.exec(job) ?? [];
      const isScheduled = /^\d{8,}$/.test(suffix);
      return byName
        .get(joinKey(cluster, namespace, name))
        ?.find(({ creator, isBuiltIn }) => (isScheduled ? creator.kind === 'CronJob' : !isBuiltIn));
    }
    const controller = controllerOf(pod);
    const creator = topController(
      podName,
      controller,
      (kind, name) => (kind === 'Job' ? ownerOfJob(name)?.creator : undefined),
      { groupLabels: addedLabels(pod, 'pod_group'), roleLabels: addedLabels(pod, 'pod_role') },
    );
    const stem = controller && nameStem(podName, controller.kind, controller.name);
    return creatorKey({ cluster, namespace, ...creator }, stem);
  };
}

function spansOf(pod: Series, keys: LabelKeys, stepMs: number): readonly PodSpan[] {
  const node = joinKey(clusterOf(pod, keys), pod.labels[keys.node]);
  const spans: PodSpan[] = [];
  for (const [i, atMs] of pod.timesMs.entries()) {
    const requestBytes = pod.values[i] ?? Number.NaN;
    const last = spans.at(-1);
    if (last?.requestBytes === requestBytes && atMs - last.lastMs <= stepMs) last.lastMs = atMs;
    else if (requestBytes >= 0) spans.push({ node, requestBytes, firstMs: atMs, lastMs: atMs });
  }
  return spans;
}

/** Returns the parts of the spans that lie before or after the hours. */
function outside(spans: readonly PodSpan[], { first, last }: HourRange, stepMs: number): readonly PodSpan[] {
  return spans
    .flatMap((span) => [
      { ...span, lastMs: Math.min(span.lastMs, (first - 1) * hourMs) },
      { ...span, firstMs: Math.max(span.firstMs, last * hourMs + stepMs) },
    ])
    .filter(({ firstMs, lastMs }) => firstMs <= lastMs);
}
