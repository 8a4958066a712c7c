import { expect, it } from 'vitest';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { startApi } from '../../show/service/api/api-server.ts';

/** a is evicted first; b and c are tied. */
const pods = [
  podOf({ name: 'a', usageBytes: 400 }),
  podOf({ name: 'b' }),
  podOf({ name: 'c' }),
  podOf({ name: 'static', isStatic: true }),
];
const snapshot = snapshotOf([nodeOf({ name: 'n0', pods: [] }), nodeOf({ pods })]);

const explain = async (body: object) =>
  (await (await startApi(snapshot)).post('/api/v1/eviction-messages', body)).body;
const logLine = (names: string) =>
  `"Eviction manager: pods ranked for eviction" pods=${JSON.stringify(names.split(' ').map((name) => `default/${name}`))}`;

it.each([
  ['static a c b', 'is the same', { node: 'n1', compared: 3, agreed: 3, parting: null, onlyLogged: [] }],
  ['a a b', 'is the same', { compared: 2, agreed: 2, onlyRanked: ['default/c'] }],
  [
    'b a c',
    'differs',
    {
      agreed: 0,
      parting: { place: 1, kubelet: { pod: 'b' }, ours: { pod: 'a' }, decidedBy: 'exceeds_request' },
    },
  ],
  ['gone a', 'Too few', { compared: 1, onlyLogged: ['default/gone'] }],
  ['gone', 'not compared', null],
])('compares the logged order %s', async (names, verdict, comparison) => {
  expect(await explain({ message: logLine(names) })).toMatchObject({
    summary: expect.stringContaining(verdict),
    pods: names.split(' ').map((pod) => ({ namespace: 'default', pod })),
    comparison,
  });
});

it.each([{ node: 'n0' }, { cluster: 'other' }])('compares only within %o', async (scope) => {
  expect(await explain({ message: logLine('a b'), ...scope })).toMatchObject({ comparison: null });
});

it.each([
  ['Pod a was using 1Gi, request is 2Gi', 'priority'],
  ['Pod a was using 2Gi, request is 1Gi', 'exceeds_request'],
  ['Container a was using 2Gi, request is 1Gi', null],
])('"%s" is decided by %s', async (usage, decidedBy) => {
  const message = `The node was low on resource: memory. ${usage}, has larger consumption of memory.`;
  expect(await explain({ message })).toMatchObject({ kind: 'node_pressure', decidedBy });
});
