import { expect, test } from 'vitest';
import { effectiveRequest } from '../../../src/base/kubelet/request.ts';

const plain = (request: number | undefined) => ({ request, isSidecar: false });
const sidecar = (request: number | undefined) => ({ request, isSidecar: true });

/** With numbers, as from Prometheus. test/usage/list-pods-and-nodes/oracle-pods.slow.test.ts tests whole pods. */
test.each<[string, Parameters<typeof effectiveRequest>[0], number]>([
  ['nothing set requests 0', { containers: [undefined], initContainers: [] }, 0],
  ['containers are summed', { containers: [3, undefined, 4], initContainers: [] }, 7],
  [
    'the largest init container counts if it requests more',
    { containers: [3], initContainers: [plain(5), plain(4)] },
    5,
  ],
  ['a sidecar is summed with the containers', { containers: [3], initContainers: [sidecar(2)] }, 5],
  [
    'an init container is added to earlier sidecars',
    { containers: [1], initContainers: [sidecar(2), plain(10)] },
    12,
  ],
  [
    'an init container is not added to later sidecars',
    { containers: [1], initContainers: [plain(10), sidecar(2)] },
    10,
  ],
  ['overhead is added to the larger', { containers: [3], initContainers: [plain(5)], overhead: 1 }, 6],
  ['overhead is not added to zero', { containers: [undefined, 0], initContainers: [], overhead: 100 }, 0],
])('%s', (_name, parts, expected) => {
  expect(effectiveRequest(parts)).toBe(expected);
});
