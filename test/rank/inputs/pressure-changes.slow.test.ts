import { expect, onTestFinished, test } from 'vitest';
import { hourMs, minuteMs } from '../../../demo/cluster/units.ts';
import { nodeUsageQueries } from '../../../src/rank/inputs/catalogue/node-peaks.ts';
import { clientFor } from '../../base/prometheus/settings.ts';
import { fixedMoment } from '../../support/moment.ts';
import { plainScope } from '../../support/plain-scope.ts';
import { startPrometheusWith } from '../../support/prometheus.ts';
import { startVictoriaMetricsWith } from '../../support/victoriametrics.ts';

const timeMs = fixedMoment();

function pressure(node: string, ageMinutes: number, isOn: (minutesAgo: number) => boolean) {
  const minutes = Array.from({ length: ageMinutes }, (_, ago) => ago).reverse();
  return {
    labels: { __name__: 'kube_node_status_condition', node, condition: 'MemoryPressure', status: 'true' },
    timesMs: minutes.map((ago) => timeMs - ago * minuteMs),
    values: minutes.map((ago) => Number(isOn(ago))),
  };
}

test.each([
  ['Prometheus', startPrometheusWith],
  ['VictoriaMetrics', startVictoriaMetricsWith],
])('%s shows memory pressure that began or ended, but not a new node', async (_name, start) => {
  const { url, stop } = await start([
    pressure('calm', 120, () => false),
    pressure('new', 20, () => false),
    pressure('stuck', 120, () => true),
    pressure('began', 120, (ago) => ago < 10),
    pressure('ended', 120, (ago) => ago > 50),
    pressure('brief', 120, (ago) => ago === 30),
  ]);
  onTestFinished(stop);
  const [query = ''] = nodeUsageQueries(plainScope, hourMs).pressureChanges?.queries ?? [];
  const { rows } = await clientFor(url).instant({ id: 'pressure', query, timeMs });
  expect(rows.map(({ labels }) => labels.node).sort()).toEqual(['began', 'brief', 'ended']);
});
