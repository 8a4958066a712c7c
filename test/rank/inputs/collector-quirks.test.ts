import { afterAll, beforeAll, expect, it } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import { hourMs, mi, minuteMs } from '../../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import { leastHeldQuery } from '../../../src/rank/inputs/queries/memory-kinds.ts';
import type { EvictionList } from '../../../src/show/answers/incidents/past.ts';
import { limitNote } from '../../../src/show/answers/pods/limit-range.ts';
import { startSession } from '../../show/cli/session.ts';
import { clusterOf } from '../../support/cluster.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';

const nowMs = fixedMoment();
const session = startSession({ nowMs });
const timesMs = Array.from({ length: 21 }, (_, i) => nowMs - (20 - i) * minuteMs);
const flat = (name: string, labels: Record<string, string>, value: number): WrittenSeries => ({
  labels: { __name__: name, ...labels },
  timesMs,
  values: timesMs.map(() => value),
});

/** 200 MiB of anonymous memory, 50 MiB of shared memory and 100 MiB of page cache. */
const withKernelMemory = (pod: string, kernelMib: number): WrittenSeries[] =>
  Object.entries({
    working_set_bytes: 350 + kernelMib,
    rss: 200,
    cache: 150,
    total_active_file_bytes: 100,
    total_inactive_file_bytes: 0,
  }).map(([name, mib]) => flat(`kinds_container_memory_${name}`, { pod }, mi(mib)));

let prometheus: TestPrometheus;
beforeAll(async () => {
  const pods = [{ namespace: 'shop', name: 'api', node: 'n1', containers: [{ request: mi(100) }] }];
  prometheus = await startPrometheusWith([
    ...seriesOf(clusterOf({ nowMs, nodes: [{ name: 'n1' }], pods }), {
      startMs: nowMs - hourMs,
      endMs: nowMs,
    }),
    flat('kubelet_evictions', { node: 'n1', eviction_signal: 'memory.available' }, 0),
    ...withKernelMemory('usual', 5),
    ...withKernelMemory('directories', 800),
  ]);
});
afterAll(() => prometheus?.stop());
afterAll(session.end);

it("counts an eviction if the kubelet's counter appears at 0, as with Google's collector", async () => {
  const { stdout } = await session.run(
    'evictions',
    '--since=1h',
    '-o',
    'json',
    `--prometheus.url=${prometheus.url}`,
  );
  const { unattributed }: EvictionList = JSON.parse(stdout);
  expect(unattributed).toMatchObject([{ node: 'n1', count: 1 }]);
});

it.each([
  ['usual', 255],
  ['directories', 250],
])('judges leaks on the held memory of the pod "%s", without a cache of directories', async (pod, mib) => {
  const query = leastHeldQuery((metric) => `kinds_${metric}{pod="${pod}"}`);
  expect(await prometheus.query(query, nowMs)).toMatchObject([{ value: mi(mib) }]);
});

it('names kernel memory as a reason for a range', () => {
  const use = { limitBytes: mi(1200), limitDistanceBytes: mi(950), leastLimitDistanceBytes: mi(150) };
  expect(limitNote([use as Parameters<typeof limitNote>[0][number]])).toContain('kernel memory');
});
