import { workingSetMetric } from './cluster/cadvisor.ts';
import { seriesOf } from './cluster/cluster-series.ts';
import type { DemoCluster, DemoPod } from './cluster/description.ts';
import { runsAt } from './cluster/pod.ts';
import { uidOf } from './cluster/random.ts';
import { dayMs, mi, minuteMs } from './cluster/units.ts';
import { remoteWrite, type WrittenSeries } from './remote-write.ts';

/** Series of a node take this many times as long as those of a pod. */
const nodeWork = 26;

/** Twelve days ago, the nightly report summed up a whole month, and used twice as much. Its lower request covers that. */
function earlierRun(nowMs: number): WrittenSeries[] {
  const timesMs = Array.from({ length: 25 }, (_, i) => nowMs - 12 * dayMs + 2 * i * minuteMs);
  const pod = `nightly-report-${Math.floor((nowMs - 12 * dayMs) / minuteMs)}-b7n4d`;
  const labels = { __name__: workingSetMetric, namespace: 'batch', pod };
  return [{ labels, timesMs, values: timesMs.map(() => mi(420)) }];
}

/** A release of the untrusted runner leaked for three days, and the next one fixed that, ten days ago. Only its owner can skip those days. */
function fixedLeak(cluster: DemoCluster): WrittenSeries[] {
  const ago = (days: number): number => cluster.nowMs - days * dayMs;
  const today = cluster.pods.find(({ workload }) => workload.name === 'untrusted-runner');
  if (today === undefined) return [];
  const releases = [
    { hash: '59f8b7d6c4', from: 15, to: 13, growth: 0 },
    { hash: '6d5c8f7b94', from: 13, to: 10, growth: mi(105) },
    { hash: '7b9d6c5f48', from: 10, to: 7.05, growth: 0 },
  ];
  const pods = releases.map(({ hash, from, to, growth }): DemoPod => {
    const owner = { kind: 'ReplicaSet', name: `${today.workload.name}-${hash}` };
    const usageAt = (timeMs: number): number => Math.round(mi(395) + (growth * (timeMs - ago(from))) / dayMs);
    const containers = today.containers.map((container) => ({ ...container, usageAt }));
    const life = { createdMs: ago(from), deletedMs: ago(to) };
    return { ...today, name: `${owner.name}-x2k9p`, uid: uidOf(hash), owner, containers, ...life };
  });
  const nodes = cluster.nodes.filter(({ name }) => name === today.node);
  const all = seriesOf({ ...cluster, nodes, pods }, { startMs: ago(15), endMs: ago(7.05) });
  return [...all.filter(({ labels }) => labels.namespace === today.namespace)];
}

/** Writes the days before the cluster's own time, and reports every quarter. */
export async function writeHistory(
  url: string,
  cluster: DemoCluster,
  report: (line: string) => void,
  days = 7,
): Promise<void> {
  const { nowMs, nodes, pods } = cluster;
  const running = pods.filter((pod) => runsAt(pod, nowMs)).length;
  const period = { 1: 'a day', 7: 'a week' }[days] ?? `${days} days`;
  report(`Writing ${period} of ${nodes.length} nodes and ${running} pods to ${url}`);
  const work = pods.length + nodeWork * nodes.length;
  let done = 0;
  let quarters = 0;
  const onPart = (part: 'node' | 'pod'): void => {
    done += part === 'node' ? nodeWork : 1;
    if (done < work && (4 * done) / work >= quarters + 1) {
      quarters += 1;
      report(`${quarters * 25}%`);
    }
  };
  if (days === 7) await remoteWrite([...earlierRun(nowMs), ...fixedLeak(cluster)], { url });
  const { samples, series } = await remoteWrite(
    seriesOf(cluster, { startMs: nowMs - days * dayMs, endMs: nowMs, onPart }),
    { url },
  );
  report(`Wrote ${(samples / 1_000_000).toFixed(1)} million samples in ${series} series`);
}
