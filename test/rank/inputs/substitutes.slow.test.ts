import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { findKills } from '../../../src/rank/inputs/incidents/kill-series.ts';
import { collectInputs } from '../../../src/rank/inputs/refresh/collect.ts';
import { createInputCollector } from '../../../src/rank/inputs/refresh/refresh-inputs.ts';
import { killsIn } from '../../../src/rank/ledger/kills.ts';
import type { CheckReport } from '../../../src/show/check/report.ts';
import { clientFor } from '../../base/prometheus/settings.ts';
import { readFullRecording } from '../../long/real-cluster/full-recording.ts';
import { startPrometheusWithParts, withStaleness } from '../../long/real-cluster/scrapes.ts';
import { startSession } from '../../show/cli/session.ts';
import { collectorShapes } from '../../support/collector-shapes.ts';
import { plainScope } from '../../support/plain-scope.ts';
import type { TestPrometheus } from '../../support/prometheus.ts';

const { series, startMs, endMs } = readFullRecording();
const middleMs = Math.round((startMs + endMs) / 2);
const recreated = [100, 200].flatMap((seconds) =>
  ['kube_pod_info', 'kube_pod_created', 'kube_pod_start_time'].map((metric) => ({
    labels: { __name__: metric, namespace: 'data', pod: 'db-0', uid: `u${seconds}` },
    timesMs: [endMs],
    values: [metric === 'kube_pod_info' ? 1 : seconds],
  })),
);
// Just before a step of the query that counts kills.
const killedMs = Math.floor(endMs / 300_000) * 300_000 - 10_000;
const killedAtOnce = Object.entries({
  kube_pod_start_time: killedMs / 1000 - 20,
  kube_pod_container_status_restarts_total: 2,
  kube_pod_container_status_last_terminated_reason: 1,
}).map(([metric, value]) => ({
  labels: { __name__: metric, namespace: 'data', pod: 'new', container: 'main', reason: 'OOMKilled' },
  timesMs: [killedMs],
  values: [value],
}));
const needed =
  /^(pod_memory_.+|kube_node_info|kube_pod_(info|owner|created|start_time|container_resource_requests|status_(phase|qos_class)|.*status_(running|waiting|terminated_reason)))$/;
const recorded = [
  ...withStaleness(series).filter(({ labels }) => needed.test(labels.__name__ ?? '')),
  ...recreated,
  ...killedAtOnce,
];
const stores = { recorded, openshift: collectorShapes.OpenShift(recorded) };

let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await startPrometheusWithParts(
    Object.entries(stores).flatMap(([store, all]) =>
      all.map((one) => ({ ...one, labels: { ...one.labels, store } })),
    ),
  );
});
afterAll(() => prometheus?.stop());

const questionFor = (store: keyof typeof stores, timeMs: number) => ({
  client: clientFor(prometheus.url),
  scope: { ...plainScope, matchers: `store="${store}"` },
  timeMs,
});

it('finds the same pods without a running container on OpenShift, throughout a real recording', async () => {
  const seen = new Set<string | undefined>();
  for (let timeMs = startMs; timeMs <= endMs; timeMs += 15_000) {
    const stopped = async (store: keyof typeof stores) => {
      const { rows } = await collectInputs(['pods_not_running'], questionFor(store, timeMs));
      return rows.pods_not_running.samples.map(({ labels }) => labels.uid).sort();
    };
    const expected = await stopped('recorded');
    expect(await stopped('openshift')).toEqual(expected);
    for (const uid of expected) seen.add(uid);
  }
  expect(seen.size).toBeGreaterThan(50);
});

it('tells recreated pods apart by their start on OpenShift', async () => {
  const { rows } = await collectInputs(['pod_created'], questionFor('openshift', endMs));
  const own = rows.pod_created.samples.filter(
    ({ labels }) => labels.namespace === 'data' && labels.pod === 'db-0',
  );
  const times = own.map(({ labels, value }) => [labels.uid, value]);
  expect(Object.fromEntries(times)).toEqual({ u100: 100, u200: 200 });
});

it('counts the OOM kills in the first minutes of a pod on OpenShift', async () => {
  const question = { ...questionFor('openshift', endMs), sinceMs: endMs - 3_600_000 };
  expect(killsIn((await findKills(question)).steps).map(({ name }) => name)).toEqual(['new', 'new']);
});

it('adds no query to a steady refresh of other clusters', async () => {
  const question = questionFor('recorded', middleMs);
  const collect = createInputCollector();
  await collect(question);
  const instant = vi.spyOn(question.client, 'instant');
  await collect(question);
  const asked = instant.mock.calls.map(([{ id, query }]) => (id === 'metric_exists' ? query : id));
  expect(asked.filter((one) => /pod_created|pods_not_running|^count\(|_mismatch/.test(one))).toEqual([
    'pods_not_running',
  ]);
});

it('check reports no more on OpenShift than elsewhere', async () => {
  const subjectsIn = async (store: string) => {
    const session = startSession({ nowMs: middleMs });
    const flags = [`--prometheus.url=${prometheus.url}`, `--prometheus.selector=store="${store}"`];
    const { stdout } = await session.run('check', '--output=json', ...flags).finally(session.end);
    return (JSON.parse(stdout) as CheckReport).findings.map(({ subject }) => subject);
  };
  const expected = await subjectsIn('recorded');
  expect(expected).toContain('pod_rss');
  expect(await subjectsIn('openshift')).toEqual(expected);
});
