import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { collectors } from '../../../src/show/check/collectors.ts';
import { keepingExported } from '../../../src/show/check/exported-labels.ts';
import { allowListEntries, allowListOf } from '../../../src/sources/workloads/allow-list.ts';

it.each(Object.values(collectors))(
  'the recipe for $name exports pools, teams and opt-outs',
  ({ settings }) => {
    const text = settings(allowListOf({ teamLabel: 'owner', poolLabel: 'example.com/pool' }));
    expect(text).toContain('nodes=[example.com/pool,karpenter.sh/');
    expect(text).toContain('pods=[owner,evictrank/ratio-alerts]');
    expect(text).toContain('namespaces=[owner,evictrank/ratio-alerts]');
  },
);

it('includes the labels that group pods', () => {
  const { pods } = allowListOf({ workloadLabels: { group: ['dag_id'], role: ['runner'] } });
  expect(pods).toEqual(['dag_id', 'runner', 'team', 'evictrank/ratio-alerts']);
});

it('gives the stack one entry for each resource', () => {
  expect(parse(collectors.kubePrometheusStack.settings())).toMatchObject({
    'kube-state-metrics': { metricLabelsAllowlist: allowListEntries(allowListOf()) },
  });
});

it('keeps exported labels, and names those whose spelling is unknown', () => {
  const { list, unresolved } = keepingExported(allowListOf({ teamLabel: 'ownerTeam' }), {
    nodes: ['label_topology_kubernetes_io_zone'],
    pods: ['label_app', 'label_app_kubernetes_io_part_of', 'label_owner_team'],
    namespaces: ['label_cost_center'],
  });
  expect(list.nodes).toContain('topology.kubernetes.io/zone');
  expect(allowListEntries(list)[1]).toBe(
    'pods=[ownerTeam,evictrank/ratio-alerts,app,app.kubernetes.io/part-of]',
  );
  expect(unresolved).toEqual(['label_cost_center of namespaces']);
});
