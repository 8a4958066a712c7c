import { describe, expect, test } from 'vitest';
import { parseQuantity, quantityOfBytes } from '../../../src/base/foundation/quantity.ts';
import type { PodSpec } from '../../../src/base/kubelet/pod-spec.ts';
import { reviewCapacity } from '../../../src/plan/review/review.ts';
import { noFacts, type ReviewFacts } from '../../../src/plan/review/workload-sizing.ts';
import type { Pod } from '../../../src/rank/cluster/pods/pod.ts';
import { problem } from '../../../src/rank/cluster/problems/problem.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { mi, settings } from './sample-review.ts';

/** Facts in which every pod requests one core, except for unknown pods. */
function factsWith(options: {
  readonly unknownPods?: readonly string[];
  readonly cpuCores?: number;
}): ReviewFacts {
  const spec: PodSpec = {
    containers: [{ name: 'app', requests: { memory: quantityOfBytes(mi(100)), cpu: parseQuantity('1') } }],
    initContainers: [],
  };
  return {
    ...noFacts,
    source: 'prometheus',
    unchecked: [],
    specOf: ({ name }) => (options.unknownPods?.includes(name) === true ? undefined : spec),
    nodeCpuCores: () => options.cpuCores,
  };
}

describe('the number of nodes needed', () => {
  const pods = ['a-1', 'a-2', 'a-3', 'a-4'].map((name) =>
    podOf({ name, workload: { kind: 'Deployment', name: 'a' }, requestBytes: mi(100), usageBytes: mi(50) }),
  );
  const nodes = ['n1', 'n2', 'n3'].map((name, i) =>
    nodeOf({ name, capacityBytes: mi(1000), allocatableBytes: mi(1000), pods: i === 0 ? pods : [] }),
  );
  const review = (facts: ReviewFacts, given = nodes) => reviewCapacity(snapshotOf(given), facts, settings);

  test('considers CPU, which may run out before memory', () => {
    const { cluster } = review(factsWith({ cpuCores: 2 }));
    expect(cluster.nodesNeeded?.now).toEqual({ nodes: 2, unplaced: 0 });
  });

  test.each([
    ['pod counts', { maxPods: 1 }, { nodes: 3, unplaced: 0 }],
    ['taints', { taints: [{ key: 'gpu', effect: 'NoSchedule' }] }, { nodes: 1, unplaced: 2 }],
    ['no cordons, which pass', { isCordoned: true }, { nodes: 2, unplaced: 0 }],
  ])('considers %s', (_what, ofOthers, expected) => {
    const restrictions = { maxPods: 110, isCordoned: false, taints: [], ...ofOthers };
    const given = nodes.map((node, i) => (i === 0 ? node : { ...node, restrictions }));
    expect(review(factsWith({ cpuCores: 2 }), given).cluster.nodesNeeded?.now).toEqual(expected);
  });

  test('assumes that a pod without containers yet is like the others of its workload', () => {
    const { cluster } = review(factsWith({ cpuCores: 2, unknownPods: ['a-4'] }));
    expect(cluster.nodesNeeded?.now).toEqual({ nodes: 2, unplaced: 0 });
  });

  test('counts a pod with an unknown request by its usage', () => {
    const [n1, ...others] = nodes as [(typeof nodes)[number], ...typeof nodes];
    const unknown = podOf({ name: 'x', requestBytes: undefined, usageBytes: mi(900) });
    const given = [{ ...n1, pods: [...n1.pods, unknown] }, ...others];
    const { cluster } = review(factsWith({ cpuCores: 4 }), given);
    expect(cluster.nodesNeeded?.now).toEqual({ nodes: 2, unplaced: 0 });
  });

  test.each<[string, ReviewFacts, readonly (typeof nodes)[number][], string]>([
    ['of a node', factsWith({}), nodes, 'the CPU of 3 of 3 nodes is unknown'],
    [
      'of pods',
      factsWith({ cpuCores: 2, unknownPods: ['a-1', 'a-2', 'a-3', 'a-4'] }),
      nodes,
      'the CPU request of 4 of 4 pods is unknown',
    ],
    [
      'of memory',
      factsWith({ cpuCores: 2 }),
      [...nodes, nodeOf({ name: 'n4', allocatableBytes: undefined })],
      'the memory of 1 of 4 nodes is unknown',
    ],
  ])('is not estimated if data %s is missing, and the review says so', (_what, facts, given, gap) => {
    const { cluster, findingGaps } = review(facts, [...given]);
    expect(cluster.nodesNeeded).toBeUndefined();
    expect(findingGaps).toEqual([`The review can't say whether memory or CPU fills the nodes: ${gap}.`]);
  });
});

describe('PriorityClasses with unknown values', () => {
  const pod = (name: string, facts: Partial<Pod>) => podOf({ name, requestBytes: mi(100), ...facts });
  const unmapped = problem('priority_class_unmapped', { subject: 'gold', message: '', remedy: '' });
  const findings = (pods: readonly Pod[], isUnmapped: boolean) => {
    const known = pods.map((one) =>
      isUnmapped && one.priorityClass === 'gold' ? { ...one, priority: undefined } : one,
    );
    const snapshot = snapshotOf([nodeOf({ pods: known })]);
    const given = { ...snapshot, problems: isUnmapped ? [unmapped] : [] };
    const { cluster, workloads } = reviewCapacity(given, { ...noFacts, source: 'prometheus' }, settings);
    return [...cluster.findings, ...workloads.flatMap((one) => one.findings)]
      .map(({ id }) => id)
      .filter((id) => id === 'priority_inflation' || id === 'guaranteed_low_priority');
  };

  test('cause no finding about priority inflation', () => {
    const pods = [
      pod('a', { priority: 100 }),
      pod('b', { priority: 100 }),
      pod('c', { priority: 100 }),
      pod('d', { priority: -10, priorityClass: 'low' }),
      pod('e', { priorityClass: 'gold' }),
    ];
    expect(findings(pods, true)).toEqual([]);
    expect(findings(pods.slice(0, 4), false)).toEqual(['priority_inflation']);
  });

  test('are not needed to know that the default priority is no inflation', () => {
    const placeholder = pod('c', { priority: -10, priorityClass: 'low' });
    expect(findings([pod('a', {}), pod('b', {}), placeholder], false)).toEqual([]);
  });

  test('cause no finding about Guaranteed pods', () => {
    const pods = [
      pod('safe', { qosClass: 'Guaranteed', priorityClass: 'gold', usageBytes: mi(50) }),
      pod('other', { priority: 10, usageBytes: mi(50) }),
    ];
    expect(findings(pods, true)).toEqual([]);
    expect(findings(pods, false)).toEqual(['guaranteed_low_priority']);
  });
});

describe('the memory that the pods of a node use', () => {
  const finding = (facts: Partial<Parameters<typeof nodeOf>[0]>, pods: readonly (number | undefined)[]) => {
    const node = nodeOf({
      capacityBytes: mi(2_000),
      allocatableBytes: mi(2_000),
      workingSetBytes: mi(500),
      pods: pods.map((usageBytes, index) =>
        podOf({ name: `p${index}`, usageBytes, requestBytes: mi(1_900) / pods.length }),
      ),
      ...facts,
    });
    return reviewCapacity(snapshotOf([node]), noFacts, settings).nodes[0]?.findings.map(({ id }) => id);
  };
  const small = Array<number>(20).fill(mi(10));

  test('is known if all pods have stats, except for a few that start or end', () => {
    expect(finding({}, small)).toEqual(['scheduling_problem']);
    expect(finding({}, [...small.slice(1), undefined])).toEqual(['scheduling_problem']);
  });

  test.each<[string, Partial<Parameters<typeof nodeOf>[0]>, readonly (number | undefined)[]]>([
    ['a third of the pods has no stats', {}, [...small, ...Array<undefined>(10).fill(undefined)]],
    ['none has', { hasUsageData: false }, small.map(() => undefined)],
  ])('is unknown, without findings, if %s', (_name, facts, pods) => {
    expect(finding(facts, pods)).toEqual([]);
  });
});
