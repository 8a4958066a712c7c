import { expect, test } from 'vitest';
import type { InstantQuery } from '../../../src/base/prometheus/client.ts';
import { clientFor } from '../../base/prometheus/settings.ts';
import { until } from '../../support/until.ts';
import { startStandIn } from './stand-in-prometheus.ts';
import { hourMs, minutely, minuteMs, noonMs, podInfo, podOf, refreshAt, windowOver } from './window-case.ts';

const pod = podOf('db-0');
const usage = minutely('db-0', noonMs - 3 * hourMs, noonMs + hourMs);
const series = [usage, podInfo('db-0', pod.workload, usage.timesMs)];
const settings = { windowMs: 2 * hourMs, isLongLived: true, slackMs: 5 * minuteMs };
const at = (minutes: number) => refreshAt(noonMs + minutes * minuteMs, [pod]);

test('the history of workloads is read while new peaks take longer than the interval', async () => {
  const { url } = await startStandIn(series, { leftOpen: true });
  const client = clientFor(url);
  let isHanging = false;
  function instant(query: InstantQuery) {
    isHanging ||= query.id === 'recent_peaks';
    return isHanging ? new Promise<never>(() => undefined) : client.instant(query);
  }
  const reader = windowOver(url, { ...settings, coreClient: { ...client, instant } });
  await reader.advance(at(10));
  void reader.advance(at(11));
  await until(() => expect(isHanging).toBe(true));
  void reader.advance(at(30));
  await until(() =>
    expect(reader.extraStates(at(30).evaluatedAtMs)[1]).toMatchObject({ name: 'history', ageSeconds: 0 }),
  );
});

test.each([
  [0, false],
  [4, true],
])('a read after the next refresh has begun knows a lag of %i minutes', async (lagMinutes, isLate) => {
  const reader = windowOver((await startStandIn(series, { leftOpen: true })).url, settings);
  for (const refresh of [at(20), at(21)]) {
    const nowMs = refresh.evaluatedAtMs;
    const newestMs = new Map([['', nowMs - lagMinutes * minuteMs]]);
    await reader.advance({ ...refresh, pods: [], lag: { nowMs, newestMs } });
  }
  const { facts } = await reader.read(at(20).evaluatedAtMs, (history) =>
    history.ofWorkload({ cluster: undefined, namespace: 'shop', ...pod.workload }, [pod]),
  );
  expect(facts.missingEvidence === 'history_late').toBe(isLate);
});

test('a window that was answered with nothing is unread, and not the time before the store began', async () => {
  const { url } = await startStandIn(series, { leftOpen: true });
  const real = clientFor(url);
  let isEmpty = true;
  const range: typeof real.range = async (query) => ({
    ...(await real.range(query)),
    ...(isEmpty && { rows: [] }),
  });
  const reader = windowOver(url, { ...settings, client: { ...real, range } });
  await reader.advance(at(10));
  const { coverageRatio, problems } = reader.podHistory(at(10).evaluatedAtMs);
  expect(coverageRatio).toBe(0);
  expect(problems).toContainEqual(expect.objectContaining({ kind: 'window_query_failed' }));
  isEmpty = false;
  await reader.advance(at(11));
  expect(reader.podHistory(at(11).evaluatedAtMs).coverageRatio).toBe(1);
});
