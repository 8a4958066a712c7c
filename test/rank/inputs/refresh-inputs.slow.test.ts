import * as fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import type { PrometheusClient, Sample } from '../../../src/base/prometheus/client.ts';
import { buildCluster } from '../../../src/rank/cluster/build.ts';
import type { Question } from '../../../src/rank/inputs/queries/ask-in-parts.ts';
import { createInputCollector } from '../../../src/rank/inputs/refresh/refresh-inputs.ts';
import { plainScope } from '../../support/plain-scope.ts';

const minuteMs = 60_000;

interface Slot {
  readonly namespace: string;
  readonly name: string;
  /** Counts the pods that had this name. */
  generation: number;
  state: 'waiting' | 'running' | 'finished' | 'gone';
}

const actions = ['stay', 'start', 'finish', 'delete', 'replace'] as const;

function act(slot: Slot, action: (typeof actions)[number]): void {
  if (action === 'start' && slot.state === 'waiting') slot.state = 'running';
  if (action === 'finish' && slot.state === 'running') slot.state = 'finished';
  if (action === 'delete') slot.state = 'gone';
  if (action === 'replace') {
    slot.generation++;
    slot.state = 'waiting';
  }
}

const slotsOf = (names: number): Slot[] =>
  ['shop', 'data'].flatMap((namespace) =>
    Array.from({ length: names }, (_, i) => ({
      ...{ namespace, name: `db${i}`, generation: 0, state: 'running' as const },
    })),
  );

const uidOf = ({ namespace, name, generation }: Slot): string => `${namespace}-${name}-${generation}`;

/** What may be wrong with the data. */
interface Flaws {
  cluster?: string;
  hasNoPhaseUids?: boolean;
  /** Of a pod whose QoS class is missing. */
  unclassed?: string;
}

/** Answers the queries about these pods, and remembers how the pods themselves were asked for. */
function clientOf(slots: readonly Slot[], flaws: Flaws = {}) {
  const asked: ('all' | 'some')[] = [];
  const rows = (id: string, slot: Slot): Sample[] => {
    const { namespace, name, generation, state } = slot;
    const uid = uidOf(slot);
    const { cluster = 'east', hasNoPhaseUids, unclassed } = flaws;
    const labels = { cluster, namespace, pod: name, uid };
    const row = (more: Readonly<Record<string, string>>, value = 1) => [
      { labels: { ...labels, ...more }, value },
    ];
    const isLiving = state === 'waiting' || state === 'running';
    if (state === 'gone') return [];
    if (id === 'pods' && state !== 'waiting') return row({ node: `n${generation % 2}` });
    if (id === 'pod_phase' && isLiving) {
      const identity = hasNoPhaseUids ? { namespace, pod: name } : { uid };
      return [
        { labels: { cluster, ...identity, phase: state === 'running' ? 'Running' : 'Pending' }, value: 1 },
      ];
    }
    if (id === 'pod_qos' && uid !== unclassed)
      return row({ qos_class: generation % 2 === 0 ? 'Burstable' : 'Guaranteed' });
    if (id === 'pod_usage' && state === 'running') {
      return [{ labels: { cluster, namespace, pod: name }, value: 100 + generation }];
    }
    return [];
  };
  const client = {
    async instant({ id, query }: { readonly id: string; readonly query: string }) {
      const uids = /uid=~?"([^"]+)"/.exec(query)?.[1]?.split('|');
      if (id === 'pods') asked.push(uids === undefined ? 'all' : 'some');
      const some = slots.filter((slot) => uids?.includes(uidOf(slot)) ?? true);
      return { rows: some.flatMap((slot) => rows(id, slot)), notices: [] };
    },
  } as unknown as PrometheusClient;
  return { client, asked };
}

const createReader = () => {
  const collect = createInputCollector();
  return async (question: Question) => buildCluster(await collect(question), { priorityClasses: new Map() });
};

it('whatever happens to pods, the cluster is the same as if everything were read again', async () => {
  const steps = fc.array(fc.array(fc.constantFrom(...actions), { minLength: 6, maxLength: 6 }));
  await fc.assert(
    fc.property(steps, async (steps) => {
      const slots = slotsOf(3);
      const { client } = clientOf(slots);
      const read = createReader();
      for (const [minute, step] of steps.entries()) {
        for (const [i, slot] of slots.entries()) act(slot, step[i] ?? 'stay');
        const question = { client, scope: plainScope, timeMs: minute * 17 * minuteMs };
        const expected = await createReader()(question);
        const found = await read(question);
        expect(found.nodes).toEqual(expected.nodes);
        // Without any pod on a node, other inputs are missing.
        if (expected.nodes.length > 0) expect(found.problems).toEqual(expected.problems);
      }
    }),
  );
});

const { labels } = plainScope;
const inClusters = {
  ...plainScope,
  labels: {
    ksm: { ...labels.ksm, cluster: 'cluster' },
    cadvisor: { ...labels.cadvisor, cluster: 'cluster' },
    scheduler: { ...labels.scheduler, cluster: 'cluster' },
  },
};

it.each<[string, Flaws, Flaws]>([
  ['a cluster is renamed', {}, { cluster: 'west' }],
  ['phases have no uid', { hasNoPhaseUids: true }, { hasNoPhaseUids: true }],
  ['phases lose their uid', {}, { hasNoPhaseUids: true }],
  ['the class of a new pod comes late', { unclassed: 'shop-db0-1' }, {}],
  ['the class of an old pod comes late', { unclassed: 'shop-db1-0' }, {}],
])('a new pod is complete at the second refresh even if %s', async (_name, before, after) => {
  const slots = slotsOf(2);
  const flaws = { ...before };
  const question = { client: clientOf(slots, flaws).client, scope: inClusters };
  const read = createReader();
  await read({ ...question, timeMs: minuteMs });
  for (const action of ['replace', 'start'] as const) act(slots[0] as Slot, action);
  await read({ ...question, timeMs: 2 * minuteMs });
  for (const name of Object.keys(flaws) as (keyof Flaws)[]) delete flaws[name];
  Object.assign(flaws, after);
  const found = await read({ ...question, timeMs: 3 * minuteMs });
  const expected = await createReader()({ ...question, timeMs: 3 * minuteMs });
  expect(found.nodes).toEqual(expected.nodes);
  expect(found.nodes.flatMap(({ pods }) => pods)).toHaveLength(slots.length);
});

it('known pods are queried again once an hour, a few new ones by name, and many at once', async () => {
  const slots = slotsOf(2_000);
  const { client, asked } = clientOf(slots);
  const collect = createInputCollector();
  const refreshAfter = async (minutes: number, replaced = 0) => {
    for (const slot of slots.slice(0, replaced)) Object.assign(slot, { generation: slot.generation + 1 });
    asked.length = 0;
    await collect({ client, scope: plainScope, timeMs: minutes * minuteMs });
    return [...new Set(asked)];
  };
  expect(await refreshAfter(0)).toEqual(['all']);
  expect(await refreshAfter(1)).toEqual([]);
  expect(await refreshAfter(2, 3)).toEqual(['some']);
  expect(await refreshAfter(3)).toEqual([]);
  expect(await refreshAfter(4, 1_500)).toEqual(['all']);
  expect(await refreshAfter(5)).toEqual([]);
  expect(await refreshAfter(64)).toEqual(['all']);
});

it('forgets the names of deleted pods within two hours', async () => {
  const slots = slotsOf(1);
  const { client } = clientOf(slots);
  const instant = vi.spyOn(client, 'instant');
  const collect = createInputCollector();
  for (let hour = 0; hour < 4; hour++) {
    for (const slot of slots) slot.generation = hour;
    await collect({ client, scope: plainScope, timeMs: hour * 60 * minuteMs });
  }
  const names = instant.mock.calls.findLast(([{ id }]) => id === 'pods')?.[0].names;
  expect([0, 1, 2].map((hour) => names?.has(`shop-db0-${hour}`))).toEqual([false, false, true]);
});
