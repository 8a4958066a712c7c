import { parseQuantity } from '../../../src/base/foundation/quantity.ts';
import { availableMemory } from '../../../src/base/kubelet/headroom.ts';
import { type History, noHistory } from '../../../src/explain/sizing/history.ts';
import { buildSnapshot } from '../../../src/plan/review/sized-snapshot.ts';
import type { Node } from '../../../src/rank/cluster/nodes/cluster.ts';
import type { Pod } from '../../../src/rank/cluster/pods/pod.ts';
import type { SnapshotSettings } from '../../../src/rank/ranking/build-snapshot.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';

export const settings: SnapshotSettings = {
  threshold: { quantity: parseQuantity('100') },
  windowMs: 604_800_000,
  lookBackSeconds: 604_800,
  requestMargin: 0.15,
  hasClusterLabel: false,
};

/** A pod with the given facts, and defaults for the rest. */
export function podOf(facts: Partial<Pod> & { name: string }): Pod {
  return {
    cluster: undefined,
    namespace: 'default',
    uid: `uid-${facts.name}`,
    node: 'n1',
    isRunning: true,
    qosClass: 'Burstable',
    priority: 0,
    priorityClass: undefined,
    isStatic: false,
    workload: { kind: 'Deployment', name: facts.name },
    usageBytes: 100,
    rssBytes: undefined,
    requestBytes: 200,
    ...facts,
  };
}

export function nodeOf(facts: Partial<Node>): Node {
  const pods = facts.pods ?? [];
  const memory = {
    capacityBytes: 2000,
    workingSetBytes: 1500,
    hugePagesBytes: undefined,
    ...facts,
  };
  return {
    cluster: undefined,
    name: 'n1',
    allocatableBytes: 1900,
    ...memory,
    availableBytes: availableMemory(memory, { subtractsHugePages: true }),
    podsWorkingSetBytes: pods.reduce((sum, { usageBytes = 0 }) => sum + usageBytes, 0),
    podsLimitBytes: undefined,
    kubeletVersion: undefined,
    hasUsageData: pods.length === 0 || pods.some((pod) => pod.usageBytes !== undefined),
    ...facts,
    pods,
  };
}

const hoursOf = (peakBytes: number | undefined) =>
  peakBytes === undefined ? undefined : Array<number>(168).fill(peakBytes);

/** A window that knows the peaks given, by pod name. */
export function windowOf(peaks: Readonly<Record<string, number>> = {}): History {
  return {
    ...noHistory,
    coverageRatio: 1,
    ofPod(pod) {
      const peakBytes = peaks[pod.name];
      return peakBytes === undefined
        ? undefined
        : { peakBytes, timeOverRequestRatio: 0.25, observedHours: 168 };
    },
    ofWorkload: ({ name }) => ({ facts: {}, peakBytes: peaks[name], hours: hoursOf(peaks[name]) }),
  };
}

export function snapshotOf(
  nodes: readonly Node[],
  options: { peaks?: Readonly<Record<string, number>>; settings?: Partial<SnapshotSettings> } = {},
): Snapshot {
  return buildSnapshot(
    {
      cluster: {
        evaluatedAtMs: 1_700_000_000_000,
        nodes,
        initNeedBytes: new Map(),
        problems: [],
      },
      history: windowOf(options.peaks),
      inputs: [],
    },
    { ...settings, ...options.settings },
  );
}

/** Returns a cluster whose only pod, `player`, peaked at 1500Mi. Its jobs have no pod, the same request, and higher peaks. */
export function withIdleJobs(requestBytes: number, jobs: number): Snapshot {
  const peakBytes = 1500 * 2 ** 20;
  const snapshot = snapshotOf([nodeOf({ pods: [podOf({ name: 'player', requestBytes })] })], {
    peaks: { player: peakBytes },
  });
  const resting = snapshot.workloads.flatMap((player) =>
    Array.from({ length: jobs }, (_, i) => ({
      ...player,
      workload: { ...player.workload, kind: 'CronJob', name: `job${i}` },
      replicas: 0,
      peakBytes: peakBytes * (2 + jobs - i),
      hourly: player.hourly && { ...player.hourly, peakBytes: peakBytes * (2 + jobs - i) },
      lastHour: 0,
      lastNode: 'n1',
    })),
  );
  return { ...snapshot, workloads: [...snapshot.workloads, ...resting] };
}
