import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { readOracleFile } from '../../real-kubelets/oracle-cases.ts';
import { startApi } from '../../show/service/api/api-server.ts';

const MIB = 2 ** 20;

const seedNode = z
  .object({
    node: z.object({
      name: z.string(),
      capacityBytes: z.int(),
      allocatableBytes: z.int(),
      hardThreshold: z.string(),
    }),
    pods: z.array(
      z.object({ namespace: z.string(), name: z.string(), priority: z.int(), usageBytes: z.int() }),
    ),
    requestBytes: z.record(z.string(), z.int()),
    scenarios: z.array(
      z.object({
        daemonsMi: z.int(),
        priorityOverrides: z.record(z.string(), z.int()),
        availableMi: z.int(),
        order: z.array(z.string()),
        evicted: z.array(
          z.object({ pod: z.string(), availableBeforeMi: z.int(), availableAfterMi: z.int() }),
        ),
      }),
    ),
  })
  .parse(readOracleFile('seed-node.json'));

/** The seed node, with no memory used outside pods. */
function seedSnapshot() {
  const { node, requestBytes } = seedNode;
  const pods = seedNode.pods.map((pod) =>
    podOf({ ...pod, node: node.name, requestBytes: requestBytes[pod.name] }),
  );
  return snapshotOf([
    nodeOf({
      name: node.name,
      capacityBytes: node.capacityBytes,
      allocatableBytes: node.allocatableBytes,
      workingSetBytes: seedNode.pods.reduce((sum, { usageBytes }) => sum + usageBytes, 0),
      pods,
    }),
  ]);
}

const answer = z.object({
  evictions: z.array(
    z.object({ pod: z.string(), availableBeforeBytes: z.number(), availableAfterBytes: z.number() }),
  ),
  survivors: z.array(z.object({ pod: z.string() })),
  oomLikely: z.boolean(),
  notes: z.array(z.string()),
});

describe('POST /api/v1/simulations', () => {
  for (const scenario of seedNode.scenarios) {
    test(`answers the worked example: daemons ${scenario.daemonsMi}Mi, ${JSON.stringify(scenario.priorityOverrides)}`, async () => {
      const api = await startApi(seedSnapshot());
      const namespaces = new Map(seedNode.pods.map(({ name, namespace }) => [name, namespace]));
      const reply = await api.post('/api/v1/simulations', {
        node: seedNode.node.name,
        extraNodeUsageBytes: `${scenario.daemonsMi}Mi`,
        threshold: seedNode.node.hardThreshold,
        pods: Object.entries(scenario.priorityOverrides).map(([pod, priority]) => ({
          namespace: namespaces.get(pod),
          pod,
          priority,
        })),
      });
      expect(reply.status, reply.text).toBe(200);
      const { evictions, survivors, oomLikely, notes } = answer.parse(reply.body);
      expect(
        evictions.map(({ pod, availableBeforeBytes, availableAfterBytes }) => ({
          pod,
          availableBeforeMi: availableBeforeBytes / MIB,
          availableAfterMi: availableAfterBytes / MIB,
        })),
      ).toEqual(scenario.evicted);
      expect(survivors.map(({ pod }) => pod)).toEqual(scenario.order.slice(scenario.evicted.length));
      expect(oomLikely).toBe(scenario.availableMi < 0);
      expect(notes.join(' ').includes('OOM killer')).toBe(scenario.availableMi < 0);
    });
  }

  const refused: readonly (readonly [body: unknown, status: number, detail: unknown])[] = [
    [{ node: 'n1', foo: 1 }, 400, 'body: has no field "foo"'],
    [{ node: 'n1', pods: [{ namespace: 'a', pod: 'b', usage: 1 }] }, 400, 'pods.0: has no field "usage"'],
    [{ node: 'n1', extraNodeUsageBytes: '12Xi' }, 400, expect.stringContaining('"12Xi" is not a quantity')],
    [
      { node: 'n1', extraNodeUsageBytes: 1.5 },
      400,
      expect.stringContaining('must be whole bytes or a quantity'),
    ],
    [
      { node: 'n1', pods: [{ namespace: 'a', pod: 'b', usageBytes: -1 }] },
      400,
      'pods.0.usageBytes: must be at least 0',
    ],
    [
      { node: 'n1', pods: [{ namespace: 'a', pod: 'b', requestBytes: '-1' }] },
      400,
      'pods.0.requestBytes: "-1" must not be negative.',
    ],
    ...['5 %', '%', 'ten'].map(
      (threshold) =>
        [
          { node: 'seed', threshold },
          400,
          `threshold: "${threshold}" is not an amount of memory. Write it like 100Mi or 5%.`,
        ] as const,
    ),
    [
      { node: 'seed', threshold: '100m' },
      400,
      'threshold: "100m" means thousandths of a byte. Did you mean 100Mi?',
    ],
    [
      { node: 'seed', extraPodUsageBytes: -101 },
      400,
      'extraPodUsageBytes: The pods of seed can use at most 100 B less.',
    ],
    [
      { node: 'seed', extraNodeUsageBytes: -1401 },
      400,
      expect.stringMatching(/^extraNodeUsageBytes: The system services/),
    ],
    [
      { node: 'seed', pods: [{ namespace: 'default', pod: 'x', requestBytes: 1901 }] },
      400,
      expect.stringMatching(/^pods.0.requestBytes: A pod with this request cannot run on seed/),
    ],
    [
      { node: 'seed', pods: [{ namespace: 'default', pod: 'x', usageBytes: '999Ti' }] },
      400,
      expect.stringMatching(/^pods.0.usageBytes: A pod's usage cannot exceed/),
    ],
    [
      { node: 'seed', threshold: '1Gi' },
      400,
      expect.stringMatching(/^threshold: The threshold cannot exceed/),
    ],
    [{ node: 'seed', threshold: '0' }, 400, expect.stringContaining('must be positive')],
    [{ node: 'seed', minimumReclaim: '1e900' }, 400, expect.any(String)],
    [{ node: 'seed', pods: [{ namespace: 'a', pod: 'b' }] }, 404, 'pod a/b is not on node seed'],
    [[], 400, 'body: must be an object'],
    ['{"node": ', 400, 'the body is not JSON'],
    ['{"node":"seed","__proto__":{"threshold":"1"}}', 400, 'body: has no field "__proto__"'],
  ];
  test.each(refused)('rejects %j with %i', async (body, status, detail) => {
    const node = nodeOf({ name: 'seed', pods: [podOf({ name: 'x', node: 'seed' })] });
    const api = await startApi(snapshotOf([node]));
    const reply = await api.post('/api/v1/simulations', body);
    expect(reply).toMatchObject({ status, type: 'application/problem+json', body: { status, detail } });
  });

  test('answers another method with 405 and the allowed ones', async () => {
    const api = await startApi(seedSnapshot());
    const got = await api.get('/api/v1/simulations');
    expect(got).toMatchObject({ status: 405, body: { detail: 'use POST' } });
    expect(got.headers.get('allow')).toBe('POST');
    const posted = await api.post('/api/v1/nodes', {});
    expect(posted).toMatchObject({ status: 405, body: { detail: 'use GET' } });
    expect(posted.headers.get('allow')).toBe('GET, HEAD');
  });

  test('accepts gzip, and limits the unpacked size', async () => {
    const { gzipSync } = await import('node:zlib');
    const api = await startApi(seedSnapshot());
    const post = (body: string) =>
      api.send('/api/v1/simulations', {
        method: 'POST',
        headers: { 'content-type': 'application/json', 'content-encoding': 'gzip' },
        body: gzipSync(body),
      });
    expect((await post(JSON.stringify({ node: seedNode.node.name }))).status).toBe(200);
    expect(await post(' '.repeat(50_000_000))).toMatchObject({ status: 413, body: { title: 'Too large' } });
  });
});
