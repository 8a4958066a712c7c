import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { plannedRequest } from '../../../dashboards/source/fit-queries.ts';
import { mi } from '../../../demo/cluster/units.ts';
import { remoteWrite, type WrittenSeries } from '../../../demo/remote-write.ts';
import type { GaugeSample } from '../../long/simulation/views.ts';
import { deployed, inMi, nowMs, world } from '../../rank/ledger/world.ts';
import { loopAt, minutesAgo, named } from '../../show/service/loop-at.ts';
import { queryInstant } from '../../support/prometheus.ts';

const flags = { 'window.duration': '36h' };
/** It has a limit, because a store without any gives no patch. */
const large = (name: string) =>
  deployed(`${name}-a1-x`, [99], { request: mi(3072), limit: mi(8192), usage: mi(200) });

/** A LimitRange with a minimum, and an operator that owns `db`. The times are minutes ago. */
function policies(from = 60, until = 0): WrittenSeries[] {
  const timesMs = Array.from({ length: from - until + 1 }, (_, i) => minutesAgo(from - i));
  const constant = (labels: Record<string, string>, value: number) => ({
    labels: { namespace: 'shop', ...labels },
    timesMs,
    values: timesMs.map(() => value),
    ...(until > 0 && { staleAtMs: minutesAgo(until - 1) }),
  });
  return [
    constant(
      {
        __name__: 'kube_limitrange',
        limitrange: 'floor',
        type: 'Container',
        constraint: 'min',
        resource: 'memory',
      },
      mi(1024),
    ),
    constant(
      { __name__: 'kube_deployment_owner', deployment: 'db', owner_kind: 'Database', owner_name: 'db' },
      1,
    ),
  ];
}

const advised = (gauges: readonly GaugeSample[]) =>
  named(gauges, 'workload_advised_request_bytes')
    .filter(({ labels }) => labels.namespace === 'shop')
    .map(({ labels, value }) => `${labels.workload} ${inMi(value)}Mi`);

test.for([40, 29])('a gap in the policies %s minutes ago changes no advice', async (gap) => {
  const gapped = [...policies(60, gap + 2), ...policies(gap - 1)];
  const { at } = loopAt((await world([large('api'), large('db')], (all) => [...all, ...gapped])).url, flags);
  for (const minutes of [59, 40, 29, 20, 10, 0])
    expect(advised((await at(minutes)).gauges)).toEqual(['api 1024Mi']);
});

test('a policy that was deleted stops counting', async () => {
  const { at } = loopAt((await world([large('api')], (all) => [...all, ...policies(60, 50)])).url, flags);
  for (const minutes of [59, 29]) await at(minutes);
  expect(advised((await at(19)).gauges)).toEqual(['api 240Mi']);
});

test('a failed extra keeps its result for a time, and without a plan only raises are advised', async () => {
  const small = deployed('web-a1-x', [99], { request: mi(64), usage: mi(200) });
  const { wire, at } = loopAt((await world([large('api'), small])).url, flags);
  await at(70);
  wire.fails = (id) => id === 'quotas';
  const { gauges, snapshot } = await at(30);
  expect(advised(gauges)).toEqual(['api 240Mi', 'web 240Mi']);
  expect(snapshot.problems).toContainEqual(
    expect.objectContaining({ kind: 'input_failed', subject: 'plan' }),
  );
  expect(advised((await at(0)).gauges)).toEqual(['web 240Mi']);
});

test('the week of a workload and its plan are not computed again while nothing changes', async () => {
  const { at } = loopAt((await world([large('api')])).url, flags);
  const midHour = 30 + (nowMs % 3_600_000) / 60_000;
  const [first, second] = [(await at(midHour + 1)).snapshot, (await at(midHour)).snapshot];
  expect(second.workloads[0]?.hourly ?? 'none').toBe(first.workloads[0]?.hourly);
  expect(second.plan?.values().next().value ?? 'none').toBe(first.plan?.values().next().value);
});

test.for([10_000, 10_001])('advice does not depend on the number of pods: %s', async (total) => {
  const filler = { ...deployed('fill-a1-x', [0.1], { request: 1024, usage: 1024 }), namespace: 'other' };
  const needed = /^(kube_pod_(info|status_phase|container_resource_requests)|pod_memory_working_set_bytes)$/;
  const multiply = (one: WrittenSeries): WrittenSeries[] => {
    if (one.labels.pod !== filler.name) return [one];
    if (!needed.test(one.labels.__name__ ?? '') || !one.values.at(-1)) return [];
    return Array.from({ length: total - 2 }, (_, i) => ({
      ...one,
      labels: { ...one.labels, pod: `fill-a1-${i}`, ...(one.labels.uid && { uid: `u${i}` }) },
    }));
  };
  const { url } = await world([large('api'), large('db'), filler], (all) => [
    ...all.flatMap(multiply),
    ...policies(),
  ]);
  const { gauges } = await loopAt(url, flags).at(0);
  const own = gauges.filter(({ labels }) => labels.namespace === 'shop');
  await remoteWrite(
    own.map(({ name, labels, value }) => ({
      labels: { __name__: name, ...labels },
      timesMs: [nowMs],
      values: [value],
    })),
    { url },
  );
  const ask = async (query: string) =>
    (await queryInstant(url, query, nowMs)).map(({ labels }) => labels.workload).sort();
  const rules = parse(readFileSync('alerts/evictrank.rules.yaml', 'utf8')).groups.flatMap(
    (group: { rules: unknown[] }) => group.rules,
  );
  expect({
    advised: advised(gauges),
    alerts: await ask(
      rules.find(({ alert }: { alert: string }) => alert === 'EvictrankWorkloadFarBelowRequest').expr,
    ),
    plannedInGrafana: await ask(plannedRequest('namespace="shop"')),
  }).toEqual({ advised: ['api 1024Mi'], alerts: ['api'], plannedInGrafana: ['api', 'db'] });
});

test('a service that starts during a gap in the policies still follows them', async () => {
  const { url } = await world([large('api'), large('db')], (all) => [...all, ...policies(60, 12)]);
  expect(advised((await loopAt(url, flags).at(0)).gauges)).toEqual(['api 1024Mi']);
});

test('a cut without a patch is advised only if the LimitRange admits it', async () => {
  const fixed = (name: string, usage: number) =>
    deployed(`${name}-a1-x`, [99], { request: mi(4096), limit: mi(4096), usage: mi(usage) });
  const { url } = await world([fixed('api', 200), fixed('web', 1500)], (all) => [...all, ...policies()]);
  expect(advised((await loopAt(url, flags).at(0)).gauges)).toEqual([expect.stringMatching(/^web 1\d{3}Mi/)]);
});
