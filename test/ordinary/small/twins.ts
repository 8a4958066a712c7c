/** A calm k3s cluster has each nightly job twice: `-busy` has a run under way, and `-resting` is between two runs. */
import { buildPod } from '../../../demo/cluster/pod.ts';
import { dayMs, hourMs, mi, minuteMs } from '../../../demo/cluster/units.ts';
import {
  type ContainerRow,
  type SmallCluster,
  type SmallPod,
  servicePods,
  smallContainer,
  smallNode,
} from './small-cluster.ts';

/** Amounts are in MiB. */
interface JobRow extends Pick<ContainerRow, 'request' | 'limit'> {
  readonly peak: number;
  readonly runs?: number;
  readonly minutes?: number;
  /** The runs of this many days ago were OOM-killed. */
  readonly killedDaysAgo?: readonly number[];
  /** The last run already had this request. */
  readonly lastRequest?: number;
}

export const twinJobs = {
  small: { request: 800, limit: 4096, peak: 2000 },
  oversized: { request: 6144, limit: 8192, peak: 750 },
  killed: { request: 512, limit: 1024, peak: 930, killedDaysAgo: [1, 3] },
  guaranteed: { request: 4096, limit: 4096, peak: 900 },
  young: { request: 6144, limit: 8192, peak: 750, runs: 3 },
} as const satisfies Record<string, JobRow>;

/** The owner of this job applied the review's request between its last two runs. */
export const followedJob = { request: 800, limit: 4096, peak: 2000, lastRequest: 2432 } as const;

function runsOf(name: string, row: JobRow, lastStartMs: number, node: string): readonly SmallPod[] {
  const { peak, runs = 7, minutes = 90, killedDaysAgo = [], lastRequest } = row;
  return Array.from({ length: runs }, (_, daysAgo) => {
    const createdMs = lastStartMs - daysAgo * dayMs;
    const job = `${name}-${Math.floor(createdMs / minuteMs)}`;
    const container = {
      ...row,
      ...(daysAgo === 0 && lastRequest && { request: lastRequest }),
      usage: () => mi(peak),
      killsMs: killedDaysAgo.includes(daysAgo) ? [createdMs + 40 * minuteMs] : [],
    };
    const spec = {
      ...{ namespace: 'jobs', name: `${job}-x7k2p`, node, createdMs },
      owner: { kind: 'Job', name: job },
      workload: { kind: 'CronJob', name },
      end: { atMs: createdMs + minutes * minuteMs, phase: 'Succeeded' },
      deletedMs: createdMs + (minutes + 30) * minuteMs,
      containers: [smallContainer(container, name)],
    } as const;
    return buildPod(spec, lastStartMs);
  });
}

export function buildTwinsCluster(nowMs: number): SmallCluster {
  const names = ['one', 'two', 'three'];
  const size = { pool: 'main', capacity: 64_000, allocatable: 64_000, system: 900, cores: 16 };
  const [busyMs, restingMs] = [nowMs - hourMs, nowMs - 13 * hourMs];
  const twins = Object.entries(twinJobs).flatMap(([name, row]) => [
    ...runsOf(`${name}-busy`, row, busyMs, 'one'),
    ...runsOf(`${name}-resting`, row, restingMs, 'two'),
  ]);
  return {
    platform: 'k3s',
    nowMs,
    nodes: names.map((name, index) => smallNode({ name, ...size }, index)),
    pods: [
      ...servicePods({ path: 'web/portal', nodes: names, request: 1024, limit: 2048, usage: 850 }, nowMs),
      ...twins,
      ...runsOf('followed', followedJob, restingMs, 'three'),
    ],
    incident: { node: 'one', atMs: nowMs },
    priorityClasses: {},
    autoscalers: [],
  };
}
