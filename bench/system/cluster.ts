import { seriesOf } from '../../demo/cluster/cluster-series.ts';
import { buildDemoCluster } from '../../demo/cluster/demo-cluster.ts';
import { caseNodes } from '../../demo/cluster/demo-nodes.ts';
import type { DemoCluster, DemoPod } from '../../demo/cluster/description.ts';
import { withDiskIncident } from '../../demo/cluster/disk-incident.ts';
import { ordinaryWorkloads } from '../../demo/cluster/ordinary-workloads.ts';
import { runsAt } from '../../demo/cluster/pod.ts';
import { hourMs } from '../../demo/cluster/units.ts';
import { podsOf, type WorkloadSpec } from '../../demo/cluster/workload.ts';

/** A fixed time, so that every run sends the same queries. */
export const endMs = Date.UTC(2025, 9, 14, 10, 30);
export const historyDays = 7;
const historyHours = 24 * historyDays;

const podsPerNode = 20;
const minNodes = 16;
/** The demo's 21 ordinary workloads then have seven pods on average. */
const podsPerCopy = 150;
/** One of this many. */
const every = { rolledOutWorkload: 3, killedPod: 100 } as const;

/** The demo's cluster with its evictions and kills, and as many copies of its ordinary workloads as the size needs. */
export function makeSystemCluster(pods: number): DemoCluster {
  const size = { nodes: Math.max(minNodes, Math.ceil(pods / podsPerNode)), pods: 1 };
  const demo = withDiskIncident(buildDemoCluster({ nowMs: endMs, ...size }));
  const special = new Set<string>(Object.values(caseNodes).flat());
  const workers = demo.nodes.filter(({ name }) => !special.has(name));
  let placed = 0;
  const added = copiedWorkloads(pods - runningPods(demo)).flatMap((spec) => {
    const first = placed;
    placed += 'replicas' in spec ? spec.replicas : 1;
    return podsOf(spec, (index) => workers[(first + index) % workers.length]?.name, { nowMs: endMs });
  });
  return { ...demo, pods: [...demo.pods, ...added.map(withKills)] };
}

export function runningPods({ pods }: DemoCluster): number {
  return pods.filter((pod) => runsAt(pod, endMs)).length;
}

function copiedWorkloads(pods: number): readonly WorkloadSpec[] {
  const copies = Math.max(0, Math.ceil(pods / podsPerCopy));
  return Array.from({ length: copies }, (_, copy) =>
    ordinaryWorkloads(Math.floor((pods + copy) / copies)).map((spec) => ({
      ...spec,
      namespace: `${spec.namespace}-${copy}`,
    })),
  )
    .flat()
    .map((spec, i) =>
      spec.kind === 'Deployment' && i % every.rolledOutWorkload === 0
        ? {
            ...spec,
            rollouts: [{ agoHours: 3 + ((7 * i) % (historyHours - 3)), containersBefore: spec.containers }],
          }
        : spec,
    );
}

function withKills(pod: DemoPod, i: number): DemoPod {
  const atMs = endMs - (1 + (i % (historyHours - 1))) * hourMs;
  if (i % every.killedPod !== 0 || !runsAt(pod, atMs)) return pod;
  const restarts = [{ atMs, reason: 'OOMKilled' } as const];
  return { ...pod, containers: pod.containers.map((container) => ({ ...container, restarts })) };
}

/** The series that the cluster's exporters have at the end, in the text format. */
export function clusterText(cluster: DemoCluster): string {
  const lines: string[] = [];
  for (const { labels, values } of seriesOf(cluster, { startMs: endMs, endMs })) {
    const { __name__: name, ...others } = labels;
    const pairs = Object.entries(others).map(([key, value]) => `${key}=${JSON.stringify(value)}`);
    if (values.length > 0) lines.push(`${name}{${pairs.join(',')}} ${values[0]}\n`);
  }
  return lines.join('');
}
