import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { endMs } from '../../../bench/system/cluster.ts';
import { startOnStore } from '../../../bench/system/stack-prometheus.ts';
import { writeDataFolder } from '../../../bench/system/store/data-folder.ts';
import { scramble } from '../../../bench/system/store/samples.ts';
import { obtainPrometheus } from '../../../demo/prometheus-binary.ts';

it('Prometheus reads every sample of the blocks and the log as it was given', async () => {
  const timesMs = Array.from(
    { length: 2_000 },
    (_, i) => endMs - 20_000 * (2_000 - i) + (scramble(i) % 10_000),
  );
  const span = { fromMs: endMs - 45_000_000, untilMs: endMs };
  const values = timesMs.map(
    (_, i) => [0, -1 / i, 4096 * scramble(i), 7, 7 + i * 2 ** -40][(i >> 3) % 5] as number,
  );
  const constant = { gridMs: Float64Array.from(timesMs), changesMs: [0], values: [5], untilMs: Infinity };
  const outlines = [
    { ...constant, changesMs: timesMs, values },
    constant,
    constant,
    { ...constant, untilMs: timesMs[900] as number },
  ];
  const folder = await mkdtemp(join(tmpdir(), 'evictrank-store-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  writeDataFolder(
    folder,
    outlines.map((one, i) => ({ ...one, labels: { __name__: 'm', i: `${i}` } })),
    span,
  );
  const { url, stop } = await startOnStore(obtainPrometheus().command, { folder });
  onTestFinished(stop);

  const response = await fetch(`${url}/api/v1/query?query=m[1d]&time=${endMs / 1000}`);
  const { data } = (await response.json()) as { data: { result: { values: [number, string][] }[] } };
  const fives = timesMs.map((ms) => [ms, 5]);
  expect(
    data.result.map((one) => one.values.map(([at, text]) => [Math.round(1000 * at), Number(text)])),
  ).toEqual([timesMs.map((ms, i) => [ms, values[i]]), fives, fives, fives.slice(0, 900)]);
});
