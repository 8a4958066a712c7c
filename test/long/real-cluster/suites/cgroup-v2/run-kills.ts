/** Plays the situations in the guest, and records its series and its kernel's kills. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { startControlPlane } from '../../control-plane.ts';
import { querySeries } from '../../full-recording.ts';
import type { KubernetesApi } from '../../kubernetes-api.ts';
import { type ClusterNode, nodeAddress } from '../../node.ts';
import { startMonitoring } from '../../observers.ts';
import { installedVersions } from '../../parts/parts.ts';
import type { Machine } from '../../suite.ts';
import { startGuest } from './guest.ts';
import { type GuestRecording, type LoggedKill, reportsIn } from './kill-recording.ts';
import { manifestOf, resizedMib, runMinutes, type Situation, situations } from './situations.ts';

/** Of the node, and of the namespace of its pods. */
const name = 'cgroup-v2';
const podsPath = `/api/v1/namespaces/${name}/pods`;
/** Each scrape costs the guest's only CPU some seconds. */
const scrapeMs = 20_000;

interface Stage {
  readonly api: KubernetesApi;
  readonly node: ClusterNode;
  readonly startMs: number;
  /** Grows during the run. */
  readonly kills: readonly LoggedKill[];
}

interface ListedPod {
  readonly metadata: { readonly name: string; readonly uid: string };
  readonly status: Partial<
    Record<'containerStatuses' | 'initContainerStatuses', readonly { name: string }[]>
  >;
}

export async function recordKills({ root, image }: Machine): Promise<GuestRecording> {
  const address = nodeAddress(name, 0);
  const api = await startControlPlane(root, { hasScheduler: false, hasControllers: false });
  await api.create('/api/v1/namespaces', { metadata: { name } });
  const node = await startGuest({ name, pods: situations.map(({ pod }) => pod) }, address, {
    root,
    image,
    api,
  });
  await startMonitoring(root, {
    kubeconfig: join(root, 'kubeconfig'),
    nodes: [address],
    intervalMs: scrapeMs,
  });
  const kills: LoggedKill[] = [];
  const stage = { api, node, kills, startMs: Date.now() };
  await Promise.all([followKernel(stage, kills), ...situations.map((one) => play(one, stage))]);
  const endMs = Date.now();
  const { status } = await api.get<{ status: { nodeInfo: { kernelVersion: string } } }>(
    `/api/v1/nodes/${name}`,
  );
  node.stop();
  const versions = { ...installedVersions(), Linux: status.nodeInfo.kernelVersion };
  return { startMs: stage.startMs, endMs, versions, kills, series: await querySeries(stage.startMs, endMs) };
}

const minuteOf = ({ startMs }: Stage): number => (Date.now() - startMs) / 60_000;

async function followKernel(stage: Stage, kills: LoggedKill[]): Promise<void> {
  while (minuteOf(stage) < runMinutes) {
    await delay(300);
    const reports = reportsIn(readFileSync(join(stage.node.folder, 'kernel.log'), 'utf8'));
    for (const { podUid, containerId, cause } of reports.slice(kills.length)) {
      const timeMs = Date.now();
      const { items } = await stage.api.get<{ items: readonly ListedPod[] }>(podsPath);
      const { metadata, status } = items.find((one) => one.metadata.uid === podUid) ?? {};
      const statuses = [...(status?.containerStatuses ?? []), ...(status?.initContainerStatuses ?? [])];
      const container = statuses.find((one) => JSON.stringify(one).includes(containerId))?.name ?? 'unknown';
      kills.push({ pod: metadata?.name ?? podUid, container, timeMs, cause });
      console.log(
        `${minuteOf(stage).toFixed(1)} min: the kernel killed ${container} of ${metadata?.name} (${cause})`,
      );
    }
  }
}

async function play(situation: Situation, stage: Stage): Promise<void> {
  const { pod, limitMib, from, until, spikes = [], leaksUntil, resize } = situation;
  const { api, node } = stage;
  const at = (minute: number): Promise<void> => delay(Math.max(0, (minute - minuteOf(stage)) * 60_000));
  const countKills = (): number => stage.kills.filter((one) => one.pod === pod.name).length;
  /** Then goes back, so that the restarted container survives. */
  async function holdUntilKilled(mib: () => number, lastMinute: number): Promise<void> {
    const before = countKills();
    while (countKills() === before && minuteOf(stage) < lastMinute) {
      node.setMemory(pod.name, mib());
      await delay(500);
    }
    node.setMemory(pod.name, pod.use);
  }
  await at(from);
  await api.create(podsPath, manifestOf(situation, node));
  if (resize !== undefined) {
    await at(resize);
    const memory = { memory: `${resizedMib}Mi` };
    const containers = [{ name: 'main', resources: { requests: memory, limits: memory } }];
    await api.patch(`${podsPath}/${pod.name}/resize`, { spec: { containers } });
  }
  if (leaksUntil !== undefined) {
    const share = (): number => (minuteOf(stage) - from) / (leaksUntil - from);
    await holdUntilKilled(() => pod.use + (limitMib - pod.use) * share(), runMinutes);
  }
  for (const minute of spikes) {
    await at(minute);
    await holdUntilKilled(() => limitMib + 20, minute + 1);
  }
  if (until === undefined) return;
  await at(until);
  await api.remove(`${podsPath}/${pod.name}`);
}
