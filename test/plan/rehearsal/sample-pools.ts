/** Clusters with a week of history, without Prometheus. Amounts of memory are GiB. */

import { gi, hourMs, minuteMs } from '../../../demo/cluster/units.ts';
import { finishAtOnce } from '../../../src/base/foundation/steps.ts';
import { hourAt } from '../../../src/base/foundation/time.ts';
import { capacityInSteps } from '../../../src/plan/placement/capacity.ts';
import { presentOf } from '../../../src/plan/placement/pool-sums.ts';
import { removalsInSteps, withRemovals } from '../../../src/plan/placement/removable-nodes.ts';
import { planEntries, planOf } from '../../../src/plan/review/plan.ts';
import { reviewCapacity } from '../../../src/plan/review/review.ts';
import { noFacts } from '../../../src/plan/review/workload-sizing.ts';
import { joinKey } from '../../../src/rank/cluster/names/keys.ts';
import { unknownConstraints } from '../../../src/rank/cluster/pools/constraints.ts';
import type { NodeTraits } from '../../../src/rank/cluster/pools/pools.ts';
import type { PoolMoment } from '../../../src/rank/ledger/pool-week.ts';
import { withScheduling } from '../../../src/rank/ranking/kept-scheduling.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import type { PodCounts } from '../../../src/rank/ranking/workload-size.ts';
import { capacityRows } from '../../../src/show/answers/pools/pool-rows.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { app } from '../review/sample-review.ts';

export interface SamplePod {
  name: string;
  request: number;
  /** By default, the request is right. */
  peak?: number;
  limit?: number;
  cpu?: number;
  kind?: string;
  namespace?: string;
  /** It has no limit, so a large raise needs a decision. */
  isUnbounded?: boolean;
}

export interface SampleNode extends Partial<NodeTraits> {
  pods: SamplePod[];
  size?: number;
  system?: number;
  maxPods?: number;
  isCordoned?: boolean;
}

/** Returns what a pool had at a time, or undefined for a gap. */
export type Past = (today: PoolMoment, hoursAgo: number) => PoolMoment | undefined;

export const nodesOf = (length: number, node: SampleNode) => Array.from({ length }, () => node);

/** Adds requests for some hours, two days ago. */
export const busier =
  (added: Record<string, number>, hours = 4): Past =>
  (today, hoursAgo) => {
    if (hoursAgo < 48 || hoursAgo >= 48 + hours) return today;
    const sums = Object.entries(added).map(([name, amount]) => [
      name,
      amount + (today.requests?.[name] ?? 0),
    ]);
    return { ...today, requests: { ...today.requests, ...Object.fromEntries(sums) } };
  };

const peakOf = ({ request, peak = request }: SamplePod) => gi(peak);

function podCountsOf(
  podsAt: ((hoursAgo: number) => number) | undefined,
  endMs: number,
): PodCounts | undefined {
  if (podsAt === undefined) return undefined;
  const [firstHour, hours] = [hourAt(endMs) - 168, new Uint32Array(169)];
  for (let step = 0; step < 168 * 12; step++) {
    const at = hourAt(endMs - 5 * minuteMs * step) - firstHour;
    hours[at] = Math.max(hours[at] ?? 0, podsAt(step / 12));
  }
  return { firstHour, hours };
}

/** Returns the summary of a workload without pods, whose last one ran on n0. */
export function idleAs(pod: SamplePod): Snapshot['workloads'] {
  return sample([{ pods: [pod] }]).snapshot.workloads.map((one) => ({ ...one, replicas: 0, lastNode: 'n0' }));
}

interface MoreFacts extends Partial<Snapshot> {
  /** Workloads without pods. */
  readonly idle?: Snapshot['workloads'] | undefined;
  /** The number of each workload's pods at a time, by its name. The default is today's. */
  readonly pods?: Readonly<Record<string, (hoursAgo: number) => number>>;
  /** Replaces fields of each workload, by its name. */
  readonly facts?: Readonly<Record<string, Partial<Snapshot['workloads'][number]>>>;
}

/** The nodes n0, n1 and so on have 10 GiB and 4 cores, and are in the pool `main`. Requests have no margin. */
export function sample(
  nodes: SampleNode[],
  past: Past = (today) => today,
  { idle = [], pods: podsAt = {}, facts = {}, ...more }: MoreFacts = {},
) {
  const specs = new Map(nodes.flatMap(({ pods }) => pods.map((pod) => [pod.name, pod] as const)));
  const built = nodes.map(({ pods, size = 10, system = 0, maxPods = 110, isCordoned = false }, i) =>
    nodeOf({
      name: `n${i}`,
      capacityBytes: gi(size + 1),
      allocatableBytes: gi(size),
      workingSetBytes: pods.reduce((sum, pod) => sum + peakOf(pod) / 2, gi(system)),
      restrictions: { maxPods, isCordoned, taints: [] },
      pods: pods.map((pod, j) =>
        podOf({
          name: `${pod.name}-${i}-${j}`,
          namespace: pod.namespace ?? 'shop',
          node: `n${i}`,
          workload: { kind: pod.kind ?? 'Deployment', name: pod.name },
          usageBytes: peakOf(pod) / 2,
          requestBytes: gi(pod.request),
        }),
      ),
    }),
  );
  const peaks = Object.fromEntries([...specs].map(([name, pod]) => [name, peakOf(pod)]));
  const ranked = withScheduling(snapshotOf(built, { peaks }), {
    ofNode: () => ({ allocatable: new Map([['cpu', 4000]]) }),
    ofPod: ({ workload }) => ({ requests: new Map([['cpu', specs.get(workload.name)?.cpu ?? 10]]) }),
  });
  const poolTraits = new Map(
    nodes.map((node, i) => [
      joinKey('', `n${i}`),
      { name: `n${i}`, label: 'main', roles: [], taints: [], ...node },
    ]),
  );
  const endMs = ranked.evaluatedAtMs;
  const byPool = Map.groupBy(ranked.nodes, ({ node }) => poolTraits.get(joinKey('', node.name))?.label ?? '');
  const weeks = [...byPool].map(([name, members]) => {
    const { atMs: _atMs, ...today } = presentOf(members, endMs);
    const moments = new Map<number, PoolMoment>();
    for (let step = 168 * 12 - 1; step > 0; step--) {
      const moment = past(today, step / 12);
      if (moment) moments.set(endMs - 5 * minuteMs * step, moment);
    }
    return [name, { taints: '', scales: false, moments }] as const;
  });
  const snapshot = {
    ...ranked,
    workloads: [...ranked.workloads, ...idle].map((summary) => ({
      ...summary,
      oomKills: 0,
      podCounts: podCountsOf(podsAt[summary.workload.name], endMs),
      ...(specs.get(summary.workload.name)?.isUnbounded && { isUnbounded: true as const }),
      ...facts[summary.workload.name],
    })),
    poolTraits,
    poolWeek: {
      sampling: { requestsMs: 300_000, readTimesMs: new Map() },
      startMs: endMs - 168 * hourMs,
      endMs,
      pools: new Map([['', new Map(weeks)]]),
      poolOfNode: new Map([...poolTraits].map(([key, { label = '' }]) => [key, label])),
    },
    waitingPods: [],
    constraints: new Map([['', { ...unknownConstraints, claims: new Map() }]]),
    ...more,
  };
  const review = reviewCapacity(
    snapshot,
    {
      ...noFacts,
      source: 'prometheus',
      unchecked: [],
      lastSpecOf: (key) => app((idle.find(({ workload }) => workload === key)?.requestBytes ?? 0) / 2 ** 20),
      historyOf: () => ({ facts: {}, isStartSeen: true }),
      specOf({ workload }) {
        const { request = 0, limit } = specs.get(workload.name) ?? {};
        return app(1024 * request, limit && 1024 * limit);
      },
    },
    { margin: 0, changesLimits: false },
  );
  const planned = { ...snapshot, plan: planEntries(planOf(review)) };
  const capacity = withRemovals(
    finishAtOnce(capacityInSteps(planned)),
    finishAtOnce(removalsInSteps(planned)),
  );
  const [cluster] = capacityRows(capacity, 168 * 3600);
  return {
    snapshot: planned,
    review,
    cluster,
    summary: cluster?.summary.join(' '),
    pool: cluster?.pools.find(({ pool }) => pool === 'main'),
    entry: (name: string, of = review) =>
      [...planOf(of)].find(([{ workload }]) => workload.name === name)?.[1].entry,
  };
}
