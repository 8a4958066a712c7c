import { describe, expect, test } from 'vitest';
import { explainEvictionMessage } from '../../../src/explain/messages/eviction-message.ts';
import { explainPastedText } from '../../../src/explain/messages/findings.ts';

const current =
  'The node was low on resource: memory. Threshold quantity: 100Mi, available: 84Mi. Container api was using 1408Mi, request is 1Gi, has larger consumption of memory. ';
const LOW = 'The node was low on resource: ';

describe('an eviction message', () => {
  test('of current versions names the resource, threshold, comparator and remedy', () => {
    expect(explainEvictionMessage(current)).toEqual({
      kind: 'node_pressure',
      summary:
        'Evicted because the node ran low on memory: 84 MiB available, below the threshold of 100 MiB.',
      resource: 'memory',
      threshold: { quantity: '100Mi', available: '84Mi' },
      group: undefined,
      named: [{ what: 'container', name: 'api', usage: '1408Mi', request: '1Gi' }],
      reasons: [
        'Container api used 1.4 GiB with a request of 1 GiB.',
        'The pod was probably over its request, and the kubelet evicts such pods first.',
      ],
      remedies: [
        'Request 1792Mi of memory for api (its usage, 1408Mi, plus the default margin), or make it use less.',
      ],
      caveats: [expect.stringContaining('it may have been within its request')],
    });
  });

  test.each([
    [
      'of Kubernetes 1.20 is explained the same way',
      `${LOW}memory. Container api was using 1408Mi, which exceeds its request of 1Gi. `,
      { group: undefined, caveats: [/within its request/] },
      /^Container api used 1.4 GiB with a request of 1 GiB\./,
    ],
    [
      'without containers proves no group',
      `${LOW}memory. Threshold quantity: 100Mi, available: 84Mi. `,
      { group: undefined, decidedBy: undefined, caveats: [/emptyDir/] },
      /does not show why/,
    ],
    [
      'about a pod within its pod-level request means the second group, whatever its containers use',
      `${LOW}memory. Pod p was using 1Gi, request is 2Gi, has larger consumption of memory. Container c was using 1Gi, request is 0, has larger consumption of memory. `,
      { group: 'within_request', caveats: [] },
      /^The pod was within its memory request/,
    ],
    [
      'about a pod above its pod-level request means the first group',
      `${LOW}memory. Pod p was using 3Gi, request is 2Gi, has larger consumption of memory. `,
      { group: 'exceeds_request', caveats: [] },
      /^Pod p used 3 GiB with a request of 2 GiB\.$/,
    ],
  ])('%s', (_name, message, { caveats, ...facts }, reason) => {
    expect(explainEvictionMessage(message)).toMatchObject({
      ...facts,
      reasons: expect.arrayContaining([expect.stringMatching(reason)]),
      caveats: caveats.map((caveat) => expect.stringMatching(caveat)),
    });
  });

  test.each([
    [
      'Usage of EmptyDir volume "cache" exceeds the limit "1Gi". ',
      'the emptyDir volume cache used more local storage than its own limit of 1Gi',
    ],
    [
      'Container app exceeded its local ephemeral storage limit "2Gi". ',
      'the container app used more local storage than its own limit of 2Gi',
    ],
    [
      'Pod ephemeral local storage usage exceeds the total limit of containers 1Gi. ',
      'the pod used more local storage than its own limit of 1Gi',
    ],
  ])('about a limit of the pod itself is distinguished from node pressure: %s', (message, reason) => {
    expect(explainEvictionMessage(`Message: ${message}\nIP: x`)).toMatchObject({
      kind: 'storage_limit',
      summary: `Evicted because ${reason}; the node and other pods were not involved.`,
    });
  });

  test('is found in pasted text, even if it is wrapped or followed by other lines', () => {
    const describeOutput = `Status:       Failed\nReason:       Evicted\nMessage:      ${current}\nIP:           10.0.0.7\n`;
    expect(explainEvictionMessage(describeOutput)).toEqual(explainEvictionMessage(current));
    expect(explainEvictionMessage(current.replace('request is', 'request\n  is'))).toEqual(
      explainEvictionMessage(current),
    );
  });

  test('with an invalid number is rejected', () => {
    expect(() => explainEvictionMessage(current.replace('1408Mi', '14x8'))).toThrow(
      /"14x8" is not an amount/,
    );
  });

  test('is undefined for any other text', () => {
    for (const text of ['', 'OOMKilled', '"Eviction manager: must evict pod(s)"']) {
      expect(explainEvictionMessage(text)).toBeUndefined();
    }
  });
});

test.each([
  ['of Kubernetes 1.20', 'eviction manager: pods ranked for eviction: a_default(0da1-4c), b_default(1e39)'],
  ['of current versions', '"Eviction manager: pods ranked for eviction" pods=["default/a","default/b"]'],
  [
    'in JSON',
    '{"msg":"Eviction manager: pods ranked for eviction","pods":[{"name":"a","namespace":"default"},{"name":"b","namespace":"default"}]}',
  ],
])('the log line with the eviction order is read in the format %s', (_name, line) => {
  expect(explainPastedText(`I1201 something else\nI1201 ${line}\nI1201 more`)[0]).toMatchObject({
    kind: 'ranked_pods',
    pods: ['default/a', 'default/b'],
  });
});

test('the message of a rejected pod is explained, also as kubectl prints it', () => {
  expect(explainEvictionMessage('Pod The node had condition: [MemoryPressure]. ')).toMatchObject({
    kind: 'rejected',
    summary: expect.stringContaining('Never started'),
    reasons: [expect.stringContaining('BestEffort')],
  });
});
