import { afterAll, expect, test } from 'vitest';
import { hourMs, minuteMs } from '../../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import { narrow } from '../../../src/rank/inputs/queries/scope.ts';
import { askFacts } from '../../../src/rank/inputs/signs/ask-facts.ts';
import { clientFor } from '../../base/prometheus/settings.ts';
import { fixedMoment } from '../../support/moment.ts';
import { plainScope } from '../../support/plain-scope.ts';
import { startPrometheusWith } from '../../support/prometheus.ts';

const nowMs = fixedMoment();

/** A series of 30 minutes that ends some hours ago. */
function status(metric: string, labels: object, value: number, hoursAgo: number): WrittenSeries {
  const timesMs = Array.from({ length: 31 }, (_, i) => nowMs - hoursAgo * hourMs - (30 - i) * minuteMs);
  const __name__ = `kube_pod_container_status_${metric}`;
  return { labels: { __name__, container: 'app', ...labels }, timesMs, values: timesMs.map(() => value) };
}

const cases = [
  { namespace: 'never-restarted', restarts: 0, hasReason: false, want: true },
  { namespace: 'restarted-pod-is-gone', restarts: 1, hasReason: true, want: true },
  { namespace: 'reasons-are-dropped', restarts: 1, hasReason: false, want: false },
];
const { url, stop } = await startPrometheusWith([
  ...cases.flatMap(({ namespace, restarts, hasReason }) => [
    status('restarts_total', { namespace, pod: 'old' }, restarts, 10),
    ...(hasReason
      ? [status('last_terminated_reason', { namespace, pod: 'old', reason: 'OOMKilled' }, 1, 10)]
      : []),
    status('restarts_total', { namespace, pod: 'new' }, 0, 0),
  ]),
  ...[2, 0].map((hoursAgo) => status('restarts_total', { namespace: 'running', pod: 'api' }, 1, hoursAgo)),
]);
afterAll(() => stop());

const question = { timeMs: nowMs, windowMs: 24 * hourMs };

test.each([...cases, { namespace: 'running', want: false }, { namespace: 'no-series', want: false }])(
  'OOM kills are known in $namespace: $want',
  async ({ namespace, want }) => {
    const scope = narrow(plainScope, [`namespace="${namespace}"`]);
    expect(
      (await askFacts({ ...question, client: clientFor(url), scope }, ['oom_kills'])).unchecked.length === 0,
    ).toBe(want);
  },
);

test("one cluster's series don't vouch for another", async () => {
  const { labels } = plainScope;
  const scope = { ...plainScope, labels: { ...labels, ksm: { ...labels.ksm, cluster: 'namespace' } } };
  const { unchecked } = await askFacts({ ...question, client: clientFor(url), scope }, ['oom_kills']);
  expect(unchecked.map(({ cluster }) => cluster).sort()).toEqual(['reasons-are-dropped', 'running']);
});
