import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { hourMs } from '../../../demo/cluster/units.ts';
import { type Scenario, scenarioSeries } from '../../show/service/scenarios.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { startTestService } from '../../support/service.ts';

const isUsage = ({ __name__, pod }: Readonly<Record<string, string>>) =>
  __name__ === 'container_memory_working_set_bytes' && pod === 'over';

const scenarios: Record<string, Scenario> = {
  renamed: { name: 'without honor_labels', scrape: { honorsStateLabels: false } },
  now: {
    name: 'with infinite usage',
    change: (one) => [isUsage(one.labels) ? { ...one, values: one.values.map(() => Infinity) } : one],
  },
  earlier: {
    name: 'with infinite usage two hours ago',
    change: (one) => [
      isUsage(one.labels)
        ? { ...one, timesMs: [Date.now() - 2 * hourMs, ...one.timesMs], values: [Infinity, ...one.values] }
        : one,
    ],
  },
};

let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await startPrometheusWith(
    Object.entries(scenarios).flatMap(([id, one]) => [...scenarioSeries(id, one, Date.now())]),
  );
});
afterAll(() => prometheus.stop());

async function start(id: string) {
  const flags = [`--prometheus.selector=scenario="${id}"`, '--window.duration=4h'];
  const service = await startTestService(prometheus.url, { flags, until: '/-/healthy' });
  onTestFinished(() => service.stop());
  return service;
}

test.each([
  ['labels_renamed', 'renamed'],
  ['samples_dropped', 'now'],
])('exports %s although the first refresh fails', async (kind, id) => {
  const service = await start(id);
  await service.statusWhen(({ lastRefresh }) => lastRefresh.outcome === 'failed');
  const { body } = await service.get('/metrics');
  expect(body.match(/^evictrank_input_problems.*/gm)).toEqual([`evictrank_input_problems{kind="${kind}"} 1`]);
});

test('reports an invalid hourly peak and continues', async () => {
  const service = await start('earlier');
  const { data } = await service.statusWhen((status) => status.data?.windowCoverageRatio === 1);
  expect(data?.problems).toMatchObject([{ kind: 'samples_dropped', subject: 'pod_peak' }]);
  const { body } = await service.get('/metrics');
  expect(body).toContain('evictrank_input_problems{kind="samples_dropped"} 1');
  expect(body).toContain('query="pod_priority"');
});
