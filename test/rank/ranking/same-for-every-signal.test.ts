/** One situation, once as memory and once as disk space. */
import { describe, expect, it } from 'vitest';
import { parseQuantity } from '../../../src/base/foundation/quantity.ts';
import { signalActions } from '../../../src/explain/advice/planner/actions.ts';
import { simulateEvictions } from '../../../src/explain/advice/simulation/simulate.ts';
import { projectGrowth } from '../../../src/rank/ranking/near-eviction.ts';
import { rankNode } from '../../../src/rank/ranking/rank-node.ts';
import type { RankedNode } from '../../../src/rank/ranking/ranked-node.ts';
import { type RowSignal, rowOf, unknownPods } from '../../../src/rank/ranking/signal-row.ts';
import { withSignalRows } from '../../../src/rank/ranking/signal-rows.ts';
import { simulateSignal } from '../../../src/show/answers/signals/signal-simulation.ts';
import { nodeOf, podOf, snapshotOf } from './sample-snapshot.ts';

const capacity = 4000;

function user(name: string, usage: number, request: number | undefined, priority = 0) {
  const parts = (rootfs: number) => ({ rootfs, logs: 0, localVolumes: 0 });
  const disk = { bytes: parts(usage), inodes: parts(1) };
  const diskAndPids = request === undefined ? undefined : { diskRequestBytes: request, disk, processes: 1 };
  return podOf({ name, priority, usageBytes: usage, requestBytes: request, diskAndPids });
}

const pods = [
  user('batch', 150, 0, -10),
  user('twin-a', 120, 20),
  user('twin-b', 120, 20),
  user('calm', 300, 400),
  user('unknown', 50, undefined),
  user('critical', 200, 0, 2_000_000_000),
];

interface Situation {
  readonly available: number;
  readonly hard?: number;
  readonly soft?: number;
  readonly hourly?: number;
  readonly notReady?: 'False';
}

function nodeIn({ available, hard = 100, soft, hourly, notReady }: Situation): RankedNode {
  const amount = (bytes: number) => ({ quantity: parseQuantity(String(bytes)) });
  const node = nodeOf({
    pods,
    notReady,
    capacityBytes: capacity,
    allocatableBytes: capacity,
    workingSetBytes: capacity - available,
    diskAndPids: { layout: 'single', observations: { 'nodefs.available': { available, capacity } } },
  });
  const ranked = rankNode(node, undefined, {
    threshold: amount(hard),
    diskAndPids: { 'nodefs.available': amount(hard) },
    ...(soft && {
      soft: { threshold: amount(soft), gracePeriod: '1m' },
      softDiskAndPids: { 'nodefs.available': amount(soft) },
    }),
  });
  const growth = hourly && projectGrowth([hourly / 6, hourly / 2]);
  return growth ? withSignalRows({ ...ranked, growth, diskGrowth: { 'nodefs.available': growth } }) : ranked;
}

function answersFor(node: RankedNode, signal: RowSignal) {
  const { state, headroom, softHeadroom, isOff, order = [] } = rowOf(node, signal);
  return {
    state,
    headroom,
    softHeadroom,
    isOff,
    order: order.map(({ pod, now, distance }) => [pod.name, now.group, now.rank, now.decidedBy, distance]),
    unknown: unknownPods(order).map(({ name }) => name),
    // Usage outside pods has its own steps for each signal.
    commands: signalActions(node, [signal], { ...snapshotOf([]), nodes: [node] }, () => undefined)
      .map(({ command }) => command)
      .filter((command) => !command.startsWith('kubectl debug')),
    evicted: simulateSignal([node], signal, 300).evictions.map(({ pod }) => pod),
  };
}

describe.each([
  ['enough is left', { available: 500 }, 'fine', 400],
  ['a soft threshold comes first', { available: 500, soft: 350 }, 'tight', 400],
  ['growth uses up the rest', { available: 500, hourly: 600 }, 'tight', 400],
  ['the node is not ready', { available: 500, notReady: 'False' }, 'unknown', 400],
  ['little is left', { available: 150 }, 'tight', 50],
  ['both thresholds are met', { available: 40, soft: 350 }, 'evicting', 0],
  ['there is only a soft threshold', { available: 900, hard: 0, soft: 350 }, 'fine', undefined],
  ['there is no threshold', { available: 40, hard: 0 }, 'tight', undefined],
] as const)('if %s', (_, situation, state, firstDistance) => {
  const node = nodeIn(situation);
  const disk = answersFor(node, 'nodefs.available');

  it('memory and disk have the same order, distances, state and actions', () => {
    expect(disk).toEqual(answersFor(node, 'memory.available'));
    expect(disk).toMatchObject({ state, unknown: ['unknown'] });
    expect(disk.order[0]).toEqual(['batch', 'exceeds_request', 1, 'priority', firstDistance]);
  });

  it('the simulator of memory evicts the same pods', () => {
    const { evictions } = simulateEvictions(node, { extraPodUsageBytes: 300 });
    expect(disk.evicted).toEqual(evictions.map(({ candidate }) => candidate.name));
  });
});

it('offers to delete a pod from a node that evicts for disk', () => {
  const node = nodeIn({ available: 40 });
  expect(signalActions(node, ['nodefs.available'], { ...snapshotOf([]), nodes: [node] }).at(-1)).toEqual({
    kind: 'delete_pod',
    command: 'kubectl delete pod -n default batch',
    effect: 'frees 150 B by deleting its local files; then 90 B of headroom',
  });
});
