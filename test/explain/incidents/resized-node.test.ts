import { expect, it, onTestFinished } from 'vitest';
import type { RankedNode } from '../../../src/rank/ranking/ranked-node.ts';
import { replayAlert } from '../../../src/show/alerts/replay.ts';
import { clientFor } from '../../base/prometheus/settings.ts';
import { fixedMoment } from '../../support/moment.ts';
import { plainScope as scope } from '../../support/plain-scope.ts';
import { startPrometheusWith } from '../../support/prometheus.ts';

it('replays the alert with the size that the node had at the time', async () => {
  const nowMs = fixedMoment();
  const [sinceMs, resizedMs] = [nowMs - 3_600_000, nowMs - 1_800_000];
  const timesMs = Array.from({ length: 61 }, (_, i) => sinceMs + i * 60_000);
  const series = (metric: string, before: number, after: number) => ({
    labels: { __name__: metric, node: 'n1', resource: 'memory' },
    timesMs,
    values: timesMs.map((atMs) => (atMs < resizedMs ? before : after)),
  });
  const prometheus = await startPrometheusWith([
    series('kube_node_status_capacity', 4e9, 16e9),
    series('kube_node_status_allocatable', 3e9, 15e9),
    series('node_memory_working_set_bytes', 3.85e9, 4e9),
  ]);
  onTestFinished(() => prometheus.stop());
  const node = { name: 'n1', capacityBytes: 16e9, allocatableBytes: 15e9, workingSetBytes: 4e9 };
  const ranked = { node, headroom: { nodeBytes: 11.9e9 } } as RankedNode;
  const backend = { client: clientFor(prometheus.url), scope };
  const fired = await replayAlert({ ranked, timeMs: nowMs }, backend, { sinceMs, nowMs });
  expect(fired).toMatchObject([{ node: 'n1', untilMs: resizedMs - 60_000 }]);
});
