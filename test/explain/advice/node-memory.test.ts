import { expect, test } from 'vitest';
import { describeWithoutCause, explainNodeHour } from '../../../src/explain/advice/causes/node-memory.ts';
import { type Amount, sumUpNode } from '../../../src/explain/advice/causes/node-sums.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { plainScope } from '../../support/plain-scope.ts';

test('reports unknown pod usage, and no cause outside pods, if no pod has usage data', () => {
  const endMs = Date.parse('2026-01-01T12:00:00Z');
  const [node] = snapshotOf([nodeOf({ pods: [podOf({ name: 'a' })] })]).nodes;
  if (node === undefined) throw new Error('a snapshot of one node has one');
  const whole = { labels: {}, timesMs: [endMs], values: [8 * 2 ** 30] };
  const hour = {
    endMs,
    node: [whole],
    allPods: [],
    cache: [],
    podsCreatedMs: [],
    usualOutsideBytes: 2 ** 29,
  };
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

test.each([
  ['started and stayed flat', [0, 900, 900, 900, 900, 900], undefined],
  ['restarted', [900, 900, 900, 1, 900, 900, 900], undefined],
  ['grew after its start', [0, 300, 300, 500, 700, 900], 'uses 900 MiB; up 600 MiB since 11:57 UTC.'],
  ['has just filled the node', [0, 900], 'uses 900 MiB; it is new since 11:59 UTC.'],
])('judges the growth of a pod that %s', (_name, mebibytes, text) => {
  const endMs = Date.parse('2026-01-01T12:00:00Z');
  const [ranked] = snapshotOf([nodeOf({ pods: [podOf({ name: 'a' })] })]).nodes;
  if (ranked === undefined) throw new Error('a snapshot of one node has one');
  const pod = {
    labels: { namespace: 'default', pod: 'a' },
    timesMs: mebibytes.map((_amount, i) => endMs - (mebibytes.length - 1 - i) * 60_000),
    values: mebibytes.map((amount) => amount * 2 ** 20),
  };
  const node = [{ labels: {}, timesMs: [endMs - 600_000], values: [0] }];
  const hour = { endMs, keys: plainScope.labels.cadvisor, node, allPods: [], cache: [], pods: [pod] };
  const full = { ...ranked, headroom: { ...ranked.headroom, nodeBytes: 0 } };
  const { cause } = explainNodeHour({ ...hour, podsCreatedMs: [], usualOutsideBytes: undefined }, full);
  expect(cause).toBe(text && `Pod default/a ${text}`);
});

const _ = undefined;
/** MiB at each minute. The first three cases have the amounts of real nodes, whose services used 2 MiB. */
test.each([
  ['a pod grew after its sample', { node: [426, 426, 426, 814], pod: [27, 27, 27, 191] }, [2, 2, 2, _]],
  [
    'a pod ended before its next sample',
    { node: [409, 409, 898, 399, 399], pod: [10, 10, _, _, _] },
    [2, 2, _, 2, 2],
  ],
  [
    'pods ended without a sample',
    { node: [399, 399, 815, 815, 399], created: [1.5, 2.2, 2.8] },
    [2, 2, _, _, 2],
  ],
  [
    'the sample of the node is older than that of a pod',
    { node: [999, 999, 999, 1399, 1399], pod: [0, 0, 400, 400, 400] },
    [602, 602, _, 602, 602],
  ],
  ['a service grew next to steady pods', { node: [399, 599, 799, 799] }, [2, 202, 402, 402]],
  [
    'a service kept its memory after a pod ended',
    { node: [426, 426, 826, 799, 799, 799], pod: [27, 27, 27, _, _, _] },
    [2, 2, 402, 402, 402, 402],
  ],
  [
    'a pod grew without a sample, and was replaced under its name',
    { node: [436, 436, 955, 436, 436, 436], pod: [37, 37, 37, 37, 37, 37], created: [2.2] },
    [2, 2, _, 2, 2, 2],
  ],
  [
    'a small pod starts every minute',
    { node: [897, 907, 1297, 897], created: [-0.5, 0.5, 1.5, 2.5] },
    [500, 510, _, 500],
  ],
])('knows the usage outside pods only from samples that agree if %s', (_name, samples, outside) => {
  const { node, pod = [], created = [] } = samples as { node: number[]; pod?: Amount[]; created?: number[] };
  const timesMs = node.map((_amount, minute) => minute * 60_000);
  const seriesOf = (name: string, mebibytes: Amount[]) => ({
    labels: { namespace: 'default', pod: name },
    timesMs: timesMs.filter((_time, i) => mebibytes[i] !== undefined),
    values: mebibytes.flatMap((amount) => (amount === undefined ? [] : amount * 2 ** 20)),
  });
  const hour = {
    ...{ endMs: 0, keys: plainScope.labels.cadvisor, allPods: [], cache: [], usualOutsideBytes: undefined },
    node: [seriesOf('', node)],
    pods: [
      seriesOf(
        'db',
        node.map(() => 397),
      ),
      seriesOf('changing', pod),
    ],
    podsCreatedMs: created.map((minute) => minute * 60_000),
  };
  const { totals } = sumUpNode([hour], timesMs, { endsWithEviction: true });
  expect(totals.map(({ outsideBytes }) => outsideBytes && outsideBytes / 2 ** 20)).toEqual(outside);
});

test('does not let one sample confirm itself as memory outside pods', () => {
  const timesMs = [60_000, 65_000];
  const seriesOf = (mebibytes: number) => ({
    labels: { namespace: 'shop', pod: 'db' },
    timesMs,
    values: timesMs.map(() => mebibytes * 2 ** 20),
  });
  // A new pod has filled the node, and has no sample yet.
  const hour = {
    endMs: 65_000,
    keys: plainScope.labels.cadvisor,
    node: [seriesOf(788)],
    pods: [seriesOf(349)],
    allPods: [],
    cache: [],
    podsCreatedMs: [41_000],
    usualOutsideBytes: undefined,
  };
  const { totals } = sumUpNode([hour], timesMs, { endsWithEviction: true });
  expect(totals.map(({ outsideBytes }) => outsideBytes)).toEqual([undefined, undefined]);
});
