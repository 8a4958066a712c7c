import { expect, test } from 'vitest';
import { formatQuantity } from '../../../src/base/foundation/quantity.ts';
import { rulesOfKubelet } from '../../../src/base/kubelet/kubelet-version.ts';
import { podRequest } from '../../../src/base/kubelet/request.ts';
import { kinds } from '../../../src/base/kubernetes/objects.ts';

const container = (name: string, memory: string) => ({ name, resources: { requests: { memory } } });
const mapped = { containers: ['a', 'b'], mapping: [{ name: 'memory', quantity: '1Gi' }] };
const overhead = {
  containers: ['a', 'b', 'init'],
  overhead: [{ name: 'memory', perPod: '10Mi', perContainer: '5Mi' }],
};

test.each([
  ['a claim of two containers once', 'v1.38.0', [mapped], {}, '1324Mi'],
  ['overhead for the pod and each running container', 'v1.38.0', [overhead], {}, '320Mi'],
  [
    'the overhead of a large init container',
    'v1.38.0',
    [overhead],
    { initContainers: [container('init', '1Gi')] },
    '1039Mi',
  ],
  ['no claim of CPU', 'v1.38.0', [{ mapping: [{ name: 'cpu', quantity: '2' }] }], {}, '300Mi'],
  [
    'no claim on top of a pod-level request',
    'v1.38.0',
    [mapped],
    { resources: { requests: { memory: '2Gi' } } },
    '2Gi',
  ],
  ['no claim on an older kubelet', 'v1.37.3', [mapped], {}, '300Mi'],
])('the request of a pod counts %s', (_name, version, claims, more, expected) => {
  const { spec } = kinds.pods.schema.parse({
    metadata: { name: 'trainer' },
    spec: { containers: [container('a', '100Mi'), container('b', '200Mi')], ...more },
    status: { additionalNodeAllocatableResources: claims },
  });
  expect(formatQuantity(podRequest(spec, 'memory', rulesOfKubelet(version)))).toBe(expected);
});

test('the request of a pod counts the extra resources of the whole pod once', () => {
  const requests = { memory: '2Gi' };
  const { spec } = kinds.pods.schema.parse({
    metadata: { name: 'trainer' },
    spec: { containers: [container('a', '1Gi')] },
    status: { extraNodeAllocatableResources: [{ requests }, { containerName: 'a', requests }] },
  });
  expect(formatQuantity(podRequest(spec, 'memory', rulesOfKubelet('v1.38.0')))).toBe('3Gi');
});
