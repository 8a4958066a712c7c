import { expect, it } from 'vitest';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import type { PodList } from '../../../src/show/answers/pods/pods.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { startApi } from '../../show/service/api/api-server.ts';

/** Nodes a, b and c with four pods each. Pod 0 has no stats, and pod 3 is never evicted. */
function clusterOf({ gone = '', used = [1500, 1400, 1600] } = {}) {
  return snapshotOf(
    ['a', 'b', 'c'].map((node, n) =>
      nodeOf({
        name: node,
        workingSetBytes: used[n],
        pods: [undefined, 300, 100, 100]
          .map((usageBytes, i) =>
            podOf({ name: `${node}${i}`, node, usageBytes, isRunning: i > 0, isStatic: i === 3 }),
          )
          .filter(({ name }) => name !== gone),
      }),
    ),
  );
}

async function list(query: string, snapshot: Snapshot = clusterOf()) {
  const page = (await (await startApi(snapshot)).get(`/api/v1/pods?${query}`)).body as PodList;
  return { ...page, names: page.pods.map(({ pod }) => pod).join(' ') };
}

it.each(['node', '-node', 'headroom', '-headroom', '-usage', 'pod', 'distance'])(
  'following nextCursor lists every pod once, sort=%s',
  async (sort) => {
    let page = await list(`sort=${sort}&limit=4`);
    const pods = [...page.pods];
    for (let i = 0; i < 2; i++) {
      page = await list(`sort=${sort}&limit=4&cursor=${page.nextCursor}`);
      pods.push(...page.pods);
    }
    expect(page).toMatchObject({ nextCursor: null, total: 12 });
    expect(pods).toEqual((await list(`sort=${sort}`)).pods);
  },
);

it('sort=headroom lists the node with the least headroom first', async () => {
  expect((await list('sort=headroom')).names).toBe('c0 c1 c2 a0 a1 a2 b0 b1 b2 c3 a3 b3');
});

it.each([
  ['an earlier pod is gone', 'node', { gone: 'a1' }, 'b2 c0 c1'],
  ['its own pod is gone', 'node', { gone: 'b1' }, 'b0 b2 c0'],
  ['the headroom of its node changed', 'headroom', { used: [1000, 1400, 1600] }, 'a2 b0 b1'],
])('a cursor skips no pod if %s', async (_what, sort, change, names) => {
  const { nextCursor } = await list(`sort=${sort}&limit=5`);
  expect((await list(`sort=${sort}&limit=3&cursor=${nextCursor}`, clusterOf(change))).names).toBe(names);
});

it('offset counts from the cursor', async () => {
  const { nextCursor } = await list('limit=2');
  expect((await list(`limit=1&offset=2&cursor=${nextCursor}`)).names).toBe('b1');
});

it('refuses a broken cursor, and one of another order', async () => {
  const api = await startApi(clusterOf());
  for (const cursor of ['x', 'W10', (await list('limit=1&sort=headroom')).nextCursor]) {
    const { body } = await api.get(`/api/v1/pods?cursor=${cursor}`);
    expect(body).toMatchObject({ status: 400, detail: expect.stringMatching(/^cursor: /) });
  }
});
