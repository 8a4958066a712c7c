/** How the CPU time of `pods` grows with the number of short-lived pods, such as CI runners. */
import { seriesOf } from '../../demo/cluster/cluster-series.ts';
import type { PodSpec } from '../../demo/cluster/pod.ts';
import { suffixOf } from '../../demo/cluster/random.ts';
import { dayMs, hourMs, mi, minuteMs } from '../../demo/cluster/units.ts';
import { obtainPrometheus } from '../../demo/prometheus-binary.ts';
import { startPrometheus } from '../../demo/prometheus-server.ts';
import { remoteWrite } from '../../demo/remote-write.ts';
import { program } from '../../demo/service.ts';
import { clusterOf } from '../../test/support/cluster.ts';
import type { Budget } from '../budgets.ts';
import { runNode } from '../commands/measure.ts';
import { count, seconds, table } from '../report.ts';
import { terminalSetup } from './terminal-command.ts';

interface RunCost {
  readonly running: number;
  readonly past: number;
  readonly cpuSeconds: number;
}

export interface RunFigures {
  readonly small: RunCost;
  readonly large: RunCost;
}

export const runBudgets: readonly Budget<RunFigures>[] = [
  {
    name: 'CPU time of pods for ten times the short-lived pods',
    unit: '×',
    gate: 12,
    measured: ({ small, large }) => large.cpuSeconds / small.cpuSeconds,
  },
];

export function runTable({ small, large }: RunFigures): string {
  return table(
    ['runners now', 'runners in the week', 'CPU time of pods'],
    [small, large].map(({ running, past, cpuSeconds }) => [count(running), count(past), seconds(cpuSeconds)]),
  );
}

export async function measureRuns(say: (line: string) => void): Promise<RunFigures> {
  return { small: await costOf(12, 1_000, say), large: await costOf(120, 10_000, say) };
}

function runner(place: number, createdMs: number, deletedMs?: number): PodSpec {
  const name = `linux-runner-${suffixOf(String(place), 5)}`;
  const containers = [{ request: mi(1024), usage: mi(deletedMs === undefined ? 500 : 600 + (place % 600)) }];
  const owner = { kind: 'EphemeralRunner', name };
  return {
    namespace: 'ci',
    name,
    incarnation: String(place),
    node: 'n1',
    owner,
    containers,
    createdMs,
    deletedMs,
  };
}

async function costOf(running: number, past: number, say: (line: string) => void): Promise<RunCost> {
  say(`${running} runners now, and ${past} in the week`);
  const nowMs = Math.floor(Date.now() / minuteMs) * minuteMs;
  const startMs = nowMs - 7 * dayMs;
  const pods = Array.from({ length: past + running }, (_, i) => {
    const createdMs = startMs + Math.floor((i * (7 * dayMs - 2 * hourMs)) / past);
    return i < past ? runner(i, createdMs, createdMs + 15 * minuteMs) : runner(i, nowMs - 20 * minuteMs);
  });
  const cluster = clusterOf({ nowMs, nodes: [{ name: 'n1', capacityBytes: mi(256_000) }], pods });
  const prometheus = await startPrometheus(obtainPrometheus());
  try {
    const period = { startMs, endMs: nowMs, usageStepMs: 4 * minuteMs, recentMs: hourMs };
    await remoteWrite(seriesOf(cluster, period), { url: prometheus.url });
    const flags = [`--prometheus.url=${prometheus.url}`, '--prometheus.timeout=2m'];
    const row = new RegExp(`ci/linux-runner \\S${running} +117%`);
    const { cpuSeconds } = await runNode([terminalSetup(nowMs), program, 'pods', ...flags], row);
    return { running, past, cpuSeconds };
  } finally {
    await prometheus.stop();
  }
}
