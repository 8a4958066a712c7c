import { describe, expect, it } from 'vitest';
import { buildCluster } from '../../../src/rank/cluster/build.ts';
import { api, collected, join, kindsOf, twoPods } from './collected.ts';

describe('a node', () => {
  it.each([
    ['its node label', { node: 'n1' }],
    ['an instance with its name', { instance: 'n1' }],
    ['an instance with its address and port', { instance: '10.0.0.1:10250' }],
    ['a node label with its address', { node: '10.0.0.1' }],
    ['the host name of a node-exporter with another address', { instance: '192.168.7.7:9100' }],
  ])('is found by %s', (_name, labels) => {
    const { nodes } = join({
      node_names: [[{ instance: '192.168.7.7:9100', nodename: 'n1' }]],
      node_working_set: [[labels, 42]],
    });
    expect(nodes).toMatchObject([{ name: 'n1', workingSetBytes: 42, availableBytes: 958 }]);
  });

  it('uses the first source with its working set', () => {
    const other = { node: 'n2', internal_ip: '10.0.0.2' };
    const inputs = collected({ ...twoPods, node_info: [...twoPods.node_info, [other]] });
    const kubelet = [{ labels: { node: 'n1' }, value: 100 }];
    const exporter = [
      { labels: { instance: '10.0.0.1:9100' }, value: 111 },
      { labels: { instance: '10.0.0.2:9100' }, value: 222 },
    ];
    const row = { ...inputs.rows.node_working_set, samplesBySource: [kubelet, exporter] };
    const rows = { ...inputs.rows, node_working_set: row };
    const { nodes } = buildCluster({ ...inputs, rows }, { priorityClasses: new Map() });
    expect(nodes.map(({ workingSetBytes }) => workingSetBytes)).toEqual([100, 222]);
  });

  it.each([
    ['unknown without the label', [{ node: 'n1' }], undefined],
    [
      'the newer of two',
      ['v1.36.9', 'v1.37.0', ''].map((kubelet_version) => ({ node: 'n1', kubelet_version })),
      'v1.37.0',
    ],
  ])('has a kubelet version that is %s', (_name, series, kubeletVersion) => {
    expect(join({ node_info: series.map((labels) => [labels]) }).nodes).toMatchObject([{ kubeletVersion }]);
  });

  it('has the memory of all pods from their cgroup, which includes other page cache', () => {
    expect(join({}).nodes).toMatchObject([{ podsWorkingSetBytes: 80 }]);
    expect(join({ pods_working_set: [[{ node: 'n1' }, 95]] }).nodes).toMatchObject([
      { podsWorkingSetBytes: 95 },
    ]);
  });

  it.each([
    ['v1.37.1', 700, false],
    ['v1.36.0', 900, true],
  ])('with huge pages and kubelet %s has %i available', (kubelet_version, availableBytes, isReported) => {
    const cluster = join({
      node_info: [[{ node: 'n1', kubelet_version }]],
      node_huge_pages: [[{ node: 'n1' }, 200]],
      node_working_set: [[{ node: 'n1' }, 100]],
    });
    expect(cluster.nodes).toMatchObject([{ hugePagesBytes: 200, availableBytes }]);
    expect(kindsOf(cluster).includes('huge_pages_uncounted node_huge_pages')).toBe(isReported);
  });

  it('without any pod usage is a failed scrape, unless no pod has started', () => {
    const hole = join({ pod_usage: [] });
    expect(hole.nodes).toMatchObject([{ hasUsageData: false }]);
    expect(kindsOf(hole)).toContain('node_without_usage n1');
    const waiting = join({ pod_usage: [], pod_phase: [[{ ...api, phase: 'Pending' }]] });
    expect(waiting.nodes).toMatchObject([{ hasUsageData: true }]);
  });
});
