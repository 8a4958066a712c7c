import { setTimeout as delay } from 'node:timers/promises';
import { evictionIn, type LoggedEviction } from '../../kubelet-log.ts';
import type { ClusterNode } from '../../node.ts';
import type { Tools } from '../../observation.ts';
import { predictLive } from '../../plugin.ts';
import { distanceOf, distanceText } from '../../prediction.ts';
import { until } from '../../processes.ts';
import { type Scenario, thresholdMib } from '../../scenarios.ts';
import { type Eviction, wasRankedFirst } from '../../trial.ts';
import { lastReading, type Reading } from './readings.ts';

/** `actualMib` is what the test had used up, less the amount by which the kubelet found the node below its threshold. */
export interface MeasuredEviction extends Eviction {
  /** Since the prediction. */
  readonly growth: Reading;
}

interface Check {
  readonly eviction: LoggedEviction | undefined;
  /** The last one before the check. */
  readonly reading: Reading;
}

interface Summary {
  readonly pods: readonly {
    readonly podRef: { readonly name: string };
    readonly memory?: { readonly workingSetBytes: number };
  }[];
}

/** MiB from the upper bound, as these pods free all their memory. The kubelet checks memory only every 10 s. */
const steps = [-64, -32, 0, 32];

/** Gets the prediction, then uses up the node's memory until each pod is evicted. */
export async function measureEvictions(
  scenario: Scenario,
  node: ClusterNode,
  tools: Tools,
): Promise<readonly MeasuredEviction[]> {
  await untilFullUsage(scenario, node, tools);
  const live = await until('the prediction', 300, () => predictLive(tools.plugin, node.name));
  const first = lastReading(node.folder);
  tools.say(`predicted: ${live.map(({ pod, distance }) => `${pod} ${distanceText(distance)}`).join(', ')}`);
  const evictions: MeasuredEviction[] = [];
  for (const { pod, distance } of live) {
    if (distance.atMost === undefined) throw new Error(`${pod} has no predicted distance`);
    const { eviction, reading } = await approach(distance.atMost, node);
    if (eviction === undefined) throw new Error(`${pod} was not evicted`);
    const growth = difference(reading, first);
    const actualMib = Math.round(growth.daemonMib - shortfallMib(eviction));
    const left = live.filter((one) => !evictions.some((earlier) => earlier.pod === one.pod));
    evictions.push({
      pod: eviction.pod,
      wasFirst: wasRankedFirst(eviction.pod, left),
      actualMib,
      distance: distanceOf(eviction.pod, live),
      growth,
    });
    tools.say(`evicted: ${eviction.pod} after ${actualMib} MiB, with ${JSON.stringify(growth)}`);
    await until(`the cleanup of ${eviction.pod}`, 300, async () =>
      node.evictionLog().find((line) => line.includes('no resources are starved')),
    );
  }
  return evictions;
}

/** Waits until the kubelet's statistics contain all the memory of the pods. */
async function untilFullUsage(scenario: Scenario, node: ClusterNode, { api }: Tools): Promise<void> {
  await until('the memory usage of the pods', 600, async () => {
    const { pods } = await api.get<Summary>(
      `/api/v1/nodes/${node.name}/proxy/stats/summary?only_cpu_and_memory=true`,
    );
    await delay(15_000);
    return scenario.pods.every(({ name, use, cache }) => {
      const bytes = pods.find(({ podRef }) => podRef.name === name)?.memory?.workingSetBytes;
      return bytes !== undefined && bytes / 2 ** 20 >= use + (cache?.size ?? 0);
    });
  });
}

/** Returns the check that evicts a pod, or the one after the last step. */
async function approach(predictedMib: number, node: ClusterNode): Promise<Check> {
  for (const step of steps) {
    const check = await checkAt(predictedMib + step, node);
    if (check.eviction !== undefined) return check;
  }
  return { eviction: undefined, reading: lastReading(node.folder) };
}

/** Uses this much memory until the kubelet has checked the node. */
function checkAt(mib: number, node: ClusterNode): Promise<Check> {
  node.setMemory('daemon', mib);
  let reading = lastReading(node.folder);
  return until(`the kubelet's check at ${mib} MiB`, 600, async () => {
    const lines = node.evictionLog();
    const [eviction] = lines.flatMap((line) => evictionIn(line) ?? []);
    const hasPassed =
      reading.daemonMib >= mib - 1 && lines.some((line) => line.includes('no resources are starved'));
    if (eviction !== undefined || hasPassed) return { eviction, reading };
    reading = lastReading(node.folder);
    return undefined;
  });
}

function shortfallMib({ message }: LoggedEviction): number {
  const [, amount, unit] = /available: (\d+)(Ki|Mi)/.exec(message) ?? [];
  if (amount === undefined) throw new Error(`The kubelet did not name the available memory: ${message}`);
  return thresholdMib - Number(amount) / (unit === 'Ki' ? 1024 : 1);
}

function difference(later: Reading, earlier: Reading): Reading {
  return {
    daemonMib: later.daemonMib - earlier.daemonMib,
    cacheMib: later.cacheMib - earlier.cacheMib,
    anonymousMib: later.anonymousMib - earlier.anonymousMib,
    scannedPages: later.scannedPages - earlier.scannedPages,
  };
}
