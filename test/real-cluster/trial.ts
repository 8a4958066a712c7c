import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { KubernetesApi, PodObject } from './kubernetes-api.ts';
import type { ClusterNode } from './node.ts';
import { type KubernetesObjects, readObjects } from './objects.ts';
import { scrapeMs } from './observers.ts';
import { compareWithPlugin, type Plugin, showSession } from './plugin.ts';
import { manifest, runtimeClass } from './pods.ts';
import {
  type Distance,
  distanceOf,
  distanceText,
  type PredictedPod,
  predict,
  unknownDistance,
} from './prediction.ts';
import { until } from './processes.ts';
import { stepMs } from './recording.ts';
import type { PodRow, Scenario } from './scenarios.ts';

export interface Eviction {
  readonly pod: string;
  /** Whether evictrank ranked it first among the remaining pods just before. */
  readonly wasFirst: boolean;
  /** How much memory the test had used up when the kubelet chose the pod. */
  readonly actualMib: number;
  /** Distance that evictrank predicted before the test used up memory. */
  readonly distance: Distance;
}

export interface Trial {
  readonly scenario: string;
  readonly predictedAtMs: number;
  readonly endedAtMs: number;
  readonly evictions: readonly Eviction[];
  /** Pods that should have been evicted. */
  readonly missing: readonly string[];
}

/** This close to a predicted bound, the test uses up memory slowly, to measure the error of the prediction. */
const marginMib = 16;
const tickMs = 250;
/** The kubelet checks memory every 10 s (`evictionMonitoringPeriod`), or earlier if the kernel notifies it. */
const monitoringMs = 12_000;
/** The kubelet waits this long for the cleanup of an evicted pod before it evicts another one (`podCleanupTimeout`). */
const cleanUpMs = 30_000;

/** Starts the pods, gets the prediction, then uses up the node's memory until the kubelet has evicted every pod it can. */
export async function runTrial(
  scenario: Scenario,
  node: ClusterNode,
  { api, plugin, say }: { api: KubernetesApi; plugin: Plugin; say: (line: string) => void },
): Promise<{ readonly result: Trial; readonly objects: KubernetesObjects }> {
  await createPods(scenario, node, api);
  await until(`the pods of ${scenario.name}`, 300, async () => {
    const { items } = await api.get<{ items: PodObject[] }>(`/api/v1/namespaces/${scenario.name}/pods`);
    return scenario.pods.every((row) => items.some((pod) => hasState(pod, row))) || undefined;
  });
  const predicted = await settledPrediction(scenario, node);
  // Waits for the time of the next sample in the recording, so that it contains the state of the prediction.
  const predictedAtMs = Math.ceil(Date.now() / stepMs) * stepMs;
  await delay(predictedAtMs - Date.now());
  const objects = await readObjects(scenario.name, node.name, api);
  const evictable = predicted.filter(({ rank }) => rank !== undefined);
  await compareWithPlugin(plugin, node.name, predicted);
  if (scenario.name === 'mixed') {
    // Brings the node close to its first eviction, so that the output is more interesting.
    node.setMemory('daemon', (predicted[0]?.distance.atLeast ?? 0) - 2 * marginMib);
    await delay(2 * monitoringMs);
    await showSession(plugin, node.name, 'api');
    node.setMemory('daemon', 1);
  }
  say(`predicted: ${evictable.map(({ pod, distance }) => `${pod} ${distanceText(distance)}`).join(', ')}`);

  const evictions: Eviction[] = [];
  const isLeft = ({ pod }: { pod: string }): boolean => !evictions.some((eviction) => eviction.pod === pod);
  const growing = scenario.pods.find(({ name }) => name === scenario.growing);
  const base = growing?.use ?? 1;
  let latest = predicted;
  let askedMs = 0;
  let taken = 0;
  // The state when the kubelet chose each pod. Killing it takes a while, and it may choose the next one before.
  let choice = { takenMib: 0, left: predicted };
  const choices = new Map<string, typeof choice>();
  /** Past a predicted bound, memory use stays constant until then. Otherwise, the next eviction would seem late. */
  let pausedUntilMs = performance.now();
  const pause = (ms: number): void => {
    pausedUntilMs = performance.now() + ms;
  };
  if (growing?.request !== undefined) {
    // Its rank changes once it exceeds its request. evictrank sees that after the next scrapes.
    taken = growing.request - base + marginMib;
    node.setMemory(growing.name, base + taken);
    await delay(2 * monitoringMs);
  }
  node.evictionLog();
  // The trial ends if the growing pod is evicted, because nothing else uses up memory.
  while (evictable.some(isLeft) && isLeft({ pod: scenario.growing ?? '' })) {
    await delay(tickMs);
    for (const line of node.evictionLog()) {
      const [, chosen] = /ranked for eviction" pods=\["[^/]+\/([^"]+)"/.exec(line) ?? [];
      if (chosen !== undefined) {
        // A pod is gone once the kubelet has chosen it and no longer lists it.
        const isGone = (pod: string): boolean => choices.has(pod) && !line.includes(`/${pod}"`);
        choice = { takenMib: taken, left: latest.filter((one) => isLeft(one) && !isGone(one.pod)) };
        choices.set(chosen, choice);
        pause(monitoringMs);
      }
      if (/waiting for pod to be cleaned up/.test(line)) pause(cleanUpMs);
      if (/successfully cleaned up/.test(line)) pause(monitoringMs);
      const pod = evictedIn(line);
      if (pod === undefined || !isLeft({ pod })) continue;
      const { takenMib, left } = choices.get(pod) ?? choice;
      const wasFirst = wasRankedFirst(pod, left);
      const distance = distanceOf(pod, predicted);
      evictions.push({ pod, wasFirst, actualMib: takenMib, distance });
      const verdict = wasFirst ? '' : ', NOT ranked first';
      say(`evicted: ${pod} after ${takenMib} MiB, predicted ${distanceText(distance)}${verdict}`);
    }
    if (performance.now() - askedMs > 1000) {
      askedMs = performance.now();
      latest = (await predict(node.name)) ?? latest;
    }
    const next = evictable.find(isLeft)?.distance ?? unknownDistance;
    const isPast = taken >= (next.atLeast ?? 0);
    const isPaused = isPast && performance.now() < pausedUntilMs;
    const step = isPaused ? 0 : nextStep(taken, next);
    if (step === 0 && performance.now() > pausedUntilMs + monitoringMs) break;
    taken += step;
    const isJustOver = taken === (next.atMost ?? next.atLeast ?? 0) + 2;
    if (step > 0 && (isJustOver || (isPast && scenario.reactsSlowly))) pause(monitoringMs);
    node.setMemory(scenario.growing ?? 'daemon', base + taken);
  }
  const missing = evictable.filter(isLeft);
  const isOver = !isLeft({ pod: scenario.growing ?? '' });
  if (scenario.name === 'mixed') {
    const path = 'jsonpath={.status.message}';
    const message = await plugin.run('get', 'pod', '-n', scenario.name, `${evictions[0]?.pod}`, '-o', path);
    console.log(
      `$ kubectl evictrank message '${message}'\n${await plugin.run('evictrank', 'message', message)}`,
    );
  }
  // Waits until the recording contains the last eviction.
  await delay(stepMs + scrapeMs);
  const result: Trial = {
    scenario: scenario.name,
    predictedAtMs,
    endedAtMs: Date.now(),
    evictions,
    missing: isOver ? [] : missing.map(({ pod }) => pod),
  };
  return { result, objects };
}

export function wasRankedFirst(pod: string, left: readonly PredictedPod[]): boolean {
  const first = Math.min(...left.map(({ rank = Infinity }) => rank));
  return left.some((one) => one.pod === pod && one.rank === first);
}

/** How many MiB to use up next: few near the predicted bounds, more elsewhere, and 0 beyond the upper bound. */
function nextStep(takenMib: number, { atLeast, atMost }: Distance): number {
  const low = atLeast ?? atMost ?? takenMib - marginMib;
  const high = atMost ?? low;
  if (takenMib < low - marginMib) return Math.min(low - marginMib - takenMib, 64);
  if (takenMib >= high + marginMib) return 0;
  return takenMib < low + marginMib || takenMib >= high - marginMib ? 1 : 4;
}

async function createPods(scenario: Scenario, node: ClusterNode, api: KubernetesApi): Promise<void> {
  await api.create('/api/v1/namespaces', { metadata: { name: scenario.name } });
  for (const row of scenario.pods) {
    const pod = manifest(row, scenario.name, node);
    if (row.overhead !== undefined) {
      await api.create('/apis/node.k8s.io/v1/runtimeclasses', runtimeClass(row.overhead));
    }
    if (row.isStatic)
      writeFileSync(join(node.folder, 'static-pods', `${row.name}.json`), JSON.stringify(pod));
    // On kind, pods are rejected until the namespace has its service account.
    else
      await until(`pod ${row.name}`, 30, async () => {
        await api.create(`/api/v1/namespaces/${scenario.name}/pods`, pod);
        return true;
      });
  }
}

function hasState({ metadata, status }: PodObject, { name, state, isStatic }: PodRow): boolean {
  if (metadata.name !== name && !(isStatic && metadata.name.startsWith(`${name}-`))) return false;
  const main = status.containerStatuses?.[0];
  switch (state) {
    case 'crashing':
      // After four restarts, the kubelet waits 160 s before the next one, which is longer than the trial.
      return (main?.restartCount ?? 0) >= 4 && main?.state.waiting !== undefined;
    case 'without image':
      return main?.state.waiting?.reason === 'ErrImageNeverPull';
    case 'initializing':
      return status.initContainerStatuses?.[0]?.state.running !== undefined;
    default:
      return status.containerStatuses?.every(({ ready }) => ready) ?? false;
  }
}

/** Waits until the prediction has not changed for two refreshes, because scrapes and refreshes lag behind. */
async function settledPrediction(
  { pods }: Scenario,
  { name }: ClusterNode,
): Promise<readonly PredictedPod[]> {
  const deadlineMs = performance.now() + 90_000;
  let last: readonly PredictedPod[] | undefined;
  for (let same = 0; same < 2; ) {
    if (performance.now() > deadlineMs)
      throw new Error(`the prediction for ${name} keeps changing: ${JSON.stringify(last)}`);
    await delay(5_000);
    const next = await predict(name);
    const isSame = next?.length === pods.length && next.every((pod, index) => isClose(pod, last?.[index]));
    same = isSame ? same + 1 : 0;
    last = next;
  }
  return last ?? [];
}

function isClose(one: PredictedPod, other: PredictedPod | undefined): boolean {
  return one.pod === other?.pod && Math.abs((one.usageMib ?? 0) - (other.usageMib ?? 0)) <= 2;
}

/**
 * The evicted pod, if this line of the kubelet's log reports one, in the format before 1.23 or since. If killing a pod takes
 * long, the kubelet logs a failure although the pod is evicted.
 */
function evictedIn(line: string): string | undefined {
  const [, older, newer] =
    /pod (\S+)_\S+ (?:is evicted|failed to evict)|pod (?:is evicted|failed to evict).* pod="[^/]*\/([^"]*)"/.exec(
      line,
    ) ?? [];
  return older ?? newer;
}
