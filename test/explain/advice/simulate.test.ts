import { describe, expect, test } from 'vitest';
import { UsageError } from '../../../src/base/foundation/errors.ts';
import { parseQuantity } from '../../../src/base/foundation/quantity.ts';
import { ScenarioError } from '../../../src/explain/advice/simulation/scenario.ts';
import { simulateScenario } from '../../../src/explain/advice/simulation/simulate.ts';
import type { RankedNode } from '../../../src/rank/ranking/ranked-node.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';

function ranked(facts: Parameters<typeof nodeOf>[0], threshold: string): RankedNode {
  const [node] = snapshotOf([nodeOf(facts)], {
    settings: { threshold: { quantity: parseQuantity(threshold) } },
  }).nodes;
  if (node === undefined) throw new Error('a snapshot of one node has one');
  return node;
}

/** The worked example is in test/usage/call-the-api/simulation.test.ts. */
describe('a simulation', () => {
  const a = podOf({ name: 'a', usageBytes: 300, requestBytes: 100 });
  const b = podOf({ name: 'b', usageBytes: 200, requestBytes: 400 });
  // 2000 − 1500 = 500 available.
  const node = ranked({ pods: [a, b] }, '100');
  const evicted = (scenario: Parameters<typeof simulateScenario>[1], on = node) =>
    simulateScenario(on, scenario).evictions.map(({ pod }) => pod);

  test('without changes evicts nothing', () => {
    const result = simulateScenario(node, {});
    expect(result).toMatchObject({ evictions: [], availableBytes: 500, thresholdBytes: 100, notes: [] });
    expect(result.survivors.map(({ pod, group }) => [pod, group])).toEqual([
      ['a', 'exceeds_request'],
      ['b', 'within_request'],
    ]);
  });

  test('takes a percentage threshold of the capacity', () => {
    expect(simulateScenario(node, { threshold: '30%' }).thresholdBytes).toBe(600);
    expect(evicted({ threshold: '25%' })).toEqual([]);
    expect(evicted({ threshold: '30%' })).toEqual(['a']);
  });

  test('evicts until the minimum reclaim once the threshold is met', () => {
    expect(evicted({ extraNodeUsageBytes: 401, minimumReclaim: '0' })).toEqual(['a']);
    expect(evicted({ extraNodeUsageBytes: 401, minimumReclaim: '300' })).toEqual(['a', 'b']);
  });

  test('adds more usage of a pod to the node', () => {
    const pods = [{ namespace: 'default', pod: 'b', usageBytes: 601 }];
    expect(simulateScenario(node, { pods }).evictions).toEqual([
      {
        namespace: 'default',
        pod: 'b',
        rank: 1,
        usageBytes: 601,
        requestBytes: 400,
        group: 'exceeds_request',
        decidedBy: 'over_request',
        isCertain: true,
        headroomBeforeBytes: -1,
        headroomAfterBytes: 600,
        availableBeforeBytes: 99,
        availableAfterBytes: 700,
      },
    ]);
  });

  test('counts growth outside pods only against the node', () => {
    // 400 of headroom on the node, 300 within the limit of all pods.
    const limited = ranked({ pods: [a, b], allocatableBytes: 800 }, '100');
    expect(simulateScenario(limited, {})).toMatchObject({
      headroomBytes: 300,
      limitedBy: 'allocatableMemory.available',
    });
    expect(evicted({ extraPodUsageBytes: 300 }, limited)).toEqual([]);
    expect(evicted({ extraPodUsageBytes: 301 }, limited)).toEqual(['a']);
    expect(evicted({ extraNodeUsageBytes: 400 }, limited)).toEqual([]);
    expect(simulateScenario(limited, { extraNodeUsageBytes: 401 })).toMatchObject({
      evictions: [{ pod: 'a', headroomBeforeBytes: -1, availableBeforeBytes: 99 }],
      limitedBy: 'memory.available',
    });
    const pods = [{ namespace: 'default', pod: 'b', usageBytes: 501 }];
    expect(evicted({ pods }, limited)).toEqual(['a']);
  });

  test('raises the threshold of both signals', () => {
    const limited = ranked({ pods: [a, b], allocatableBytes: 800 }, '100');
    expect(evicted({ threshold: '400' }, limited)).toEqual([]);
    expect(evicted({ threshold: '401' }, limited)).toEqual(['a']);
  });

  test('works if only the pods of a node are known, and notes that evictions may begin earlier', () => {
    const podsOnly = ranked({ pods: [a, b], workingSetBytes: undefined, allocatableBytes: 800 }, '100');
    const result = simulateScenario(podsOnly, { extraPodUsageBytes: 301 });
    expect(result).toMatchObject({
      evictions: [{ pod: 'a', headroomBeforeBytes: -1, availableBeforeBytes: null }],
      availableBytes: null,
    });
    expect(result.notes).toEqual([expect.stringMatching(/evictions may begin earlier/)]);
    expect(() => simulateScenario(podsOnly, { extraNodeUsageBytes: 1 })).toThrow(/outside of them/);
  });

  test('lists a pod of unknown rank after evictable pods, until its request is set', () => {
    const odd = podOf({ name: 'odd', requestBytes: undefined });
    const isStatic = podOf({ name: 'static', isStatic: true });
    const partly = ranked({ pods: [a, isStatic, odd] }, '100');
    const { survivors, notes } = simulateScenario(partly, {});
    expect(survivors.map(({ pod, group }) => [pod, group])).toEqual([
      ['a', 'exceeds_request'],
      ['odd', null],
      ['static', 'protected'],
    ]);
    expect(notes).toEqual([expect.stringMatching(/request of 1 pod is unknown/)]);
    const pods = [{ namespace: 'default', pod: 'odd', requestBytes: 0 }];
    expect(simulateScenario(partly, { pods }).survivors[1]).toMatchObject({ group: 'exceeds_request' });
  });

  test('protects a pod whose priority is raised to critical', () => {
    const pods = [{ namespace: 'default', pod: 'a', priority: 2_000_000_000 }];
    expect(evicted({ extraNodeUsageBytes: 450, pods })).toEqual(['b']);
  });

  test('notes if evicting every pod is not enough', () => {
    const result = simulateScenario(node, { extraNodeUsageBytes: 1000 });
    expect(result).toMatchObject({ underPressure: true, oomLikely: true, availableBytes: 0 });
    expect(result.notes.join(' ')).toMatch(/500 B short of memory.*OOM killer.*still under pressure/);
    expect(result.notes.at(-1)).toContain('no eviction frees the 1 KiB that you added');
  });

  test('does not blame added usage if the threshold alone keeps the pressure', () => {
    const { notes } = simulateScenario(node, { threshold: '99%', extraPodUsageBytes: 1 });
    expect(notes.at(-1)).toContain('leave less than the threshold');
  });

  test('blames the minimum reclaim if the node has headroom, and stays under pressure', () => {
    const { notes, headroomBytes } = simulateScenario(node, {
      extraNodeUsageBytes: 450,
      minimumReclaim: '99%',
    });
    expect(headroomBytes).toBeGreaterThan(0);
    expect(notes.at(-1)).toContain('frees less than the minimum reclaim');
  });

  test('notes if the memory freed by an eviction is unknown', () => {
    const blind = ranked({ pods: [a, podOf({ name: 'blind', usageBytes: undefined })] }, '100');
    const { evictions, notes } = simulateScenario(blind, { extraNodeUsageBytes: 450 });
    expect(evictions.map(({ pod }) => pod)).toEqual(['blind', 'a']);
    expect(notes).toEqual([expect.stringMatching(/^The last eviction may not happen/)]);
  });

  test.each<[string, RankedNode, Parameters<typeof simulateScenario>[1], string]>([
    ['an unknown pod', node, { pods: [{ namespace: 'x', pod: 'a' }] }, 'unknown_pod'],
    [
      'a node without usage',
      ranked({ pods: [podOf({ name: 'x', usageBytes: undefined })] }, '100'),
      {},
      'node_incomplete',
    ],
    [
      'a node of unknown size',
      ranked({ pods: [a], capacityBytes: undefined, allocatableBytes: undefined }, '100'),
      {},
      'node_incomplete',
    ],
  ])('refuses %s', (_, on, scenario, kind) => {
    expect(() => simulateScenario(on, scenario)).toThrow(ScenarioError);
    expect(() => simulateScenario(on, scenario)).toThrow(expect.objectContaining({ kind }));
  });

  test('refuses a pod that is given twice', () => {
    const pods = [a, a].map(({ namespace, name }) => ({ namespace, pod: name }));
    expect(() => simulateScenario(node, { pods })).toThrow(UsageError);
  });

  test.each(['0%', '0', '-1', '1Gx', '', '500%'])('refuses the threshold "%s"', (threshold) => {
    expect(() => simulateScenario(node, { threshold })).toThrow(UsageError);
  });

  test('reads thresholds like the kubelet of the node: before 1.21, they may exceed all memory', () => {
    const old = ranked({ pods: [a, b], kubeletVersion: 'v1.20.2' }, '100');
    expect(evicted({ threshold: '150%' }, old)).toEqual(['a', 'b']);
  });
});
