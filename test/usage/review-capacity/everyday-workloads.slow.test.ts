import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import { spiky, wandering } from '../../../demo/cluster/curves.ts';
import type { ContainerSpec, PodSpec } from '../../../demo/cluster/pod.ts';
import { dayMs, gi, hourMs, mi, minuteMs, weekMs } from '../../../demo/cluster/units.ts';
import { clusterOf } from '../../support/cluster.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { type ReviewJson, runReview } from '../../support/review.ts';

const nowMs = fixedMoment();
/** 0 at the start of the week, 1 now. */
const weekPart = (timeMs: number): number => 1 - (nowMs - timeMs) / weekMs;

function pods(
  kind: string,
  name: string,
  count: number,
  container: (index: number) => ContainerSpec,
): PodSpec[] {
  return Array.from({ length: count }, (_, index) => ({
    namespace: 'shop',
    name: `${name}-${index}`,
    node: 'large-1',
    owner: { kind, name },
    containers: [container(index)],
  }));
}

/** One pod a day, for eight hours. */
const officeHours = Array.from({ length: 7 }, (_, day): PodSpec => {
  const createdMs = nowMs - 6 * hourMs - day * dayMs;
  const [pod] = pods('StatefulSet', 'office', 1, () => ({ request: mi(100), usage: mi(200) }));
  return {
    ...(pod as PodSpec),
    incarnation: String(day),
    createdMs,
    ...(day > 0 && { deletedMs: createdMs + 8 * hourMs }),
  };
});

const agents = ['large-1', 'large-2', 'small-1', 'small-2'].map((node, index): PodSpec => {
  const usage = node.startsWith('large') ? mi(600) : mi(100);
  const [pod] = pods('DaemonSet', 'agent', 1, () => ({ request: mi(700), usage }));
  return { ...(pod as PodSpec), name: `agent-${index}`, node };
});

/** All pods peaked three days ago, and were replaced since. */
const rolledOut = ['old', 'new'].flatMap((revision) =>
  pods('ReplicaSet', `weekly-${revision}`, 5, () => ({
    request: mi(90),
    usage: (timeMs) => mi(Math.floor((nowMs - timeMs) / hourMs) === 72 ? 900 : 80),
  })).map((pod) => ({
    ...pod,
    workload: { kind: 'Deployment', name: 'weekly' },
    ...(revision === 'old' ? { deletedMs: nowMs - dayMs } : { createdMs: nowMs - dayMs }),
  })),
);

const cluster = clusterOf({
  priorityClasses: { standard: 1 },
  nowMs,
  nodes: ['large-1', 'large-2', 'small-1', 'small-2'].map((name) => ({
    name,
    capacityBytes: name.startsWith('large') ? gi(64) : gi(8),
  })),
  pods: [
    ...pods('StatefulSet', 'worker', 10, (index) => ({
      request: mi(90),
      usage:
        index === 3
          ? spiky({
              lowBytes: mi(80),
              spikeBytes: mi(900),
              everyHours: 1000,
              spikeMinutes: 4,
              lastSpikeMs: nowMs - 30 * hourMs,
              key: 'worker',
            })
          : mi(80),
    })),
    ...pods('StatefulSet', 'full-cache', 1, () => ({
      request: gi(1),
      usage: (timeMs) => mi(Math.round(200 + 1000 * Math.min(1, 2 * weekPart(timeMs)))),
    })),
    ...pods('StatefulSet', 'leak', 1, () => ({
      request: mi(500),
      limit: gi(2),
      usage: (timeMs) => mi(Math.round(100 + 1800 * weekPart(timeMs))),
    })),
    ...pods('StatefulSet', 'java', 1, () => ({
      request: mi(512),
      limit: gi(1),
      usage: wandering(mi(960), mi(1000), 'java'),
    })),
    ...pods('StatefulSet', 'new', 1, () => ({ request: mi(100), usage: mi(300) })).map((pod) => ({
      ...pod,
      createdMs: nowMs - 2 * hourMs,
    })),
    ...officeHours,
    ...pods('ReplicaSet', 'asleep-5d4c', 1, () => ({ request: mi(500), usage: mi(100) })).map((pod) => ({
      ...pod,
      workload: { kind: 'Deployment', name: 'asleep' },
      createdMs: nowMs - 3 * dayMs,
      deletedMs: nowMs - dayMs,
    })),
    ...agents,
    ...rolledOut,
  ],
});

describe('the review of common workloads', () => {
  let prometheus: TestPrometheus;
  let review: ReviewJson;
  beforeAll(async () => {
    prometheus = await startPrometheusWith(
      seriesOf(cluster, { startMs: nowMs - weekMs, endMs: nowMs, usageStepMs: 2 * minuteMs }),
    );
    review = await runReview(cluster, prometheus.url);
  });
  afterAll(() => prometheus.stop());

  test.each([
    {
      what: 'ignores one spike of one of ten pods',
      name: 'worker',
      wantMi: 90,
      wantConfidence: 'medium',
      wantFindings: ['one_spike'],
    },
    {
      what: 'does not report a cache that filled up days ago as a leak',
      name: 'full-cache',
      wantMi: 1344,
      wantConfidence: 'high',
      wantFindings: ['under_requested'],
    },
    {
      what: 'recommends the limit for a leak',
      name: 'leak',
      wantMi: 2048,
      wantConfidence: 'medium',
      wantFindings: ['leak_trend'],
    },
    {
      what: 'recommends the limit for a JVM',
      name: 'java',
      wantMi: 1024,
      wantConfidence: 'high',
      wantFindings: ['under_requested', 'fills_limit'],
    },
    {
      what: 'sizes a new workload over its request at once',
      name: 'new',
      wantMi: 480,
      wantConfidence: 'low',
      wantFindings: ['under_requested', 'short_history'],
    },
    {
      what: 'sizes a workload that runs in office hours',
      name: 'office',
      wantMi: 240,
      wantConfidence: 'medium',
      wantFindings: ['under_requested'],
    },
    {
      what: 'does not take a peak of all replaced pods for a spike of one',
      name: 'weekly',
      wantMi: 1280,
      wantConfidence: 'medium',
      wantFindings: ['spiky'],
    },
    {
      what: 'sizes a workload without current pods',
      name: 'asleep',
      wantMi: 128,
      wantConfidence: 'low',
      wantFindings: ['over_requested'],
    },
    {
      what: 'finds differences between node pools',
      name: 'agent',
      wantMi: 688,
      wantConfidence: 'high',
      wantFindings: ['differs_by_node'],
    },
  ])('$what', ({ name, wantMi, wantConfidence, wantFindings }) => {
    const found = review.workloads.find(({ workload }) => workload === name);
    expect(found).toMatchObject({ recommendedRequestBytes: mi(wantMi), confidence: wantConfidence });
    expect(found?.findings.map(({ id }) => id)).toEqual(wantFindings);
  });
});
