import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { memoryDistance } from '../../../src/base/kubelet/distance.ts';
import { earliest, rankText } from '../../../src/base/kubelet/place.ts';
import { explainPod } from '../../../src/explain/advice/explain/pod-explanation.ts';
import { describeNode } from '../../../src/explain/advice/nodes/node-state.ts';
import { planProtection } from '../../../src/explain/advice/planner/protection.ts';
import { planRemoval } from '../../../src/explain/advice/planner/removal.ts';
import {
  possibleEvictions,
  simulateEvictions,
  simulateScenario,
} from '../../../src/explain/advice/simulation/simulate.ts';
import { findDangers } from '../../../src/explain/dangers/list.ts';
import { podVerdict } from '../../../src/explain/dangers/pod-verdict.ts';
import { hitText } from '../../../src/explain/dangers/wording.ts';
import type { Pod } from '../../../src/rank/cluster/pods/pod.ts';
import { classPriorities, withoutRepeatedClasses } from '../../../src/rank/cluster/pods/priority.ts';
import type { FoundPod, RankedNode } from '../../../src/rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import { alertCandidates, judgeOverRequest } from '../../../src/show/service/metrics/ratio-conditions.ts';
import { fromStored } from '../../../src/sources/snapshot-file/from-stored.ts';
import { storedJson } from '../../../src/sources/snapshot-file/to-stored.ts';
import { assertProperty } from '../../support/property.ts';
import { nodeOf, podOf, snapshotOf } from './sample-snapshot.ts';

const onOneNode = (pods: readonly Pod[], workingSetBytes = 1500): Snapshot =>
  snapshotOf([nodeOf({ pods, workingSetBytes })]);
const nodeIn = ({ nodes }: Snapshot): RankedNode => nodes[0] as RankedNode;

function find(snapshot: Snapshot, name: string): FoundPod {
  const node = nodeIn(snapshot);
  const ranked = node.pods.find(({ pod }) => pod.name === name);
  if (ranked === undefined) throw new Error(`no pod ${name}`);
  return { node, ranked };
}

describe('a pod whose PriorityClass has an unknown value', () => {
  const gateway = podOf({ name: 'gateway', usageBytes: 600, priority: undefined, priorityClass: 'edge' });
  const others = [
    podOf({ name: 'api', usageBytes: 400 }),
    podOf({ name: 'cart', usageBytes: 300 }),
    podOf({ name: 'db', usageBytes: 100 }),
  ];
  const snapshot = onOneNode([gateway, ...others]);
  const evicting = onOneNode([gateway, ...others], 1950);
  const places = (one: Snapshot) =>
    nodeIn(one).pods.map(({ pod, now }) => [pod.name, now.group, rankText(now)]);

  test('keeps its group, has no rank, and leaves the others their earliest rank', () => {
    expect(places(snapshot)).toEqual([
      ['api', 'exceeds_request', '≥1'],
      ['cart', 'exceeds_request', '≥2'],
      ['gateway', 'exceeds_request', '?'],
      ['db', 'within_request', '4'],
    ]);
  });

  test('makes its workload important for the ratio alert', () => {
    const rule = {
      isEnabled: true,
      modes: { share: true, exposed: false },
      waitHours: 0,
      holdHours: 0,
      threshold: () => 1000,
    };
    const withoutRequest = (priority: number | undefined) => {
      const pod = { ...gateway, requestBytes: 0, usageBytes: 2 ** 28, priority };
      const node = nodeOf({ pods: [pod], capacityBytes: 2 ** 33, allocatableBytes: 2 ** 33 });
      const [candidate] = alertCandidates(snapshotOf([node], { peaks: { gateway: 2 ** 28 } }));
      return candidate && judgeOverRequest(candidate, rule);
    };
    expect([withoutRequest(undefined), withoutRequest(0)]).toEqual([{ reason: 'priority' }, 'no_request']);
  });

  test('is counted in one note with the pods of other such classes', () => {
    const { priorityOf, problems } = classPriorities(new Map());
    const counts = ['edge', 'batch'].map((priorityClass, i) => ({
      priorityClass,
      priority: priorityOf(priorityClass),
      pods: 2 + 4 * i,
    }));
    expect(withoutRepeatedClasses(problems(), counts)).toMatchObject([
      { message: expect.stringContaining('batch and edge are unknown, so 8 pods may have no rank') },
    ]);
  });

  test('is named as a candidate wherever the next pod is named', () => {
    expect(nodeIn(snapshot).podCounts.firstToGo).toBeUndefined();
    expect(describeNode(nodeIn(snapshot)).sentence).toMatch(/Next: default\/api .*, or default\/gateway/);
    expect(findDangers(evicting).map(hitText)).toEqual(['default/api or default/gateway']);
    for (const name of ['api', 'gateway'])
      expect(podVerdict(find(evicting, name), undefined, evicting).state).toBe('at_risk');
  });

  test('is explained with the setting that gives the value, and gets no other class', () => {
    const own = explainPod(snapshot, find(snapshot, 'gateway'));
    expect(own.summary).toMatch(/^No rank: .*edge is unknown.*--priority-classes/);
    expect(own.counterfactuals).toEqual([]);
    expect(explainPod(snapshot, find(snapshot, 'api')).summary).toMatch(/^First of 4 on n1 at the earliest/);
  });

  test('makes the evictions of its group uncertain, and stops advice that depends on them', () => {
    const { evictions, notes } = simulateScenario(nodeIn(evicting), {});
    expect(evictions).toMatchObject([{ pod: 'api', isCertain: false }]);
    expect(notes).toEqual([expect.stringContaining('The priority of default/gateway is unknown')]);
    expect(planRemoval(nodeIn(evicting).signals['memory.available'])).toBeUndefined();
    const plan = planProtection(snapshot, ({ name }) => name === 'gateway');
    expect(plan).toMatchObject({ changes: [], unprotected: [{ pod: 'gateway' }] });
    expect(plan.summary).toContain("1 can't be simulated");
  });

  test('loses the priority 0 that a snapshot file of an earlier release gave it', () => {
    const classes = classPriorities(new Map());
    classes.priorityOf('edge');
    const old = { ...onOneNode([{ ...gateway, priority: 0 }, ...others]), problems: classes.problems() };
    for (const written of [old, { ...snapshot, problems: old.problems }]) {
      const read = fromStored(JSON.parse(storedJson(written), (_, value: unknown) => value ?? undefined));
      expect(places(read)).toEqual(places(snapshot));
      expect(read.priorities).toEqual(snapshot.priorities);
    }
  });
});

test('no value of the unknown classes contradicts a rank, a distance or a simulation', async () => {
  const arbitraryPod = fc.record({
    usageBytes: fc.option(fc.constantFrom(100, 150, 250, 300), { nil: undefined, freq: 8 }),
    priority: fc.constantFrom(0, 10),
    priorityClass: fc.constantFrom(undefined, undefined, 'a', 'b'),
  });
  const values = [-2, -1, 0, 5, 10, 20, 21];
  await assertProperty(
    fc.property(fc.array(arbitraryPod, { minLength: 1, maxLength: 5 }), (facts) => {
      const nodeWith = (classes: Readonly<Record<string, number>>): RankedNode => {
        const pods = facts.map((one, i) => {
          const priority = one.priorityClass === undefined ? one.priority : classes[one.priorityClass];
          return podOf({ ...one, name: `p${i}`, priority, isRunning: one.usageBytes !== undefined });
        });
        return nodeIn(onOneNode([...pods, podOf({ name: 'static', isStatic: true })]));
      };
      const scenario = { extraPodUsageBytes: 700 };
      const shown = nodeWith({});
      const truths = values.flatMap((a) => values.map((b) => nodeWith({ a, b })));
      for (const { pod, now, ...fields } of shown.pods) {
        const { atLeast = 0, atMost = Infinity } = memoryDistance(fields);
        if (pod.isStatic) continue;
        const real = truths.flatMap(({ pods }) => pods.filter((one) => one.pod.name === pod.name));
        const ranks = real.map((one) => Number(one.now.rank));
        const isOpen = pod.priority === undefined && new Set(ranks).size > 1;
        expect(earliest(now.rank)).toBe(isOpen ? undefined : Math.min(...ranks));
        expect(Math.min(...real.map((one) => Number(one.distanceBytes)))).toBeGreaterThanOrEqual(atLeast);
        expect(Math.max(...real.map((one) => Number(one.distanceBytes)))).toBeLessThanOrEqual(atMost);
      }
      const possible = possibleEvictions(simulateEvictions(shown, scenario)).map((one) => one.candidate.name);
      const evicted = truths.flatMap((truth) => simulateEvictions(truth, scenario).evictions);
      expect(possible).toEqual(expect.arrayContaining(evicted.map((one) => one.candidate.name)));
    }),
    40,
  );
});
