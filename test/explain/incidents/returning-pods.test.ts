import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { findEndHistory } from '../../../src/sources/incidents/series-ends.ts';
import { clientFor } from '../../base/prometheus/settings.ts';
import { fixedMoment } from '../../support/moment.ts';
import { plainScope as scope } from '../../support/plain-scope.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';

const stepMs = 30_000;
const nowMs = fixedMoment();
const evictedMs = nowMs - 30 * 60_000;

/** A sample every 30 s. */
function series(labels: Record<string, string>, [fromMs, untilMs]: readonly number[], value = 1) {
  const count = Math.floor(((untilMs ?? 0) - (fromMs ?? 0)) / stepMs);
  const timesMs = Array.from({ length: count }, (_, i) => (fromMs ?? 0) + i * stepMs);
  return { labels, timesMs, values: timesMs.map(() => value) };
}

const podOn = (node: string, uid: string) => ({
  ...{ __name__: 'kube_pod_info', namespace: 'shop', pod: 'db-0', uid, node },
  ...{ created_by_kind: 'StatefulSet', created_by_name: 'db' },
});
const counter = { __name__: 'kubelet_evictions', node: 'node-1', eviction_signal: 'memory.available' };

let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await startPrometheusWith([
    series(podOn('node-1', 'a'), [nowMs - 90 * 60_000, evictedMs]),
    series(podOn('node-2', 'b'), [evictedMs + 60_000, nowMs]),
    series(counter, [nowMs - 90 * 60_000, evictedMs], 0),
    series(counter, [evictedMs, nowMs]),
  ]);
});
afterAll(() => prometheus?.stop());

it('a pod of a StatefulSet that was evicted may return on another node', async () => {
  const backend = { client: clientFor(prometheus.url), scope };
  const { evictions: found } = await findEndHistory(backend, { sinceMs: nowMs - 60 * 60_000, nowMs });
  expect(found).toMatchObject([{ name: 'db-0', node: 'node-1', replacement: 'db-0' }]);
});

it.for([20, 50])(
  'names the pod that was evicted in a gap of %i minutes, and no earlier one',
  async (minutes) => {
    const gapMs = evictedMs - minutes * 60_000;
    const [before, after] = [
      [nowMs - 180 * 60_000, gapMs],
      [evictedMs + 60_000, nowMs],
    ] as const;
    const pod = (name: string) => ({ namespace: 'shop', pod: name, uid: name });
    const info = (name: string) => ({ __name__: 'kube_pod_info', node: 'node-1', ...pod(name) });
    const reason = (name: string) => ({
      __name__: 'kube_pod_status_reason',
      reason: 'Evicted',
      ...pod(name),
    });
    const own = await startPrometheusWith([
      ...[info('api'), info('old')].flatMap((labels) => [series(labels, before), series(labels, after)]),
      series(reason('old'), [nowMs - 85 * 60_000, gapMs]),
      ...['api', 'old'].map((name) => series(reason(name), after)),
      series(counter, [nowMs - 85 * 60_000, evictedMs]),
      series(counter, [evictedMs, nowMs], 2),
    ]);
    onTestFinished(() => own.stop());
    const found = await findEndHistory(
      { client: clientFor(own.url), scope },
      { sinceMs: nowMs - 60 * 60_000, nowMs },
    );
    expect(found).toMatchObject({
      evictions: [{ name: 'api', signal: 'memory.available', afterMs: gapMs - stepMs, beforeMs: after[0] }],
      unattributed: [],
    });
  },
);

it('blames no replaced pod for an eviction until its neighbors have been scraped again', async () => {
  const [startMs, countedMs] = [nowMs - 90 * 60_000, evictedMs + 5000];
  const api = { namespace: 'shop', pod: 'api', uid: 'c' };
  const own = await startPrometheusWith([
    { ...series(podOn('node-1', 'a'), [startMs, evictedMs]), staleAtMs: evictedMs },
    series(podOn('node-2', 'b'), [evictedMs, nowMs]),
    series({ __name__: 'kube_pod_info', node: 'node-1', ...api }, [startMs, nowMs]),
    series({ __name__: 'kube_pod_status_reason', reason: 'Evicted', ...api }, [evictedMs + stepMs, nowMs]),
    series(counter, [startMs + 5000, countedMs], 0),
    series(counter, [countedMs, nowMs]),
  ]);
  onTestFinished(() => own.stop());
  const at = (timeMs: number) =>
    findEndHistory({ client: clientFor(own.url), scope }, { sinceMs: nowMs - 60 * 60_000, nowMs: timeMs });
  expect(await at(countedMs + 10_000)).toMatchObject({ evictions: [], unattributed: [{ count: 1 }] });
  expect(await at(countedMs + stepMs)).toMatchObject({ evictions: [{ name: 'api' }], unattributed: [] });
});
