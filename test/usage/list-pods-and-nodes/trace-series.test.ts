import { expect, onTestFinished, test } from 'vitest';
import { parseSamples } from '../../../scripts/sizing/trace.ts';
import { seriesOfTrace } from '../../../scripts/sizing/trace-series.ts';
import { startPrometheusWith } from '../../support/prometheus.ts';
import { commandOutput } from '../../support/review.ts';

test('review reads the first week of a trace from Prometheus', async () => {
  const nowMs = Date.UTC(2026, 0, 8);
  const trace = parseSamples('name,0,60,120,1440,10075,10080\na,100,,200,500,300,900');
  const { url, stop } = await startPrometheusWith(seriesOfTrace(trace, nowMs));
  onTestFinished(stop);
  const output = await commandOutput(nowMs, ['review', `--prometheus.url=${url}`, '--output=json']);
  const amounts = { requestBytes: 200 * 2 ** 20, peakBytes: 500 * 2 ** 20 };
  expect(JSON.parse(output).workloads).toMatchObject([
    { workloadKind: 'Deployment', workload: 'series-1', observedHours: 4, ...amounts, containers: [amounts] },
  ]);
});
