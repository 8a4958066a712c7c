import { describe, expect, it } from 'vitest';
import { forget } from '../../../src/rank/ledger/forget.ts';
import { raise } from '../../../src/rank/ledger/hour-rows.ts';
import { createLedger, podsNamed } from '../../../src/rank/ledger/ledger.ts';
import { startStandIn, tooManySamples } from './stand-in-prometheus.ts';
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
  windowOver,
} from './window-case.ts';

const web = { kind: 'Deployment', name: 'web' };

describe('the history', () => {
  it('is read from recorded peaks for the hours whose samples are gone', async () => {
    const recorded = (hoursAgo: number): [number, number] => [noonMs - hoursAgo * hourMs - 7 * minuteMs, 9];
    const rule = {
      ...cgroupOf(
        'db-0',
        Array.from({ length: 40 }, (_, i) => recorded(40 - i)),
      ),
      labels: { __name__: 'namespace_pod:memory_working_set_bytes:max1h', namespace: 'shop', pod: 'db-0' },
    };
    const standIn = await startStandIn([rule, hourly('db-0', 10)], { leftOpen: false });
    const reader = windowOver(standIn.url, { windowMs: 48 * hourMs });
    const window = await reader.update(refreshAt(noonMs + 3 * minuteMs, [podOf('db-0')]));
    expect(window.coverageRatio).toBe(1);
    const peaks = reader.podHours(podOf('db-0'))?.map(({ peakBytes }) => peakBytes);
    expect(peaks?.slice(7, -1)).toEqual([
      ...Array(31).fill(9),
      ...Array.from({ length: 10 }, (_, i) => 1_001 + i),
    ]);
  });

  it('is read newest first, in as many steps as it announces', async () => {
    const pods = Array.from({ length: 5_000 }, (_, i) => podOf(`db-${i}`));
    const standIn = await startStandIn([hourly('db-0', 60)], { leftOpen: false });
    const progress: number[][] = [];
    const reader = windowOver(standIn.url, {
      windowMs: 48 * hourMs,
      onProgress: (...step) => progress.push(step),
    });
    await reader.update(refreshAt(noonMs - minuteMs, pods));
    const ends = standIn.asked
      .filter(({ rangeMs }) => rangeMs === hourMs)
      .map(({ timesMs }) => timesMs.at(-1));
    expect(ends).toEqual([1, 24, 48].map((hours) => noonMs - hours * hourMs));
    // Some steps run together.
    expect(progress).toEqual([0, 2, 5, 6, 7, 8, 9, 10].map((done) => [done, 10]));
  });

  it('is read in smaller parts if the backend reports too many samples', async () => {
    const pods = Array.from({ length: 20 }, (_, i) => podOf(`db-${i}`));
    const standIn = await startStandIn(
      pods.map(({ name }) => hourly(name, 12)),
      { leftOpen: false },
    );
    // Even one hour of all pods is too large.
    standIn.refuse = ({ rangeMs, series, timesMs }) =>
      rangeMs === hourMs && series * timesMs.length > 5 ? tooManySamples : undefined;
    const reader = windowOver(standIn.url, { windowMs: 12 * hourMs });
    const window = await reader.update(refreshAt(noonMs + 3 * minuteMs, pods));
    expect(window.problems).toEqual([]);
    expect(window.coverageRatio).toBe(1);
    expect(pods.map((pod) => peakOf(window, pod))).toEqual(pods.map(() => 1_012));
  });

  it.each(['remote_read: remote server http://old returned HTTP status 502', 'zone b is left out'])(
    'is continued by the next refresh after the warning "%s"',
    async (warning) => {
      const pods = Array.from({ length: 5_000 }, (_, i) => podOf(`db-${i}`));
      const standIn = await startStandIn([hourly('db-0', 50)], { leftOpen: false });
      standIn.refuse = ({ timesMs }) => (timesMs.includes(noonMs - 30 * hourMs) ? { warning } : undefined);
      const reader = windowOver(standIn.url, { windowMs: 48 * hourMs });
      const window = await reader.update(refreshAt(noonMs + 3 * minuteMs, pods));
      expect(window.coverageRatio).toBeCloseTo(23 / 48);
      expect(window.problems).toMatchObject([{ message: expect.stringContaining('partial') }]);
      standIn.refuse = () => undefined;
      const later = await reader.update(refreshAt(noonMs + 4 * minuteMs, [podOf('db-0')]));
      expect(later).toMatchObject({ coverageRatio: 1, problems: [] });
    },
  );

  it('takes no peak of the current hour from an answer with an unknown warning', async () => {
    const standIn = await startStandIn([hourly('db-0', 50)], { leftOpen: false });
    const nowMs = noonMs + 3 * minuteMs;
    standIn.refuse = ({ timesMs }) =>
      timesMs.includes(nowMs) ? { warning: 'zone b is left out' } : undefined;
    const window = await windowOver(standIn.url).update(refreshAt(nowMs, [podOf('db-0')]));
    expect(window.problems).toMatchObject([{ message: expect.stringContaining('zone b is left out') }]);
  });

  it('includes the hours before a source started', async () => {
    const kubelet = {
      ...hourly('db-0', 3),
      labels: { __name__: 'pod_memory_working_set_bytes', namespace: 'shop', pod: 'db-0' },
    };
    const standIn = await startStandIn([kubelet, hourly('db-0', 20)], { leftOpen: false });
    const window = await windowOver(standIn.url, { windowMs: 24 * hourMs }).update(
      refreshAt(noonMs, [podOf('db-0')], 'pod_memory_working_set_bytes'),
    );
    // Hours of the cgroup series: 1,001 to 1,020; the newest three come from the kubelet and are 1,001 to 1,003.
    expect(peakOf(window, podOf('db-0'))).toBe(1_017);
  });
});

describe('the rows of deleted pods', () => {
  it('are kept while the pods may return, and until their last hour is read', async () => {
    const ends = noonMs - 20 * hourMs;
    const gone = [podOf('db-0'), podOf('web-1-a', web)];
    const standIn = await startStandIn(
      gone.flatMap(({ name, workload }) => [
        minutely(name, ends - minuteMs, ends, 900),
        podInfo(name, workload.kind === 'Deployment' ? { kind: 'ReplicaSet', name: 'web-1' } : workload, [
          ends,
        ]),
      ]),
      { leftOpen: false },
    );
    const reader = windowOver(standIn.url, { windowMs: 24 * hourMs });
    await reader.update(refreshAt(ends, gone));
    const remembered = async (hours: number) => {
      await reader.update(refreshAt(ends + hours * hourMs, [podOf('x')]));
      return gone.map((pod) => reader.podHours(pod) !== undefined);
    };
    expect(await remembered(0.01)).toEqual([true, true]);
    expect(await remembered(2.1)).toEqual([true, false]);
    const window = await reader.update(refreshAt(noonMs, [podOf('db-0')]));
    expect(peakOf(window, podOf('db-0'))).toBe(900);
    expect(await remembered(25)).toEqual([false, false]);
  });

  it('are deleted if there are too many, oldest first', () => {
    const ledger = createLedger(2 * hourMs);
    for (let i = 0; i < 10_020; i++) {
      const named = Object.assign(podsNamed(ledger, `job-${i}`), {
        mayReturn: true,
        peaks: ledger.rows.take(),
      });
      raise(named.peaks, noonMs / hourMs - Number(i < 20), 1);
    }
    forget(ledger, noonMs, new Set());
    expect([ledger.pods.size, ledger.pods.has('job-19'), ledger.pods.has('job-20')]).toEqual([
      10_000,
      false,
      true,
    ]);
  });
});
