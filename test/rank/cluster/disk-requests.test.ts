import { expect, it } from 'vitest';
import { api, join, kindsOf, podsOf } from './collected.ts';

it.each([
  ['containers alone', {}, 100, false],
  ['a sidecar', { sidecar: 50 }, 150, false],
  ['a small init container', { init: 80 }, 100, false],
  ['a large init container', { init: 200 }, 200, false],
  ['a sidecar and a small init container', { init: 80, sidecar: 50 }, 150, false],
  ['a sidecar and a large init container', { init: 200, sidecar: 50 }, 250, true],
])('a pod with %s has the same request of memory and of disk', (_name, inits, bytes, isAssumed) => {
  const requests = Object.entries(inits).map(([container, value]) => [{ ...api, container }, value] as const);
  const cluster = join({
    pod_request: [[api, 100]],
    disk_request: [[api, 100]],
    init_request: requests,
    init_disk_request: requests,
    sidecars: [[{ ...api, container: 'sidecar' }]],
    nodefs: [[{ node: 'n1', mountpoint: '/', field: 'size_bytes' }, 1000]],
    pod_disk_usage: [[{ node_name: 'n1', pod_namespace: 'prod', pod_name: 'api' }, 10]],
  });
  expect(podsOf(cluster)[0]).toMatchObject({ requestBytes: bytes, diskAndPids: { diskRequestBytes: bytes } });
  expect(kindsOf(cluster).filter((kind) => kind.startsWith('sidecar_order_unknown'))).toEqual(
    isAssumed ? ['sidecar_order_unknown init_request', 'sidecar_order_unknown init_disk_request'] : [],
  );
});
