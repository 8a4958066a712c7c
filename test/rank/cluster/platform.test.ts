import { describe, expect, it } from 'vitest';
import { join, kindsOf } from './collected.ts';

describe('a node in Prometheus', () => {
  it.each([
    ['windows', { os_image: 'Windows Server 2022 Datacenter' }],
    ['virtual', { kubelet_version: 'v1.25.0-vk-azure-aci-1.6.2' }],
    [undefined, { os_image: 'Ubuntu 24.04' }],
  ])('needs cAdvisor only on Linux: platform %s', (platform, labels) => {
    const cluster = join({ node_info: [[{ node: 'n1', ...labels }]], pod_usage: [] });
    expect(cluster.nodes[0]?.platform).toBe(platform);
    expect(kindsOf(cluster).includes('node_without_usage n1')).toBe(platform === undefined);
  });

  it('does not count huge pages as room for a threshold', () => {
    expect(join({}).nodes[0]?.withheldBytes).toBe(200);
    expect(join({ node_huge_pages: [[{ node: 'n1' }, 200]] }).nodes[0]?.withheldBytes).toBe(0);
  });
});
