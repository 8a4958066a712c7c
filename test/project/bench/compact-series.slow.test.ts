import { expect, it, onTestFinished } from 'vitest';
import { priorityClasses } from '../../../bench/cluster.ts';
import { startWireServer } from '../../../bench/start-wire-server.ts';
import { exportedHistory } from '../../dashboards/exported-history.ts';

it('--metrics.compact has at most 7.5 series per pod on the cluster of the benchmarks', async () => {
  const size = { pods: 1500, nodes: 50 };
  const server = await startWireServer(size);
  onTestFinished(() => server.stop());
  const { compactSeries, last } = await exportedHistory(
    server.url,
    { priorityClasses: Object.fromEntries(priorityClasses.slice(1)) },
    { timesMs: [0, 1, 2].map((minute) => Date.UTC(2026, 9, 14, 10, minute)), windowMs: 3 * 3_600_000 },
  );
  expect(compactSeries.filter(({ labels }) => labels.__name__ === 'evictrank_pod_info')).not.toEqual([]);
  expect(compactSeries.length / size.pods).toBeLessThanOrEqual(7.5);
  // Prometheus adds ALERTS and ALERTS_FOR_STATE. At worst, every workload has an alert.
  const ofAlerts = 2 * last.workloads.length;
  expect((compactSeries.length + ofAlerts) / size.pods).toBeLessThanOrEqual(7.6);
});
