import { describe, expect, it } from 'vitest';
import { startStandIn, tooManySamples } from './stand-in-prometheus.ts';
import {
  cgroupOf,
  hourly,
  hourMs,
  minutely,
  minuteMs,
  noHistory,
  noonMs,
  peakOf,
  podOf,
  refreshAt,
  windowOver,
} from './window-case.ts';

const usage = 'container_memory_working_set_bytes';
const web = { kind: 'Deployment', name: 'web' };

describe('the history', () => {
  it('is read newest first, and older hours from recorded peaks if they exist', async () => {
    const recorded = (hoursAgo: number): [number, number] => [noonMs - hoursAgo * hourMs - 7 * minuteMs, 9];
    const rule = {
      ...cgroupOf(
        'db-0',
        Array.from({ length: 40 }, (_, i) => recorded(40 - i)),
      ),
      labels: { __name__: 'namespace_pod:memory_working_set_bytes:max1h', namespace: 'shop', pod: 'db-0' },
    };
    const standIn = await startStandIn([rule, hourly('db-0', 60)], { leftOpen: false });
    const keeper = windowOver(standIn.url, { windowMs: 48 * hourMs });
    const window = await keeper.update(refreshAt(noonMs + 3 * minuteMs, [podOf('db-0')]));
    expect(window.coverageRatio).toBe(1);
    const past = standIn.asked
      .slice(1)
      .map(({ metric, timesMs }) => [metric, timesMs.length, timesMs.at(-1)]);
    expect(past).toEqual([
      [usage, 2, noonMs],
      [rule.labels.__name__, 24, noonMs - 2 * hourMs],
      [rule.labels.__name__, 22, noonMs - 26 * hourMs],
      // Before the rule existed.
      [usage, 7, noonMs - 41 * hourMs],
    ]);
  });

  it('is read by later refreshes if the time limit is reached', async () => {
    const standIn = await startStandIn([hourly('db-0', 50)], { leftOpen: false });
    const historyMs = { first: 0, later: Number.POSITIVE_INFINITY };
    const keeper = windowOver(standIn.url, { windowMs: 48 * hourMs, historyMs });
    const first = await keeper.update(refreshAt(noonMs - minuteMs, [podOf('db-0')]));
    expect(standIn.asked).toHaveLength(1);
    expect(first.coverageRatio).toBe(0);
    // The current hour already exists.
    expect(first.podPeak({ ...podOf('db-0'), requestBytes: 1 })).toEqual({
      peakBytes: 1_050,
      timeOverRequestRatio: 1,
      observedHours: 1,
    });
    expect((await keeper.update(refreshAt(noonMs, [podOf('db-0')]))).coverageRatio).toBe(1);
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
    const keeper = windowOver(standIn.url, { windowMs: 12 * hourMs });
    const window = await keeper.update(refreshAt(noonMs + 3 * minuteMs, pods));
    expect(window.problems).toEqual([]);
    expect(window.coverageRatio).toBe(1);
    expect(pods.map((pod) => peakOf(window, pod))).toEqual(pods.map(() => 1_012));
  });

  it.each(['remote_read: remote server http://old returned HTTP status 502', 'zone b is left out'])(
    'is continued by the next refresh after the warning "%s"',
    async (warning) => {
      const standIn = await startStandIn([hourly('db-0', 50)], { leftOpen: false });
      standIn.refuse = ({ timesMs }) => (timesMs.includes(noonMs - 30 * hourMs) ? { warning } : undefined);
      const keeper = windowOver(standIn.url, { windowMs: 48 * hourMs });
      const window = await keeper.update(refreshAt(noonMs + 3 * minuteMs, [podOf('db-0')]));
      expect(window.coverageRatio).toBe(26 / 48);
      expect(window.problems).toMatchObject([{ message: expect.stringContaining('partial') }]);
      standIn.refuse = () => undefined;
      const later = await keeper.update(refreshAt(noonMs + 4 * minuteMs, [podOf('db-0')]));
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
      gone.map(({ name }) => minutely(name, ends - minuteMs, ends, 900)),
      { leftOpen: false },
    );
    const keeper = windowOver(standIn.url, { windowMs: 24 * hourMs });
    await keeper.update(refreshAt(ends, gone));
    const remembered = async (hours: number) => {
      await keeper.update(refreshAt(ends + hours * hourMs, [podOf('x')]));
      return gone.map((pod) => keeper.podHours(pod) !== undefined);
    };
    expect(await remembered(0.01)).toEqual([true, true]);
    expect(await remembered(2)).toEqual([true, false]);
    const window = await keeper.update(refreshAt(noonMs, [podOf('db-0')]));
    expect(peakOf(window, podOf('db-0'))).toBe(900);
    expect(await remembered(25)).toEqual([false, false]);
  });

  it('are deleted if there are too many, oldest first', async () => {
    const pods = Array.from({ length: 10_020 }, (_, i) =>
      podOf(`job-${i}`, { kind: 'Workflow', name: `job-${i}` }),
    );
    const standIn = await startStandIn([cgroupOf('job-7', [[noonMs - 30_000, 1]])], { leftOpen: false });
    const keeper = windowOver(standIn.url, { windowMs: 2 * hourMs, ...noHistory });
    await keeper.update(refreshAt(noonMs, pods));
    await keeper.update(refreshAt(noonMs + minuteMs, []));
    expect(pods.filter((pod) => keeper.podHours(pod) !== undefined).map(({ name }) => name)).toEqual([
      'job-7',
    ]);
  });
});
