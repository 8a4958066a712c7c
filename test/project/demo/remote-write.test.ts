import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { RemoteWriteError, remoteWrite, type WrittenSeries } from '../../../demo/remote-write.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';

const nowMs = fixedMoment();
const weekMs = 7 * 24 * 3_600_000;

function* weekOfMinutes(): Generator<WrittenSeries> {
  for (const pod of ['a', 'b', 'c']) {
    const timesMs = Array.from(
      { length: weekMs / 60_000 + 1 },
      (_, index) => nowMs - weekMs + index * 60_000,
    );
    yield { labels: { __name__: 'week', pod }, timesMs, values: timesMs.map((_, index) => index) };
  }
}

const gone: WrittenSeries = {
  labels: { __name__: 'gone' },
  timesMs: [nowMs - 60_000],
  values: [1],
  staleAtMs: nowMs,
};

let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await startPrometheusWith([...weekOfMinutes(), gone]);
});
afterAll(() => prometheus.stop());

describe('remote write to a real Prometheus', () => {
  test('stores every sample of seven days', async () => {
    const counts = await prometheus.query('count_over_time(week[8d])', nowMs);
    // Sorted, because Prometheus 2 and 3 return different orders.
    expect(counts.map(({ labels, value }) => [labels.pod, value]).sort()).toEqual([
      ['a', 10_081],
      ['b', 10_081],
      ['c', 10_081],
    ]);
    expect(await prometheus.query('max_over_time(week{pod="a"}[7d])', nowMs)).toMatchObject([
      { value: 10_080 },
    ]);
  });

  test('a sample older than those already written is accepted', async () => {
    const late = { labels: { __name__: 'late' }, timesMs: [nowMs - weekMs], values: [3] };
    await remoteWrite([{ ...late, timesMs: [nowMs], values: [4] }], { url: prometheus.url });
    await remoteWrite([late], { url: prometheus.url });
    expect(await prometheus.query('late', nowMs - weekMs)).toMatchObject([{ value: 3 }]);
    expect(await prometheus.query('late', nowMs)).toMatchObject([{ value: 4 }]);
  });

  test('a staleness marker ends a series at once', async () => {
    expect(await prometheus.query('gone', nowMs - 1)).toHaveLength(1);
    expect(await prometheus.query('gone', nowMs)).toHaveLength(0);
  });

  test('stores any value at its exact time', async () => {
    const values = [0, -1.5, 2 ** 53 - 1, 1e-300, Number.NaN];
    // Around a time at which a byte of the timestamp overflows.
    const timesMs = values.map((_, index) => nowMs - (nowMs % 2 ** 21) - 2 + index);
    await remoteWrite([{ labels: { __name__: 'exact', word: 'größe' }, timesMs, values }], prometheus);
    const stored = await Promise.all(timesMs.map((atMs) => prometheus.query('exact{word="größe"}', atMs)));
    expect(stored.map(([sample]) => sample?.value)).toEqual(values);
  });

  test.each([-1, Number.NaN, Number.POSITIVE_INFINITY])('the time %d is refused', async (timeMs) => {
    const series = { labels: { __name__: 'untimely' }, timesMs: [timeMs], values: [1] };
    await expect(remoteWrite([series], prometheus)).rejects.toThrow(
      `untimely has the invalid time ${timeMs}`,
    );
  });

  test('an empty label value is not written', async () => {
    const series = { labels: { __name__: 'bare', image: '' }, timesMs: [nowMs], values: [1] };
    await remoteWrite([series], { url: prometheus.url });
    expect((await prometheus.query('bare', nowMs))[0]?.labels).toEqual({ __name__: 'bare' });
  });

  test('a rejected write names the address, the status and the reason', async () => {
    const future = {
      labels: { __name__: 'clash' },
      timesMs: [nowMs],
      values: [1],
    };
    await remoteWrite([future], { url: prometheus.url });
    const clash = remoteWrite([{ ...future, values: [2] }], { url: prometheus.url });
    await expect(clash).rejects.toThrow(RemoteWriteError);
    await expect(clash).rejects.toThrow(/refused with 400: .*duplicate sample/);
  });

  test('a receiver that cannot be reached is named', async () => {
    await expect(remoteWrite([gone], { url: 'http://127.0.0.1:1' })).rejects.toThrow(
      /remote write to http:\/\/127\.0\.0\.1:1 failed/,
    );
  });
});

test('the first batch is written alone, and later ones overlap', async () => {
  let open = 0;
  const overlaps: boolean[] = [];
  const server = createServer((request, response) => {
    overlaps.push(++open > 1);
    request.resume();
    setTimeout(() => {
      open--;
      response.end();
    }, 300);
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  await remoteWrite([...weekOfMinutes(), ...weekOfMinutes()], { url });
  expect(overlaps.slice(0, 2)).toEqual([false, false]);
  expect(overlaps).toContain(true);
});
