import { describe, expect, it } from 'vitest';
import type { PodList } from '../../../src/show/answers/pods/pods.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { startApi } from '../../show/service/api/api-server.ts';

/** Three nodes of seven pods each, two of which are never evicted; the machines have 2000 bytes. */
const nodes = ['n1', 'n2', 'n3'];
const snapshot = snapshotOf(
  nodes.map((node, i) =>
    nodeOf({
      name: node,
      workingSetBytes: [1500, undefined, 1600][i],
      pods: Array.from({ length: 7 }, (_, index) =>
        podOf({
          name: `${node}-pod-${index}`,
          node,
          usageBytes: index % 2 === 0 ? 300 : 100,
          isStatic: index === 0,
          priority: index === 1 ? 2_000_000_000 : 0,
        }),
      ),
    }),
  ),
);

async function list(query: string): Promise<PodList> {
  return (await (await startApi(snapshot)).get(`/api/v1/pods?${query}`)).body as PodList;
}

describe('GET /api/v1/pods', () => {
  it.each(['node', '-usage'])('lists every pod once on its pages, sort=%s', async (sort) => {
    const { pods, evaluatedAt } = await list(`sort=${sort}&limit=1000`);
    const pages = await Promise.all(
      [0, 4, 8, 12, 16, 20, 24].map((offset) => list(`sort=${sort}&limit=4&offset=${offset}`)),
    );
    expect(pages.flatMap((page) => page.pods)).toEqual(pods);
    expect(pods).toHaveLength(21);
    for (const page of pages) expect(page).toMatchObject({ total: 21, evaluatedAt });
  });

  it.each([
    ['', 21],
    ['node=n2', 7],
    ['group=exceeds_request', 9],
    ['group=protected', 6],
    ['search=pod-3', 3],
    ['search=N1-POD', 7],
    ['search=default/n3', 7],
    ['search=nobody', 0],
  ])('counts the pods that match %s on all pages', async (query, total) => {
    const page = await list(`${query}&limit=2`);
    expect(page.total).toBe(total);
    expect(page.pods).toHaveLength(Math.min(2, total));
  });

  it.each([
    ['node', ['n1', 'n2', 'n3']],
    ['-node', ['n3', 'n2', 'n1']],
    // Only the memory of its pods is known for n2.
    ['distance', ['n3', 'n1', 'n2']],
  ])('sorts nodes by %s, and lists pods that are never evicted last', async (sort, order) => {
    const { pods } = await list(`sort=${sort}&limit=1000`);
    const places = pods.flatMap(({ node, group }) => (group === 'protected' ? [] : [node]));
    expect([...new Set(places)]).toEqual(order);
    expect(pods.slice(places.length).map(({ group }) => group)).toEqual(Array(6).fill('protected'));
  });

  it('filters by priority and workload, and lists the priorities in use', async () => {
    const priorities = [100, 5000, 100, -5];
    const important = snapshotOf([
      nodeOf({
        pods: priorities.map((priority, index) =>
          podOf({ name: `p${index}`, priority, workload: { kind: 'Deployment', name: `w${index % 2}` } }),
        ),
      }),
    ]);
    const api = await startApi(important);
    const { pods, priorities: known } = (await api.get('/api/v1/pods?min_priority=100&workload=w0'))
      .body as PodList;
    expect(pods.map(({ pod }) => pod)).toEqual(['p0', 'p2']);
    expect(known.map(({ priority }) => priority)).toEqual([100]);
    for (const query of ['workload=deploy/w1', 'search=deployment.apps/w1'])
      expect((await api.get(`/api/v1/pods?${query}`)).body).toMatchObject({ total: 2 });
    const all = (await api.get('/api/v1/pods?sort=-priority')).body as PodList;
    expect(all.pods.map(({ pod }) => pod)).toEqual(['p1', 'p0', 'p2', 'p3']);
    expect(all.priorities.map(({ priority }) => priority)).toEqual([5000, 100, -5]);
  });
});
