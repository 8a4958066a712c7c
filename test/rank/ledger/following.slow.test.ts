import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { History } from '../../../src/explain/sizing/history.ts';
import type { WorkloadRef } from '../../../src/rank/cluster/pods/pod.ts';
import { clientFor } from '../../base/prometheus/settings.ts';
import { type AskedQuery, type Refusal, startStandIn } from './stand-in-prometheus.ts';
import {
  cgroupOf,
  hourly,
  hourMs,
  minutely,
  minuteMs,
  noonMs,
  peakOf,
  podInfo,
  podOf,
  refreshAt,
  replicaSetOwner,
  windowOver,
  workloadHours,
} from './window-case.ts';

const web: WorkloadRef = { kind: 'Deployment', name: 'web' };

function workloadPeak(history: History): number | undefined {
  const hours = workloadHours(history, podOf('web-2-b', web));
  return hours.filter((bytes) => !Number.isNaN(bytes)).sort((a, b) => b - a)[0];
}

const rangesOf = (asked: readonly AskedQuery[]) =>
  asked.map(({ rangeMs, timesMs }) => [rangeMs, timesMs.length, timesMs.at(-1)]);

describe('a refresh', () => {
  it('queries only the running hour', async () => {
    const standIn = await startStandIn([hourly('db-0', 30)], { leftOpen: false });
    const reader = windowOver(standIn.url, { windowMs: 24 * hourMs });
    await reader.update(refreshAt(noonMs - 30 * minuteMs, [podOf('db-0')]));
    standIn.asked.length = 0;
    await reader.update(refreshAt(noonMs - 29 * minuteMs, [podOf('db-0')]));
    expect(rangesOf(standIn.asked)).toEqual([[31 * minuteMs, 1, noonMs - 29 * minuteMs]]);
  });

  it('of the service queries only the last minutes, until the running hour is due', async () => {
    const standIn = await startStandIn([hourly('db-0', 30)], { leftOpen: false });
    const reader = windowOver(standIn.url, { windowMs: 24 * hourMs, isLongLived: true });
    await reader.update(refreshAt(noonMs - 30 * minuteMs, [podOf('db-0')]));
    standIn.asked.length = 0;
    for (const minutes of [29, 26, 15]) {
      await reader.update(refreshAt(noonMs - minutes * minuteMs, [podOf('db-0')]));
    }
    expect(rangesOf(standIn.asked)).toEqual([
      [6 * minuteMs, 1, noonMs - 29 * minuteMs],
      [8 * minuteMs, 1, noonMs - 26 * minuteMs],
      [16 * minuteMs, 1, noonMs - 15 * minuteMs],
      [45 * minuteMs, 1, noonMs - 15 * minuteMs],
    ]);
  });

  it('of a large cluster reads the last minutes in parts, and misses no peak', async () => {
    // More than the 100 pods with new peaks that the third query reads again.
    const names = Array.from({ length: 200 }, (_, i) => `db-${i}`);
    const spikes = names.map((name, i) =>
      cgroupOf(name, [
        [noonMs - 31 * minuteMs, 5],
        [noonMs - 29.5 * minuteMs, 100 + i],
      ]),
    );
    const standIn = await startStandIn(spikes, { leftOpen: false });
    const reader = windowOver(standIn.url, { windowMs: hourMs, isLongLived: true });
    const pods = Array.from({ length: 17_000 }, (_, i) => podOf(`db-${i}`));
    await reader.update(refreshAt(noonMs - 30 * minuteMs, pods));
    standIn.asked.length = 0;
    const history = await reader.update(refreshAt(noonMs - 29 * minuteMs, pods));
    expect(standIn.asked.map(({ rangeMs }) => rangeMs / minuteMs)).toEqual([6, 6, 31]);
    expect(names.map((name) => peakOf(history, podOf(name)))).toEqual(names.map((_, i) => 100 + i));
  });

  it('splits its query at the hour, and reads the full hour once it is complete', async () => {
    const standIn = await startStandIn([hourly('db-0', 30)], { leftOpen: false });
    const reader = windowOver(standIn.url, { windowMs: 24 * hourMs });
    await reader.update(refreshAt(noonMs - 5 * minuteMs, [podOf('db-0')]));
    standIn.asked.length = 0;
    for (const minutes of [1, 2]) {
      const window = await reader.update(refreshAt(noonMs + minutes * minuteMs, [podOf('db-0')]));
      expect(window.coverageRatio).toBe(1);
    }
    expect(rangesOf(standIn.asked).sort()).toEqual([
      [2 * minuteMs, 1, noonMs + 2 * minuteMs],
      [hourMs, 1, noonMs],
      [hourMs, 1, noonMs],
      [minuteMs, 1, noonMs + minuteMs],
    ]);
  });

  it('keeps the peaks and reports a problem if its query fails, and catches up later', async () => {
    const standIn = await startStandIn([minutely('db-0', noonMs - 4 * hourMs, noonMs)], { leftOpen: false });
    const reader = windowOver(standIn.url, { windowMs: 3 * hourMs });
    await reader.update(refreshAt(noonMs - 10 * minuteMs, [podOf('db-0')]));
    standIn.series = [...standIn.series, cgroupOf('db-0', [[noonMs - 9 * minuteMs, 77]])];
    const failure: Refusal = { status: 500, errorType: 'internal', error: 'disk on fire' };
    standIn.refuse = () => failure;
    const failed = await reader.update(refreshAt(noonMs - 8 * minuteMs, [podOf('db-0')]));
    expect(peakOf(failed, podOf('db-0'))).toBe(5);
    expect(failed.problems).toMatchObject([
      { kind: 'window_query_failed', message: expect.stringContaining('disk on fire') },
    ]);
    standIn.refuse = () => undefined;
    const later = await reader.update(refreshAt(noonMs - 5 * minuteMs, [podOf('db-0')]));
    expect(peakOf(later, podOf('db-0'))).toBe(77);
    expect(later.problems).toEqual([]);
  });

  it('reads only the hours after a step back of the clock again', async () => {
    const standIn = await startStandIn([hourly('db-0', 6)], { leftOpen: false });
    standIn.newestMs = noonMs - hourMs;
    const reader = windowOver(standIn.url, { windowMs: 4 * hourMs });
    await reader.update(refreshAt(noonMs, [podOf('db-0')]));
    standIn.newestMs = noonMs;
    standIn.asked.length = 0;
    const window = await reader.update(refreshAt(noonMs - minuteMs, [podOf('db-0')]));
    expect(peakOf(window, podOf('db-0'))).toBe(1_006);
    expect(standIn.asked.flatMap(({ timesMs }) => timesMs)).not.toContain(noonMs - 2 * hourMs);
  });
});

describe('the peaks of a workload', () => {
  it('include a pod that was replaced between two refreshes', async () => {
    const standIn = await startStandIn(
      [
        minutely('web-1-a', noonMs - hourMs, noonMs - 31 * minuteMs, 900),
        minutely('web-2-b', noonMs - 30 * minuteMs, noonMs),
        podInfo('web-1-a', { kind: 'ReplicaSet', name: 'web-1' }, [noonMs - 45 * minuteMs]),
        replicaSetOwner('web-1', 'web', [noonMs - 45 * minuteMs]),
      ],
      { leftOpen: true },
    );
    const reader = windowOver(standIn.url, { windowMs: 3 * hourMs });
    await reader.update(refreshAt(noonMs - 40 * minuteMs, [podOf('web-1-a', web)]));
    const peaks: (number | undefined)[] = [];
    for (const hours of [0, 1, 2, 3]) {
      peaks.push(
        workloadPeak(await reader.update(refreshAt(noonMs + hours * hourMs, [podOf('web-2-b', web)]))),
      );
    }
    expect(peaks).toEqual([900, 900, 900, undefined]);
  });

  it('include pods that existed only between two refreshes', async () => {
    const seen = [noonMs - 30 * minuteMs];
    const standIn = await startStandIn(
      [
        minutely('web-2-b', noonMs - 3 * hourMs, noonMs + hourMs),
        cgroupOf('web-1-a', [[noonMs - 30 * minuteMs, 900]]),
        podInfo('web-1-a', { kind: 'ReplicaSet', name: 'web-1' }, seen),
        replicaSetOwner('web-1', 'web', seen),
      ],
      { leftOpen: false },
    );
    const reader = windowOver(standIn.url, { windowMs: 2 * hourMs });
    const peaks: (number | undefined)[] = [];
    for (let minutes = -70; minutes <= 5; minutes += 5) {
      peaks.push(
        workloadPeak(await reader.update(refreshAt(noonMs + minutes * minuteMs, [podOf('web-2-b', web)]))),
      );
    }
    expect([peaks[7], peaks[8], peaks.at(-1)]).toEqual([undefined, 900, 900]);
  });
});

describe('time over the request', () => {
  it.each([
    ['is a share of the hours with data', 5, 1 / 3],
    ['includes every hour if the request is 0', 0, 1],
    ['excludes peaks equal to the request', 9, 0],
    ['is unknown if the request is unknown', undefined, undefined],
  ])('%s', async (_, requestBytes, ratio) => {
    const samples = [
      [noonMs - 4.5 * hourMs, 5],
      [noonMs - 2.5 * hourMs, 9],
      [noonMs - 2.4 * hourMs, 3],
      [noonMs - 0.5 * hourMs, 4],
    ] as const;
    const standIn = await startStandIn([cgroupOf('db-0', samples)], { leftOpen: false });
    const reader = windowOver(standIn.url, { windowMs: 24 * hourMs });
    const window = await reader.update(refreshAt(noonMs, [podOf('db-0')]));
    expect(window.ofPod({ ...podOf('db-0'), requestBytes })).toEqual({
      peakBytes: 9,
      timeOverRequestRatio: ratio,
      observedHours: 3,
    });
    expect(reader.podHours(podOf('db-0'))?.slice(-3)).toEqual([
      { endsAtMs: noonMs - hourMs, peakBytes: undefined },
      { endsAtMs: noonMs, peakBytes: 4 },
      { endsAtMs: noonMs + hourMs, peakBytes: undefined },
    ]);
  });
});

/** Samples at any time, including exactly on the hour. */
const samples = fc
  .uniqueArray(
    fc.oneof(
      fc.integer({ min: -4 * 60, max: 6 * 60 }).map((minute) => minute * minuteMs + 1),
      fc
        .tuple(fc.integer({ min: -4, max: 6 }), fc.integer({ min: -1, max: 1 }))
        .map(([hour, ms]) => hour * hourMs + ms),
    ),
    { minLength: 1, maxLength: 40 },
  )
  .chain((offsets) =>
    fc
      .array(fc.integer({ min: 0, max: 1_000 }), { minLength: offsets.length, maxLength: offsets.length })
      .map((values) =>
        offsets
          .toSorted((a, b) => a - b)
          .map((offset, i): [number, number] => [noonMs + offset, values[i] ?? 0]),
      ),
  );
const intervals = fc.array(
  fc.oneof(
    { weight: 5, arbitrary: fc.constant(minuteMs) },
    { weight: 5, arbitrary: fc.integer({ min: 1, max: 20 * minuteMs }) },
    { weight: 1, arbitrary: fc.integer({ min: hourMs, max: 3 * hourMs }) },
  ),
  { minLength: 1, maxLength: 30 },
);

it.each([
  ['Prometheus 2 (closed ranges)', false],
  ['Prometheus 3 (ranges open on the left)', true],
])('for any refresh times, the window equals the result of %s', async (_, leftOpen) => {
  const standIn = await startStandIn([], { leftOpen });
  const client = clientFor(standIn.url);
  const lateness = fc.integer({ min: 0, max: minuteMs });
  const check = fc.property(
    samples,
    intervals,
    lateness,
    fc.integer({ min: 1, max: 3 }),
    async (...given) => {
      const [stored, steps, lateMs, windowHours] = given;
      standIn.series = [cgroupOf('db-0', stored)];
      const reader = windowOver(standIn.url, { client, windowMs: windowHours * hourMs });
      let nowMs = noonMs;
      for (const stepMs of steps) {
        nowMs += stepMs;
        standIn.newestMs = nowMs - lateMs;
        const window = await reader.update(refreshAt(nowMs, [podOf('db-0')]));
        expect(window.coverageRatio + (window.gapRatio ?? 0)).toBeCloseTo(1, 9);
        const fromMs = (Math.floor(nowMs / hourMs) - windowHours) * hourMs;
        const inWindow = stored.filter(
          ([timeMs]) => (leftOpen ? timeMs > fromMs : timeMs >= fromMs) && timeMs <= standIn.newestMs,
        );
        const expected = inWindow.length === 0 ? undefined : Math.max(...inWindow.map(([, bytes]) => bytes));
        expect(peakOf(window, podOf('db-0'))).toBe(expected);
      }
    },
  );
  await fc.assert(check, { numRuns: 40 });
});

it('the peak of a large pod is never above its real usage, and at most 0.0001% below', async () => {
  const sizes = [64, 69, 70, 127, 200, 512].map((gigabytes) => 4096 * Math.floor((gigabytes * 1e9) / 4096));
  const names = sizes.map((_, i) => `db-${i}`);
  const usage = names.map((name, i) => cgroupOf(name, [[noonMs - minuteMs, sizes[i] ?? 0]]));
  const standIn = await startStandIn(usage, { leftOpen: false });
  const pods = names.map((name) => podOf(name));
  const window = await windowOver(standIn.url).update(refreshAt(noonMs, pods));
  const ratios = names.map((name, i) => (peakOf(window, podOf(name)) ?? 0) / (sizes[i] ?? 0));
  expect(Math.max(...ratios)).toBeLessThanOrEqual(1);
  expect(Math.min(...ratios)).toBeGreaterThan(1 - 1e-6);
});

it('after a long pause, the history is late until the last missed hour is read', async () => {
  const standIn = await startStandIn([hourly('db-0', 160)], { leftOpen: false });
  const pod = podOf('db-0');
  const seen: Promise<readonly [number, string | undefined]>[] = [];
  let isWatched = false;
  const look = (history: History) => {
    const { facts } = history.ofWorkload({ cluster: undefined, namespace: 'shop', ...pod.workload }, [pod]);
    return [history.coverageRatio, facts.missingEvidence] as const;
  };
  const reader = windowOver(standIn.url, {
    onProgress: () => void (isWatched && seen.push(reader.read(noonMs, look))),
  });
  // With so many pods, the missed hours are read in several pieces.
  const pods = Array.from({ length: 10_000 }, (_, i) => podOf(`db-${i}`));
  await reader.update(refreshAt(noonMs - 100 * hourMs, pods));
  isWatched = true;
  await reader.update(refreshAt(noonMs, pods));
  const states = await Promise.all(seen);
  const incomplete = states.filter(([covered]) => covered < 1);
  expect(incomplete.length).toBeGreaterThan(2);
  expect(new Set(incomplete.map(([, missing]) => missing))).toEqual(new Set(['history_late']));
  expect(states.at(-1)?.[1]).not.toBe('history_late');
});
