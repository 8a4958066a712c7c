import { afterAll, beforeAll, expect, test } from 'vitest';
import { minuteMs } from '../../../demo/cluster/units.ts';
import { allInputs } from '../../../src/rank/inputs/catalogue/catalogue.ts';
import { verticalMetrics, withoutSeries } from '../../../src/rank/inputs/facts/catalogue.ts';
import { factRows } from '../../../src/rank/inputs/facts/rows.ts';
import { runningInstants } from '../../../src/rank/inputs/ledger/running-instants.ts';
import { fixedMoment } from '../../support/moment.ts';
import { plainScope } from '../../support/plain-scope.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';

const nowMs = fixedMoment();
const timesMs = Array.from({ length: 14 }, (_, i) => nowMs - (13 - i) * 5 * minuteMs);
const listedModes = ['Auto', 'Off'];

let prometheus: TestPrometheus;
beforeAll(async () => {
  const modes = [...listedModes, 'InPlace'].flatMap((name) =>
    listedModes.map((mode) => ({
      labels: { __name__: verticalMetrics[0], verticalpodautoscaler: name, update_mode: mode },
      timesMs: [nowMs],
      values: [Number(mode === name)],
    })),
  );
  const phases = Object.entries({ raw: [1, 1], averaged: [0.7, 0.4] }).map(([pod, running]) => ({
    labels: { __name__: 'kube_pod_status_phase', namespace: 'batch', pod, phase: 'Running' },
    timesMs,
    values: timesMs.map((_, i) => running[i - 6] ?? 0),
  }));
  prometheus = await startPrometheusWith([...modes, ...phases]);
});
afterAll(() => prometheus.stop());

test('a VerticalPodAutoscaler is active in a mode that its exporter does not list', async () => {
  const active = await prometheus.query(allInputs.vertical_autoscalers.sources[0].query(plainScope), nowMs);
  expect(active.map(({ labels }) => labels.verticalpodautoscaler).sort()).toEqual(['Auto', 'InPlace']);
});

test('the averages of a downsampled store show the same instants as raw samples', async () => {
  const [first, second] = await prometheus.query(runningInstants.text(plainScope, '1h'), nowMs);
  expect(first?.value).toBeGreaterThan(0);
  expect(second?.value).toBe(first?.value);
});

test('a cluster without quotas is told to keep the sign that ends the advice', () => {
  const unchecked = [
    ...withoutSeries('quotas', ['kube_resourcequota']),
    ...withoutSeries('limit_ranges', ['kube_limitrange']),
  ];
  const step = 'keep kube_resourcequota, kube_limitrange and kube_lease_renew_time';
  expect(factRows(unchecked).flatMap((row) => row.step ?? [])).toEqual([step, step]);
});
