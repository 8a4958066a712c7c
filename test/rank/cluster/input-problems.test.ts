import { describe, expect, it } from 'vitest';
import { inputCatalogue, inputIds } from '../../../src/rank/inputs/catalogue/catalogue.ts';
import { api, join, kindsOf, ksmRequests } from './collected.ts';

describe('input problems', () => {
  it('include required inputs without data', () => {
    const kinds = kindsOf(join({ pod_request: [] }));
    expect(kinds).toEqual(['input_empty pod_request', 'input_empty node_working_set']);
  });

  it.each(['pods', 'pod_usage'])('include series of %s without a name, even if they have a uid', (id) => {
    const { problems } = join({ [id]: [[{ namespace: 'prod', uid: 'u-1', node: 'n1' }]] });
    expect(problems).toContainEqual(expect.objectContaining({ kind: 'label_missing', subject: id }));
  });
});

describe('a store with several clusters', () => {
  const required = inputIds.filter((id) => inputCatalogue[id].whenEmpty === 'problem');
  const labels = { ...api, node: 'n1', phase: 'Running', qos_class: 'Burstable' };
  const options = { ...ksmRequests, clusterLabel: 'cluster' };
  /** Clusters a and b. Cluster b lacks one input. */
  const withGap = (gap: string) =>
    Object.fromEntries(
      required.map((id) => [
        id,
        (id === gap ? ['a'] : ['a', 'b']).map((cluster) => [{ ...labels, cluster }] as const),
      ]),
    );

  it.each(required)('reports the cluster without %s', (id) => {
    const empty = join(withGap(id), options).problems.filter(({ kind }) => kind === 'input_empty');
    expect(empty).toMatchObject([{ subject: id, message: expect.stringContaining('of cluster b,') }]);
  });

  it.each(['pods', 'pod_phase'])('does not treat a cluster without %s as empty', (id) => {
    const { nodes } = join(withGap(id), options);
    expect(nodes.map(({ cluster, hasUsageData }) => [cluster, hasUsageData])).toEqual([
      ['a', true],
      ['b', false],
    ]);
  });

  it('has no problems if all data exists, and ignores series without the cluster label', () => {
    const rows = withGap('none');
    const stray = [...(rows.node_working_set ?? []), [{ node: 'elsewhere' }] as const];
    expect(join({ ...rows, node_working_set: stray }, options).problems).toEqual([]);
  });
});

describe('assumptions about pods', () => {
  it.each([
    [100, true],
    [10, false],
  ])('include the order of sidecars only if it matters (init container of %i)', (bytes, isReported) => {
    const proxy = { ...api, container: 'proxy' };
    const cluster = join({
      init_request: [
        [proxy, 5],
        [{ ...api, container: 'migrate' }, bytes],
      ],
      sidecars: [[proxy]],
    });
    expect(kindsOf(cluster).includes('sidecar_order_unknown init_request')).toBe(isReported);
  });

  it.each([
    [['old', 'new'], true],
    [['new'], false],
  ])('include an overlap only if two generations look alive (%j)', (alive, isReported) => {
    const cluster = join({
      pods: ['old', 'new'].map((uid) => [{ ...api, uid, node: 'n1' }]),
      pod_phase: alive.map((uid) => [{ ...api, uid, phase: 'Running' }]),
    });
    expect(kindsOf(cluster).includes('pod_generations_overlap pods')).toBe(isReported);
  });
});
