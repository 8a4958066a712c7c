import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { PodSpec } from '../../../src/base/kubelet/pod-spec.ts';
import { proposeChanges } from '../../../src/explain/advice/remedies/proposals.ts';
import type { KilledContainer } from '../../../src/explain/sizing/history.ts';
import { summarizeHourlyPeaks } from '../../../src/explain/sizing/hourly-peaks.ts';
import { planPatchSet } from '../../../src/plan/review/patch-set.ts';
import { reviewCapacity } from '../../../src/plan/review/review.ts';
import { noFacts } from '../../../src/plan/review/workload-sizing.ts';
import type { WorkloadSummary } from '../../../src/rank/ranking/workload-size.ts';
import { reviewPatches } from '../../../src/show/report/patch.ts';
import { memory, mi } from '../../plan/review/sample-review.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';

/** Amounts in Mi. */
interface Container {
  readonly request: number;
  readonly limit: number;
  readonly peak: number;
  readonly killedAt?: number | undefined;
}

/** One pod on a node of 64Gi, with a margin of 15% and `--limits`. Its containers are named c0, c1, … */
function reviewOf(containers: readonly Container[], more: Partial<WorkloadSummary> = {}, hours = 168) {
  const total = (field: 'request' | 'limit' | 'peak') =>
    mi(containers.reduce((sum, one) => sum + one[field], 0));
  const flat = (bytes: number) => Array<number>(hours).fill(bytes);
  const spec: PodSpec = {
    containers: containers.map(({ request, limit }, i) => ({
      name: `c${i}`,
      requests: memory(request),
      limits: memory(limit),
    })),
    initContainers: [],
  };
  const killed = containers.flatMap(({ killedAt, limit }, i): KilledContainer[] =>
    killedAt === undefined
      ? []
      : [{ name: `c${i}`, proof: 'nothing', limitBytes: mi(killedAt), isLimitRaised: limit > killedAt }],
  );
  const pods = [podOf({ name: 'api', requestBytes: total('request'), usageBytes: total('peak') })];
  const node = nodeOf({
    capacityBytes: mi(65_536),
    allocatableBytes: mi(65_000),
    workingSetBytes: mi(1000),
    pods,
  });
  const snapshot = snapshotOf([node], { peaks: { api: total('peak') } });
  const workloads = snapshot.workloads.map((one) => ({
    ...one,
    hourly: summarizeHourlyPeaks(flat(total('peak')), total('request')),
    limitBytes: total('limit'),
    oomKills: killed.length,
    ...(killed.length > 0 && {
      killedContainers: killed,
      killedAtLimitBytes: killed.reduce((sum, { limitBytes = 0 }) => sum + limitBytes, 0),
      isLimitRaised: killed.every(({ isLimitRaised }) => isLimitRaised),
    }),
    ...more,
  }));
  const facts = {
    ...noFacts,
    unchecked: [],
    specOf: () => spec,
    historyOf: () => ({
      facts: {},
      isStartSeen: true,
      containerHours: () => new Map(containers.map(({ peak }, i) => [`c${i}`, flat(mi(peak))])),
    }),
  };
  return reviewCapacity({ ...snapshot, workloads }, facts, { margin: 0.15, changesLimits: true });
}

/** The request and limit in Mi of each patched container. */
function patched(review: ReturnType<typeof reviewOf>) {
  const own = planPatchSet({ ...review, includesSmall: true }).accepted.flatMap(({ own }) => own);
  return Object.fromEntries(
    own.map(({ name, recommendedRequestBytes = 0, limitBytes = 0, recommendedLimitBytes = limitBytes }) => [
      name,
      [recommendedRequestBytes / mi(1), recommendedLimitBytes / mi(1)],
    ]),
  );
}

describe('a killed container', () => {
  test('needs more than its limit, whatever the samples say', () => {
    const review = reviewOf([{ request: 512, limit: 512, peak: 25, killedAt: 512 }]);
    expect(review.workloads[0]?.recommendation.requestBytes).toBe(mi(666));
    expect(review.workloads[0]?.findings.map(({ id }) => id)).toEqual(['oom_killed']);
    expect(patched(review)).toEqual({ c0: [666, 666] });
  });

  test('keeps what it has if its limit was raised since, and that limit is not blamed', () => {
    const review = reviewOf([{ request: 1100, limit: 2048, peak: 700, killedAt: 512 }]);
    expect(review.workloads[0]).toMatchObject({
      recommendation: { requestBytes: mi(1100), setBy: 'oom_kill' },
      findings: [
        { numbers: expect.stringContaining('earlier limit of 512 MiB'), remedy: 'keep the request' },
      ],
    });
    expect(patched(review)).toEqual({});
  });

  test('is raised even if its pod requests enough', () => {
    const sidecar = { request: 100, limit: 100, peak: 10, killedAt: 100 };
    expect(patched(reviewOf([{ request: 4000, limit: 4000, peak: 1000 }, sidecar]))).toEqual({
      c1: [130, 130],
    });
  });

  test('did not reach a limit above the memory of its node', () => {
    const [one] = reviewOf([{ request: 512, limit: 99_000, peak: 100, killedAt: 99_000 }]).workloads;
    expect(one?.recommendation.requestBytes).toBe(mi(512));
    expect(one?.findings[0]?.numbers).toContain('its node ran out of memory');
  });
});

test('no limit is lowered if kills are unknown, but a request below it is', () => {
  const guaranteed = [{ request: 1000, limit: 1000, peak: 100 }];
  expect(patched(reviewOf(guaranteed))).toEqual({ c0: [115, 115] });
  expect(patched(reviewOf(guaranteed, { oomKills: undefined }))).toEqual({});
  expect(patched(reviewOf([{ request: 900, limit: 1000, peak: 100 }], { oomKills: undefined }))).toEqual({
    c0: [115, 1000],
  });
});

test('containers in a sandbox, which read 0, share the need of the pod by their requests', () => {
  const hourly = summarizeHourlyPeaks(Array(168).fill(mi(1000)), undefined);
  const zeros = [
    { request: 3000, limit: 4000, peak: 0 },
    { request: 1000, limit: 1000, peak: 0 },
  ];
  expect(patched(reviewOf(zeros, { hourly }))).toEqual({ c0: [863, 4000] });
});

test.each<[string, Partial<WorkloadSummary>]>([
  ['the memory of any node', { largestNodeBytes: mi(900) }],
  ['the limit of its time', { isPeakAboveLimit: true }],
])('nothing is recommended from a peak above %s', (_what, facts) => {
  const review = reviewOf([{ request: 100, limit: 4000, peak: 1000 }], facts);
  expect(review.workloads[0]?.recommendation.abstention).toBe('impossible_peak');
  expect(reviewPatches(review)).not.toContain('memory: ');
});

test.each([
  ['DaemonSet', 1000, 1150],
  ['DaemonSet', 1400, undefined],
  ['Deployment', 1400, 1610],
  ['Deployment', 7000, undefined],
])('a %s with a peak of %iMi must fit on its nodes', (kind, peakMi, recommendedMi) => {
  const nodes = [8000, 1748].map((size, i) => {
    const name = `n${i}`;
    const pods = [
      podOf({ name: `app-${i}`, node: name, workload: { kind, name: 'app' }, requestBytes: mi(256) }),
      podOf({
        name: `proxy-${i}`,
        node: name,
        workload: { kind: 'DaemonSet', name: 'proxy' },
        requestBytes: mi(200),
      }),
      podOf({
        name: `web-${i}`,
        node: name,
        workload: { kind: 'Deployment', name: 'web' },
        requestBytes: mi(900),
      }),
    ];
    return nodeOf({ name, capacityBytes: mi(size + 300), allocatableBytes: mi(size), pods });
  });
  const { workloads } = snapshotOf(nodes, { peaks: { app: mi(peakMi) } });
  expect(workloads.find(({ workload }) => workload.name === 'app')).toMatchObject(
    recommendedMi === undefined
      ? { abstention: 'too_large_for_nodes' }
      : { recommendedRequestBytes: mi(recommendedMi) },
  );
});

test.each([
  ['dedicated', 'large', 3450],
  ['dedicated', 'small', undefined],
  ['node.kubernetes.io/memory-pressure', 'small', 3450],
])('with the taint %s on the large node, a pod on the %s one gets %sMi', (key, own, recommendedMi) => {
  const nodes = Object.entries({ large: 8000, small: 2000 }).map(([name, size]) => {
    const taints = name === 'large' ? [{ key, effect: 'NoSchedule' }] : [];
    return nodeOf({
      name,
      capacityBytes: mi(size + 1500),
      allocatableBytes: mi(size),
      restrictions: { maxPods: undefined, isCordoned: false, taints },
      pods: name === own ? [podOf({ name: 'app', node: name, requestBytes: mi(256) })] : [],
    });
  });
  const [app] = snapshotOf(nodes, { peaks: { app: mi(3000) } }).workloads;
  expect(app?.recommendedRequestBytes).toBe(recommendedMi && mi(recommendedMi));
});

test('a patch says why it leaves a workload out, and if its confidence is low', () => {
  const guaranteed = [{ request: 1000, limit: 1000, peak: 100 }];
  expect(reviewPatches(reviewOf(guaranteed, { oomKills: undefined }))).toContain('OOM kills are unknown');
  expect(reviewPatches(reviewOf(guaranteed, {}, 25))).toContain('low confidence: based on 25 hours of data');
  expect(reviewPatches(reviewOf(guaranteed))).not.toContain('confidence');
  const growing = [{ request: 100, limit: 4000, peak: 2000 }];
  expect(reviewPatches(reviewOf(growing, { nodeRoomBytes: mi(1500) }))).toContain(
    'would not fit on the nodes',
  );
});

test.each([
  [1500, 1],
  [1501, 0],
])('protection proposes a request of %iMi only if its nodes have room for it', (requestMi, length) => {
  const [one] = reviewOf([{ request: 100, limit: 4000, peak: 1000 }]).workloads;
  const snapshot = snapshotOf([
    nodeOf({ pods: [podOf({ name: 'a', workload: { kind: 'Deployment', name: 'a' } })] }),
  ]);
  const summary = { ...(snapshot.workloads[0] as WorkloadSummary), nodeRoomBytes: mi(1500) };
  const need = { summary, requestBytes: mi(requestMi) };
  expect(one?.pods.flatMap((ranked) => proposeChanges(ranked, need, snapshot))).toHaveLength(length);
});

test('no patch lowers anything in a killed pod or exceeds its nodes, and healthy pods get a recommendation', async () => {
  const amount = fc.integer({ min: 16, max: 4000 });
  const container = fc
    .tuple(amount, amount, amount, fc.option(amount, { nil: undefined, freq: 2 }))
    .map(([limit, request, peak, killedAt]) => ({
      limit,
      request: Math.min(request, limit),
      peak: Math.min(peak, limit),
      killedAt: killedAt && Math.min(killedAt, limit),
    }));
  const pods = fc.array(container, { minLength: 1, maxLength: 3 });
  await fc.assert(
    fc.property(pods, fc.constantFrom(5000, 60_000), (containers, roomMi) => {
      const review = reviewOf(containers, { nodeRoomBytes: mi(roomMi) });
      const changes = patched(review);
      const isKilled = containers.some(({ killedAt }) => killedAt !== undefined);
      let addedMi = 0;
      for (const [i, { request, limit, killedAt = 0 }] of containers.entries()) {
        const [newRequest = request, newLimit = limit] = changes[`c${i}`] ?? [];
        addedMi += newRequest - request;
        if (isKilled) expect(Math.min(newRequest - request, newLimit - limit)).toBeGreaterThanOrEqual(0);
        if (roomMi === 60_000) expect(newLimit).toBeGreaterThan(killedAt);
      }
      const requestMi = containers.reduce((sum, { request }) => sum + request, 0);
      expect(requestMi + addedMi).toBeLessThanOrEqual(Math.max(roomMi, requestMi));
      if (roomMi === 60_000) expect(review.workloads[0]?.recommendation.abstention).toBeUndefined();
    }),
    { seed: 1, numRuns: 200 },
  );
});

test.each([
  [0, true],
  [undefined, false],
])('a workload at its limit with %s kills is said not to be killed: %s', (oomKills, isSaid) => {
  const [workload] = reviewOf([{ request: 300, limit: 600, peak: 550 }], { oomKills }).workloads;
  const finding = workload?.findings.find(({ id }) => id === 'fills_limit');
  expect(finding?.numbers.includes('without being killed')).toBe(isSaid);
});

test('no request or limit is lowered below the minimum', () => {
  const amounts = patched(
    reviewOf([
      { request: 2048, limit: 2048, peak: 2 },
      { request: 512, limit: 512, peak: 1 },
    ]),
  );
  expect(amounts).toEqual({ c0: [16, 16], c1: [16, 16] });
});
