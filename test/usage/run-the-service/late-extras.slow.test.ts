import { expect, test } from 'vitest';
import { mi } from '../../../demo/cluster/units.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import { deployed, world } from '../../rank/ledger/world.ts';
import { loopAt, named } from '../../show/service/loop-at.ts';

const flags = { 'window.duration': '3h' };
const app = { request: mi(512), usage: mi(200) };
const api = deployed('api-5d4f6b7c8-x', [99], app);
const faults = ['fails', 'hangs'] as const;

const workloadsOf = ({ nodes }: Snapshot): string[] =>
  nodes
    .flatMap(({ pods }) => pods.map(({ pod: { workload } }) => `${workload.kind}/${workload.name}`))
    .sort();

test.for(faults)(
  'old and new pods keep their workload for an hour if the query for owners %s',
  async (fault) => {
    const ofJob = (name: string, hours: number, workload = { kind: 'CronJob', name: 'report' }) => ({
      ...deployed(`${name}-x`, [hours], app),
      owner: { kind: 'Job', name },
      workload,
    });
    const { url } = await world([
      api,
      deployed('api-7c9b5d6f4-x', [1.2], app),
      ofJob('report-29000000', 2),
      ofJob('report-29000048', 1.2),
      ofJob('report-2', 1.2, { kind: 'Job', name: 'report-2' }),
    ]);
    const { wire, at } = loopAt(url, flags);
    await at(75);
    wire[fault] = (id) => /_owners?$/.test(id);
    for (const minutes of [70, 69, 20])
      expect(workloadsOf((await at(minutes)).snapshot)).toEqual([
        'CronJob/report',
        'CronJob/report',
        'Deployment/api',
        'Deployment/api',
        'Job/report-2',
      ]);
    expect(workloadsOf((await at(0)).snapshot)).toContain('ReplicaSet/api-5d4f6b7c8');
  },
);

test.for(faults)('spare nodes are unknown if a query for the restrictions of nodes %s', async (fault) => {
  const { url } = await world([deployed('api-a1-x', [99], { request: mi(512), usage: mi(4096) })]);
  for (const broken of ['none', 'node_taints', 'node_cordons', 'node_max_pods']) {
    const { wire, at } = loopAt(url, flags);
    wire[fault] = (id) => id === broken;
    const { gauges, snapshot } = await at(0);
    const counts = ['spare_nodes', 'pool_spare_nodes'].flatMap((name) => named(gauges, name));
    expect(
      counts.map(({ value }) => value),
      broken,
    ).toEqual(broken === 'none' ? [0, 0] : []);
    expect(snapshot.capacity?.[0]).toMatchObject({
      requestedBytes: mi(512),
      verdict: broken === 'none' ? 'under_requested' : undefined,
    });
  }
});
