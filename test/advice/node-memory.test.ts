import { expect, test } from 'vitest';
import { describeWithoutCause, explainNodeHour } from '../../src/advice/node-memory.ts';
import { nodeOf, podOf, snapshotOf } from '../ranking/sample-snapshot.ts';

test('reports unknown pod usage, and no cause outside pods, if no pod has usage data', () => {
  const endMs = Date.parse('2026-01-01T12:00:00Z');
  const [node] = snapshotOf([nodeOf({ pods: [podOf({ name: 'a' })] })]).nodes;
  if (node === undefined) throw new Error('a snapshot of one node has one');
  const whole = { labels: {}, timesMs: [endMs], values: [8 * 2 ** 30] };
  const hour = { endMs, node: [whole], allPods: [], cache: [], usualOutsideBytes: 2 ** 29 };
  const keys = { namespace: 'namespace', pod: 'pod', node: 'node', container: 'container', uid: 'uid' };
  const withKeys = { ...hour, keys: { cluster: undefined, ...keys } };

  const known = {
    labels: { namespace: node.pods[0]?.pod.namespace ?? '', pod: 'a' },
    timesMs: [endMs],
    values: [1],
  };
  expect(explainNodeHour({ ...withKeys, pods: [known] }, node).cause).toMatch(/^System services use 8 GiB/);
  const { points, cause } = explainNodeHour({ ...withKeys, pods: [] }, node);
  expect(points.at(-1)).toMatchObject({
    nodeBytes: 8 * 2 ** 30,
    podsBytes: undefined,
    outsideBytes: undefined,
  });
  expect(cause).toBeUndefined();
});

const GiB = 2 ** 30;
const flat = { nodeBytes: 2 * GiB, podsBytes: GiB };
const none = { nodeBytes: null, podsBytes: null };
const onlyPods = { ...none, podsBytes: GiB };
test.each([
  ['no points', [none, none], /^What grew is unknown/],
  ['only the last point', [none, flat], /^What grew is unknown/],
  ['no last point', [flat, flat, none], /^What grew is unknown/],
  ['flat usage', [flat, none, flat], /show no large growth\.$/],
  ['flat pods on an unknown node', [onlyPods, onlyPods], /no large growth of pods\.$/],
  ['growth of unknown pods', [flat, { nodeBytes: 3 * GiB, podsBytes: 2 * GiB }], /^Usage rose by 1 GiB/],
])('describes an hour without a cause and with %s', (_name, points, text) => {
  expect(describeWithoutCause(points)).toMatch(text);
});
