import { expect, test } from 'vitest';
import { gi, mi } from '../../../demo/cluster/units.ts';
import { ago } from '../../rank/ledger/world.ts';
import { on, range, store } from '../../sources/pool-store.ts';
import { commandOutput } from '../../support/review.ts';
import { present, weekOf } from './pool-weeks.ts';

const nodes = range(10).map((i) => `web-${i}`);
/** In hours ago. */
const [start, patched, removed] = [224, 50, 2];

/** The database keeps its data on its node. */
const volume = [
  {
    __name__: 'kube_pod_spec_volumes_persistentvolumeclaims_info',
    pod: 'db-a1-0',
    persistentvolumeclaim: 'data',
  },
  { __name__: 'kube_persistentvolumeclaim_info', persistentvolumeclaim: 'data', volumename: 'pv' },
  { __name__: 'kube_persistentvolume_info', persistentvolume: 'pv', local_path: '/data' },
].map((labels) => present({ ...labels, namespace: 'shop' } as Record<string, string>, start));

/** Ten nodes are 90% requested and 25% used, until the advice that is given here is followed. */
async function reviewAt(hoursAgo: number, requests?: Map<string, number>, gone: string[] = []) {
  const left = nodes.filter((node) => !gone.includes(node));
  let moved = 0;
  const pods = nodes.flatMap((node, i) =>
    range(3).flatMap((j) => {
      const app = `app${(i + 3 * j) % 10}`;
      const before = { request: mi(4600), usage: mi(1300) };
      if (requests === undefined) return [on(node, `${app}-a1-${i}`, [start], before)];
      const after = { ...before, request: requests.get(app) ?? before.request };
      const old = on(node, `${app}-a1-${i}`, [start, patched], before);
      if (!gone.includes(node)) return [old, on(node, `${app}-b2-${i}`, [patched], after)];
      const host = left[moved++ % left.length] ?? '';
      return [
        old,
        on(node, `${app}-b2-${i}`, [patched, removed], after),
        on(host, `${app}-b2-m${i}`, [removed], after),
      ];
    }),
  );
  // One restart shows that kills are exported, without which no request is lowered.
  const restarts = [{ atMs: ago(start - 1), reason: 'Error' }] as const;
  const db = on('web-0', 'db-a1-0', [start], {
    request: mi(128),
    limit: mi(256),
    cpuRequest: 0.1,
    usage: mi(110),
    restarts,
  });
  const lives = Object.fromEntries(nodes.map((node) => [node, gone.includes(node) ? [start, removed] : []]));
  const { url } = await store([...weekOf(lives, [db, ...pods], start), ...volume]);
  const json = async (...args: string[]) =>
    JSON.parse(await commandOutput(ago(hoursAgo), [...args, `--prometheus.url=${url}`, '--output=json']));
  const { capacity, workloads } = await json('review');
  const ready: { workload: string; plannedRequestBytes: number }[] = workloads.filter(
    ({ status }: { status: string }) => status === 'ready',
  );
  return {
    json,
    summary: capacity[0].summary.join(' '),
    pool: capacity[0].pools[0],
    patches: new Map(ready.map(({ workload, plannedRequestBytes }) => [workload, plannedRequestBytes])),
  };
}

test('lower the requests, review again, remove the nodes, and nothing is left to do', async () => {
  const first = await reviewAt(patched + 0.5);
  expect(first.summary).toMatch(/^Enough memory.* You can remove up to 6 of 10 nodes after the changes/);
  expect(first.pool.removableNodes).toEqual([]);
  expect([...first.patches.values()].filter((bytes) => bytes < gi(2))).toHaveLength(10);

  const second = await reviewAt(removed + 0.5, first.patches);
  expect(second.pool).toMatchObject({
    verdict: 'balanced',
    keptNodes: [{ node: 'web-0', holder: 'shop/db-a1-0', reason: 'local_volume' }],
  });
  expect(second.pool.removableNodes).toHaveLength(first.pool.removableNodesAfterPlan.length);
  expect((await second.json('lose-node', ...second.pool.removableNodes)).pending).toEqual([]);
  expect((await second.json('lose-node', 'web-0')).pending).toMatchObject([{ pod: 'db-a1-0' }]);

  const third = await reviewAt(0, first.patches, second.pool.removableNodes);
  expect(third.summary).toMatch(/^Enough memory.* Keep all nodes\.$/);
  expect(third.pool).toMatchObject({
    nodes: 4,
    spareNodes: 1,
    removableNodesAfterPlan: [],
    advice: expect.stringMatching(/^No node can be removed, because/),
  });
  expect(third.patches.size).toBe(0);
});
