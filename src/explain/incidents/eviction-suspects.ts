import { compareText } from '../../base/foundation/text.ts';
import { subtract } from '../../base/kubelet/headroom.ts';
import type { Sample, Series } from '../../base/prometheus/client.ts';
import { clusterOf, generationKey, joinKey } from '../../rank/cluster/names/keys.ts';
import type { EvictionInputs } from '../../rank/inputs/incidents/eviction-inputs.ts';
import {
  createdLabel,
  type PeriodInputs,
  type PodTimes,
} from '../../rank/inputs/incidents/eviction-period.ts';
import type { LabelKeys } from '../../rank/inputs/queries/scope.ts';
import type { Interval, Suspect } from './eviction-matching.ts';

/** A pod whose end may have been an eviction. The interval is from its last scrape alive to the next one. */
export interface SuspectPod extends Suspect, Interval {
  readonly pod: Sample;
  readonly createdAtMs: number | undefined;
  readonly replacement: string | undefined;
  readonly wasUnderPressure: boolean;
}

/** These controllers delete evicted pods immediately. */
const quickControllers = ['DaemonSet', 'StatefulSet'];
/** A pod that ends because it is deleted disappears sooner than this. */
const lingerMs = 30_000;
/** The state of a node or controller may be reported this much later than that of its pod. */
const reportDelayMs = 15_000;
/** A kubelet reports pressure with its next update of the node, which the scrape after that shows. */
const pressureDelayMs = 75_000;
/** The kubelet counts an eviction within this time after the containers exit. Their exit time is truncated to seconds. */
const cleanupMs = 3000;

export function nodeKeyOf(one: Pick<Sample, 'labels'>, keys: LabelKeys): string {
  return joinKey(clusterOf(one, keys), one.labels[keys.node]);
}

function generationOf(pod: Sample, keys: LabelKeys): string {
  return joinKey(generationKey(pod, keys), pod.labels[createdLabel]);
}

function idOf(pod: Sample, keys: LabelKeys): string {
  return joinKey(generationOf(pod, keys), pod.labels[keys.node]);
}

/** Pods that ended, except those that a rollout, drain, preemption, deletion or shutdown explains. Oldest first. */
export function findSuspects({ periods, keys }: EvictionInputs): readonly SuspectPod[] {
  // Periods overlap. The later one knows more about what followed.
  const all = new Map(
    periods.flatMap((period) => suspectsIn(period, keys)).map((one) => [idOf(one.pod, keys), one]),
  );
  return [...all.values()].toSorted((a, b) => a.ended.beforeMs - b.ended.beforeMs);
}

function suspectsIn(period: PeriodInputs, keys: LabelKeys): readonly SuspectPod[] {
  const facts = new Map(
    (Object.keys(period.pods) as (keyof PodTimes)[]).map((fact) => [
      fact,
      Map.groupBy(period.pods[fact], (pod) => idOf(pod, keys)),
    ]),
  );
  const states = new Map(
    [period.cordoned, period.notReady, period.underPressure].map((state) => [
      state,
      Map.groupBy(state, (one) => nodeKeyOf(one, keys)),
    ]),
  );
  const timesOf =
    (pod: Sample) =>
    (fact: keyof PodTimes, pick = Math.min): number | undefined => {
      const samples = facts.get(fact)?.get(idOf(pod, keys));
      return samples && Math.round(pick(...samples.map(({ value }) => value)) * 1000);
    };
  const arrivalOf = (pod: Sample): Arrival => ({
    name: pod.labels[keys.pod] ?? '',
    createdAtMs: timesOf(pod)('created'),
    firstSeenMs: timesOf(pod)('firstSeen') ?? 0,
  });
  const families = new Map(
    [...Map.groupBy(period.pods.firstSeen, (pod) => familyOf(pod, keys))].map(([family, pods]) => [
      family,
      pods.map(arrivalOf).sort((a, b) => compareArrivals(a, b) || compareText(a.name, b.name)),
    ]),
  );
  const neighbors = Map.groupBy(period.pods.alive, (pod) => nodeKeyOf(pod, keys));
  return period.pods.lastSeen.flatMap((pod): SuspectPod[] => {
    const timeOf = timesOf(pod);
    const hasCondition = timeOf('terminated') !== undefined;
    // A pod can be evicted before its first scrape. Unlike a rejected pod, it then has the condition.
    const isNew = hasCondition && (timeOf('created') ?? 0) > period.startMs;
    const afterMs = timeOf('lastAlive', Math.max) ?? (isNew ? timeOf('created') : undefined);
    const wasAdmitted = hasCondition || (timeOf('admitted') ?? timeOf('completed')) !== undefined;
    // Skip a pod that ended before this period, or that the kubelet rejected. A rejected pod also has the reason Evicted.
    if (afterMs === undefined || (!wasAdmitted && (timeOf('lastPending', Math.max) ?? 0) >= afterMs))
      return [];
    const replacement = hasController(pod)
      ? replacementOf(arrivalOf(pod), afterMs, families.get(familyOf(pod, keys)) ?? [])
      : undefined;
    const ends = [timeOf('evicted'), timeOf('terminated'), timeOf('finished')].filter(
      (atMs) => atMs !== undefined,
    );
    // A pod that disappears without a replacement was deleted with its controller or node.
    const beforeMs = ends.length > 0 ? Math.min(...ends) : (replacement?.firstSeenMs ?? 0);
    if (beforeMs <= afterMs) return [];

    const holdsThen = ({ timesMs }: Series, delayMs = reportDelayMs): boolean =>
      timesMs.some((atMs) => atMs >= afterMs && atMs <= beforeMs + delayMs);
    const nodeWas = (state: readonly Series[], delayMs?: number): boolean =>
      (states.get(state)?.get(nodeKeyOf(pod, keys)) ?? []).some((one) => holdsThen(one, delayMs));
    const kind = pod.labels.created_by_kind ?? '';
    const isExplained = (): boolean =>
      timeOf('disrupted') !== undefined ||
      (timeOf('deleted') ?? Infinity) <= afterMs ||
      (kind === 'StatefulSet' && nodeWas(period.cordoned)) ||
      period.rollouts.some((rollout) => controls(rollout, pod, keys) && holdsThen(rollout));
    // Older versions of kube-state-metrics export no reason for a pod that exited with 0.
    const staysListed = (): boolean =>
      kind === 'ReplicaSet' &&
      Math.min(timeOf('lastSeen', Math.max) ?? 0, timeOf('deleted') ?? Infinity) >= beforeMs + lingerMs;
    const signOf = (): Suspect['sign'] | undefined => {
      if (timeOf('evicted') !== undefined) return 'status';
      // A kubelet reports NotReady before it ends pods for a shutdown.
      if (nodeWas(period.notReady)) return undefined;
      if (hasCondition) return 'condition';
      return (quickControllers.includes(kind) || staysListed()) && !isExplained() ? 'probable' : undefined;
    };
    const sign = signOf();
    if (sign === undefined) return [];
    const exitMs = timeOf('completed', Math.max) ?? 0;
    const isExitKnown = exitMs > afterMs - cleanupMs && exitMs <= beforeMs;
    const ended = isExitKnown ? { afterMs: exitMs, beforeMs: exitMs + cleanupMs } : { afterMs, beforeMs };
    return [
      {
        pod,
        createdAtMs: timeOf('created'),
        sign,
        hasCondition,
        afterMs,
        beforeMs,
        ended,
        neighborsSeenMs: Math.min(
          ...(neighbors.get(nodeKeyOf(pod, keys)) ?? []).map(({ value }) => Math.round(value * 1000)),
        ),
        replacement: replacement?.name,
        wasUnderPressure: nodeWas(period.underPressure, pressureDelayMs),
      },
    ];
  });
}

function controls(controller: Series, pod: Sample, keys: LabelKeys): boolean {
  const { created_by_kind: kind = '', created_by_name: name } = pod.labels;
  return (
    controller.labels[kind.toLowerCase()] === name &&
    controller.labels[keys.namespace] === pod.labels[keys.namespace] &&
    clusterOf(controller, keys) === clusterOf(pod, keys)
  );
}

/**
 * Returns a key that a pod shares with its replacements. A DaemonSet's replacement has the same node, and a StatefulSet's has the
 * same name.
 */
function familyOf({ labels }: Sample, keys: LabelKeys): string {
  const same = ['created_by_kind', 'created_by_name', keys.namespace, keys.cluster ?? ''];
  if (labels.created_by_kind === 'DaemonSet') same.push(keys.node);
  if (labels.created_by_kind === 'StatefulSet') same.push(keys.pod);
  return joinKey(...same.map((label) => labels[label]));
}

function hasController({ labels }: Sample): boolean {
  return !['', '<none>'].includes(labels.created_by_name ?? '');
}

interface Arrival {
  readonly name: string;
  readonly createdAtMs: number | undefined;
  readonly firstSeenMs: number;
}

/** Sorts pods by their first scrape, and then by their creation time, because one scrape can show several new pods. */
function compareArrivals(a: Arrival, b: Arrival): number {
  return a.firstSeenMs - b.firstSeenMs || (subtract(a.createdAtMs, b.createdAtMs) ?? 0);
}

/** The next pod created by the same controller. @param siblings oldest first. */
function replacementOf(pod: Arrival, afterMs: number, siblings: readonly Arrival[]): Arrival | undefined {
  return siblings.find((other) => other.firstSeenMs > afterMs && compareArrivals(other, pod) > 0);
}
