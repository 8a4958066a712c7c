import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { parseQuantity } from '../../../src/base/foundation/quantity.ts';
import { nearestThreshold } from '../../../src/base/kubelet/headroom.ts';
import { type Protection, planProtection } from '../../../src/explain/advice/planner/protection.ts';
import { simulateScenario } from '../../../src/explain/advice/simulation/simulate.ts';
import type { Pod } from '../../../src/rank/cluster/pods/pod.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import { mi } from '../../plan/review/sample-review.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { assertProperty } from '../../support/property.ts';
import { snapshotOfManyPods } from './many-pods.ts';

const settings = { threshold: { quantity: parseQuantity('1Mi') } };
const classes: Readonly<Record<number, string | undefined>> = { 5: 'mid', 9: 'high' };

const usage = (usedMib: number, requestMib: number) => ({
  usageBytes: mi(usedMib),
  requestBytes: mi(requestMib),
});

/** Chosen pods come first by name, so that the simulator evicts them first if pods tie. */
const arbitraryPod = fc
  .record({
    workload: fc.constantFrom('a/api', 'a/web', 'b/batch', 'b/cron', 'b/log'),
    usageMib: fc.integer({ min: 1, max: 6 }),
    requestMib: fc.integer({ min: 0, max: 8 }),
    priority: fc.constantFrom(0, 0, 5, 9),
  })
  .map(({ workload, usageMib, requestMib, priority }): Omit<Pod, 'node'> => {
    const [namespace = '', name = ''] = workload.split('/');
    return podOf({
      name,
      namespace,
      workload: { kind: 'Deployment', name },
      usageBytes: mi(usageMib),
      requestBytes: mi(requestMib),
      priority,
      priorityClass: classes[priority],
    });
  });

/** Two nodes; the pods of one workload have the same request and priority. */
const arbitraryCluster = fc
  .array(fc.tuple(arbitraryPod, fc.constantFrom('n1', 'n2')), { minLength: 2, maxLength: 8 })
  .map((placed): readonly Pod[] => {
    const first = new Map(placed.toReversed().map(([pod]) => [pod.name, pod]));
    return placed.map(([pod, node], i) => {
      const { requestBytes, priority, priorityClass } = first.get(pod.name) ?? pod;
      return { ...pod, requestBytes, priority, priorityClass, node, name: `${pod.name}-${i}` };
    });
  });

function clusterOf(pods: readonly Pod[]): Snapshot {
  const nodes = ['n1', 'n2'].map((name) => {
    const own = pods.filter(({ node }) => node === name);
    return nodeOf({
      name,
      pods: own,
      capacityBytes: mi(60),
      workingSetBytes: mi(50),
      allocatableBytes: mi(25),
    });
  });
  return snapshotOf(nodes, {
    settings,
    // Of pods, and of workloads, which are never as high as the lowest request that is recommended.
    peaks: Object.fromEntries(
      pods.flatMap(({ name, workload, usageBytes = 0 }) => [
        [name, usageBytes],
        [workload.name, mi(1)],
      ]),
    ),
  });
}

type Change = Partial<Pick<Pod, 'requestBytes' | 'priority'>>;

/** What must be reserved on both nodes so that no pod of namespace `a` is evicted, found by trying. */
function reservationFor(pods: readonly Pod[], changes: ReadonlyMap<string, Change>): number {
  const changed = clusterOf(
    pods.map((pod) => {
      const { requestBytes = 0, priority = pod.priority } = changes.get(pod.workload.name) ?? {};
      return { ...pod, priority, requestBytes: Math.max(requestBytes, pod.requestBytes ?? 0) };
    }),
  );
  return changed.nodes.reduce((sum, node) => {
    for (let bytes = 0; ; bytes += mi(1)) {
      const extraPodUsageBytes = (nearestThreshold(node.headroom)?.bytes ?? 0) + mi(5) - bytes;
      const { evictions } = simulateScenario(node, { extraPodUsageBytes });
      if (evictions.every(({ namespace }) => namespace !== 'a')) return sum + bytes;
    }
  }, 0);
}

type Cost = readonly [reserved: number, classes: number, bytes: number];

function isCheaper(one: Cost, other: Cost): boolean {
  const i = one.findIndex((value, at) => value !== other[at]);
  return i >= 0 && (one[i] ?? 0) < (other[i] ?? 0);
}

/** Every set of changes: for each workload its request or one that covers the peak, and then any higher class. */
function* allCosts(pods: readonly Pod[]): Generator<Cost> {
  const names = [
    ...new Set(pods.filter(({ namespace }) => namespace === 'a').map(({ workload }) => workload.name)),
  ];
  const choices = names.map((name) => {
    const own = pods.filter(({ workload }) => workload.name === name);
    const request = own[0]?.requestBytes ?? 0;
    const peak = Math.max(...own.map(({ usageBytes = 0 }) => usageBytes));
    const covering = Math.max(mi(16), Math.ceil((peak * 1.15) / mi(1)) * mi(1));
    const requests = peak > request ? [covering] : [request];
    const higher = [...new Set(pods.map(({ priority = 0 }) => priority))].filter(
      (one) => one > (own[0]?.priority ?? 0),
    );
    return [
      { name, cost: [0, 0], change: {} },
      ...requests.flatMap((requestBytes) =>
        [undefined, ...higher].map((priority) => ({
          name,
          cost: [priority === undefined ? 0 : 1, (requestBytes - request) * own.length],
          change: { requestBytes, ...(priority === undefined ? {} : { priority }) },
        })),
      ),
    ];
  });
  const sets = choices.reduce<(typeof choices)[number][]>(
    (all, options) => all.flatMap((set) => options.map((option) => [...set, option])),
    [[]],
  );
  for (const set of sets) {
    const changes = new Map(set.map(({ name, change }) => [name, change]));
    const sum = (part: number) => set.reduce((total, { cost }) => total + (cost[part] ?? 0), 0);
    yield [reservationFor(pods, changes), sum(0), sum(1)];
  }
}

function costOf({ reservations, changes, addedBytes }: Protection): Cost {
  const reserved = reservations.reduce((sum, { bytes }) => sum + bytes, 0);
  return [
    reserved,
    changes.filter(({ newPriorityClass }) => newPriorityClass !== undefined).length,
    addedBytes,
  ];
}

describe('a protection', () => {
  test('works in the simulator, and no cheaper set of changes keeps all pods', async () => {
    let [withClasses, withRequests] = [0, 0];
    await assertProperty(
      fc.property(arbitraryCluster, (pods) => {
        fc.pre(pods.some(({ namespace }) => namespace === 'a'));
        const plan = planProtection(clusterOf(pods), ({ namespace }) => namespace === 'a');
        const cost = costOf(plan);
        expect(plan.unprotected).toEqual([]);
        const changes = new Map(
          plan.changes.map(({ name, newRequestBytes, newPriorityClass }) => {
            const priority = Object.keys(classes)
              .map(Number)
              .find((one) => classes[one] === newPriorityClass);
            return [
              name,
              {
                ...(newRequestBytes === undefined ? {} : { requestBytes: newRequestBytes }),
                ...(newPriorityClass === undefined || priority === undefined ? {} : { priority }),
              },
            ];
          }),
        );
        expect(reservationFor(pods, changes)).toBe(cost[0]);
        const complete = [...allCosts(pods)].filter(([reserved]) => reserved === 0);
        expect(complete.filter((other) => isCheaper(other, cost))).toEqual([]);
        withClasses += cost[1];
        withRequests += Number(cost[2] > 0);
      }),
      300,
    );
    expect(withClasses).toBeGreaterThan(10);
    expect(withRequests).toBeGreaterThan(10);
  });

  test('expects new pods to reach the peak of those that they replaced', () => {
    const pods = [
      podOf({ name: 'api-1', workload: { kind: 'Deployment', name: 'api' }, ...usage(20, 40) }),
      podOf({ name: 'batch-1', workload: { kind: 'Deployment', name: 'batch' }, ...usage(45, 50) }),
    ];
    const sizes = { capacityBytes: mi(110), allocatableBytes: mi(100), workingSetBytes: mi(70) };
    const { nodes, workloads, ...rest } = snapshotOf([nodeOf({ pods, ...sizes })], {
      settings,
      // Evicting the other pods frees only what they use now.
      peaks: { api: mi(60), 'api-1': mi(20), batch: mi(500), 'batch-1': mi(45) },
    });
    const changesAfter = (observedHours: number, knownHours = 168) =>
      planProtection(
        {
          ...rest,
          workloads: workloads.map(({ hourly, ...one }) => ({
            ...one,
            hourly: hourly && { ...hourly, observedHours: knownHours },
          })),
          nodes: nodes.map((node) => ({
            ...node,
            pods: node.pods.map((pod) => ({ ...pod, observedHours })),
          })),
        },
        ({ name }) => name === 'api-1',
      ).changes;
    expect(changesAfter(24)).toEqual([]);
    // As old as the history: it replaced none.
    expect(changesAfter(5, 5)).toEqual([]);
    expect(changesAfter(23)).toMatchObject([{ name: 'api', newRequestBytes: mi(69) }]);
  });

  test('names what it cannot protect, and why', () => {
    const pods = [
      podOf({ name: 'odd', requestBytes: undefined }),
      podOf({ name: 'stopped', usageBytes: undefined, isRunning: false }),
      podOf({ name: 'static', isStatic: true }),
      podOf({ name: 'ok' }),
    ];
    const blind = podOf({ name: 'blind', node: 'n2', usageBytes: undefined });
    const snapshot = snapshotOf([nodeOf({ pods }), nodeOf({ name: 'n2', pods: [blind] })]);
    expect(planProtection(snapshot, () => true)).toMatchObject({
      pods: 4,
      unprotected: [
        {
          pod: 'stopped',
          reason: 'it has no memory stats, so it is evicted first, whatever its request and priority',
        },
        { pod: 'odd', reason: 'its memory request is unknown' },
        { pod: 'blind', reason: 'memory data of its node is missing' },
      ],
    });
  });

  test('says what the changes achieve, and how much must move where they are not enough', () => {
    const sizes = { capacityBytes: mi(110), allocatableBytes: mi(100), workingSetBytes: mi(60) };
    const pod = podOf({ name: 'api', usageBytes: mi(50), requestBytes: mi(40) });
    const snapshot = snapshotOf([nodeOf({ pods: [pod], ...sizes })], { settings });
    const { reservations, notes } = planProtection(snapshot, () => true);
    expect(reservations).toEqual([{ node: 'n1', bytes: mi(20) }]);
    expect(notes).toEqual([
      'Would be evicted: default/api.',
      expect.stringMatching(/^No change is advised/),
      expect.stringMatching(/no request or priority is enough.* Move .*: n1 20 MiB\./),
    ]);
    expect(() => planProtection(snapshot, () => true, mi(111))).toThrow(
      'no node has 111 MiB of memory to lose',
    );
  });

  test('of 10,000 pods protects all that are chosen', () => {
    const snapshot = snapshotOfManyPods();
    expect(planProtection(snapshot, ({ namespace }) => namespace === 'a').unprotected).toEqual([]);
  });
});
