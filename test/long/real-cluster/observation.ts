import { setTimeout as delay } from 'node:timers/promises';
import type { KubernetesApi } from './kubernetes-api.ts';
import { type KubernetesObjects, readObjects } from './objects.ts';
import { type Plugin, predictLive } from './plugin.ts';
import { type PredictedPod, predict } from './prediction.ts';
import { until } from './processes.ts';
import { stepMs } from './recording.ts';

/** A node before the test uses up its memory. */
export interface Observation {
  readonly atMs: number;
  readonly objects: KubernetesObjects;
  /** By the plugin, from the kubelet. */
  readonly live: readonly PredictedPod[];
  /** By the service, from Prometheus. Empty if it does not rank the node. */
  readonly served: readonly PredictedPod[];
}

export interface Tools {
  readonly api: KubernetesApi;
  readonly plugin: Plugin;
  say(line: string): void;
}

/** Waits until memory use is steady and scraped, then asks for predictions. */
export async function observe(namespace: string, node: string, { api, plugin }: Tools): Promise<Observation> {
  let lastBytes = 0;
  await until(`steady memory use on ${node}`, 300, async () => {
    const { pods } = await api.get<{ pods: { memory?: { workingSetBytes?: number } }[] }>(
      `/api/v1/nodes/${node}/proxy/stats/summary`,
    );
    const bytes = pods.reduce((sum, { memory }) => sum + (memory?.workingSetBytes ?? 0), 0);
    const isSteady = Math.abs(bytes - lastBytes) < 3 * 2 ** 20;
    lastBytes = bytes;
    await delay(7_000);
    return isSteady;
  });
  await delay(stepMs / 2);
  const atMs = Date.now();
  const objects = await readObjects(namespace, node, api);
  const live = await until(`the plugin to rank ${node}`, 120, () => predictLive(plugin, node));
  const served = await until(`the service to rank ${node}`, 180, () => predict(node, atMs)).catch(() => []);
  return { atMs, objects, live, served };
}
