import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { collectContainerUsage } from '../../../src/rank/inputs/containers/container-usage.ts';
import { collectNodeHour } from '../../../src/rank/inputs/incidents/node-hour.ts';
import { clientFor } from '../../base/prometheus/settings.ts';
import { startPrometheusWithParts } from '../../long/real-cluster/scrapes.ts';
import {
  containersMetric,
  hourMs,
  minuteMs,
  noonMs,
  peakOf,
  podOf,
  refreshAt,
  windowOver,
  workloadHours,
} from '../../rank/ledger/window-case.ts';
import { startSession } from '../../show/cli/session.ts';
import { plainScope } from '../../support/plain-scope.ts';
import type { TestPrometheus } from '../../support/prometheus.ts';

/** Times are minutes after noon. Series end without staleness markers, as those of cAdvisor do. */
const at = (minute: number) => noonMs + minute * minuteMs;

function generation(pod: string, created: number, last: number, bytes: number, isMeasured = true) {
  const timesMs = Array.from({ length: last - created + 1 }, (_, i) => at(created + i) + 5_000);
  const one = (__name__: string, labels: object, value = 1) => ({
    labels: { __name__, namespace: 'shop', pod, ...labels },
    timesMs,
    values: timesMs.map(() => value),
  });
  const uid = `${pod}${created}`;
  const owner = { created_by_kind: 'StatefulSet', created_by_name: pod.slice(0, -2) };
  return [
    one('kube_pod_info', { uid, node: 'n1', ...owner }),
    one('kube_pod_created', { uid }, at(created) / 1000),
    one('kube_pod_status_phase', { uid, phase: 'Running' }),
    one('kube_pod_container_resource_requests', { uid, container: 'app', resource: 'memory' }, 500),
    ...(isMeasured
      ? [
          one('pod_memory_working_set_bytes', { instance: uid }, bytes),
          one('container_memory_working_set_bytes', { id: uid, container: 'app' }, bytes),
        ]
      : []),
  ];
}

let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await startPrometheusWithParts([
    ...generation('db-0', -300, -91, 900),
    ...generation('db-0', -90, 30, 200),
    // The predecessor lived only in the hour of the new pod.
    ...generation('mq-0', -50, -31, 800),
    ...generation('mq-0', -30, 30, 100),
    ...generation('kv-0', -200, 27, 700),
    ...generation('kv-0', 28, 30, 300),
    ...generation('new-0', -200, 27, 600),
    ...generation('new-0', 28, 30, 0, false),
  ]);
});
afterAll(() => prometheus?.stop());

const nowMs = at(30) + 10_000;
const created = (name: string, minute: number) => ({
  ...podOf(name, { kind: 'StatefulSet', name: name.slice(0, -2) }),
  uid: `${name}${minute}`,
  createdAtMs: at(minute),
});
const question = () => ({ client: clientFor(prometheus.url), scope: plainScope, timeMs: nowMs });

describe('a pod that returns under its name', () => {
  const [db, mq, kv, unmeasured] = [
    created('db-0', -90),
    created('mq-0', -30),
    created('kv-0', 28),
    created('new-0', 28),
  ];
  const windowOf = (changes = {}) => windowOver(prometheus.url, { windowMs: 6 * hourMs, ...changes });

  it.each(['pod_memory_working_set_bytes', containersMetric])(
    'has only its own peaks in %s',
    async (metric) => {
      const reader = windowOf();
      const window = await reader.update(refreshAt(nowMs, [db, mq, kv, unmeasured], metric));
      expect(window.ofPod({ ...db, requestBytes: 500 })).toEqual({
        peakBytes: 200,
        timeOverRequestRatio: 0,
        observedHours: 3,
      });
      expect([mq, kv, unmeasured].map((pod) => peakOf(window, pod))).toEqual([100, 300, undefined]);
      expect(reader.podHours(db)?.map(({ peakBytes }) => peakBytes)).toEqual([...Array(4), 200, 200, 200]);
      expect(workloadHours(window, db).slice(1)).toEqual([900, 900, 900, 900, 200, 200]);
    },
  );

  it('loses the peak of its predecessor in a running service, and then needs no more queries', async () => {
    const { client } = question();
    const reader = windowOf({ client });
    const peakAt = async (timeMs: number, pod: typeof db) =>
      peakOf(await reader.update(refreshAt(timeMs, [pod], 'pod_memory_working_set_bytes')), pod);
    expect(await peakAt(at(-95), created('db-0', -300))).toBe(900);
    expect(await peakAt(at(-85), db)).toBe(200);
    expect(await peakAt(at(20), db)).toBe(200);
    const instant = vi.spyOn(client, 'instant');
    expect(await peakAt(at(21), db)).toBe(200);
    expect(instant.mock.calls.filter(([{ id }]) => id === 'pod_peak')).toHaveLength(1);
  });

  it('has only its own usage, while the last sample of its predecessor is still current', async () => {
    const session = startSession({ nowMs });
    const { stdout } = await session
      .run('pods', '-A', '-o', 'json', `--prometheus.url=${prometheus.url}`)
      .finally(session.end);
    const rows = JSON.parse(stdout).pods.map((one: Record<string, unknown>) => [one.pod, one.usageBytes]);
    expect(Object.fromEntries(rows)).toEqual({ 'db-0': 200, 'mq-0': 100, 'kv-0': 300, 'new-0': null });
    expect(await collectContainerUsage(kv, question())).toEqual(new Map([['app', 300]]));
  });

  it("has only its own samples in its node's last hour", async () => {
    const { pods } = await collectNodeHour({ name: 'n1', cluster: undefined }, question());
    const values = pods.map(({ labels, values }) => [labels.pod, [...new Set(values)]]);
    expect(Object.fromEntries(values)).toEqual({ 'db-0': [200], 'mq-0': [100], 'kv-0': [300] });
  });
});
