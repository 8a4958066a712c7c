import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { compareText } from '../../../src/base/foundation/text.ts';
import { abstentions } from '../../../src/explain/sizing/recommendation.ts';
import { problem } from '../../../src/rank/cluster/problems/problem.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import { serializeRedacted } from '../../../src/sources/redact.ts';
import { serializeSnapshot } from '../../../src/sources/snapshot-file/file.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { redactedCopy } from '../../sources/redacted-copy.ts';
import { assertProperty } from '../../support/property.ts';

/** A name with a marker that no text of evictrank contains, so that a leftover is found. */
const markedName = fc
  .tuple(fc.string({ unit: 'grapheme', maxLength: 6 }), fc.nat({ max: 3 }))
  .map(([text, number]) => `Zq${number}${text}`);

const cluster = fc.option(markedName, { nil: undefined });
const amount = fc.option(fc.nat({ max: 1000 }), { nil: undefined });

const arbitraryPod = fc
  .record({
    cluster,
    namespace: markedName,
    name: markedName,
    uid: cluster,
    priority: fc.integer({ min: -5, max: 5 }),
    priorityClass: cluster,
    workload: fc.record({
      kind: fc.constantFrom('Pod', 'Node', 'Deployment', 'ZqRollout', 'DaemonSet'),
      name: markedName,
    }),
    usageBytes: amount,
    requestBytes: amount,
    isStatic: fc.boolean(),
  })
  .map((facts) => podOf(facts));

const arbitrarySnapshot = fc
  .array(
    fc.record({
      name: markedName,
      cluster,
      kubeletVersion: fc.option(fc.constantFrom('v1.20.2', 'v1.30.1-Zq-036c24b', 'Zq'), { nil: undefined }),
      pods: fc.array(arbitraryPod, { maxLength: 8 }),
    }),
    { maxLength: 3 },
  )
  .map((nodes): Snapshot => {
    const snapshot = snapshotOf(nodes.map((node) => nodeOf(node)));
    return {
      ...snapshot,
      inputs: [
        { id: 'pods', outcome: 'ok', source: 'kube_pod_info', series: 3, error: undefined },
        { id: 'Zq-input', outcome: 'failed', source: 'Zq-source', series: 0, error: 'Zq-error' },
      ],
      problems: [
        problem('node_without_usage', { subject: nodes[0]?.name ?? 'pods', message: 'Zq-m', remedy: 'Zq-r' }),
        problem('window_query_failed', { subject: '/Zq/file', message: 'Zq-m', remedy: 'Zq-r' }),
      ],
    };
  });

function textsOf(value: unknown): string[] {
  if (typeof value === 'string') return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(textsOf) : [];
}

/** All texts allowed in a redacted file. */
const allowed = [
  /^(cluster|namespace|node|pod|uid|workload|kind|class)_\d+$/,
  /^\[redacted\]$/,
  /^v1\.(20|30)$/,
  /^(Pod|Node|Deployment|DaemonSet)$/,
  /^(Running|Pending)$/,
  /^(Guaranteed|Burstable|BestEffort)$/,
  /^(no_stats|exceeds_request|within_request|protected|priority|over_request|tie)$/,
  /^(evicting|tight|fine|unknown)$/,
  /^(kubelet|setting|default)$/,
  /^memory\.available$/,
  /^(ok|failed|pods|kube_pod_info|node_without_usage|window_query_failed)$/,
  new RegExp(`^(${Object.keys(abstentions).join('|')})$`),
];

test('no name and no text of the cluster is left, and only known texts remain', async () => {
  await assertProperty(
    fc.property(arbitrarySnapshot, (snapshot) => {
      expect(serializeRedacted(snapshot, '1.2.3')).not.toContain('Zq');
      expect(
        textsOf(redactedCopy(snapshot)).filter((text) => !allowed.some((form) => form.test(text))),
      ).toEqual([]);
    }),
  );
});

test("replaces the names and texts in a silent node's last shortage and in a workload's exception", () => {
  const cause = {
    pod: { namespace: 'Zq-shop', name: 'Zq-web' },
    usedBytes: 5,
    sentence: 'Zq-shop/Zq-web grew.',
  };
  const snapshot = snapshotOf([
    nodeOf({ pods: [podOf({ name: 'web' })], lastShortage: { atMs: 1, availableBytes: 2, cause } }),
  ]);
  const exception = {
    workload: 'Zq-shop/web',
    cluster: 'Zq-prod',
    isIgnored: false,
    floorBytes: 7,
    reason: 'Zq-sale',
  };
  const named = { ...snapshot, workloads: snapshot.workloads.map((one) => ({ ...one, exception })) };
  expect(serializeSnapshot(named, '1.2.3').match(/Zq-(?:web grew|sale)/g)).toHaveLength(2);
  expect(serializeRedacted(named, '1.2.3')).not.toContain('Zq');
  expectSameNumbers(named);
});

test.each<[string, object]>([
  ['a text', { image: 'Zq-image' }],
  ['a list of texts', { conditions: ['Zq-condition', ['Zq-nested']] }],
  ['a key', { byLabel: { 'Zq-label': 1 }, 'Zq-key': 2 }],
  ['a text in a known field', { reason: 'Zq-reason', phase: 'Zq-phase', kind: 'Zq-kind' }],
  ['a name that is a constant of another field', { name: 'kubelet' }],
])('keeps nothing of a new field with %s', (_what, fields) => {
  const near = { namespace: 'a', pod: 'b', container: 'c', anonymousBytes: 1, limitBytes: 2, ...fields };
  const text = serializeRedacted(snapshotOf([nodeOf({ pods: [], nearMemoryLimits: [near] })]), '1.2.3');
  const [stored] = JSON.parse(text).snapshot.nodes[0].node.nearMemoryLimits;
  expect(stored).toMatchObject({ pod: 'pod_1', limitBytes: 2 });
  expect(JSON.stringify(stored)).not.toMatch(/Zq|kubelet/);
});

test('gives the fastest pod of a disk without mounts its pseudonym', () => {
  const fastestPod = { namespace: 'Zq-logs', name: 'Zq-writer', hourlyBytes: 5 };
  const diskAndPids = { layout: 'single', observations: {}, fastestPod } as const;
  const { nodes } = redactedCopy(snapshotOf([nodeOf({ pods: [], diskAndPids })]));
  expect(nodes[0]?.node.diskAndPids).toMatchObject({
    layout: 'single',
    fastestPod: { namespace: 'namespace_1', name: 'pod_1', hourlyBytes: 5 },
  });
});

test('the same name always has the same pseudonym, and other names have others', () => {
  const twins = [
    podOf({ name: 'web', namespace: 'a', node: 'n1', workload: { kind: 'Pod', name: 'web' } }),
    podOf({ name: 'web', namespace: 'b', node: 'n1', workload: { kind: 'Node', name: 'n1' } }),
    podOf({ name: 'api', namespace: 'a', node: 'n1', workload: { kind: 'Deployment', name: 'web' } }),
  ];
  const { nodes, workloads } = redactedCopy(snapshotOf([nodeOf({ pods: twins })]));
  expect(nodes[0]?.pods.map(({ pod }) => [pod.namespace, pod.name, pod.node, pod.workload])).toEqual([
    ['namespace_1', 'pod_1', 'node_1', { kind: 'Deployment', name: 'workload_1' }],
    ['namespace_1', 'pod_2', 'node_1', { kind: 'Pod', name: 'pod_2' }],
    ['namespace_2', 'pod_2', 'node_1', { kind: 'Node', name: 'node_1' }],
  ]);
  expect(workloads.map(({ workload }) => workload.name).toSorted(compareText)).toEqual([
    'node_1',
    'pod_2',
    'workload_1',
  ]);
});

test('numbers, ranks and their order stay the same', async () => {
  await assertProperty(fc.property(arbitrarySnapshot, expectSameNumbers));
});

function expectSameNumbers(snapshot: Snapshot): void {
  const [redacted, plain] = [serializeRedacted, serializeSnapshot].map((serialize) =>
    // Only the redacted file stores each absent name as unknown.
    withoutTexts(JSON.parse(serialize(snapshot, '1.2.3'), (_field, value) => value ?? undefined)),
  );
  expect(redacted).toEqual(plain);
}

/** The snapshot with every text replaced. */
function withoutTexts(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutTexts);
  if (typeof value === 'string') return 'text';
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, withoutTexts(part)]));
}
