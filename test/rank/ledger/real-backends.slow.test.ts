import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { History } from '../../../src/explain/sizing/history.ts';
import type { Pod } from '../../../src/rank/cluster/pods/pod.ts';
import { podUsageSources } from '../../../src/rank/inputs/queries/usage-sources.ts';
import type { ReaderSettings } from '../../../src/sources/ledger/reader.ts';
import { clientFor } from '../../base/prometheus/settings.ts';
import { backends, type Store } from '../../support/backends.ts';
import { fixedMoment } from '../../support/moment.ts';
import { plainScope as scope } from '../../support/plain-scope.ts';
import { queryInstant, startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { startVictoriaMetricsWith } from '../../support/victoriametrics.ts';
import type { StoredSeries } from './stand-in-prometheus.ts';
import {
  cgroupOf,
  containersMetric,
  hourMs,
  minuteMs,
  podInfo,
  podOf,
  refreshAt,
  replicaSetOwner,
  windowOver,
  workloadHours,
} from './window-case.ts';

const windowHours = 168;
const endMs = Math.floor(fixedMoment() / hourMs) * hourMs;
const startMs = endMs - windowHours * hourMs;

const dayMs = 24 * hourMs;
/**
 * One of the ten hours that the tests follow, in which a series may have its only sample. It is never midnight UTC, where
 * old versions of VictoriaMetrics fail (see below), because the tests depend on the current time.
 */
const loneSampleMs = endMs - ((endMs - 3 * hourMs) % dayMs === 0 ? 4 : 3) * hourMs;

function everyMinute(fromMs: number, toMs: number, bytesAt: (timeMs: number, i: number) => number) {
  const count = Math.floor((toMs - fromMs) / minuteMs) + 1;
  return Array.from({ length: count }, (_, i): [number, number] => {
    const timeMs = fromMs + i * minuteMs;
    return [timeMs, bytesAt(timeMs, i)];
  });
}

/** Low, except for one sample. */
function withOneSample(atMs: number, bytes: number): [number, number][] {
  const offsetMs = 30_000;
  const samples = everyMinute(startMs - 2 * hourMs + offsetMs, endMs, (_, i) => 1_000 + (i % 7));
  return [...samples, [atMs, bytes] as [number, number]].sort((a, b) => a[0] - b[0]);
}

/** Pods with their only high sample at the start or end of an hour or the window. */
const edgePods: Readonly<Record<string, readonly [number, number][]>> = {
  'window-start-on': withOneSample(startMs, 9_001),
  'window-start-before': withOneSample(startMs - 1, 9_002),
  'window-start-after': withOneSample(startMs + 1, 9_003),
  'window-end-on': withOneSample(endMs, 9_004),
  'window-end-before': withOneSample(endMs - 1, 9_005),
  'hour-on': withOneSample(endMs - 50 * hourMs, 9_006),
  'hour-before': withOneSample(endMs - 50 * hourMs - 1, 9_007),
  'hour-after': withOneSample(endMs - 50 * hourMs + 1, 9_008),
  'first-hour-end-on': withOneSample(startMs + hourMs, 9_009),
  'only-before-window': [[startMs - 5 * minuteMs, 9_010]],
};

const pods: StoredSeries[] = [
  ...Object.entries(edgePods).map(([name, samples]) => cgroupOf(name, samples)),
  cgroupOf(
    'wave',
    everyMinute(startMs - hourMs, endMs, (_, i) => 4096 * Math.round(2e5 * (1 + Math.sin(i / 997)))),
  ),
  // A day without data of this pod.
  cgroupOf('gap', [
    ...everyMinute(startMs, startMs + 40 * hourMs, (_, i) => 5_000 - i),
    ...everyMinute(startMs + 64 * hourMs, endMs, (_, i) => i),
  ]),
  // An HA pair: two series of one pod.
  {
    ...cgroupOf(
      'pair',
      everyMinute(startMs, endMs, () => 100),
    ),
  },
  {
    ...cgroupOf('pair', [[loneSampleMs, 700]]),
    labels: { ...cgroupOf('pair', []).labels, replica: 'b' },
  },
];

const generations = ['web-1-a', 'web-1-b', 'web-2-c', 'web-3-d'].map((name, i) => {
  const fromMs = startMs + i * 40 * hourMs + 7 * minuteMs;
  const toMs = i === 3 ? endMs : fromMs + 41 * hourMs;
  const replicaSet = name.slice(0, 5);
  return {
    name,
    peakBytes: [3_000, 8_000, 5_000, 2_000][i] ?? 0,
    series: [
      cgroupOf(
        name,
        everyMinute(fromMs, toMs, (_, minute) =>
          minute === 99 ? ([3_000, 8_000, 5_000, 2_000][i] ?? 0) : 1_000,
        ),
      ),
      podInfo(
        name,
        { kind: 'ReplicaSet', name: replicaSet },
        everyMinute(fromMs, toMs, () => 1).map(([t]) => t),
      ),
      replicaSetOwner(
        replicaSet,
        'web',
        everyMinute(fromMs, toMs, () => 1).map(([t]) => t),
      ),
    ],
  };
});

const web = { kind: 'Deployment', name: 'web' };
const living: Pod[] = [
  ...Object.keys(edgePods).map((name) => podOf(name)),
  podOf('wave'),
  podOf('gap'),
  podOf('pair'),
  podOf('web-3-d', web),
];

/** 240 samples per hour. Prometheus needs each twice. */
const containers: StoredSeries[] = ['sum-a', 'sum-b'].flatMap((pod, p) =>
  ['one', 'two'].map((container, c) => ({
    labels: { __name__: 'container_memory_working_set_bytes', namespace: 'shop', pod, container, image: 'i' },
    ...unzip(
      everyMinute(endMs - 30 * hourMs, endMs, (_, i) => Math.round(1e6 * (2 + Math.sin(i / 61 + c * 3 + p)))),
    ),
  })),
);

function unzip(samples: readonly (readonly [number, number])[]) {
  return { timesMs: samples.map(([t]) => t), values: samples.map(([, v]) => v) };
}

const everything = [...pods, ...generations.flatMap(({ series }) => series), ...containers];
const wholeWindow = podUsageSources[1].peakQuery(scope, '168h');

async function answerOf(url: string, expression: string, timeMs: number): Promise<Record<string, number>> {
  const rows = await queryInstant(url, expression, timeMs);
  return Object.fromEntries(rows.map(({ labels, value }) => [labels.pod ?? '', value]));
}

function keptPeaks(window: History, of: readonly Pod[]): Record<string, number> {
  return Object.fromEntries(
    of.flatMap((pod) => {
      const peak = window.ofPod({ ...pod, requestBytes: undefined })?.peakBytes;
      return peak === undefined ? [] : [[pod.name, peak]];
    }),
  );
}

function pick(all: Readonly<Record<string, number>>, of: readonly Pod[]): Record<string, number> {
  const names = new Set(of.map(({ name }) => name));
  return Object.fromEntries(Object.entries(all).filter(([name]) => names.has(name)));
}

describe.each(Object.entries(backends))('the kept window on a real %s', (_name, start) => {
  let backend: Store;
  beforeAll(async () => {
    backend = await start(everything);
  });
  afterAll(() => backend?.stop());
  const windowOf = (changes: Partial<ReaderSettings> = {}) =>
    windowOver(backend.url, {
      client: clientFor(backend.url, { prometheusDialect: backend.dialect }),
      ...changes,
    });

  it('equals max_over_time over the whole window for every pod after a backfill', async () => {
    const window = await windowOf().update(refreshAt(endMs, living));
    expect(window.problems).toEqual([]);
    expect(window.coverageRatio).toBe(1);
    const expected = pick(await answerOf(backend.url, wholeWindow, endMs), living);
    expect(Object.keys(expected)).toHaveLength(living.length - 1);
    expect(expected['only-before-window']).toBeUndefined();
    expect(expected['window-start-on']).toBe(backend.rangesAreClosed ? 9_001 : 1_006);
    expect(keptPeaks(window, living)).toEqual(expected);
  });

  it('still equals max_over_time after ten hours of refreshes', async () => {
    const reader = windowOf();
    let window = await reader.update(refreshAt(endMs - 10 * hourMs - 4_321, living));
    for (let timeMs = endMs - 10 * hourMs + 55_001; timeMs < endMs; timeMs += 5 * minuteMs) {
      window = await reader.update(refreshAt(timeMs, living));
    }
    window = await reader.update(refreshAt(endMs, living));
    expect(window.coverageRatio).toBe(1);
    expect(keptPeaks(window, living)).toEqual(pick(await answerOf(backend.url, wholeWindow, endMs), living));
  });

  it('keeps the peaks of a workload across generations', async () => {
    const window = await windowOf().update(refreshAt(endMs, living));
    const hours = workloadHours(window, podOf('web-3-d', web)).filter((bytes) => !Number.isNaN(bytes));
    expect(Math.max(...hours)).toBe(8_000);
    expect(hours.length).toBeGreaterThan(150);
    // Only the last generation still exists.
    expect(window.ofPod({ ...podOf('web-1-b', web), requestBytes: 1 })).toBeUndefined();
  });

  it('uses the sum of containers at each step if there is no better source', async () => {
    const of = [podOf('sum-a'), podOf('sum-b')];
    const reader = windowOf({ windowMs: 24 * hourMs });
    const window = await reader.update(refreshAt(endMs, of, containersMetric));
    expect(window.coverageRatio).toBe(1);
    const expected = await answerOf(backend.url, podUsageSources[2].peakQuery(scope, '24h'), endMs);
    expect(new Set(Object.keys(expected))).toEqual(new Set(['sum-a', 'sum-b']));
    expect(keptPeaks(window, of)).toEqual(expected);
  });
});

describe('the sum of containers on a Prometheus with a small query.max-samples', () => {
  let prometheus: TestPrometheus;
  beforeAll(async () => {
    prometheus = await startPrometheusWith(containers, { flags: ['--query.max-samples=1100'] });
  });
  afterAll(() => prometheus.stop());

  it('is queried in halves', async () => {
    const of = [podOf('sum-a'), podOf('sum-b')];
    const outcomes: string[] = [];
    const observer = {
      queryDone: ({ outcome }: { outcome: string }): void => void outcomes.push(outcome),
    };
    const client = clientFor(prometheus.url, {}, { observer });
    const reader = windowOver(prometheus.url, { client, windowMs: 24 * hourMs });
    const window = await reader.update(refreshAt(endMs, of, containersMetric));
    expect(window.coverageRatio).toBe(1);
    expect(outcomes).toContain('failed');
    expect(keptPeaks(window, of)).toEqual(Object.fromEntries(of.map(({ name }) => [name, highestSum(name)])));
  });
});

/** The highest sum of both containers of a pod within a day, computed directly. */
function highestSum(pod: string): number {
  const [one, two] = containers.filter(({ labels }) => labels.pod === pod);
  const sums = (one?.timesMs ?? []).flatMap((timeMs, i) =>
    timeMs < endMs - 24 * hourMs ? [] : [(one?.values[i] ?? 0) + (two?.values[i] ?? 0)],
  );
  return Math.max(...sums);
}

describe('a series whose only sample is exactly on the hour', () => {
  const midnightMs = Math.floor(endMs / dayMs) * dayMs;
  const onTheHour = [-1, 0, 1].map((hour): [string, number] => [`at-${hour}`, midnightMs + hour * hourMs]);
  const series = onTheHour.map(([name, timeMs]) => cgroupOf(name, [[timeMs, 700]]));
  const lastHour = podUsageSources[1].peakQuery(scope, '1h');
  const foundIn = async (url: string): Promise<boolean[]> =>
    Promise.all(onTheHour.map(async ([name, timeMs]) => name in (await answerOf(url, lastHour, timeMs))));

  it('belongs to the hour that ends there in Prometheus, even at midnight', async () => {
    const prometheus = await startPrometheusWith(series);
    expect(await foundIn(prometheus.url)).toEqual([true, true, true]);
    await prometheus.stop();
  });

  // The daily index of version 1.79 excludes the last day if a query ends on its first millisecond (`tr.MaxTimestamp-1` in
  // lib/storage). Version 1.153 is correct. One minute later the series has another sample.
  it('is found by VictoriaMetrics, except at midnight UTC in old versions', async () => {
    const victoriaMetrics = await startVictoriaMetricsWith(series);
    expect(await foundIn(victoriaMetrics.url)).toEqual([true, expect.any(Boolean), true]);
    await victoriaMetrics.stop();
  });
});
