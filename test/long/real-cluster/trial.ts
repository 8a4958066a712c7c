import { setTimeout as delay } from 'node:timers/promises';
import { evictionIn, killedIn, type LoggedEviction } from './kubelet-log.ts';
import type { ClusterNode } from './node.ts';
import type { KubernetesObjects } from './objects.ts';
import { type Observation, observe, type Tools } from './observation.ts';
import { type Distance, distanceOf, distanceText, type PredictedPod, unknownDistance } from './prediction.ts';
import type { Scenario } from './scenarios.ts';

export interface Eviction {
  readonly pod: string;
  /** Whether evictrank ranked it first among the remaining pods. */
  readonly wasFirst: boolean;
  /** The same for the service, if it was asked in addition to the plugin. */
  readonly wasFirstInService?: boolean;
  /** How much memory the test had used up when the kubelet chose the pod. */
  readonly actualMib: number;
  /** Distance that evictrank predicted before the test used up memory. */
  readonly distance: Distance;
  /** True if the kubelet chose it while it was killing another pod, whose memory was not free yet. It is then early. */
  readonly isDuringKill?: true;
}

export interface Trial {
  readonly scenario: string;
  readonly predictedAtMs: number;
  readonly endedAtMs: number;
  readonly evictions: readonly Eviction[];
  /** Pods that should have been evicted. */
  readonly missing: readonly string[];
}

export interface TrialRecord {
  readonly result: Trial;
  /** At the time of the prediction. */
  readonly objects: KubernetesObjects;
}

/** A trial that has ended. Its prediction stays in force until the next one. */
export interface EndedTrial {
  readonly result: Trial;
  readonly before: Observation;
}

/** This close to a predicted bound, the test uses up memory slowly, to measure the error of the prediction. */
const marginMib = 16;
/** The test gives up this far beyond a predicted bound. */
const overshootMib = 100;
const tickMs = 250;
/** The kubelet checks memory every 10 s (`evictionMonitoringPeriod`), or earlier if the kernel notifies it. */
const monitoringMs = 15_000;
/** The kubelet waits this long for the cleanup of an evicted pod before it evicts another one (`podCleanupTimeout`). */
const cleanUpMs = 30_000;

/** Gets the prediction, then uses up the node's memory until the kubelet has evicted every pod it can. */
export async function runTrial(scenario: Scenario, node: ClusterNode, tools: Tools): Promise<EndedTrial> {
  const growing = scenario.pods.find(({ name }) => name === scenario.growing);
  // The rank of a growing pod changes once it exceeds its request, so the prediction is made after that.
  const baseMib = growing?.request === undefined ? (growing?.use ?? 1) : growing.request + marginMib;
  const take = (mib: number): void => node.setMemory(scenario.growing ?? 'daemon', baseMib + mib);
  take(0);
  const before = await observe(scenario.name, node.name, tools);
  const evictable = before.live.filter(({ rank }) => rank !== undefined);
  tools.say(
    `predicted: ${evictable.map(({ pod, distance }) => `${pod} ${distanceText(distance)}`).join(', ')}`,
  );

  const evictions: Eviction[] = [];
  const isLeft = ({ pod }: { pod: string }): boolean => !evictions.some((eviction) => eviction.pod === pod);
  // The trial ends if the growing pod is evicted, because nothing else uses up memory.
  const canGrow = (): boolean => isLeft({ pod: scenario.growing ?? '' });
  const pace = startPace(scenario);
  const beingKilled = new Set<string>();
  let takenMib = 0;
  node.evictionLog();
  while (evictable.some(isLeft) && canGrow()) {
    await delay(tickMs);
    for (const line of node.evictionLog()) {
      pace.read(line);
      beingKilled.delete(killedIn(line) ?? '');
      const logged = evictionIn(line);
      if (logged === undefined || !isLeft(logged)) continue;
      const judged = judgedEviction(logged.pod, takenMib, before, evictions);
      evictions.push(beingKilled.size > 0 ? { ...judged, isDuringKill: true } : judged);
      beingKilled.add(logged.pod);
      tools.say(`evicted: ${logged.pod} after ${takenMib} MiB`);
    }
    const next = pace.next(takenMib, evictable.find(isLeft)?.distance ?? unknownDistance);
    if (next === undefined) break;
    takenMib = next;
    take(takenMib);
  }
  const missing = canGrow() ? evictable.filter(isLeft).map(({ pod }) => pod) : [];
  return {
    result: {
      scenario: scenario.name,
      predictedAtMs: before.atMs,
      endedAtMs: Date.now(),
      evictions,
      missing,
    },
    before,
  };
}

/**
 * Adds the evictions that a trial did not wait for, each judged by the last prediction before it.
 * @param logged all evictions of the node, oldest first.
 */
export function withLaterEvictions(
  trials: readonly EndedTrial[],
  logged: readonly Pick<LoggedEviction, 'pod' | 'timeMs'>[],
): readonly TrialRecord[] {
  return trials.map(({ result, before }, index) => {
    const untilMs = trials[index + 1]?.result.predictedAtMs ?? Infinity;
    const own = logged.filter(({ timeMs }) => timeMs >= result.predictedAtMs && timeMs < untilMs);
    const evictions = [...result.evictions];
    for (const { pod } of own.slice(evictions.length))
      evictions.push(judgedEviction(pod, evictions.at(-1)?.actualMib ?? 0, before, evictions));
    return { result: { ...result, evictions }, objects: before.objects };
  });
}

export function judgedEviction(
  pod: string,
  actualMib: number,
  { live, served }: Observation,
  earlier: readonly Eviction[],
): Eviction {
  const isLeft = (one: PredictedPod): boolean => !earlier.some((eviction) => eviction.pod === one.pod);
  return {
    pod,
    wasFirst: wasRankedFirst(pod, live.filter(isLeft)),
    wasFirstInService: wasRankedFirst(pod, served.filter(isLeft)),
    actualMib,
    distance: distanceOf(pod, live),
  };
}

/** Uses up memory no faster than the kubelet reacts. Otherwise, evictions would seem early or late. */
interface Pace {
  /** Takes a line of the kubelet's log into account. */
  read(line: string): void;
  /** The MiB to use after this tick. Undefined if the predicted eviction does not happen. */
  next(takenMib: number, predicted: Distance): number | undefined;
}

function startPace({ reactsSlowly }: Scenario): Pace {
  const after = (ms: number): number => performance.now() + ms;
  /** Until then, an evicted pod may still hold its memory. */
  let killedAtMs = 0;
  /** Past a predicted bound, memory use stays constant until then. */
  let checkedAtMs = 0;
  return {
    read(line) {
      if (evictionIn(line) !== undefined) killedAtMs = after(2 * cleanUpMs);
      if (killedIn(line) !== undefined) [killedAtMs, checkedAtMs] = [after(4_000), after(monitoringMs)];
      if (/waiting for pod to be cleaned up/.test(line)) checkedAtMs = after(cleanUpMs);
      if (/successfully cleaned up/.test(line)) checkedAtMs = after(monitoringMs);
    },
    next(takenMib, predicted) {
      const isPast = takenMib >= (predicted.atLeast ?? 0);
      if (performance.now() < Math.max(killedAtMs, isPast ? checkedAtMs : 0)) return takenMib;
      const step = nextStep(takenMib, predicted);
      if (step === 0) return undefined;
      const isOver = takenMib + step >= (predicted.atMost ?? predicted.atLeast ?? 0) + 2;
      if (isOver || (isPast && reactsSlowly)) checkedAtMs = after(monitoringMs);
      return takenMib + step;
    },
  };
}

export function wasRankedFirst(pod: string, left: readonly PredictedPod[]): boolean {
  const first = Math.min(...left.map(({ rank = Infinity }) => rank));
  return left.some((one) => one.pod === pod && one.rank === first);
}

/** How many MiB to use up next: few near the predicted bounds, more elsewhere, and 0 far beyond the upper bound. */
function nextStep(takenMib: number, { atLeast, atMost }: Distance): number {
  const low = atLeast ?? atMost ?? takenMib - marginMib;
  const high = atMost ?? low;
  if (takenMib < low - marginMib) return Math.min(low - marginMib - takenMib, 64);
  if (takenMib >= high + overshootMib) return 0;
  if (takenMib >= high + 2) return takenMib - high;
  return takenMib < low + marginMib || takenMib >= high - marginMib ? 1 : 4;
}
