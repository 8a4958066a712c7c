import { describe, expect, it } from 'vitest';
import { parseQuantity } from '../../../src/base/foundation/quantity.ts';
import { closestPodOf } from '../../../src/explain/advice/names/named-workload.ts';
import { limitActions } from '../../../src/explain/advice/planner/limit-actions.ts';
import { nearestLimitDanger } from '../../../src/explain/advice/threats/near-limit.ts';
import type { NearMemoryLimit } from '../../../src/rank/cluster/pods/memory-limits.ts';
import type { FoundPod } from '../../../src/rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import type { WorkloadSummary } from '../../../src/rank/ranking/workload-size.ts';
import { podListOf, podListParameters } from '../../../src/show/answers/pods/pods.ts';
import { mi } from '../../plan/review/sample-review.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';

const workload = { kind: 'Deployment', name: 'api' };
const replica = (name: string, node = 'n1') =>
  podOf({ name, node, workload, usageBytes: mi(500), requestBytes: mi(384) });
const near: NearMemoryLimit = {
  namespace: 'default',
  pod: 'api-1',
  container: 'app',
  anonymousBytes: mi(490),
  limitBytes: mi(512),
};
const roomy = { capacityBytes: mi(8000), allocatableBytes: mi(7900), workingSetBytes: mi(1000) };
const container = (name: string) => ({
  name,
  requests: { memory: parseQuantity('384Mi') },
  limits: { memory: parseQuantity('512Mi') },
});

function firstPod({ nodes: [node] }: Snapshot): FoundPod {
  return { node, ranked: node?.pods[0] } as FoundPod;
}

function commandsFor({
  summary = {} as Partial<WorkloadSummary>,
  limits = [] as NearMemoryLimit[],
  containers = ['app'],
  isPast = false,
}) {
  const plain = snapshotOf([nodeOf({ ...roomy, pods: [replica('api-1')], nearMemoryLimits: limits })]);
  const sized = { limitBytes: mi(512), recommendedRequestBytes: mi(1024), ...summary };
  const snapshot = { ...plain, isPast, workloads: plain.workloads.map((one) => ({ ...one, ...sized })) };
  const spec = { containers: containers.map(container), initContainers: [] };
  return limitActions(firstPod(snapshot), snapshot, { spec }).map(({ command }) => command);
}

const raise =
  'kubectl set resources -n default deployment api -c app --requests=memory=1Gi --limits=memory=1Gi';
const restart = 'kubectl rollout restart -n default deployment/api';
const growing = [{ ...near, secondsLeft: 600 }];
const killed = { oomKills: 2 };

describe('the commands for a memory limit', () => {
  it('raise it to the recommendation after a kill, or if the container is close to it', () => {
    expect(commandsFor({ summary: killed })).toEqual([raise]);
    expect(commandsFor({ limits: [near] })).toEqual([raise]);
  });

  it('add a restart for a container that grows, and offer only that for a leak', () => {
    expect(commandsFor({ limits: growing })).toEqual([raise, restart]);
    const leak = {} as WorkloadSummary['leak'];
    expect(commandsFor({ limits: growing, summary: { ...killed, leak } })).toEqual([restart]);
  });

  it('leave the split among several containers to the review', () => {
    expect(commandsFor({ summary: killed, containers: ['app', 'proxy'] })).toEqual([
      'kubectl evictrank review -n default deployment/api --patch --raise-limits',
    ]);
  });

  it.each([
    ['without a kill or a near limit', {}],
    ['if the limit covers the recommendation', { summary: { ...killed, limitBytes: mi(2048) } }],
    ['without a recommendation', { summary: { ...killed, recommendedRequestBytes: undefined } }],
    ['for the past', { summary: killed, limits: growing, isPast: true }],
  ])('are absent %s', (_, situation) => {
    expect(commandsFor(situation)).toEqual([]);
  });
});

it.each([
  ['uid-api-1', true],
  [undefined, true],
  ['uid-of-another', false],
])('gives a pod the near limit with its name and the uid %s: %s', (uid, isOwn) => {
  const node = nodeOf({ ...roomy, pods: [replica('api-1')], nearMemoryLimits: [{ ...near, uid }] });
  expect(nearestLimitDanger(firstPod(snapshotOf([node]))) !== undefined).toBe(isOwn);
});

it('explains the pod of a workload that is near its limit, before one whose node has less memory', () => {
  const snapshot = snapshotOf([
    nodeOf({ ...roomy, pods: [replica('api-1')], nearMemoryLimits: [near] }),
    nodeOf({ ...roomy, name: 'n2', workingSetBytes: mi(6000), pods: [replica('api-2', 'n2')] }),
  ]);
  expect(closestPodOf(snapshot, 'deploy/api')).toBe('default/api-1');
});

it('lists a pod with the danger on the node that ranked it, even if the pod names another node', () => {
  const snapshot = snapshotOf([
    nodeOf({ ...roomy, pods: [replica('api-1', 'gone')], nearMemoryLimits: [near] }),
  ]);
  expect(podListOf(snapshot, podListParameters.parse({})).pods).toMatchObject([
    { pod: 'api-1', danger: { cause: 'memory_limit' } },
  ]);
});
