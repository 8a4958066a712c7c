/** Reviews a base cluster in a real Prometheus, with and without events. */

import { expect, onTestFinished } from 'vitest';
import { mi } from '../../../demo/cluster/units.ts';
import { startPrometheusWith } from '../../support/prometheus.ts';
import { commandOutput, type ReviewJson } from '../../support/review.ts';
import { type Base, worldOf } from './bases.ts';
import type { HarmlessEvent } from './events.ts';
import { isAlive, nodeMib, nowMs, quotaOf, seriesOfWorld, type World } from './world.ts';

interface Verdict {
  /** The status and the new request in MiB of each workload that has a status. */
  readonly changes: Readonly<Record<string, string>>;
  readonly freedMib: number;
  readonly addedMib: number;
  readonly nodes: number;
}

function worldAfter(base: Base, events: readonly HarmlessEvent[]): World {
  const hour = events.reduce((sum, { hoursLater = 0 }) => sum + hoursLater, base.hour) % 24;
  const world = events.reduce((before, event) => event.apply?.(before) ?? before, worldOf(base, hour));
  const inShop = world.pods.filter((pod) => pod.workload.startsWith('shop/') && isAlive(pod, 0));
  const usedMib = inShop.reduce((sum, { request }) => sum + request, 0);
  return { ...world, objects: [...world.objects, ...quotaOf('team', base.quotaMib, usedMib)] };
}

async function verdictAfter(base: Base, events: readonly HarmlessEvent[]): Promise<Verdict> {
  const world = worldAfter(base, events);
  const { url, stop } = await startPrometheusWith(seriesOfWorld(world));
  onTestFinished(() => stop());
  const output = (...flags: string[]): Promise<string> =>
    commandOutput(nowMs, ['review', ...flags, '--cluster=prod', `--prometheus.url=${url}`]);
  const review: ReviewJson = JSON.parse(await output('-o', 'json'));
  // Other clusters can hold back the patch of a change that is ready.
  if (world.others.length > 0) {
    const ready = review.workloads.flatMap(({ status, workload }) => (status === 'ready' ? workload : []));
    expect.soft((await output('--patch')).match(/(?<=^ {2}name: "?)[\w-]+/gm)?.sort()).toEqual(ready.sort());
  }
  const changes = review.workloads
    .filter(({ status }) => status !== null)
    .map((row) => [row.workload, `${row.status} ${Number(row.recommendedRequestBytes) / mi(1)}`]);
  return {
    changes: Object.fromEntries(changes),
    freedMib: Number(review.plan?.freedBytes) / mi(1),
    addedMib: Number(review.plan?.addedBytes) / mi(1),
    nodes: Number(review.capacity?.[0]?.pools[0]?.removableNodes.length),
  };
}

const rightVerdict = {
  changes: {
    api: 'ready 1472',
    etl: 'ready 1920',
    web: 'ready 576',
    agent: 'ready 128',
    brokers: 'set_elsewhere 688',
  },
  nodes: 2,
};

const plain = new Map<Base, Promise<Verdict>>();

export async function expectSameVerdict(base: Base, events: readonly HarmlessEvent[]): Promise<void> {
  const before = await plain.getOrInsertComputed(base, () => verdictAfter(base, []));
  expect.soft(before, 'without events').toMatchObject(rightVerdict);
  const after = await verdictAfter(base, events);
  const sizeMib = events.reduce((sum, event) => sum + (event.sizeMib ?? 0), 0);
  expect.soft(after.changes).toEqual(before.changes);
  const allowed = { freedMib: sizeMib, addedMib: sizeMib, nodes: Math.floor(sizeMib / nodeMib) };
  for (const [name, most] of Object.entries(allowed) as [keyof typeof allowed, number][])
    expect
      .soft(Math.abs(after[name] - before[name]), `${name}: ${before[name]} became ${after[name]}`)
      .toBeLessThanOrEqual(most);
}
