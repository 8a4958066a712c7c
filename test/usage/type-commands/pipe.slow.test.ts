import { afterAll, beforeAll, test } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import { buildDemoCluster } from '../../../demo/cluster/demo-cluster.ts';
import { hourMs, minuteMs } from '../../../demo/cluster/units.ts';
import { pipeAndTerminal } from '../../show/cli/pipe.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';

const nowMs = fixedMoment();
const { expectSameWords, expectMoreRows, end } = pipeAndTerminal(nowMs);
let prometheus: TestPrometheus;

beforeAll(async () => {
  const cluster = buildDemoCluster({ nowMs, nodes: 16, pods: 1 });
  const period = { startMs: nowMs - 27 * hourMs, endMs: nowMs, usageStepMs: 4 * minuteMs };
  prometheus = await startPrometheusWith(seriesOf(cluster, period));
});
afterAll(async () => {
  end();
  await prometheus?.stop();
});

test.each([
  ...['pods -n shop', 'shop/checkout', 'deploy/checkout', 'ip-10-0-1-61', 'backtest'],
  ...['review', 'review --verbose --team-label=team', 'alerts --preview', 'evictions', 'evictions --kills'],
])('with a Prometheus, a pipe gets the words that a terminal gets: %s', (line) =>
  expectSameWords(...line.split(' '), `--prometheus.url=${prometheus.url}`, '--window.duration=1d'),
);

test('a pipe gets the complete inputs of check, which a terminal only counts', () =>
  expectMoreRows('check', `--prometheus.url=${prometheus.url}`));
