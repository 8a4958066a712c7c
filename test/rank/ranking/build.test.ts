import { describe, expect, it } from 'vitest';
import { nodeOf, podOf, snapshotOf } from './sample-snapshot.ts';

describe('a snapshot', () => {
  it('ranks on both bases, with the compared values', () => {
    const pods = [podOf({ name: 'calm', usageBytes: 150 }), podOf({ name: 'spiky', usageBytes: 50 })];
    const [node] = snapshotOf([nodeOf({ pods })], { peaks: { spiky: 900 } }).nodes;
    expect(node?.pods.map(({ pod, now, peak }) => [pod.name, now.rank, peak.rank, peak.group])).toEqual([
      ['calm', 1, 2, 'within_request'],
      ['spiky', 2, 1, 'exceeds_request'],
    ]);
    expect(node?.pods[1]).toMatchObject({
      now: { usageBytes: 50, overRequestBytes: -150, usageRequestRatio: 0.25 },
      peak: { usageBytes: 900, overRequestBytes: 700, usageRequestRatio: 4.5 },
      timeOverRequestRatio: 0.25,
    });
  });

  it('never shows a peak below the current usage', () => {
    const [node] = snapshotOf([nodeOf({ pods: [podOf({ name: 'a', usageBytes: 500 })] })], {
      peaks: { a: 400 },
    }).nodes;
    expect(node?.pods[0]?.peak.usageBytes).toBe(500);
  });

  it('measures the distance from the headroom', () => {
    const pods = [podOf({ name: 'first', usageBytes: 300 }), podOf({ name: 'second', usageBytes: 100 })];
    const [node] = snapshotOf([nodeOf({ pods })]).nodes;
    expect(node).toMatchObject({
      node: { availableBytes: 500 },
      thresholdBytes: 100,
      headroom: { nodeBytes: 400, podsBytes: 1500 },
    });
    expect(node?.pods.map((pod) => pod.distanceBytes)).toEqual([400, 700]);
  });

  it('has no ratio for a pod without a request', () => {
    const pods = [podOf({ name: 'a', requestBytes: 0, usageBytes: 5 })];
    const [node] = snapshotOf([nodeOf({ pods })]).nodes;
    expect(node?.pods[0]?.now).toMatchObject({ overRequestBytes: 5, usageRequestRatio: undefined });
  });

  it.each([
    ['no pod has usage', [podOf({ name: 'a', usageBytes: undefined })]],
    ['no request is known', [podOf({ name: 'a', requestBytes: undefined })]],
    [
      'only the request of a BestEffort pod is known',
      [podOf({ name: 'a', requestBytes: undefined }), podOf({ name: 'b', requestBytes: 0 })],
    ],
  ])('ranks nothing on a node if %s', (_name, pods) => {
    const [node] = snapshotOf([nodeOf({ pods })]).nodes;
    expect(node).toMatchObject({ complete: false });
    for (const { now, distanceBytes } of node?.pods ?? []) {
      expect(now).toMatchObject({ group: undefined, rank: undefined });
      expect(distanceBytes).toBeUndefined();
    }
  });

  it('ranks a running pod without usage first if others have usage, with lower bounds for later pods', () => {
    const pods = [podOf({ name: 'a' }), podOf({ name: 'silent', usageBytes: undefined })];
    const [node] = snapshotOf([nodeOf({ pods })]).nodes;
    expect(
      node?.pods.map((one) => [one.pod.name, one.now.group, one.distanceBytes, one.distanceAtMostBytes]),
    ).toEqual([
      ['silent', 'no_stats', 400, 400],
      ['a', 'within_request', 400, undefined],
    ]);
  });

  it('knows the distances of pods after one that has not started', () => {
    const pods = [podOf({ name: 'a' }), podOf({ name: 'new', usageBytes: undefined, isRunning: false })];
    const [node] = snapshotOf([nodeOf({ pods })]).nodes;
    expect(node?.pods.map((pod) => pod.distanceBytes)).toEqual([400, 400]);
  });

  it('has only upper bounds if only the memory of the pods is known', () => {
    const [node] = snapshotOf([nodeOf({ workingSetBytes: undefined, pods: [podOf({ name: 'a' })] })]).nodes;
    expect(node).toMatchObject({ complete: true, headroom: { nodeBytes: undefined, podsBytes: 1800 } });
    expect(node?.pods[0]).toMatchObject({
      now: { rank: 1 },
      distanceBytes: undefined,
      distanceAtMostBytes: 1800,
    });
  });

  it('ranks a pod with an unknown request only if its group is certain', () => {
    const pods = [
      podOf({ name: 'odd', requestBytes: undefined }),
      podOf({ name: 'guaranteed', requestBytes: undefined, qosClass: 'Guaranteed' }),
      podOf({ name: 'crashing', requestBytes: undefined, usageBytes: undefined, isRunning: false }),
      podOf({ name: 'static', isStatic: true }),
      podOf({ name: 'within' }),
      podOf({ name: 'later', priority: 1 }),
    ];
    const [node] = snapshotOf([nodeOf({ pods })]).nodes;
    expect(node).toMatchObject({ complete: true, requestsBytes: undefined });
    expect(
      node?.pods.map(({ pod, now, distanceBytes }) => [pod.name, now.group, now.rank, distanceBytes]),
    ).toEqual([
      ['crashing', 'no_stats', 1, 400],
      ['within', 'within_request', 2, 400],
      ['guaranteed', 'within_request', 3, 500],
      ['later', 'within_request', 4, 600],
      ['odd', undefined, undefined, undefined],
      ['static', 'protected', undefined, undefined],
    ]);
    // It may be evicted, and free what it uses, before any of them.
    expect(node?.pods[1]?.distanceAtMostBytes).toBe(500);
  });

  it('never ranks a protected pod, and lists it last', () => {
    const pods = [
      podOf({ name: 'static', isStatic: true }),
      podOf({ name: 'critical', priority: 2_000_000_000 }),
      podOf({ name: 'a', priority: 1_999_999_999 }),
    ];
    const [node] = snapshotOf([nodeOf({ pods })]).nodes;
    expect(node?.pods.map(({ pod, now }) => [pod.name, now.rank ?? now.group])).toEqual([
      ['a', 1],
      ['static', 'protected'],
      ['critical', 'protected'],
    ]);
  });

  it('sums up workloads over nodes', () => {
    const workload = { kind: 'Deployment', name: 'api' };
    const on = (node: string, requestBytes: number) =>
      nodeOf({
        name: node,
        capacityBytes: undefined,
        allocatableBytes: undefined,
        pods: [podOf({ name: `api-${node}`, node, workload, requestBytes })],
      });
    const { workloads } = snapshotOf([on('n1', 100), on('n2', 300)], { peaks: { api: 1_048_576 } });
    expect(workloads).toEqual([
      {
        workload: { cluster: undefined, namespace: 'default', ...workload },
        replicas: 2,
        requestBytes: 300,
        peakBytes: 1_048_576,
        // The minimum applies: a peak of one MiB and 15% would be 2 MiB.
        recommendedRequestBytes: 16_777_216,
        confidence: 'high',
        abstention: undefined,
        isStatic: false,
        seenReplicas: 2,
        excess: { byHours: { ratio: 1, heldRatio: 1 }, quietHours: 0 },
        hourly: {
          peakBytes: 1_048_576,
          medianBytes: 1_048_576,
          typicalPeakBytes: 1_048_576,
          p95Bytes: 1_048_576,
          p99Bytes: 1_048_576,
          observedHours: 168,
          spanHours: 168,
          timeOverRequestRatio: 1,
        },
      },
    ]);
  });

  it('counts pods by priority', () => {
    const pods = [
      podOf({ name: 'a', priority: 5, priorityClass: 'x' }),
      podOf({ name: 'b' }),
      podOf({ name: 'c' }),
    ];
    expect(snapshotOf([nodeOf({ pods })]).priorities).toEqual([
      { priority: 5, priorityClass: 'x', pods: 1 },
      { priority: 0, priorityClass: undefined, pods: 2 },
    ]);
  });
});
