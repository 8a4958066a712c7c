import { expect, onTestFinished, test } from 'vitest';
import { findKills } from '../../../src/rank/inputs/incidents/kill-series.ts';
import { killsIn } from '../../../src/rank/ledger/kills.ts';
import { clientFor } from '../../base/prometheus/settings.ts';
import { plainScope as scope } from '../../support/plain-scope.ts';
import { startVictoriaMetricsWith } from '../../support/victoriametrics.ts';

test('VictoriaMetrics with its default flags shows no kill twice, although it holds back the last 30 s', async () => {
  // Its own clock decides what it holds back. With a kill every 5 s, one is at that edge whenever the query comes.
  const nowMs = Math.floor(Date.now() / 5_000) * 5_000;
  const timesMs = Array.from({ length: 200 }, (_, i) => nowMs + (i - 160) * 5_000);
  const series = timesMs.slice(140).flatMap((killedMs, i) => {
    const labels = { namespace: 'shop', pod: `api-${i}`, uid: String(i), container: 'app' };
    const after = timesMs.filter((atMs) => atMs >= killedMs);
    return [
      {
        labels: { __name__: 'kube_pod_container_status_restarts_total', ...labels },
        timesMs,
        values: timesMs.map((atMs) => Number(atMs >= killedMs)),
      },
      {
        labels: {
          __name__: 'kube_pod_container_status_last_terminated_reason',
          ...labels,
          reason: 'OOMKilled',
        },
        timesMs: after,
        values: after.map(() => 1),
      },
    ];
  });
  const { url, stop } = await startVictoriaMetricsWith(series);
  onTestFinished(stop);
  const client = clientFor(url, { prometheusDialect: 'victoriametrics' });
  const { steps } = await findKills({ client, scope, sinceMs: nowMs - 300_000, timeMs: Date.now() });
  const names = killsIn(steps).map(({ name }) => name);
  expect(names.length).toBeGreaterThan(10);
  expect(names).toEqual(names.map((_, i) => `api-${i}`));
});
