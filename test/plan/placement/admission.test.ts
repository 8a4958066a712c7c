import { describe, expect, test } from 'vitest';
import {
  type Admission,
  admitWorkloads,
  type WantedWorkload,
} from '../../../src/plan/placement/admission.ts';
import type { Pod } from '../../../src/rank/cluster/pods/pod.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';

const admitWorkload = (all: Parameters<typeof admitWorkloads>[0], one: WantedWorkload) =>
  admitWorkloads(all, [one])[0] as Admission;

const mi = (count: number): number => count * 1_048_576;

/** A node with 1000Mi for pods, and as much for its processes. */
const node = (name: string, pods: readonly Pod[]) =>
  nodeOf({
    name,
    capacityBytes: mi(2000),
    allocatableBytes: mi(1000),
    workingSetBytes: pods.reduce((sum, { usageBytes = 0 }) => sum + usageBytes, 0),
    podsLimitBytes: mi(1000),
    pods: pods.map((pod) => ({ ...pod, node: name })),
  });

const wanted = (facts: Partial<WantedWorkload['pod']> = {}, limitBytes?: number): WantedWorkload => ({
  workload: { cluster: undefined, namespace: 'shop', kind: 'Deployment', name: 'new' },
  replicas: 2,
  pod: { requestBytes: mi(300), qosClass: 'Burstable', priority: 0, priorityClass: undefined, ...facts },
  limitBytes,
});

const old = podOf({ name: 'old', requestBytes: mi(100), usageBytes: mi(400) });
const small = podOf({ name: 'small', requestBytes: mi(1), usageBytes: mi(1) });
const { nodes } = snapshotOf([node('n1', [old]), node('n2', [small])]);

describe('a new workload', () => {
  test('starts where requests leave the most room, and evicts no pod within its request', () => {
    const { hosts, evicted, pending } = admitWorkload(nodes, wanted());
    expect(hosts.map(({ node: name, arrived }) => [name, arrived])).toEqual([
      ['n1', 1],
      ['n2', 1],
    ]);
    expect([evicted, pending]).toEqual([0, 0]);
  });

  test('evicts a pod over its request once it uses its limit', () => {
    const { hosts, usageBytes } = admitWorkload(nodes, wanted({ priority: 10 }, mi(700)));
    expect(usageBytes).toBe(mi(700));
    expect(hosts[0]).toMatchObject({ node: 'n1', rank: 2, evicted: [{ namespace: 'default', pod: 'old' }] });
  });

  test('is pending if its request fits on no node', () => {
    expect(admitWorkload(nodes, wanted({ requestBytes: mi(2000) }))).toMatchObject({ pending: 2, hosts: [] });
  });

  test('replaces its own pods, and is assumed to use as much as they did', () => {
    const present = podOf({
      name: 'new-1',
      namespace: 'shop',
      workload: { kind: 'Deployment', name: 'new' },
      requestBytes: mi(900),
      usageBytes: mi(200),
    });
    const [full] = snapshotOf([node('n1', [present])]).nodes;
    const result = admitWorkload(full === undefined ? [] : [full], wanted({ requestBytes: mi(400) }));
    expect(result).toMatchObject({ usageBytes: mi(200), pending: 0, evicted: 0 });
    expect(result.hosts[0]?.headroomBytes).toBe(mi(1000 - 400));
    // Without a number of replicas, `kubectl apply` keeps the present one.
    const twice = snapshotOf([node('n1', [present, { ...present, name: 'new-2' }])]).nodes;
    expect(admitWorkload(twice, { ...wanted(), replicas: undefined }).replicas).toBe(2);
    expect(admitWorkload(nodes, { ...wanted(), replicas: undefined }).replicas).toBe(1);
  });
});

test('counts the memory of replaced pods as freed on a node with exactly no headroom', () => {
  const replaced = { ...old, workload: { kind: 'Deployment', name: 'new' }, namespace: 'shop' };
  const full = snapshotOf([node('n1', [replaced, small])]).nodes.map((one) => ({
    ...one,
    headroom: { nodeBytes: 0, podsBytes: 0 },
  }));
  expect(admitWorkload(full, { ...wanted(), replicas: 1 })).toMatchObject({
    evicted: 0,
    hosts: [{ arrived: 1, headroomBytes: 0 }],
  });
});

test('names a node with unknown headroom, and starts no pod there', () => {
  const headroom = { nodeBytes: undefined, podsBytes: undefined };
  const partly = nodes.map((one) => (one.node.name === 'n1' ? { ...one, headroom } : one));
  expect(admitWorkload(partly, wanted())).toMatchObject({
    unknownNodes: ['n1'],
    hosts: [{ node: 'n2', arrived: 2 }],
  });
});
