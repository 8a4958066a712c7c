import { afterAll, beforeAll, expect, it } from 'vitest';
import { narrow } from '../../../src/rank/inputs/queries/scope.ts';
import { collectInputs } from '../../../src/rank/inputs/refresh/collect.ts';
import { clientFor } from '../../base/prometheus/settings.ts';
import { startPrometheusWithParts } from '../../long/real-cluster/scrapes.ts';
import { fixedMoment } from '../../support/moment.ts';
import { plainScope } from '../../support/plain-scope.ts';
import type { TestPrometheus } from '../../support/prometheus.ts';

const timeMs = fixedMoment() - 60_000;
const row = (metric: string, name: string, value: number, more = {}) => {
  const [pod = '', container = ''] = name.split('/');
  return {
    labels: { __name__: metric, namespace: 'a', pod, container, ...more },
    timesMs: [timeMs],
    values: [value],
  };
};
const rss = (name: string, value: number, id = '1') => row('container_memory_rss', name, value, { id });
const request = (name: string, value: number, kind = 'container') =>
  row(`kube_pod_${kind}_resource_requests`, name, value, { resource: 'memory' });

const meshed = Array.from({ length: 120 }, (_, i) => `mesh-${i}`);

let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await startPrometheusWithParts([
    ...meshed.flatMap((pod) =>
      ['app', 'proxy'].map((name) => row('container_memory_rss', `${pod}/${name}`, 9, { namespace: 'b' })),
    ),
    ...[rss('plain/app', 300), request('plain/app', 100), request('plain/init', 50, 'init_container')],
    ...[rss('two/app', 300), request('two/app', 1000), rss('two/proxy', 70), rss('two/proxy', 900, 'killed')],
    ...[rss('regrown/app', 300), rss('regrown/proxy', 20)],
    { ...rss('regrown/app', 40, 'killed'), timesMs: [timeMs - 30_000] },
    ...[rss('reserved/app', 300), rss('reserved/proxy', 20)],
    row('kube_pod_container_resource_requests', 'reserved/app', 200, { resource: 'memory', node: 'n' }),
    row('kube_node_status_capacity', '', 1000, { resource: 'memory', node: 'n' }),
    row('kube_node_status_capacity', '', 250, { resource: 'hugepages_2Mi', node: 'n' }),
    row('kube_node_status_allocatable', '', 500, { resource: 'memory', node: 'n' }),
    ...[rss('init/app', 300), request('init/app', 100), request('init/migrate', 800, 'init_container')],
    ...[rss('native/app', 300), request('native/app', 400), rss('native/proxy', 350)],
    row('kube_pod_init_container_info', 'native/proxy', 1, { restart_policy: 'Always' }),
  ]);
});
afterAll(() => prometheus?.stop());

const named = ['plain', 'two', 'reserved', 'regrown', 'init', 'native'].map((name) => ({
  namespace: 'a',
  name,
}));

it.each([
  ['few', { scope: narrow(plainScope, ['namespace="a"']) }],
  ['many', {}],
  ['named', { onlyPods: named }],
])('scores the containers of %s pods whose sums mislead', async (kind, more) => {
  const question = { client: clientFor(prometheus.url), scope: plainScope, timeMs, ...more };
  const { samples } = (await collectInputs(['container_oom_score'], question)).rows.container_oom_score;
  expect(Object.fromEntries(samples.map(({ labels, value }) => [labels.pod, value]))).toEqual({
    ...(kind === 'many' && Object.fromEntries(meshed.map((name) => [name, 9]))),
    two: 70,
    reserved: 150,
    regrown: 300,
    init: 200,
    native: -50,
  });
});
