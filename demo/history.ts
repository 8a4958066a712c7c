import { workingSetMetric } from './cluster/cadvisor.ts';
import { seriesOf } from './cluster/cluster-series.ts';
import type { DemoCluster } from './cluster/description.ts';
import { runsAt } from './cluster/pod.ts';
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
  if (days === 7) await remoteWrite(earlierRun(nowMs), { url });
  const { samples, series } = await remoteWrite(
    seriesOf(cluster, { startMs: nowMs - days * dayMs, endMs: nowMs, onPart }),
    { url },
  );
  report(`Wrote ${(samples / 1_000_000).toFixed(1)} million samples in ${series} series`);
}
