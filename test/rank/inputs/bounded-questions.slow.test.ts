import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import type { PodSpec } from '../../../demo/cluster/pod.ts';
import { hourMs, mi, minuteMs } from '../../../demo/cluster/units.ts';
import { joinWorkloadFacts } from '../../../src/rank/cluster/workloads/workload-facts.ts';
import { askContainerPeaks } from '../../../src/rank/inputs/ledger/container-peaks.ts';
import { collectReviewInputs } from '../../../src/rank/inputs/refresh/collect.ts';
import { clientFor } from '../../base/prometheus/settings.ts';
import { clusterOf } from '../../support/cluster.ts';
import { fixedMoment } from '../../support/moment.ts';
import { plainScope as scope } from '../../support/plain-scope.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { runReview } from '../../support/review.ts';

const nowMs = fixedMoment();

const podsOf = (namespace: string, count: number): PodSpec[] =>
  Array.from({ length: count }, (_, i) => ({
    namespace,
    name: `web-${i}`,
    node: 'n1',
    owner: { kind: 'StatefulSet', name: 'web' },
    containers: [
      { name: 'app', request: mi(100), usage: mi(50 + i) },
      { name: 'proxy', request: mi(50), usage: mi(20) },
    ],
  }));

/** A finished pod of a CronJob. */
const run = (cronJob: string, agoHours: number, requestMi: number | undefined): PodSpec => {
  const job = `${cronJob}-${Math.floor((nowMs - agoHours * hourMs) / minuteMs)}`;
  return {
    namespace: 'batch',
    name: `${job}-xyz`,
    node: 'n1',
    owner: { kind: 'Job', name: job },
    workload: { kind: 'CronJob', name: cronJob },
    containers: [{ request: requestMi === undefined ? undefined : mi(requestMi), usage: mi(40) }],
    createdMs: nowMs - agoHours * hourMs,
    deletedMs: nowMs - agoHours * hourMs + 20 * minuteMs,
  };
};

const cluster = clusterOf({
  nowMs,
  nodes: [{ name: 'n1' }],
  pods: [
    ...podsOf('shop', 12),
    ...podsOf('data', 12),
    run('etl', 20, 800),
    run('etl', 10, 300),
    run('etl', 4, 200),
    run('bare', 6, undefined),
    run('busy', 3, 500),
  ],
});

let free: TestPrometheus;
/** The sample limit of a query: less than one sample per container. */
let limited: TestPrometheus;
beforeAll(async () => {
  const series = () =>
    seriesOf(cluster, { startMs: nowMs - 26 * hourMs, endMs: nowMs, stateStepMs: minuteMs });
  [free, limited] = await Promise.all([
    startPrometheusWith(series()),
    startPrometheusWith(series(), { flags: ['--query.max-samples=100'] }),
  ]);
});
afterAll(async () => {
  await free?.stop();
  await limited?.stop();
});

async function containerHoursFrom({ url }: TestPrometheus) {
  const hours = new Map<string, number>();
  const last = Math.floor(nowMs / hourMs);
  const client = clientFor(url);
  const range = vi.spyOn(client, 'range');
  const question = { client, scope, timeMs: nowMs, hours: { first: last - 5, last } };
  for (const { labels, ...series } of await askContainerPeaks(question, {
    podPeaks: [],
    specs: [],
    surpluses: [],
  })) {
    for (const [i, hour] of series.hours.entries())
      hours.set(
        [labels.namespace, labels.pod, labels.container, hour].join('/'),
        series.values[i] ?? Number.NaN,
      );
  }
  return { hours, queries: range.mock.calls.length };
}

describe('if the backend limits samples', () => {
  test('container hours are queried by hour, then by part of the pods, without gaps', async () => {
    const [whole, parts] = [await containerHoursFrom(free), await containerHoursFrom(limited)];
    expect(whole.queries).toBe(1);
    // How often the six hours are split further depends on how this version of Prometheus counts samples.
    expect(parts.queries).toBeGreaterThan(6);
    expect(whole.hours.size).toBeGreaterThanOrEqual(24 * 2 * 6);
    expect(parts.hours).toEqual(whole.hours);
  });

  test('containers, requests and limits are queried in parts', async () => {
    const ask = async ({ url }: TestPrometheus) => {
      const collected = await collectReviewInputs({
        client: clientFor(url),
        scope,
        timeMs: nowMs,
      });
      expect(
        joinWorkloadFacts(collected).unchecked.filter(({ reason }) => reason.includes('failed')),
      ).toEqual([]);
      return Object.entries(collected.rows).map(([id, { samples }]) => [
        id,
        samples.map(({ labels, value }) => JSON.stringify([Object.entries(labels).sort(), value])).sort(),
      ]);
    };
    expect(await ask(limited)).toEqual(await ask(free));
  });
});

test('CronJobs between runs have the request of their last run, or 0', async () => {
  const { workloads } = await runReview({ ...cluster, priorityClasses: { high: 1000 } }, free.url);
  const found = workloads
    .filter(({ workloadKind }) => workloadKind === 'CronJob')
    .map((one) => [one.workload, one.requestBytes]);
  expect(Object.fromEntries(found)).toEqual({ etl: mi(200), bare: 0, busy: mi(500) });
});
