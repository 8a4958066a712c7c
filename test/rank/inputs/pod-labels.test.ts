import { afterAll, beforeAll, expect, test } from 'vitest';
import { readSelector } from '../../../src/base/kubernetes/label-selector.ts';
import { collectLabeledPods } from '../../../src/rank/inputs/workloads/pod-labels.ts';
import { clientFor } from '../../base/prometheus/settings.ts';
import { fixedMoment } from '../../support/moment.ts';
import { plainScope as scope } from '../../support/plain-scope.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';

const timeMs = fixedMoment();
const podWith = (pod: string, labels: Readonly<Record<string, string>>) => ({
  labels: { __name__: 'kube_pod_labels', namespace: 'shop', pod, ...labels },
  timesMs: [timeMs - 30_000],
  values: [1],
});

let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await startPrometheusWith([
    podWith('api-1', { label_app_kubernetes_io_name: 'api', label_cost_center: '7' }),
    podWith('web-1', { label_app_kubernetes_io_name: 'web', label_cost_center: '7' }),
    podWith('bare', {}),
  ]);
});
afterAll(() => prometheus.stop());

test.each([
  ['finds pods by all labels', 'app.kubernetes.io/name=api,costCenter=7', ['api-1']],
  ['finds no pod with another value', 'costCenter=8', []],
  ['returns undefined for a label that is not exported', 'costCenter=7,team=x', undefined],
  ['returns undefined for the negation of such a label', 'team!=x', undefined],
  ['includes pods without the label in a negation', 'app.kubernetes.io/name notin (api,web)', ['bare']],
  ['finds pods without a label', '!costCenter', ['bare']],
  ['takes values literally', 'costCenter,app.kubernetes.io/name in (a.i, web)', ['web-1']],
])('%s', async (_what, labels, expected) => {
  const question = { client: clientFor(prometheus.url), scope, timeMs };
  const found = await collectLabeledPods(readSelector(labels), question);
  expect(found?.map((sample) => sample.labels.pod)).toEqual(expected);
});
