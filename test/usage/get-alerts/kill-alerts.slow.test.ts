import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { mi, minuteMs } from '../../../demo/cluster/units.ts';
import { remoteWrite, type WrittenSeries } from '../../../demo/remote-write.ts';
import { loadConfig } from '../../../src/base/config/options.ts';
import { silentLogger } from '../../../src/base/foundation/logger.ts';
import { renderSnapshot } from '../../../src/show/service/metrics/render.ts';
import { createRefreshLoop } from '../../../src/show/service/refresh-loop.ts';
import { clientFor } from '../../base/prometheus/settings.ts';
import { type GaugeSample, parseGauges } from '../../long/simulation/views.ts';
import { deployed, nowMs, world } from '../../rank/ledger/world.ts';
import { queryInstant } from '../../support/prometheus.ts';

const app = { request: mi(512), limit: mi(512), usage: mi(300) };
const minutesAgo = (minutes: number) => nowMs - minutes * minuteMs;
const killed = (...minutes: number[]) =>
  minutes.map((one) => ({ atMs: minutesAgo(one), reason: 'OOMKilled' as const }));
const alertsIn = (gauges: GaugeSample[]) =>
  gauges.filter(({ name }) => name === 'evictrank_workload_recent_oom_kills');

/** A process of the service. Each call refreshes so many minutes ago, and resolves to its metrics. */
function instance(urlAt: (minutes: number) => string, flags = {}) {
  const config = loadConfig({
    flags: { 'prometheus.url': urlAt(0), 'window.duration': '3h', ...flags },
    environment: {},
  });
  let client = clientFor(urlAt(0));
  const loop = createRefreshLoop({
    config,
    logger: silentLogger,
    createClient: () => ({
      instant: (query) => client.instant(query),
      range: (query) => client.range(query),
    }),
    deadline: () => new Promise(() => undefined),
  });
  return async (minutes: number) => {
    client = clientFor(urlAt(minutes));
    return parseGauges([...renderSnapshot(await loop.refresh(minutesAgo(minutes)))].join(''));
  };
}

function scrape(url: string, address: string, minutes: number, gauges: GaugeSample[]) {
  const series = gauges.map(({ name, labels, value }) => ({
    labels: { __name__: name, instance: address, ...labels },
    timesMs: [minutesAgo(minutes)],
    values: [value],
  }));
  return remoteWrite(series, { url });
}

// Each run has the address of the pod, and its first and last refresh in minutes ago.
test.for([
  ['one process', [['a', 58, 0]]],
  [
    'a rollout of evictrank',
    [
      ['a', 58, 30],
      ['b', 32, 0],
    ],
  ],
  [
    'five minutes of downtime',
    [
      ['a', 57, 39],
      ['a', 34, 0],
    ],
  ],
  [
    'two replicas',
    [
      ['a', 12, 0],
      ['b', 4, 0],
    ],
  ],
] as const)('the documented query counts the four kills of the last hour with %s', async ([, runs]) => {
  const { url } = await world([deployed('api-a1-x', [99], { ...app, restarts: killed(70, 50, 40, 20, 10) })]);
  for (const [address, from, until] of runs) {
    const at = instance(() => url);
    for (let minutes = from; minutes >= until; minutes -= 2)
      await scrape(url, address, minutes, await at(minutes));
  }
  const query = /```promql\n([^`]*evictrank_oom_kills[^`]*)/.exec(
    readFileSync('docs/reference/history.md', 'utf8'),
  )?.[1];
  expect((await queryInstant(url, `sum(${query})`, nowMs))[0]?.value).toBe(4);
});

const rollout = (replicas: number, minutes: number) =>
  Array.from({ length: replicas }, (_, i) =>
    deployed(`api-b2-p${i}`, [(minutes + 2) / 60], {
      request: mi(16),
      limit: mi(16),
      usage: mi(8),
      restarts: killed(minutes),
    }),
  );

test.for([90, 150])('a rollout in which %i new pods are killed raises one alert', async (replicas) => {
  const { url } = await world([deployed('api-a1-x', [99], app), ...rollout(replicas, 21.5)]);
  const at = instance(() => url);
  const alerts = new Map<string, number>();
  for (let minutes = 25; minutes >= 12; minutes--)
    for (const { labels, value } of alertsIn(await at(minutes)))
      alerts.set(`${labels.workload_kind}/${labels.workload}`, value);
  expect([...alerts]).toEqual([['Deployment/api', replicas]]);
});

/** Cluster `a` runs `web`. Cluster `b` runs `api`, and has samples only until a time. */
function inClusters(clusters: string[], untilMs: number) {
  return (all: WrittenSeries[]) =>
    clusters.flatMap((cluster) =>
      all.flatMap(({ labels, timesMs, values }) => {
        const kept = timesMs.filter((ms) => cluster === 'a' || ms <= untilMs);
        if (kept.length === 0 || labels.pod?.startsWith(cluster === 'a' ? 'api' : 'web')) return [];
        return [{ labels: { ...labels, cluster }, timesMs: kept, values: values.slice(0, kept.length) }];
      }),
    );
}

test.for([
  { name: 'alone', clusters: ['b'] },
  { name: 'next to a healthy cluster' },
  { name: 'with a restart of evictrank', restartsAt: 20 },
  { name: 'for a pod that was killed before', kills: [130, 41] },
  { name: 'for pods that started meanwhile', kills: [], added: rollout(3, 38) },
])(
  'a kill alerts for 15 minutes after remote write stalled for 25: $name',
  async ({ clusters = ['a', 'b'], restartsAt, kills = [41], added = [] }) => {
    const pods = [
      deployed('api-a1-x', [99], { ...app, restarts: killed(...kills) }),
      deployed('web-a1-x', [99], { ...app, restarts: killed(46) }),
      ...added,
    ];
    const stalled = await world(pods, inClusters(clusters, minutesAgo(43)));
    const caughtUp = await world(pods, inClusters(clusters, nowMs));
    const urlAt = (minutes: number) => (minutes > 18 ? stalled : caughtUp).url;
    const start = () => instance(urlAt, { 'labels.cluster': 'cluster' });
    let at = start();
    const alerts: Record<string, number[]> = {};
    for (let minutes = 48; minutes >= 0; minutes -= 2) {
      if (minutes === restartsAt) at = start();
      const gauges = await at(minutes);
      await scrape(urlAt(minutes), 'a', minutes, gauges);
      for (const { labels } of alertsIn(gauges)) {
        const key = `${labels.cluster}/${labels.workload}`;
        alerts[key] = [...(alerts[key] ?? []), minutes];
      }
    }
    expect(alerts).toEqual({
      'b/api': [18, 16, 14, 12, 10, 8, 6, 4],
      ...(clusters.includes('a') && { 'a/web': [46, 44, 42, 40, 38, 36, 34, 32] }),
    });
  },
);
