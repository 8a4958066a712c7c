/** Evictions while pods also disappear for other reasons, which must not be listed as evictions. */
import { setTimeout as delay } from 'node:timers/promises';
import { evictionsInLog } from './kubelet-log.ts';
import type { PodObject } from './kubernetes-api.ts';
import type { ClusterNode } from './node.ts';
import { observe, type Tools } from './observation.ts';
import { manifest } from './pods.ts';
import { until } from './processes.ts';
import type { Disruption, Scenario } from './scenarios.ts';
import { type EndedTrial, judgedEviction } from './trial.ts';

/** Crosses the threshold once, and starts the disruption when the kubelet chooses a pod. */
export async function runDisruption(
  disruption: Disruption,
  { name }: Scenario,
  node: ClusterNode,
  tools: Tools,
): Promise<EndedTrial> {
  const { api, plugin, say } = tools;
  const before = await observe(name, node.name, tools);
  const takenMib = (before.live[0]?.distance.atLeast ?? 0) + 30;
  node.evictionLog();
  node.setMemory('daemon', takenMib);
  const first = await until(`an eviction on ${name}`, 180, async () => evictionsInLog(node.evictionLog())[0]);
  node.setMemory('daemon', 1);
  say(`evicted: ${first.pod}`);
  if (disruption.kubectl !== undefined) {
    const words = disruption.kubectl.replace('NODE', node.name).split(' ');
    say((await plugin.run(...words, '--namespace', name)).trim());
  }
  if (disruption.create !== undefined) {
    node.setMemory(disruption.create.name, disruption.create.use);
    await api.create(`/api/v1/namespaces/${name}/pods`, manifest(disruption.create, name, node));
  }
  await delay(15_000);
  await until(`${disruption.running} running pods on ${name}`, 300, async () => {
    const { items } = await api.get<{ items: PodObject[] }>(`/api/v1/namespaces/${name}/pods`);
    const running = items.filter(({ status }) => status.phase === 'Running');
    return (
      running.length === disruption.running && running.every(({ metadata }) => !metadata.deletionTimestamp)
    );
  });
  const evictions = [judgedEviction(first.pod, takenMib, before, [])];
  return {
    result: { scenario: name, predictedAtMs: before.atMs, endedAtMs: Date.now(), evictions, missing: [] },
    before,
  };
}
