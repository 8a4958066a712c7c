/** The pools that a seed can have. Their pods stay within their requests. */
import { dayMs, hourMs, mi, minuteMs, weekMs } from '../../../demo/cluster/units.ts';
import { type Draw, maintenanceTime } from './calendar.ts';
import { newNode } from './controllers.ts';
import {
  always,
  hourOfDay,
  isDaytime,
  isOfficeTime,
  type Node,
  nodeSize,
  type PoolPlan,
  type Resources,
  type Workload,
} from './truth.ts';

/** Few large pods keep a week cheap. */
const podsPerNode = 3;

/** Three of each fill a node. */
export const podShapes = {
  'memory fills first': { memory: mi(4700), cpu: 0.5, gpu: 0 },
  'CPU fills first': { memory: mi(1500), cpu: 2.5, gpu: 0 },
  'devices fill first': { memory: mi(1500), cpu: 0.5, gpu: 1 },
} as const satisfies Record<string, Resources>;

/** When a pool has all its pods. */
export const rhythms = {
  steady: () => true,
  'day and night': isDaytime,
  'quiet weekends': isOfficeTime,
  'nightly jobs': (atMs) => hourOfDay(atMs) >= 1 && hourOfDay(atMs) < 4,
} as const satisfies Record<string, (atMs: number) => boolean>;

interface Load {
  readonly pool: string;
  readonly shape: keyof typeof podShapes;
  readonly rhythm: keyof typeof rhythms;
  readonly leastPods: number;
  readonly mostPods: number;
}

function workloadsOf({ random }: Draw, { pool, shape, rhythm, leastPods, mostPods }: Load): Workload[] {
  const requests = podShapes[shape];
  const usedShare = random.pick([0.3, 0.8, 0.97]);
  const isBusy: (atMs: number) => boolean = rhythms[rhythm];
  const hasDailyRelease = random.chance(0.4);
  const server: Workload = {
    ...always,
    kind: rhythm === 'steady' ? 'StatefulSet' : 'Deployment',
    name: `${pool}-server`,
    team: 'platform',
    replicasAt: (atMs) => (isBusy(atMs) ? mostPods : leastPods),
    releaseAt: (atMs) => (hasDailyRelease ? Math.floor((atMs - 11 * hourMs) / dayMs) : 0),
    requestsAt: () => requests,
    usageAt: (atMs) => requests.memory * usedShare * (isBusy(atMs) ? 1 : 0.5),
  };
  if (rhythm !== 'nightly jobs') return [server];
  const jobsAt = (atMs: number): number => server.replicasAt(atMs) - leastPods;
  return [
    { ...server, replicasAt: () => leastPods },
    { ...server, kind: 'CronJob', name: `${pool}-batch`, replicasAt: jobsAt },
  ];
}

interface NodeEvent {
  readonly repeats: boolean;
  /** Changes the nodes, and keeps the number of usable ones at least as high. */
  apply(nodes: Node[], group: string, draw: Draw): void;
}

/** Two more nodes exist while the others are replaced in turn. */
function upgrade(nodes: Node[], group: string, fromMs: number): void {
  const turnMs = 30 * minuteMs;
  const old = nodes.filter(({ untilMs }) => untilMs === Infinity);
  for (let surge = 0; surge < 2; surge++)
    nodes.push(newNode(group, nodes.length, fromMs, fromMs + (old.length + 1) * turnMs));
  for (const [turn, node] of old.entries()) {
    node.untilMs = fromMs + (turn + 1) * turnMs;
    node.cordonedMs = node.untilMs - 10 * minuteMs;
    nodes.push(newNode(group, nodes.length, node.untilMs));
  }
}

export const nodeEvents = {
  'the same nodes': { repeats: true, apply: () => undefined },
  'a weekly surge upgrade': {
    repeats: true,
    apply(nodes, group, draw) {
      const atMs = maintenanceTime(draw);
      for (const fromMs of [atMs - weekMs, atMs]) upgrade(nodes, group, fromMs);
    },
  },
  'a replaced node group': {
    repeats: false,
    apply(nodes, group, draw) {
      const atMs = maintenanceTime(draw);
      for (const node of [...nodes]) {
        [node.cordonedMs, node.untilMs] = [atMs + 10 * minuteMs, atMs + 30 * minuteMs];
        nodes.push(newNode(`${group}-v2`, nodes.length, atMs));
      }
    },
  },
  'a forgotten cordon': {
    repeats: true,
    apply(nodes, group, { firstMs }) {
      nodes.push({ ...newNode(group, nodes.length, firstMs), cordonedMs: firstMs });
    },
  },
  'a new cordon': {
    repeats: false,
    apply(nodes, group, draw) {
      nodes.push({ ...newNode(group, nodes.length, draw.firstMs), cordonedMs: maintenanceTime(draw) });
    },
  },
  'an added node': {
    repeats: false,
    apply(nodes, group, draw) {
      nodes.push(newNode(group, nodes.length, maintenanceTime(draw)));
    },
  },
} as const satisfies Record<string, NodeEvent>;

const namesOf = <Table extends object>(table: Table): (keyof Table)[] =>
  Object.keys(table) as (keyof Table)[];

export function fixedPool(draw: Draw, name: string, isTainted: boolean): PoolPlan {
  const { random, firstMs } = draw;
  const count = random.between(isTainted ? 1 : 2, isTainted ? 3 : 4);
  const otherShape = isTainted ? 'devices fill first' : 'CPU fills first';
  const shape = random.chance(0.35) ? otherShape : 'memory fills first';
  const rhythm = random.pick(namesOf(rhythms));
  const mostPods = random.pick([count, random.between(count, count * podsPerNode), count * podsPerNode]);
  const event = random.pick(['the same nodes', 'a weekly surge upgrade', ...namesOf(nodeEvents)] as const);
  const nodes = Array.from({ length: count }, (_, number) => newNode(name, number, firstMs));
  nodeEvents[event].apply(nodes, name, draw);
  const leastPods = random.between(1, count);
  return {
    name,
    size: { ...nodeSize, gpu: podsPerNode * podShapes[shape].gpu },
    isTainted,
    repeats: nodeEvents[event].repeats,
    nodes,
    workloads: workloadsOf(draw, { pool: name, shape, rhythm, leastPods, mostPods }),
    traits: [`${count} nodes`, `${leastPods} to ${mostPods} pods`, shape, rhythm, event],
  };
}

/** A tainted one may scale to zero. */
export function autoscaledPool(draw: Draw, name: string, isTainted: boolean): PoolPlan {
  const { random } = draw;
  const autoscaler = random.pick(['karpenter', 'cluster-autoscaler'] as const);
  const rhythm = random.pick(namesOf(rhythms).filter((other) => other !== 'steady'));
  const [leastPods, mostPods] = [random.between(isTainted ? 0 : 1, 1), random.between(4, 7)];
  return {
    name,
    size: nodeSize,
    isTainted,
    autoscaler,
    repeats: true,
    nodes: [],
    workloads: workloadsOf(draw, { pool: name, shape: 'memory fills first', rhythm, leastPods, mostPods }),
    traits: [autoscaler, `${leastPods} to ${mostPods} pods`, rhythm],
  };
}
