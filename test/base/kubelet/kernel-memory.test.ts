import { describe, expect, test } from 'vitest';
import type { CriticalityFacts } from '../../../src/base/kubelet/critical.ts';
import { type MemoryQosSettings, oomScorer, podMemoryQos } from '../../../src/base/kubelet/kernel-memory.ts';
import { CURRENT_RULES, OLDEST_RULES, rulesOfKubelet } from '../../../src/base/kubelet/kubelet-version.ts';
import { parseResourceList } from '../../support/resource-list.ts';

/** Cases that the results of real kubelets don't cover (the oracle tests in test/usage): other versions and unknown values. */

const MIB = 2 ** 20;
const app = (requests: Record<string, string>, limits: Record<string, string> = {}) => ({
  containers: [{ name: 'app', requests: parseResourceList(requests), limits: parseResourceList(limits) }],
  initContainers: [],
});

describe('oom_score_adj', () => {
  const clusterCritical = { priority: 2_000_000_000, priorityClass: 'system-cluster-critical' };
  const nodeCritical = { priority: 2_000_001_000, priorityClass: 'system-node-critical' };

  test.each<[string | undefined, CriticalityFacts, number]>([
    ['v1.21.14', clusterCritical, -997],
    ['v1.22.0', clusterCritical, 1000],
    [undefined, clusterCritical, 1000],
    ['v1.20.2', nodeCritical, -997],
    [undefined, nodeCritical, -997],
    // Only the class matters here, although static pods are never evicted.
    ['v1.20.2', { isStatic: true }, -997],
    ['v1.36.0', { isStatic: true }, 1000],
    // Only a critical pod can be node-critical, so the class is not enough.
    ['v1.36.0', { priorityClass: 'system-node-critical' }, 1000],
  ])('of a BestEffort pod on %s, %j: %i', (version, pod, expected) => {
    const node = { memoryCapacityBytes: undefined, rules: rulesOfKubelet(version) };
    expect(oomScorer(app({}), { ...pod, qosClass: 'BestEffort' }, node)({ name: 'app' }, 'main')).toBe(
      expected,
    );
  });

  test('of a Burstable pod is unknown if the capacity is', () => {
    const node = { memoryCapacityBytes: undefined, rules: CURRENT_RULES };
    expect(oomScorer(app({}), { qosClass: 'Burstable' }, node)({ name: 'app' }, 'main')).toBeUndefined();
  });
});

test.each<[string, ReturnType<typeof app>, Partial<MemoryQosSettings>, number | undefined]>([
  ['947Mi for factor 0.9, request 256Mi and limit 1Gi', app({ memory: '256Mi' }, { memory: '1Gi' }), {}, 947],
  [
    'unknown if it depends on unknown allocatable memory',
    app({}),
    { nodeAllocatableBytes: undefined },
    undefined,
  ],
  ['based on the node for BestEffort', app({}), {}, 3686],
  ['none for BestEffort before 1.37', app({}), { rules: OLDEST_RULES }, undefined],
])('memory.high is %s', (_name, spec, settings, expected) => {
  const { containers } = podMemoryQos(spec, 'Burstable', {
    throttlingFactor: 0.9,
    reservationPolicy: 'None',
    nodeAllocatableBytes: 4096 * MIB,
    rules: CURRENT_RULES,
    ...settings,
  });
  const bytes = containers[0]?.highBytes;
  expect(bytes && Math.floor(bytes / MIB)).toBe(expected);
});
