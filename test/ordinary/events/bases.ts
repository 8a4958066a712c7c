/**
 * Healthy clusters, each with nodes to spare. `shop/api` needs a raise, and shares a quota with the job `shop/etl`. That job,
 * `front/web`, `logs/agent` and `kafka/brokers` request too much. `store/cart` and `data/batch` are sized right, and
 * half of each is a native sidecar.
 */

import { always, type Life, type Pod, type World, weekHours, withPods } from './world.ts';

type Size = Pick<Pod, 'workload' | 'kind' | 'request' | 'usage' | 'sidecar'>;

export const api: Size = { workload: 'shop/api', kind: 'Deployment', request: 1024, usage: 1300 };
export const etl: Size = { workload: 'shop/etl', kind: 'CronJob', request: 4096, usage: 1500 };
export const web: Size = { workload: 'front/web', kind: 'Deployment', request: 2048, usage: 500 };
export const cart: Size = {
  workload: 'store/cart',
  kind: 'Deployment',
  request: 4096,
  usage: 3500,
  sidecar: 1024,
};
export const agent: Size = { workload: 'logs/agent', kind: 'DaemonSet', request: 512, usage: 100 };
export const broker: Size = { workload: 'kafka/brokers', kind: 'StrimziPodSet', request: 2048, usage: 600 };
const batch: Size = { workload: 'data/batch', kind: 'CronJob', request: 5632, usage: 4800, sidecar: 2816 };

export interface Base {
  readonly name: string;
  readonly nodes: number;
  /** The hour of the day at which it is reviewed. */
  readonly hour: number;
  readonly quotaMib: number;
  podsAt(hour: number): readonly Omit<Pod, 'node'>[];
}

const copies = (length: number, size: Size, life: Life = always): Omit<Pod, 'node'>[] =>
  Array.from({ length }, () => ({ ...size, ...life }));

/** Returns pods that run each day from `start` on. */
function daily(
  length: number,
  size: Size,
  [start, hours]: [number, number],
  hour: number,
): Omit<Pod, 'node'>[] {
  const last = (hour - start + 24) % 24;
  return Array.from(
    { length: Math.ceil((weekHours + hours - last) / 24) },
    (_, day) => last + 24 * day,
  ).flatMap((from) =>
    copies(length, size, { from, until: from - hours }).map((pod) => ({ ...pod, due: from })),
  );
}

const dayAndNight = (hour: number): Omit<Pod, 'node'>[] => [
  ...copies(2, api),
  ...daily(4, api, [8, 9], hour),
  ...copies(1, cart),
  ...daily(4, cart, [8, 9], hour),
  ...daily(2, etl, [23, 2.5], hour),
  ...daily(3, batch, [23, 2.5], hour),
];

export const byDay: Base = {
  name: 'a cluster that scales, by day',
  nodes: 7,
  hour: 12,
  quotaMib: 13_312,
  podsAt: dayAndNight,
};

export const bases: readonly Base[] = [
  {
    name: 'a steady cluster',
    nodes: 7,
    hour: 12,
    quotaMib: 16_384,
    podsAt: (hour) => [...copies(3, api), ...copies(5, cart), ...daily(2, etl, [3, 0.6], hour)],
  },
  byDay,
  { ...byDay, name: 'a cluster that scales, at night', hour: 0 },
];

export function worldOf(base: Base, hour: number): World {
  const nodes = Array.from({ length: base.nodes }, (_, i) => ({ name: `n${i}`, ...always }));
  const pods = nodes.map(({ name }) => ({ ...agent, ...always, node: name }));
  return withPods<World>({ name: 'prod', nodes, pods, others: [], objects: [] }, [
    ...base.podsAt(hour),
    ...copies(2, web),
    ...copies(2, broker).map((pod, i) => ({ ...pod, name: `brokers-${i}` })),
  ]);
}
