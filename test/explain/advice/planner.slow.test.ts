import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { readableBytes } from '../../../src/base/foundation/byte-text.ts';
import { parseQuantity } from '../../../src/base/foundation/quantity.ts';
import { memoryDistance } from '../../../src/base/kubelet/distance.ts';
import { leadsOrder } from '../../../src/base/kubelet/place.ts';
import { nodeActions, podActions, whyNoRequest } from '../../../src/explain/advice/planner/actions.ts';
import { planProtection } from '../../../src/explain/advice/planner/protection.ts';
import { findCounterfactuals } from '../../../src/explain/advice/remedies/counterfactuals.ts';
import { simulateScenario } from '../../../src/explain/advice/simulation/simulate.ts';
import { hoursOf, incidentPeriod } from '../../../src/explain/incidents/incident.ts';
import { planPastRemedies } from '../../../src/explain/incidents/past-remedies.ts';
import type { ScrapedEviction } from '../../../src/explain/incidents/pod-end.ts';
import type { Margin } from '../../../src/explain/sizing/margin.ts';
import { reviewCapacity } from '../../../src/plan/review/review.ts';
import { noFacts } from '../../../src/plan/review/workload-sizing.ts';
import type { Pod } from '../../../src/rank/cluster/pods/pod.ts';
import type { FoundPod } from '../../../src/rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import { reviewPatches } from '../../../src/show/report/patch.ts';
import { app, mi } from '../../plan/review/sample-review.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { plainScope } from '../../support/plain-scope.ts';
import { assertProperty } from '../../support/property.ts';

const minuteMs = 60_000;
const headroomBytes = mi(50);
const names = ['api', 'web', 'batch', 'cron', 'log'];

/** Replicas share request and priority. Usage differs by a few bytes, so that no pods tie. */
const arbitraryPods = fc
  .tuple(
    fc.array(fc.tuple(fc.integer({ min: 1, max: 600 }), fc.nat(2)), { minLength: 5, maxLength: 5 }),
    fc.array(fc.tuple(fc.nat(4), fc.integer({ min: 20, max: 600 }), fc.constantFrom('n1', 'n2')), {
      minLength: 5,
      maxLength: 10,
    }),
  )
  .map(([workloads, placed]) =>
    placed.map(([index, usedMib, node], i) => {
      const [name = '', [requestMib, priority] = [0, 0]] = [names[index], workloads[index]];
      return podOf({
        ...{ name: `${name}-${i}`, node, workload: { kind: 'Deployment', name } },
        ...{
          usageBytes: mi(usedMib) + i,
          requestBytes: mi(requestMib),
          priority,
          priorityClass: `p${priority}`,
        },
      });
    }),
  );

function clusterOf(
  pods: readonly Pod[],
  hasHistory = false,
  requestMargin: Margin = 'auto',
  freeBytes = headroomBytes,
) {
  const sizes = {
    capacityBytes: mi(10_000),
    allocatableBytes: mi(9000),
    workingSetBytes: mi(9900) - freeBytes,
  };
  const nodes = ['n1', 'n2'].map((name) =>
    nodeOf({ name, ...sizes, pods: pods.filter(({ node }) => node === name) }),
  );
  const peaks: Record<string, number> = {};
  for (const { workload, usageBytes = 0 } of hasHistory ? pods : []) {
    peaks[workload.name] = Math.max(peaks[workload.name] ?? 0, usageBytes);
  }
  const snapshot = snapshotOf(nodes, {
    peaks,
    settings: { requestMargin, threshold: { quantity: parseQuantity('100Mi') } },
  });
  const seenAllWeek = snapshot.nodes.map((node) => ({
    ...node,
    pods: node.pods.map((pod) => ({ ...pod, observedHours: 168 })),
  }));
  return { ...snapshot, nodes: seenAllWeek };
}

const everyPod = ({ nodes }: Snapshot) =>
  nodes.flatMap((node) => node.pods.map((ranked) => ({ ranked, node })));

/** Builds the cluster from scratch, without the planner. */
const evictedFrom = (pods: readonly Pod[], extraNodeUsageBytes: number, node?: string) =>
  clusterOf(pods)
    .nodes.filter((one) => one.node.name === (node ?? one.node.name))
    .flatMap((one) => simulateScenario(one, { extraNodeUsageBytes }).evictions.map(({ pod }) => pod));

const without = (all: readonly string[], some: readonly string[]) =>
  new Set(all.filter((one) => !some.includes(one)));
const podsIn = (text: string) => new Set(text.match(/(?<=default\/)[\w-]+/g));
const mebibytesIn = (text: string, pattern: RegExp) => mi(Number(pattern.exec(text)?.[1] ?? 0));
const isChosen = ({ workload }: Pod) => ['api', 'web'].includes(workload.name);

const requestAction = (found: FoundPod, snapshot: Snapshot) =>
  podActions(found, snapshot, app((found.ranked.pod.requestBytes ?? 0) / mi(1))).find(({ command }) =>
    command.includes('set resources'),
  );

function patchesOf(snapshot: Snapshot) {
  const facts = {
    ...noFacts,
    unchecked: [],
    specOf: ({ requestBytes = 0 }: Pod) => app(requestBytes / mi(1)),
  };
  const rule = { margin: snapshot.requestMargin, windowHours: 168, changesLimits: false };
  return reviewPatches(reviewCapacity(snapshot, facts, rule));
}

/** 0 without a patch. */
const patchedRequest = (patches: string, name: string) =>
  mebibytesIn(patches, new RegExp(`name: ${name}\n.*?memory: (\\d+)Mi`, 's'));

function evictionOf(pod: Pod, minute = 0): ScrapedEviction {
  const times = { afterMs: minute * minuteMs, beforeMs: (minute + 1) * minuteMs };
  return {
    ...pod,
    ...times,
    signal: 'memory.available',
    cause: 'evicted',
    evidence: 'status',
    isScraped: true,
  };
}

/** System services grow for a minute after the eviction, and then shrink again. */
function pastPlanOf(
  found: FoundPod,
  snapshot: Snapshot,
  grownBytes: number,
  later: readonly ScrapedEviction[] = [],
  message?: string,
) {
  const series = (...values: number[]) => [{ labels: {}, timesMs: [0, minuteMs, 2 * minuteMs], values }];
  const hour = {
    ...{
      keys: plainScope.labels.cadvisor,
      endMs: 2 * minuteMs,
      cache: [],
      pods: [],
      podsCreatedMs: [],
      usualOutsideBytes: undefined,
    },
    ...{ node: series(0, grownBytes, 0), allPods: series(0, 0, 0) },
  };
  const eviction = {
    ...evictionOf(found.ranked.pod),
    report: { atMs: 0, evidence: 'status', message },
  } as const;
  const incident = { ...incidentPeriod(eviction, [eviction, ...later], hour.endMs), hours: [hour] };
  return planPastRemedies(found, { snapshot, eviction, incident, wasGrowing: false });
}

const remediesOf = (...given: Parameters<typeof pastPlanOf>) => pastPlanOf(...given).remedies;

/** `check` yields once for each remedy that it has checked. */
async function forClusters(
  check: (pods: readonly Pod[], snapshot: Snapshot, lossBytes: number) => Iterable<unknown>,
) {
  let checked = 0;
  await assertProperty(
    fc.property(
      arbitraryPods,
      fc.boolean(),
      fc.integer({ min: 51, max: 900 }),
      fc.constantFrom<Margin>('auto', 0.15),
      (pods, hasHistory, lossMib, margin) => {
        fc.pre(pods.some(isChosen));
        checked += [...check(pods, clusterOf(pods, hasHistory, margin), mi(lossMib))].length;
      },
    ),
    200,
  );
  expect(checked).toBeGreaterThan(30);
}

describe('a remedy, applied to a generated cluster, has the stated effect', () => {
  test('protect', () =>
    forClusters(function* (pods, snapshot, lossBytes) {
      const plan = planProtection(snapshot, isChosen, lossBytes);
      const changed = pods.map((pod) => {
        const change = plan.changes.find(({ name }) => name === pod.workload.name);
        const priority = Number(change?.newPriorityClass?.slice(1) ?? pod.priority);
        return { ...pod, priority, requestBytes: change?.newRequestBytes ?? pod.requestBytes };
      });
      const [before, after] = [evictedFrom(pods, lossBytes), evictedFrom(changed, lossBytes)];
      const chosenIn = (evicted: string[]) => evicted.filter((name) => /^(api|web)/.test(name)).length;
      expect([plan.evictedBefore, plan.evictedAfter]).toEqual([chosenIn(before), chosenIn(after)]);
      expect(new Set(plan.evictedInstead.map(({ pod }) => pod))).toEqual(without(after, before));
      for (const { node, bytes } of plan.reservations) {
        expect(chosenIn(evictedFrom(changed, lossBytes - bytes, node))).toBe(0);
      }
      for (const { name } of plan.changes) {
        const partly = changed.map((pod, i) => (pod.workload.name === name ? (pods[i] as Pod) : pod));
        expect(plan.evictedAfter).toBeLessThan(
          Math.min(chosenIn(before), chosenIn(evictedFrom(partly, lossBytes))),
        );
        yield;
      }
    }));

  test('pod', () =>
    forClusters(function* (pods, snapshot) {
      for (const found of everyPod(snapshot)) {
        const { pod, now } = found.ranked;
        const { atLeast: distanceBytes = 0 } = memoryDistance(found.ranked);
        const action = requestAction(found, snapshot);
        expect(whyNoRequest(found, snapshot) !== undefined).toBe(now.group === 'exceeds_request' && !action);
        if (action === undefined) continue;
        const requestBytes = mebibytesIn(action.command, /=(\d+)Mi/);
        const changed = pods.map((one) => (one.name === pod.name ? { ...one, requestBytes } : one));
        const [before, after] = [
          evictedFrom(pods, distanceBytes + 1),
          evictedFrom(changed, distanceBytes + 1),
        ];
        expect(without(before, after)).toEqual(new Set([pod.name]));
        expect(podsIn(action.effect)).toEqual(without(after, before));
        yield;
      }
    }));

  test('review', () =>
    forClusters(function* (pods, { requestMargin }, freeBytes) {
      const patches = patchesOf(clusterOf(pods, true, requestMargin, freeBytes));
      const changed = pods.map((pod) => ({
        ...pod,
        requestBytes: patchedRequest(patches, pod.workload.name) || pod.requestBytes,
      }));
      for (const node of ['n1', 'n2']) {
        const freed = pods.map((pod, i) =>
          pod.node === node ? (pod.requestBytes ?? 0) - (changed[i]?.requestBytes ?? 0) : 0,
        );
        // New pods get only what the raises on the node leave.
        expect(freed.reduce((sum, bytes) => sum + bytes, 0)).toBeLessThanOrEqual(freeBytes);
      }
      if (patches.includes('apiVersion')) yield;
    }));

  test('node', () =>
    forClusters(function* (pods, snapshot) {
      // As if the system used as much on every node, so that it is not the cause.
      const actions = snapshot.nodes.flatMap((node) => nodeActions(node, snapshot, () => undefined));
      for (const { command, effect } of actions) {
        const deleted = pods.find(({ name }) => command === `kubectl delete pod -n default ${name}`);
        if (deleted === undefined) continue;
        expect(effect).toContain(
          `then ${readableBytes(headroomBytes + (deleted.usageBytes ?? 0))} of headroom`,
        );
        yield;
      }
    }));

  test('evictions', () =>
    forClusters(function* (pods, snapshot, grownBytes) {
      for (const found of everyPod(snapshot).filter(({ ranked }) => leadsOrder(ranked.now))) {
        const { pod } = found.ranked;
        const { remedies, replay } = pastPlanOf(found, snapshot, grownBytes);
        for (const remedy of remedies) {
          const requestBytes = mebibytesIn(remedy, /request of (\d+)Mi/) || pod.requestBytes;
          const priority = Number(/priority of (\d+)/.exec(remedy)?.[1] ?? pod.priority);
          const changed = pods.map((one) =>
            one.workload.name === pod.workload.name ? { ...one, requestBytes, priority } : one,
          );
          const lessBytes = remedy.includes('system service')
            ? mebibytesIn(replay.join(), /at least (\d+)Mi less/)
            : mebibytesIn(remedy, /^(\d+)Mi/);
          const after = evictedFrom(changed, grownBytes - lessBytes, pod.node);
          expect(after).not.toContain(pod.name);
          // The incident passes the smallest shortage on the way to its worst minute.
          const instead = [headroomBytes + 1, grownBytes].flatMap((bytes) => [
            ...without(evictedFrom(changed, bytes - lessBytes, pod.node), evictedFrom(pods, bytes, pod.node)),
          ]);
          expect(podsIn(remedy)).toEqual(new Set(instead));
          if (remedy.startsWith('A ')) yield;
        }
      }
    }));
});

test('pod, evictions, protect and review name the same request', () =>
  forClusters(function* (_pods, snapshot, lossBytes) {
    const patches = patchesOf(snapshot);
    for (const { name, newRequestBytes } of planProtection(snapshot, isChosen, lossBytes).changes) {
      if (newRequestBytes === undefined) continue;
      const named = everyPod(snapshot)
        .filter(({ ranked }) => ranked.pod.workload.name === name)
        .flatMap((found) => [
          mebibytesIn(requestAction(found, snapshot)?.command ?? '', /=(\d+)Mi/),
          findCounterfactuals(found.ranked, found.node, snapshot)[0]?.change.requestBytes,
          mebibytesIn(remediesOf(found, snapshot, lossBytes).join(), /memory request of (\d+)Mi/),
          patchedRequest(patches, name),
          snapshot.workloads.find(({ workload }) => workload.name === name)?.recommendedRequestBytes,
        ]);
      expect(new Set(named.filter(Boolean))).toEqual(new Set([newRequestBytes]));
      yield;
    }
  }));

describe('no change is offered', () => {
  const api = podOf({ name: 'api', usageBytes: mi(400), requestBytes: mi(100), priority: 1 });
  const batch = podOf({ name: 'batch', usageBytes: mi(200), requestBytes: mi(300) });

  test('if it saves no pod', () => {
    const plan = planProtection(
      clusterOf([api, { ...api, name: 'api-2' }, batch]),
      ({ priority = 0 }) => priority >= 1,
    );
    expect(plan).toMatchObject({ evictedBefore: 2, evictedAfter: 2, changes: [] });
    expect(plan.notes.join()).toMatch(/No change is advised.*Choose fewer pods, or add nodes/);
  });

  test('after an eviction, if a more important pod would have been evicted instead', () => {
    const vital = podOf({ name: 'vital', usageBytes: mi(400), requestBytes: mi(100), priority: 1000 });
    const snapshot = clusterOf([api, vital]);
    const { remedies, replay } = pastPlanOf(
      everyPod(snapshot)[0] as FoundPod,
      snapshot,
      headroomBytes + mi(20),
    );
    expect(remedies.join()).not.toMatch(/request of|priority of/);
    expect(replay[0]).toMatch(/more important pods evicted instead: default\/vital/);
  });

  test('after an eviction, if that pod survived although the worst minute of the replay evicts it', () => {
    const vital = podOf({ name: 'vital', usageBytes: mi(400), requestBytes: mi(100), priority: 1000 });
    const snapshot = clusterOf([api, vital, batch]);
    const { remedies, replay } = pastPlanOf(
      everyPod(snapshot)[0] as FoundPod,
      snapshot,
      headroomBytes + mi(500),
    );
    expect(remedies.join()).not.toMatch(/request of|priority of/);
    expect(replay[0]).toMatch(/more important pods evicted instead: default\/vital/);
  });

  test('for a leak without a limit', () => {
    const healthy = clusterOf([api, batch]);
    const leak = { growthBytesPerHour: mi(10), resets: 2 };
    const leaking = { ...healthy, workloads: healthy.workloads.map((one) => ({ ...one, leak })) };
    const [found] = everyPod(leaking) as [FoundPod];
    expect(planProtection(healthy, isChosen, mi(100)).changes).toHaveLength(1);
    expect(planProtection(leaking, isChosen, mi(100)).changes).toEqual([]);
    expect(requestAction(found, leaking)).toBeUndefined();
    expect(whyNoRequest(found, leaking)).toContain('because it keeps growing');
  });
});

test('an incident lasts until its node has evicted nothing for 30 minutes', () => {
  const first = evictionOf(podOf({ name: 'a' }));
  const later = [25, 50, 90].map((minute) => evictionOf(podOf({ name: `at-${minute}` }), minute));
  const all = [first, ...later, evictionOf(podOf({ name: 'far', node: 'n2' }), 70)];
  const period = incidentPeriod(first, all, 500 * minuteMs);
  expect(period).toMatchObject({ isOver: true, evictions: all.slice(0, 3) });
  expect(hoursOf(period)).toEqual([81 * minuteMs, 21 * minuteMs]);
  expect(incidentPeriod(first, all, 60.5 * minuteMs)).toMatchObject({ isOver: false, endMs: 60 * minuteMs });
});

describe('the memory that would have prevented an eviction', () => {
  const podUsing = (name: string, bytes: number): Pod =>
    podOf({ name, node: 'n1', usageBytes: bytes, rssBytes: bytes, requestBytes: mi(10) });
  const next = podUsing('web', mi(100));
  const snapshot = clusterOf([podUsing('api', mi(300)), next], false, 'auto');
  const found = [...everyPod(snapshot)][0] as FoundPod;

  test('is stated if a sample shows the shortage', () => {
    const { remedies, replay } = pastPlanOf(found, snapshot, headroomBytes + mi(20));
    expect(remedies).toContainEqual(expect.stringMatching(/^Find and limit the system service on n1/));
    expect(replay.join()).toContain('at least 20Mi less');
    expect(replay.join()).not.toContain('No sample');
  });

  test("is a request that covers the usage in the kubelet's message", () => {
    const message =
      'The node was low on resource: memory. Threshold quantity: 100Mi, available: 90Mi. Container api was using 700Mi, request is 10Mi, has larger consumption of memory. ';
    const [remedy = ''] = remediesOf(found, snapshot, 0, [], message);
    expect(mebibytesIn(remedy, /request of (\d+)Mi/)).toBeGreaterThan(700 * 2 ** 20);
  });

  test.each([
    ['is unknown after a spike between scrapes', [], 'How much more memory was needed is unknown.'],
    ['is a bound if another eviction followed', [evictionOf(next, 1)], 'at least 300Mi more memory'],
  ])('%s', (_name, later, expected) => {
    const { remedies, replay } = pastPlanOf(found, snapshot, 0, later);
    expect(remedies.join()).not.toMatch(/(more|less) memory/);
    expect(replay.join()).toContain(expected);
  });
});
