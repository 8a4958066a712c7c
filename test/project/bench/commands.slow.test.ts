import { expect, it, onTestFinished } from 'vitest';
import { judge } from '../../../bench/budgets.ts';
import { makeCrowdedCluster } from '../../../bench/commands/crowded-cluster.ts';
import { startStandIn } from '../../../bench/commands/stand-in.ts';
import { commandBudgets } from '../../../bench/commands/verdicts.ts';
import { loadConfig } from '../../../src/base/config/options.ts';
import { createPrometheusClient } from '../../../src/base/prometheus/http-client.ts';
import { nodeQueries } from '../../../src/rank/inputs/incidents/node-hour.ts';
import { askSamples } from '../../../src/rank/inputs/queries/ask-in-parts.ts';
import { plainScope } from '../../support/plain-scope.ts';

const grownTo = (cpuSeconds: number, peakRssBytes: number) => ({
  name: 'nodes',
  source: 'snapshot' as const,
  small: { cpuSeconds: 1, peakRssBytes: 1 },
  large: { cpuSeconds, peakRssBytes },
});

it.each([
  [12, 7, 2, [true, true, true]],
  [13, 5, 2.1, [false, true, false]],
  [Number.NaN, 13, 1, [false, false, true]],
])('judges the worst command: %d × CPU time, %d × memory, %d × start', (cpu, memory, start, met) => {
  const commands = [grownTo(2, 2), grownTo(cpu, memory)];
  const verdicts = judge(commandBudgets, {
    commands,
    podCounts: { small: 1, large: 10 },
    versionCpuSeconds: start,
    bareNodeCpuSeconds: 1,
  });
  expect(verdicts.map(({ isMet }) => isMet)).toEqual(met);
});

it('answers a query about one node with that node alone, or the cost would grow with the square', async () => {
  const cluster = makeCrowdedCluster(300);
  const { url, stop } = await startStandIn(cluster);
  const client = createPrometheusClient(loadConfig({ flags: { 'prometheus.url': url }, environment: {} }));
  onTestFinished(() => {
    client.close();
    stop();
  });
  const question = { client, scope: plainScope, timeMs: 0 };
  const { name = '', workingSetBytes } = cluster.nodes[3] ?? {};
  const [query] = (await nodeQueries({ cluster: undefined, name }, question))('node_working_set');
  const samples = await askSamples('backtest', `max_over_time(max(${query})[1d:5m])`, question);
  expect(samples).toEqual([{ labels: {}, value: workingSetBytes }]);
});
